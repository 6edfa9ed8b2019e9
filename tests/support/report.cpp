#include "tests/support/report.hpp"

#include "tests/support/paths.hpp"

#include <doctest/doctest.h>
#include <fmt/format.h>

#include <filesystem>
#include <fstream>

namespace dsys {

void write_report(std::string_view problem, std::string_view name, const std::string& table) {
  std::filesystem::create_directories(reports_folder);
  std::ofstream file(fmt::format("{}/{}-{}.md", reports_folder, problem, name));
  file << table << std::flush;
  CHECK(file.good());
}

}  // namespace dsys
