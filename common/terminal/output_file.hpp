// Output files that a command-line option names.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace dsys::terminal {

struct NamedFile {
  std::string_view option;
  std::string_view path;  // empty if the option was not given
};

// Throws UsageError if two options would write to the same file.
void check_files_differ(const std::vector<NamedFile>& written);

// Throws UsageError if the file name looks like another option or is `-`.
void check_file_name(std::string_view option, const std::string& name, std::string_view example);

// Writes the text and a newline to the file. Throws UsageError, which names the option, on failure.
void write_report(std::string_view option, const std::string& path, const std::string& text);

}  // namespace dsys::terminal
