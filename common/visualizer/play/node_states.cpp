#include "common/visualizer/play/node_states.hpp"

#include "common/formats/statements.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cstddef>
#include <map>
#include <string_view>
#include <utility>

namespace dsys::visualizer {
namespace {

struct Holder {
  bool is_down = false;
  std::vector<Change> fields{};  // in the order of their declaration
};

bool says_nothing(std::string_view text) {
  return text.empty() || text == "[]" || text == "none" || text == "-" || text == "...";
}

// Of "(client=- serial=0 key= value=1)" there stays "(serial=0 value=1)".
std::string without_empty_fields(std::string_view text) {
  std::string out;
  for (const std::string_view word : pieces_between(text, ' ')) {
    const std::size_t equals = word.rfind('=');
    const std::size_t end = word.find_last_not_of("),") + 1;
    const bool is_empty = equals != std::string_view::npos && equals < end &&
                          says_nothing(word.substr(equals + 1, end - equals - 1));
    const std::size_t name = is_empty ? word.find_last_of("([", equals) + 1 : word.size();
    if (name > 0 && !out.empty() && out.back() != '(') out += ' ';
    out += word.substr(0, name);
    if (is_empty) out += word.substr(end);
  }
  return out;
}

// Cut at each comma that is not within brackets.
std::vector<std::string> elements_of(std::string_view list) {
  std::vector<std::string> elements{""};
  int depth = 0;
  for (const char letter : list.substr(1, list.size() - 2)) {
    if (letter == '(' || letter == '[') ++depth;
    if (letter == ')' || letter == ']') --depth;
    if (letter == ',' && depth == 0) {
      elements.emplace_back();
    } else {
      elements.back() += letter;
    }
  }
  return elements;
}

void add_block(const Holder& holder, std::vector<std::string>& lines) {
  constexpr std::size_t short_list_max = 24;
  std::string short_ones;
  std::vector<std::string> lists;
  for (const Change& one : holder.fields) {
    if (one.name == "self" || says_nothing(one.text)) continue;
    if (one.text.size() <= short_list_max || one.text.front() != '[') {
      short_ones += fmt::format(" {}={}", one.name, without_empty_fields(one.text));
      continue;
    }
    lists.push_back(fmt::format("  {}:", one.name));
    for (const std::string& element : elements_of(one.text)) {
      lists.push_back("    " + without_empty_fields(element));
    }
  }
  if (!short_ones.empty()) lines.push_back(" " + short_ones);
  lines.insert(lines.end(), lists.begin(), lists.end());
}

}  // namespace

std::vector<std::string> node_states_of(const Recording& recording) {
  std::map<NodeId, Holder> holders;
  for (const Frame& one : recording.frames) {
    const EventKind kind = one.entry.kind;
    const bool falls = kind == EventKind::crash || kind == EventKind::power_loss;
    if (falls || kind == EventKind::start || kind == EventKind::restart) {
      holders[one.entry.node].is_down = falls;
    }
  }
  for (const Change& change : recording.changes) {
    std::vector<Change>& fields = holders[recording.frames[change.frame].entry.node].fields;
    const auto known = std::find_if(fields.begin(), fields.end(),
                                    [&](const Change& one) { return one.name == change.name; });
    (known == fields.end() ? fields.emplace_back() : *known) = change;
  }
  std::vector<std::string> lines;
  for (const auto& [node, holder] : holders) {
    if (node_letter(node) == 'c') continue;
    if (holder.is_down) {
      lines.push_back(fmt::format("{} is down: its memory is gone.", node));
    } else if (holder.fields.empty()) {
      lines.push_back(fmt::format("{} shows no fields; --web has its disk and timers.", node));
    } else {
      lines.push_back(to_string(node));
      add_block(holder, lines);
    }
  }
  return lines;
}

}  // namespace dsys::visualizer
