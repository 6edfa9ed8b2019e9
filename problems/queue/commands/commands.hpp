// What `dsys queue` has beside the verbs of all problems.
#pragma once

#include "common/problem/problem.hpp"

namespace dsys::queue {

problem::CustomSubcommand delivery_verb();   // one crash at several moments, by each way to deliver
problem::CustomSubcommand retention_verb();  // the same records, by each way to get rid of old ones

}  // namespace dsys::queue
