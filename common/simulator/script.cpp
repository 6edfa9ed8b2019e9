#include "common/simulator/script.hpp"

#include "common/trace/value_text.hpp"

#include <algorithm>
#include <charconv>
#include <cstdint>
#include <string>

namespace dsys::simulator {
namespace {

std::int64_t number(const std::string& digits) {
  std::int64_t out = 0;
  std::from_chars(digits.data(), digits.data() + digits.size(), out);
  return out;
}

bool holds(const Condition& condition, const std::string& field) {
  switch (condition.comparison) {
    case Condition::Comparison::equal:
      return field == condition.value;
    case Condition::Comparison::at_least:
      return number(field) >= number(condition.value);
    case Condition::Comparison::at_most:
      return number(field) <= number(condition.value);
  }
  return false;
}

}  // namespace

const AnyValue* content_of(const Event& event) {
  for (const AnyValue* const value : {event.message, event.timer, event.record, event.output}) {
    if (value != nullptr) return value;
  }
  return nullptr;
}

bool has_content(const Event& event, const Pattern& pattern) {
  if (pattern.type.empty()) return true;
  const AnyValue* const value = content_of(event);
  if (value == nullptr || value->type_name() != pattern.type) return false;
  return std::all_of(pattern.conditions.begin(), pattern.conditions.end(),
                     [&](const Condition& one) {
                       const auto field = field_text(value->value(), one.field);
                       return field && holds(one, *field);
                     });
}

bool is_named_by(std::string_view word, NodeId node) {
  return word.empty() || word == "*" || word == to_string(node);
}

bool is_meant_by(const Pattern& pattern, const Event& event) {
  return event.kind == pattern.kind && has_content(event, pattern) &&
         is_named_by(pattern.node, event.node) && is_named_by(pattern.peer, event.peer);
}

}  // namespace dsys::simulator
