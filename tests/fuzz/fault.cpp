// Faults as people type them, a step a line.
#include "common/simulator/fault.hpp"
#include "tests/fuzz/fuzz.hpp"

#include <string_view>

namespace dsys {

void fuzz(std::string_view text) {
  try {
    (void)simulator::parse_step(text);
  } catch (const UsageError& error) {
    expect(std::string_view(error.what()).find('\n') == std::string_view::npos);
  }
}

}  // namespace dsys
