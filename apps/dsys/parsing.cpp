#include "apps/dsys/parsing.hpp"

#include "apps/dsys/usage.hpp"
#include "common/core/error.hpp"
#include "common/core/suggestion.hpp"

#include <fmt/format.h>
#include <CLI/CLI.hpp>

#include <algorithm>
#include <string_view>
#include <utility>
#include <vector>

namespace dsys::cli {
namespace {

// An empty word is most often a variable of a script that is not set. What may be repeated is
// checked by those who read it.
void refuse_empty(const CLI::App& app) {
  for (const CLI::Option* const option : app.get_options()) {
    const bool is_empty = option->get_items_expected_max() == 1 && option->count() == 1 &&
                          option->results().front().empty();
    if (!is_empty) continue;
    throw UsageError(fmt::format("{}: is empty; give {}, or leave it out",
                                 option->get_name(false, false), option->get_type_name()));
  }
}

// What was typed and is not taken: an option that there is not, or a word too many.
std::string complaint_of(const CLI::App& app) {
  const Words stray = app.remaining();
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

Usage usage_in(const CLI::App& app) {
  Usage usage{
      .command = app.get_name(), .description = app.get_description(), .footer = app.get_footer()};
  for (const CLI::Option* const option : app.get_options()) {
    const bool is_hidden = option->get_group().empty();
    if (is_hidden || option == app.get_help_ptr()) continue;
    const bool is_flag = option->get_items_expected_max() == 0;
    usage.options.push_back({.name = option->nonpositional() ? option->get_name(false, false) : "",
                             .value = is_flag ? "" : option->get_type_name(),
                             .help = option->get_description(),
                             .is_required = option->get_required(),
                             .is_repeatable = option->get_allow_extra_args()});
  }
  return usage;
}

}  // namespace

void parse(CLI::App& app, const std::string& name, Words words) {
  app.name(name);
  if (Inquiry::current() != nullptr) throw usage_in(app);
  std::reverse(words.begin(), words.end());  // CLI11 takes the words from the back
  try {
    app.parse(std::move(words));
    refuse_empty(app);
  } catch (const CLI::CallForHelp&) {
    throw Answered{app.help()};
  } catch (const CLI::ParseError& error) {
    std::string complaint = error.what();
    complaint = complaint.substr(0, complaint.find('\n'));
    if (dynamic_cast<const CLI::ExtrasError*>(&error) != nullptr) complaint = complaint_of(app);
    throw UsageError(fmt::format("{} (`{} --help` lists what there is)", complaint, name));
  }
}

int finished(screen::Terminal& terminal, int status) {
  terminal.finish();
  return status;
}

}  // namespace dsys::cli
