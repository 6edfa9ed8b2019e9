#include "apps/dsys/option_parser.hpp"

#include "apps/dsys/usage.hpp"
#include "common/core/assert.hpp"
#include "common/core/error.hpp"
#include "common/core/suggestion.hpp"

#include <fmt/format.h>
#include <CLI/CLI.hpp>

#include <algorithm>
#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

namespace dsys::cli {
namespace {

// An empty value usually comes from an unset shell variable. The subcommands check the values of
// repeatable options themselves.
void refuse_empty(const CLI::App& app) {
  for (const CLI::Option* const option : app.get_options()) {
    const bool is_empty = option->get_items_expected_max() == 1 && option->count() == 1 &&
                          option->results().front().empty();
    if (!is_empty) continue;
    throw UsageError(fmt::format("{}: is empty; give {}, or leave it out",
                                 option->get_name(false, false), option->get_type_name()));
  }
}

// The error message for an unknown option or an extra argument.
std::string complaint_of(const CLI::App& app) {
  const Args stray = app.remaining();
  const auto option = std::find_if(stray.begin(), stray.end(),
                                   [](const std::string& word) { return word.starts_with('-'); });
  if (option == stray.end()) return fmt::format("{} is not expected here", in_quotes(stray.at(0)));
  std::vector<std::string> names;
  for (const CLI::Option* const one : app.get_options()) {
    for (const std::string& name : one->get_lnames()) names.push_back("--" + name);
  }
  const std::string word = option->substr(0, option->find('='));
  const std::string_view nearest = nearest_name(word, {names.begin(), names.end()});
  return fmt::format("there is no option {}{}", in_quotes(word),
                     nearest.empty() ? "" : fmt::format("; did you mean {}?", nearest));
}

CLI::Option* add_to_app(CLI::App& app, const Option& option) {
  if (option.flag != nullptr) return app.add_flag(option.name, *option.flag, option.help);
  if (option.value != nullptr) return app.add_option(option.name, *option.value, option.help);
  if (option.values == nullptr) return app.add_flag(option.name)->description(option.help);
  return app.add_option(option.name, *option.values, option.help)
      ->type_size(1)
      ->allow_extra_args(option.is_variadic);
}

// CLI11 prints an option's exclusions in the order of their addresses. Listing them in the order
// of the table keeps --help independent of the allocator.
void order_exclusions(CLI::App& app, CLI::Option& option) {
  const auto excluded = option.get_excludes();
  if (excluded.size() < 2) return;
  std::string text = option.get_type_name();
  text += text.empty() ? "Excludes:" : " Excludes:";
  for (CLI::Option* const other : app.get_options()) {
    if (!excluded.contains(other)) continue;
    text += " " + other->get_name();
  }
  option.option_text(text);
}

void define_options(CLI::App& app, const std::vector<Option>& options) {
  for (const Option& option : options) {
    CLI::Option* const added = add_to_app(app, option);
    if (!option.placeholder.empty()) added->type_name(option.placeholder);
    if (!option.group.empty()) added->group(option.group);
    added->required(option.is_required);
  }
  for (const Option& option : options) {
    for (const std::string& other : option.excluded) {
      app.get_option(option.name)->excludes(app.get_option(other));
    }
  }
  for (const Option& option : options) order_exclusions(app, *app.get_option(option.name));
}

void parse_or_refuse(CLI::App& app, const Args& args) {
  try {
    app.parse(Args(args.rbegin(), args.rend()));  // CLI11 consumes arguments from the back
    refuse_empty(app);
  } catch (const CLI::CallForHelp&) {
    throw EarlyExit{app.help()};
  } catch (const CLI::ParseError& error) {
    std::string complaint = error.what();
    complaint = complaint.substr(0, complaint.find('\n'));
    if (dynamic_cast<const CLI::ExtrasError*>(&error) != nullptr) complaint = complaint_of(app);
    throw UsageError(
        fmt::format("{} (`{} --help` lists what there is)", complaint, app.get_name()));
  }
}

std::vector<OptionUsage> option_usages(const std::vector<Option>& options) {
  std::vector<OptionUsage> usages;
  usages.reserve(options.size());
  for (const Option& option : options) {
    usages.push_back({.name = option.name.starts_with('-') ? option.name : "",
                      .value = option.placeholder,
                      .help = option.help,
                      .is_required = option.is_required,
                      .is_repeatable = option.is_variadic});
  }
  return usages;
}

}  // namespace

Option& Option::required() {
  is_required = true;
  return *this;
}

Option& Option::variadic() {
  is_variadic = true;
  return *this;
}

Option& Option::in_group(std::string_view heading) {
  group = heading;
  return *this;
}

Option& Option::excludes(std::string_view other) {
  excluded.emplace_back(other);
  return *this;
}

OptionParser::OptionParser(std::string_view description) : description_(description) {}

OptionParser::~OptionParser() = default;

Option& OptionParser::add_flag(std::string_view name, bool& target, std::string_view help) {
  Option& added = add(name, "", help);
  added.flag = &target;
  return added;
}

Option& OptionParser::add_flag(std::string_view name, std::string_view help) {
  return add(name, "", help);
}

Option& OptionParser::add_option(std::string_view name, std::string_view placeholder,
                                 std::string& target, std::string_view help) {
  Option& added = add(name, placeholder, help);
  added.value = &target;
  return added;
}

Option& OptionParser::add_option(std::string_view name, std::string_view placeholder, Args& target,
                                 std::string_view help) {
  Option& added = add(name, placeholder, help);
  added.values = &target;
  return added;
}

void OptionParser::footer(std::string_view text) {
  footer_ = text;
}

void OptionParser::parse(std::string_view command, const Args& args) {
  if (HelpIntrospection::current() != nullptr) {
    throw Usage{.command = std::string(command),
                .description = description_,
                .footer = footer_,
                .options = option_usages(options_)};
  }
  CLI::App app(description_, std::string(command));
  app.footer(footer_);
  define_options(app, options_);
  parse_or_refuse(app, args);
  for (Option& one : options_) one.count = app.count(one.name);
}

Option& OptionParser::option(std::string_view name) {
  return options_[index_of(name)];
}

std::size_t OptionParser::count(std::string_view name) const {
  return options_[index_of(name)].count;
}

Option& OptionParser::add(std::string_view name, std::string_view placeholder,
                          std::string_view help) {
  return options_.emplace_back(Option{.name = std::string(name),
                                      .placeholder = std::string(placeholder),
                                      .help = std::string(help)});
}

std::size_t OptionParser::index_of(std::string_view name) const {
  std::size_t index = 0;
  while (index < options_.size() && options_[index].name != name) ++index;
  DSYS_ASSERT(index < options_.size());
  return index;
}

}  // namespace dsys::cli
