#include "common/trace/notation.hpp"

#include "common/core/assert.hpp"
#include "common/core/error.hpp"
#include "common/core/numbers.hpp"
#include "common/core/suggestion.hpp"
#include "common/core/text.hpp"
#include "common/formats/statements.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <cstdint>
#include <limits>
#include <optional>
#include <type_traits>

namespace dsys {
namespace {

constexpr std::size_t elements_in_a_line_max = 10'000;

[[noreturn]] void refuse_value(std::string_view name, std::string_view word,
                               std::string_view right) {
  throw UsageError(fmt::format("{} {}: must be {}", name, in_quotes(word), right));
}

const Field* field_named(const std::vector<Field>& fields, std::string_view name) {
  const auto found = std::find_if(fields.begin(), fields.end(),
                                  [&](const Field& one) { return one.name == name; });
  return found == fields.end() ? nullptr : &*found;
}

// A share may have its sign behind it.
template <typename Number>
std::optional<Number> whole_written(std::string_view word) {
  if (word.ends_with('%')) word.remove_suffix(1);
  Number number = 0;
  const auto [end, error] = std::from_chars(word.data(), word.data() + word.size(), number);
  if (error != std::errc{} || end != word.data() + word.size()) return std::nullopt;
  return number;
}

// The two ends of "1..100"; each may be empty.
struct WrittenBounds {
  std::string_view low;
  std::string_view high;

