// Parses the options of one subcommand. The subcommand lists its options in a table and then calls
// `parse`:
//
//   OptionParser parser("Prints the study reading.");
//   parser.add_option("--section", "NAME", section, "print only this section");
//   parser.add_flag("--list", list, "list the sections").excludes("--section");
//   parser.parse("dsys raft read", words);
//
// CLI11 does the parsing. Only option_parser.cpp includes it, because it costs more than ten
// seconds of compile time in each translation unit.
#pragma once

#include <cstddef>
#include <cstdint>
#include <limits>
#include <string>
#include <string_view>
#include <vector>

namespace dsys::cli {

constexpr std::uint64_t seed_max = std::numeric_limits<std::uint64_t>::max();

using Args = std::vector<std::string>;

// Thrown for --help and --version. The caller prints the text and exits successfully.
struct EarlyExit {
  std::string text;
};

// One row of the option table. A name without leading dashes is a positional argument.
struct Option {
  std::string name;
  std::string placeholder;  // the value's name in --help, such as FILE; empty for a flag
  std::string help;
  std::string group;  // the heading in --help; empty: "Options"
  Args excluded;
  bool is_required = false;
  bool is_variadic = false;
  std::size_t count = 0;  // after parsing: how many times it was given

  // Where the result goes. At most one is set.
  bool* flag = nullptr;
  std::string* value = nullptr;
  Args* values = nullptr;

  Option& required();
  Option& variadic();  // a positional list that takes all remaining arguments
  Option& in_group(std::string_view heading);
  Option& excludes(std::string_view other);  // applies in both directions
};

class OptionParser {
 public:
  explicit OptionParser(std::string_view description);
  OptionParser(const OptionParser&) = delete;
  OptionParser& operator=(const OptionParser&) = delete;
  ~OptionParser();

  // The target keeps its value unless the option is given, and must outlive the call of `parse`.
  // The returned reference is valid until the next option is added.
  Option& add_flag(std::string_view name, bool& target, std::string_view help);
  Option& add_flag(std::string_view name, std::string_view help);  // read it with `count`
  Option& add_option(std::string_view name, std::string_view placeholder, std::string& target,
                     std::string_view help);
  // A repeatable option, which takes one value each time.
  Option& add_option(std::string_view name, std::string_view placeholder, Args& target,
                     std::string_view help);

  // Text that --help prints below the options.
  void footer(std::string_view text);

  // Throws UsageError with a one-line message, or EarlyExit for --help. During a HelpIntrospection
  // (usage.hpp), throws the table as a Usage instead of parsing.
  void parse(std::string_view command, const Args& args);

  // The option must be in the table.
  Option& option(std::string_view name);
  std::size_t count(std::string_view name) const;

 private:
  Option& add(std::string_view name, std::string_view placeholder, std::string_view help);
  std::size_t index_of(std::string_view name) const;

  std::string description_;
  std::string footer_;
  std::vector<Option> options_;
};

}  // namespace dsys::cli
