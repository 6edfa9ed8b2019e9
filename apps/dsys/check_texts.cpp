// Run by the build. A problem reads its texts when it is first asked for, and names a wrong line.
#include "apps/dsys/problems.hpp"

#include <cstdio>
#include <exception>

int main() {
  int status = 0;
  for (const dsys::cli::PlannedProblem& planned : dsys::all_problems()) {
    try {
      if (planned.problem != nullptr) (void)planned.problem();
    } catch (const std::exception& error) {
      (void)std::fprintf(stderr, "error: %s\n", error.what());
      status = 1;
    }
  }
  return status;
}
