#include "apps/dsys/usage.hpp"

#include "common/core/assert.hpp"
#include "common/core/error.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace dsys::cli {
namespace {

// No command line can hold a null byte.
constexpr std::string_view no_verb{"\0", 1};

thread_local Inquiry* living_inquiry = nullptr;

struct Reply {
  std::optional<Usage> usage;
  Words verbs;
};

Reply inquire(const Commands& commands, Words words) {
  Inquiry inquiry;
  try {
    (void)commands.dispatch(commands.problems, std::move(words));
  } catch (const Usage& usage) {
    return {.usage = usage};
  } catch (const Answered&) {  // with a text of its own, as a command that only leads to others
    return {};
  } catch (const UsageError&) {  // the word was compared with all that it could have been
    return {.verbs = std::move(inquiry.verbs)};
  }
  return {};
}

// All that the word after the path is compared with, but for what is no verb, such as --version.
Words words_tried_after(const Commands& commands, const Words& path) {
  Words words = path;
  words.insert(words.end(), {std::string(no_verb), "--help"});
  Words found;
  for (const std::string& word : inquire(commands, words).verbs) {
    const bool is_new = std::find(found.begin(), found.end(), word) == found.end();
    if (is_new && !word.starts_with('-') && word != "help") found.push_back(word);
  }
  return found;
}

std::string first_sentence_of(std::string text) {
  std::replace(text.begin(), text.end(), '\n', ' ');
  text = text.substr(0, text.find(". "));
  if (text.ends_with('.')) text.pop_back();
  return text;
}

}  // namespace

Inquiry::Inquiry() {
  DSYS_ASSERT(living_inquiry == nullptr);
  living_inquiry = this;
}

Inquiry::~Inquiry() {
  living_inquiry = nullptr;
}

Inquiry* Inquiry::current() {
  return living_inquiry;
}

bool operator==(const VerbWord& word, const char* verb) {
  const std::string_view text = word;
  if (living_inquiry != nullptr && text == no_verb) living_inquiry->verbs.emplace_back(verb);
  return text == verb;
}

std::optional<Usage> Commands::usage_of(Words path) const {
  const std::string command = fmt::format("dsys {}", fmt::join(path, " "));
  const bool is_at_top = path.size() == 1 && problem_of(path[0]) == nullptr;
  path.emplace_back("--help");
  std::optional<Usage> usage = inquire(*this, path).usage;
  if (usage && is_at_top && usage->command != command) {
    // It is another name of a command, or has told of the first problem.
    if (!usage->command.ends_with(" " + path[0])) return std::nullopt;
    usage->description = fmt::format("The same as `dsys PROBLEM {}`.", path[0]);
    usage->command = command;
  }
  return usage;
}

std::vector<VerbSummary> Commands::verbs_after(const Words& path) const {
  const problem::Problem* const problem = path.size() == 1 ? problem_of(path[0]) : nullptr;
  if (problem != nullptr) return verb_summaries(*problem);
  std::vector<VerbSummary> found;
  for (const std::string& verb : words_tried_after(*this, path)) {
    Words longer = path;
    longer.push_back(verb);
    if (const std::optional<Usage> usage = usage_of(longer)) {
      found.push_back({verb, first_sentence_of(usage->description)});
    } else if (const Words further = words_tried_after(*this, longer); !further.empty()) {
      found.push_back({verb, fmt::format("{}", fmt::join(further, ", "))});
    }
  }
  return found;
}

const problem::Problem* Commands::problem_of(std::string_view word) const {
  for (const PlannedProblem& one : problems) {
    const bool is_meant = one.name == word || (!word.empty() && one.alias == word);
    if (is_meant && one.problem != nullptr) return &one.problem();
  }
  return nullptr;
}

}  // namespace dsys::cli
