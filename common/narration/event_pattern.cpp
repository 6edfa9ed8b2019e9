#include "common/narration/event_pattern.hpp"

#include "common/core/error.hpp"
#include "common/core/suggestion.hpp"
#include "common/core/text.hpp"
#include "common/formats/json_view.hpp"
#include "common/formats/statements.hpp"
#include "common/simulator/script.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <charconv>
#include <cstddef>

namespace dsys::narration {
namespace {

struct Action {
  std::string_view word;
  EventKind kind;
  TypeList ProtocolTypes::*type_list = nullptr;
};

constexpr std::array<Action, 12> actions{
    {{"sends", EventKind::send, &ProtocolTypes::messages},
     {"receives", EventKind::deliver, &ProtocolTypes::messages},
     {"loses", EventKind::lose, &ProtocolTypes::messages},
     {"emits", EventKind::emit, &ProtocolTypes::outputs},
     {"fires", EventKind::timer, &ProtocolTypes::timers},
     {"sets", EventKind::set_timer, &ProtocolTypes::timers},
     {"writes", EventKind::write, &ProtocolTypes::records},
     {"syncs", EventKind::sync},
     {"crashes", EventKind::crash},
     {"restarts", EventKind::restart},
     {"says", EventKind::note},
     {"world", EventKind::fault}}};

const Action* action_named(std::string_view word) {
  const auto* const found = std::find_if(actions.begin(), actions.end(),
                                         [&](const Action& one) { return one.word == word; });
  return found == actions.end() ? nullptr : found;
}

bool is_node_word(std::string_view word) {
  return word == "*" || (word.size() == 2 && word[1] == '*') || parse_node_id(word).has_value();
}

bool names_node(std::string_view word, NodeId node) {
  if (word.size() == 2 && word[1] == '*') return word[0] == node_letter(node);
  return simulator::is_named_by(word, node);
}

// --- Fields ---

const Type& without_option(const Type& type) {
  return type.kind == TypeKind::optional ? *type.element : type;
}

// The fields that lead to one of that name: the struct's own go before those further inside.
std::vector<const Field*> chain_to(std::string_view name, const Type& type) {
  for (const Field& field : type.fields) {
    if (field.name == name) return {&field};
  }
  for (const Field& field : type.fields) {
    std::vector<const Field*> chain = chain_to(name, without_option(*field.type));
    if (chain.empty()) continue;
    chain.insert(chain.begin(), &field);
    return chain;
  }
  return {};
}

// Of `row.version`; empty if there is no such field.
std::vector<const Field*> chain_along(std::string_view path, const Type& type) {
  std::vector<const Field*> chain;
  for (const std::string_view name : pieces_between(path, '.')) {
    const auto further = chain_to(name, chain.empty() ? type : without_option(*chain.back()->type));
    if (further.empty()) return {};
    chain.insert(chain.end(), further.begin(), further.end());
  }
  return chain;
}

std::string value_words(JsonView value, const Type& declared) {
  constexpr std::size_t elements_max = 8;
  const Type& type = without_option(declared);
  if (value.is_null() || (value.is_list() && value.size() == 0)) return "none";
  if (type.kind == TypeKind::duration) return to_string(Duration{value.integer().value_or(0)});
  if (value.kind() == JsonKind::text) return printable_line(value.unescaped(), 200);
  if (value.is_scalar()) return value.text();
  std::string words;
  for (const Field& field : type.fields) {
    const auto member = value.member(field.name);
    if (member) words.append(words.empty() ? "" : " ").append(value_words(*member, *field.type));
  }
  for (std::size_t i = 0; value.is_list() && i < value.size(); ++i) {
    if (i == elements_max) return fmt::format("{} and {} more", words, value.size() - i);
    words.append(i == 0 ? "" : ", ").append(value_words(value[i], *type.element));
  }
  return words;
}

bool is_of_every_event(std::string_view what) {
  return what == "time" || what == "node" || what == "peer" || what == "text";
}

// `.node` is the field of that name.
std::string_view path_in(std::string_view what) {
  if (what.starts_with('.')) what.remove_prefix(1);
  if (what.ends_with('#')) what.remove_suffix(1);
  return what;
}

}  // namespace

Pattern::Pattern(std::string_view text, const ProtocolTypes& protocol) {
  std::string_view word = take_until(text, ' ');
  if (is_node_word(word)) {
    node_ = word;
    word = take_until(text, ' ');
  }
  const Action* const action = action_named(word);
  if (action == nullptr) {
    throw UsageError(fmt::format("{} is no node, and nothing that a node does; {}", in_quotes(word),
                                 right_name(word, names_of(actions, &Action::word))));
  }
  kind_ = action->kind;
  if (kind_ == EventKind::note || kind_ == EventKind::fault) {
    words_ = text;
    return;
  }
  if (action->type_list != nullptr) take_type(take_until(text, ' '), protocol);
  while (!text.empty()) {
    word = take_until(text, ' ');
    if (word != "to" && word != "from") {
      take_condition(word);
    } else if (peer_ = take_until(text, ' '); !is_node_word(peer_)) {
      throw UsageError(fmt::format("{} {}: must be a node, such as n1", word, in_quotes(peer_)));
    }
  }
}

void Pattern::take_type(std::string_view name, const ProtocolTypes& protocol) {
  if (name == "*") return;
  const auto* const action = std::find_if(actions.begin(), actions.end(),
                                          [&](const Action& one) { return one.kind == kind_; });
  std::vector<std::string_view> names;
  for (const Type* const type : (protocol.*action->type_list).types) {
    if (type->name == name) type_ = type;
    names.push_back(type->name);
  }
  if (type_ != nullptr) return;
  throw UsageError(fmt::format("{} {}: there is no such type; {}", action->word, in_quotes(name),
                               right_name(name, names)));
}

void Pattern::take_condition(std::string_view word) {
  const std::size_t equals = word.find('=');
  if (equals == std::string_view::npos || equals == 0) {
    throw UsageError(
        fmt::format("{} is too much; the form is: n2 sends TYPE to n3 FIELD>=3", in_quotes(word)));
  }
  Condition condition{.what = word.substr(0, equals), .value = word.substr(equals + 1)};
  if (const char last = condition.what.back(); last == '!' || last == '<' || last == '>') {
    condition.comparison = last;
    condition.what.remove_suffix(1);
  }
  check_has(condition.what);
  conditions_.push_back(condition);
}

void Pattern::check_has(std::string_view what) const {
  if (is_of_every_event(what)) return;
  if (type_ == nullptr || type_->fields.empty()) {
    throw UsageError(fmt::format("{}: must be time, node, peer or text", in_quotes(what)));
  }
  if (!chain_along(path_in(what), *type_).empty()) return;
  throw UsageError(fmt::format("{} has no field {}; {}", type_->name, in_quotes(what),
                               right_name(what, names_of(type_->fields, &Field::name))));
}

std::string Pattern::told(std::string_view what, const trace::Entry& entry) const {
  if (what == "time") return to_string(entry.time - entry.time % 1ms);
  if (what == "node") return to_string(entry.node);
  if (what == "peer") return to_string(entry.peer);
  if (what == "text") return entry.fields;
  JsonReader reader(Syntax::json);
  if (reader.read(entry.json, true) != JsonReader::Found::whole) return "none";
  const std::vector<const Field*> chain = chain_along(path_in(what), *type_);
  std::optional<JsonView> value = reader.view();
  for (const Field* const field : chain) {
    if (value) value = value->member(field->name);
  }
  if (what.ends_with('#')) return std::to_string(value ? value->size() : 0);
  return value ? value_words(*value, *chain.back()->type) : "none";
}

bool Pattern::holds(const Condition& condition, const trace::Entry& entry) const {
  const std::string value = told(condition.what, entry);
  if (condition.comparison == '=') return value == condition.value;
  if (condition.comparison == '!') return value != condition.value;
  const auto own = amount_of(value);
  const auto bound = amount_of(condition.value);
  return own && bound && (condition.comparison == '<' ? *own <= *bound : *own >= *bound);
}

bool Pattern::means(const trace::Entry& entry) const {
  return entry.kind == kind_ && (type_ == nullptr || entry.type == type_->name) &&
         names_node(node_, entry.node) && names_node(peer_, entry.peer) &&
         entry.fields.find(words_) != std::string::npos &&
         std::all_of(conditions_.begin(), conditions_.end(),
                     [&](const Condition& one) { return holds(one, entry); });
}

bool Pattern::may_mean(const Event& event) const {
  return event.kind == kind_ && names_node(node_, event.node) &&
         (type_ == nullptr || simulator::content_of(event)->type_name() == type_->name);
}

std::vector<Pattern> patterns_in(std::string_view text, const ProtocolTypes& protocol) {
  std::vector<Pattern> patterns;
  for (const std::string_view one : pieces_between(text, ';')) patterns.emplace_back(one, protocol);
  return patterns;
}

bool any_means(const std::vector<Pattern>& patterns, const trace::Entry& entry) {
  return std::any_of(patterns.begin(), patterns.end(),
                     [&](const Pattern& one) { return one.means(entry); });
}

std::optional<long long> amount_of(std::string_view value) {
  long long number = 0;
  const auto [end, error] = std::from_chars(value.data(), value.data() + value.size(), number);
  if (error == std::errc{} && end == value.data() + value.size()) return number;
  const auto time = parse_duration(value);
  return time ? std::optional<long long>(time->count()) : std::nullopt;
}

}  // namespace dsys::narration
