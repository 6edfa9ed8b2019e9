// Replaces the optional part `classroom` in a build without it.
#include "apps/dsys/left_out.hpp"
#include "common/grading/classroom/grade_class.hpp"

namespace dsys::grading {

int grade_class(const problem::Problem& /*problem*/, const GradeOptions& /*options*/,
                const ReportOptions& /*outputs*/, const ClassOptions& /*of_class*/,
                terminal::Terminal& /*terminal*/) {
  cli::require_left_out("classroom");
}

}  // namespace dsys::grading
