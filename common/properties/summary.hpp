// What a run comes to, in the problem's own words: how it ended, or what was counted.
#pragma once

#include "common/trace/event.hpp"

#include <string>

namespace dsys::properties {

class Summary : public Observer {
 public:
  virtual std::string text() const = 0;
};

}  // namespace dsys::properties