  explicit WrittenBounds(std::string_view bounds)
      : low(bounds.substr(0, bounds.find(".."))),
        high(bounds.substr(std::min(low.size() + 2, bounds.size()))) {}
};

template <typename Number>
std::uint64_t integer_within(const Type& type, const WrittenBounds& bounds, std::string_view name,
                             std::string_view word) {
  const Number largest = std::numeric_limits<Number>::max() >> (8 * (sizeof(Number) - type.size));
  const Number high = std::min(whole_written<Number>(bounds.high).value_or(1'000'000), largest);
  const Number low =
      whole_written<Number>(bounds.low).value_or(std::is_signed_v<Number> ? -high : 0);
  const auto number = whole_written<Number>(word);
  if (number && *number >= low && *number <= high) return static_cast<std::uint64_t>(*number);
  refuse_value(name, word, fmt::format("a whole number from {} to {}", low, high));
}

Duration time_within(const WrittenBounds& bounds, std::string_view name, std::string_view word) {
  const Duration low = parse_duration(bounds.low).value_or(0ms);
  const Duration high = parse_duration(bounds.high).value_or(24h);
  const auto time = parse_duration(word);
  if (time && *time >= low && *time <= high) return *time;
  refuse_value(name, word,
               fmt::format("a time with its unit, from {} to {}", to_string(low), to_string(high)));
}

}  // namespace

// --- FieldForm ---

std::vector<Field> FieldForm::fields_of(const Type& structure) const {
  std::vector<Field> fields;
  for (std::string_view item : pieces_between(form_, ' ')) {
    if (item.starts_with('.')) continue;
    const Field* const field = field_named(structure.fields, take_until(item, ':'));
    DSYS_ASSERT(field != nullptr);
    fields.push_back(*field);
  }
  return fields.empty() ? structure.fields : fields;
}

std::string_view FieldForm::bounds_of(std::string_view field) const {
  for (std::size_t at = form_.find(field); at != std::string_view::npos;
       at = form_.find(field, at + 1)) {
    const bool begins_item = at == 0 || form_[at - 1] == ' ' || form_[at - 1] == '.';
    std::string_view behind = form_.substr(at + field.size());
    if (begins_item && behind.starts_with(':')) return take_until(behind, ' ').substr(1);
  }
  return {};
}

// --- Values ---

void Notation::read_rest(const Type& type, void* address, std::string_view name) {
  if (type.kind == TypeKind::structure) {
    read_fields(form_.fields_of(type), address);
  } else {
    read_value(type, address, name);
  }
  expect_end();
}

std::size_t Notation::choice(std::string_view name, const std::vector<std::string_view>& choices) {
  const std::string_view word = take_word(name);
  const auto found = std::find(choices.begin(), choices.end(), word);
  if (found == choices.end()) refuse_choice(name, word, choices);
  return static_cast<std::size_t>(found - choices.begin());
}

SharedValue Notation::member_of(const TypeList& type_list) {
  std::vector<std::string_view> names;
  for (const Type* const type : type_list.types) names.push_back(type->name);
  const boost::intrusive_ptr<AnyValue> value = type_list.make(choice("type", names));
  read_fields(value->type().fields, value->address());
  expect_end();
  return value;
}

void Notation::read_fields(const std::vector<Field>& fields, void* address) {
  std::size_t place = 0;  // of the next field that needs no name
  while (has_more() && rest_[0] != ')' && rest_[0] != ']') {
    const std::string_view here = rest_;
    const std::string_view word = coming_word();
    const Field* const field = field_named(fields, word);
    rest_.remove_prefix(word.size());
    const bool is_named = passes('=');
    if (field != nullptr && is_named) {
      read_value(*field->type, part_of(address, *field), field->name);
      place = fields.size();
    } else if (field != nullptr && field->type->kind == TypeKind::boolean) {
      put_number(*field->type, part_of(address, *field), 1);
    } else if (!is_named && place < fields.size()) {
      rest_ = here;
      read_value(*fields[place].type, part_of(address, fields[place]), fields[place].name);
      ++place;
    } else if (field != nullptr) {
      throw UsageError(fmt::format("{0}: needs a value; write {0}=VALUE", word));
    } else {
      throw UsageError(fmt::format("{} is no field here; {}", in_quotes(word.empty() ? here : word),
                                   right_name(word, names_of(fields, &Field::name))));
    }
  }
}

void Notation::read_value(const Type& type, void* address, std::string_view name) {
  if (quote_ && passes('{')) {
    if (rest_.find('}') != std::string_view::npos)
      return quote_(take_until(rest_, '}'), type, address);
    throw UsageError("a { is not closed; end the quotation with }");
  }
  if (type.kind == TypeKind::structure) return read_struct(type, address);
  if (type.kind == TypeKind::list) return read_list(type, address, name);
  if (type.kind != TypeKind::optional) return read_word(type, address, name);
  if (coming_word() != "none") return read_value(*type.element, type.add(address), name);
  (void)take_word(name);
  type.clear(address);
}

void Notation::read_struct(const Type& type, void* address) {
  if (!passes('(') && !type.fields.empty()) {
    const Field& first = type.fields[0];
    try {
      return read_value(*first.type, part_of(address, first), first.name);
    } catch (const UsageError& error) {
      throw UsageError(fmt::format("{}; several fields stand between ( and )", error.what()));
    }
  }
  read_fields(type.fields, address);
  if (!passes(')')) throw UsageError("a ( is not closed; end its fields with )");
}

void Notation::read_list(const Type& type, void* address, std::string_view name) {
  if (type.add == nullptr) throw UsageError(fmt::format("{}: cannot be given; leave it out", name));
  if (!passes('[')) refuse_value(name, rest_, "a list between [ and ]");
  type.clear(address);
  while (!passes(']')) {
    const std::size_t digits = rest_.find_first_not_of("0123456789");
    const bool is_repeated = digits > 0 && digits < rest_.size() && rest_[digits] == '*';
    const std::uint64_t times =
        is_repeated ? parse_integer(name, take_until(rest_, '*'), 1, elements_in_a_line_max) : 1;
    const std::string_view element = rest_;
    for (std::uint64_t i = 0; i < times; ++i) {
      if (++elements_ > elements_in_a_line_max) {
        throw UsageError(
            fmt::format("{}: must have {} elements at most", name, elements_in_a_line_max));
      }
      rest_ = element;
      read_value(*type.element, type.add(address), name);
    }
  }
}

void Notation::read_word(const Type& type, void* address, std::string_view name) {
  if (type.kind == TypeKind::text) {
    *static_cast<std::string*>(address) =
        passes('"') ? quoted_text() : std::string(take_word(name));
  } else if (type.kind == TypeKind::boolean) {
    put_number(type, address, choice(name, {"false", "true"}));
  } else if (type.kind == TypeKind::enumeration) {
    const std::size_t place = choice(name, names_of(type.enumerators, &Enumerator::name));
    put_number(type, address, static_cast<std::uint64_t>(type.enumerators[place].value));
  } else if (type.kind == TypeKind::node) {
    const std::string_view word = take_word(name);
    const std::optional<NodeId> node = parse_node_id(word);
    if (!node) refuse_value(name, word, "a node such as n1");
    *static_cast<NodeId*>(address) = named_nodes_.emplace_back(*node);
  } else if (type.kind == TypeKind::duration) {
    *static_cast<Duration*>(address) =
        time_within(WrittenBounds(form_.bounds_of(name)), name, take_word(name));
  } else {
    const auto within =
        type.is_signed ? integer_within<std::int64_t> : integer_within<std::uint64_t>;
    put_number(type, address,
               within(type, WrittenBounds(form_.bounds_of(name)), name, take_word(name)));
  }
}

// Behind its first quote.
std::string Notation::quoted_text() {
  std::string text;
  while (!rest_.starts_with('"')) {
    if (rest_.size() < 2) throw UsageError("a \" is not closed; end the text with another");
    unsigned byte = 0;
    const bool is_byte = rest_.starts_with("\\x") && rest_.size() > 4 &&
                         std::from_chars(&rest_[2], &rest_[4], byte, 16).ptr == &rest_[4];
    if (rest_[0] == '\\') rest_.remove_prefix(is_byte ? 3 : 1);
    text += is_byte ? static_cast<char>(byte) : rest_[0];
    rest_.remove_prefix(1);
  }
  rest_.remove_prefix(1);
  if (!is_utf8(text)) refuse_value("the text", text, "UTF-8");
  return text;
}

// --- Words ---

bool Notation::has_more() {
  while (rest_.starts_with(' ') || rest_.starts_with(',')) rest_.remove_prefix(1);
  return !rest_.empty();
}

void Notation::expect_end() {
  if (has_more()) throw UsageError(fmt::format("{} is too much; leave it out", in_quotes(rest_)));
}

bool Notation::passes(char letter) {
  if (!has_more() || rest_[0] != letter) return false;
  rest_.remove_prefix(1);
  return true;
}

std::string_view Notation::coming_word() {
  const auto ends_word = [](char one) {
    return one == ' ' || one == '=' || one == ',' || one == '"' || one == '(' || one == ')' ||
           one == '[' || one == ']';
  };
  if (!has_more()) return {};
  return {rest_.begin(), std::find_if(rest_.begin(), rest_.end(), ends_word)};
}

std::string_view Notation::take_word(std::string_view name) {
  const std::string_view word = coming_word();
  if (word.empty()) {
    throw UsageError(fmt::format("{}: a word or a number is missing {}", name,
                                 rest_.empty() ? "at the end" : "before " + in_quotes(rest_)));
  }
  rest_.remove_prefix(word.size());
  return word;
}

}  // namespace dsys
