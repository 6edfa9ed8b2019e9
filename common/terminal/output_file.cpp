#include "common/terminal/output_file.hpp"

#include "common/core/error.hpp"
#include "common/core/ordered.hpp"
#include "common/terminal/terminal.hpp"

#include <fmt/format.h>

#include <filesystem>
#include <system_error>

namespace dsys::terminal {

void check_files_differ(const std::vector<NamedFile>& written) {
  namespace files = std::filesystem;
  Map<files::path, std::string_view> options;
  for (const NamedFile& one : written) {
    std::error_code error;
    if (one.path.empty() || files::is_other(one.path, error)) continue;
    const files::path path = files::weakly_canonical(files::absolute(one.path, error), error);
    if (error) continue;
    const auto [first, is_new] = options.try_emplace(path, one.option);
    if (is_new) continue;
    throw UsageError(
        fmt::format("{} and {}: name one file; give each its own", first->second, one.option));
  }
}

void check_file_name(std::string_view option, const std::string& name, std::string_view example) {
  if (!name.starts_with('-')) return;
  throw UsageError(fmt::format("{} {}: must be followed by the name of a file, such as {}", option,
                               in_quotes(name), example));
}

void write_report(std::string_view option, const std::string& path, const std::string& text) {
  Terminal file(option, path);
  file.line(text);
  file.finish();
}

}  // namespace dsys::terminal
