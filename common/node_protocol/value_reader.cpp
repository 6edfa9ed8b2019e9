#include "common/node_protocol/value_reader.hpp"

#include "common/core/error.hpp"
#include "common/formats/json.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <cstdint>
#include <optional>
#include <utility>

namespace dsys::node_protocol {

namespace {

constexpr unsigned plain_depth_max = 16;
constexpr std::size_t plain_members_max = 32;

bool is_plain_text(std::string_view written) {
  return std::none_of(written.begin(), written.end(), [](char letter) {
    return letter == '\\' || static_cast<unsigned char>(letter) < ' ';
  });
}

// Of 20 digits some are no number of 64 bits.
bool is_plain_number(std::string_view written) {
  return written.size() < 20 && written.find_first_of("eE") == std::string_view::npos;
}

bool has_plain_names(const JsonView& map) {
  std::array<std::string_view, plain_members_max> names;
  if (map.size() > 2 * names.size()) return false;
  auto end = names.begin();
  for (auto at = map.begin(); at != map.end(); ++at, ++at) {
    const std::string_view name = (*at).word();
    if (std::find(names.begin(), end, name) != end) return false;
    *end++ = name;
  }
  return true;
}

// Whether it is JSON beyond doubt, with nothing in it that a parser would lose.
bool is_plain(const JsonView& view, unsigned depth = 0) {
  if (view.kind() == JsonKind::text) return is_plain_text(view.word());
  if (view.kind() == JsonKind::number) return is_plain_number(view.source());
  if (view.is_scalar()) return true;
  if (depth == plain_depth_max) return false;
  if (view.kind() == JsonKind::map && !has_plain_names(view)) return false;
  for (const JsonView part : view) {
    if (!is_plain(part, depth + 1)) return false;
  }
  return true;
}

}  // namespace

// Almost every line is plain. The others are read once more, by a parser that knows all rules.
JsonView LineReader::read(std::string_view line) {
  const bool is_value =
      reader_.read(line, true) == JsonReader::Found::whole &&
      line.find_first_not_of(" \t\r\n", reader_.length()) == std::string_view::npos;
  if (is_value && is_plain(reader_.view())) return reader_.view();
  JsonFault fault;
  const bool is_json = parse_strictly(line, fault).has_value();
  if (is_json && is_value) return reader_.view();
  if (!is_json && !fault.no_json_at) throw BadValue(fault.complaint);
  throw BadValue(fmt::format("is not JSON from character {} on: {}", fault.no_json_at.value_or(1),
                             in_quotes(line)));
}

std::string shown(const JsonView& value) {
  return in_quotes(value.source());
}

SharedValue ValueReader::read_any(const JsonView& json, const TypeList& type_list,
                                  std::string_view what) {
  const boost::intrusive_ptr<AnyValue> value =
      type_list.make(named_type(json, type_list.types, what));
  read_tagged(json, value->type(), value->address());
  return value;
}

SharedValue ValueReader::read_only(const JsonView& json, const TypeList& type_list) {
  const boost::intrusive_ptr<AnyValue> value = type_list.make(0);
  read_fields(json, value->type(), value->address(), {});
  return value;
}

std::size_t ValueReader::named_type(const JsonView& json, std::span<const Type* const> types,
                                    std::string_view what) const {
  const auto type = json.member("type");
  if (!type || type->kind() != JsonKind::text) {
    refuse(fmt::format("{}: an object with \"type\"", what), json);
  }
  std::vector<std::string_view> names;
  for (std::size_t i = 0; i < types.size(); ++i) {
    if (!may_use(*types[i])) continue;
    if (type->is_text(types[i]->name)) return i;
    names.push_back(types[i]->name);
  }
  throw BadValue(fmt::format("{}: there is no type {}; the types are {}", what,
                             in_quotes(type->unescaped()), fmt::join(names, ", ")));
}

void ValueReader::read_tagged(const JsonView& json, const Type& type, void* value) {
  path_ = {{.name = type.name}};
  read_fields(json, type, value, "type");
  path_.clear();
}

void ValueReader::read_fields(const JsonView& json, const Type& structure, void* value,
                              std::string_view beside) {
  if (json.kind() != JsonKind::map) refuse("an object", json);
  std::size_t known = json.member(beside) ? 1 : 0;
  for (const Field& field : structure.fields) {
    const auto member = json.member(field.name);
    if (!member) continue;  // it keeps its default
    ++known;
    path_.push_back({.name = field.name});
    read(*member, *field.type, part_of(value, field));
    path_.pop_back();
  }
  if (2 * known != json.size()) refuse_unknown(json, structure, beside);
}

void ValueReader::read(const JsonView& json, const Type& type, void* value) {
  switch (type.kind) {
    case TypeKind::boolean:
      if (json.kind() != JsonKind::boolean) refuse("true or false", json);
      return put_number(type, value, json.is_true() ? 1 : 0);
    case TypeKind::integer:
      return read_integer(json, type, value);
    case TypeKind::text:
      if (json.kind() != JsonKind::text) refuse("a string", json);
      *static_cast<std::string*>(value) = json.unescaped();
      return;
    case TypeKind::node:
      *static_cast<NodeId*>(value) = read_node(json);
      return;
    case TypeKind::duration:
      return read_integer(json, type_of_values<std::int64_t>(), value);
    case TypeKind::enumeration:
      return read_enumerator(json, type, value);
    case TypeKind::optional:
      type.clear(value);
      if (!json.is_null()) read(json, *type.element, type.add(value));
      return;
    case TypeKind::list:
      return read_list(json, type, value);
    case TypeKind::structure:
      return read_fields(json, type, value, {});
  }
}

void ValueReader::read_list(const JsonView& json, const Type& type, void* list) {
  if (json.kind() != JsonKind::list) refuse("a list", json);
  type.clear(list);
  for (const JsonView element : json) {
    path_.push_back({.name = {}, .index = type.count(list)});
    read(element, *type.element, type.add(list));
    path_.pop_back();
  }
}

// The limits of a number of so many bytes.
void ValueReader::read_integer(const JsonView& json, const Type& type, void* value) const {
  const auto unused_bits = static_cast<unsigned>(64 - 8 * type.size);
  const std::int64_t low = type.is_signed ? INT64_MIN >> unused_bits : 0;
  const std::uint64_t high = type.is_signed ? static_cast<std::uint64_t>(INT64_MAX) >> unused_bits
                                            : UINT64_MAX >> unused_bits;
  if (const auto number = json.integer()) {
    const bool fits =
        *number >= low && (*number < 0 || static_cast<std::uint64_t>(*number) <= high);
    if (fits) return put_number(type, value, static_cast<std::uint64_t>(*number));
  } else if (const auto large = json.unsigned_number(); large && *large <= high) {
    return put_number(type, value, *large);
  }
  refuse(fmt::format("a whole number from {} to {}", low, high), json);
}

void ValueReader::read_enumerator(const JsonView& json, const Type& type, void* value) const {
  std::vector<std::string_view> names;
  for (const Enumerator& one : type.enumerators) {
    if (json.is_text(one.name)) {
      return put_number(type, value, static_cast<std::uint64_t>(one.value));
    }
    names.push_back(one.name);
  }
  refuse(fmt::format("one of {}", fmt::join(names, ", ")), json);
}

NodeId ValueReader::read_node(const JsonView& json) const {
  const auto node = parse_node_id(json.unescaped());
  if (!node && !json.is_text("-")) refuse("the name of a node, such as \"n1\"", json);
  return node.value_or(NodeId{});
}

void ValueReader::refuse_unknown(const JsonView& json, const Type& structure,
                                 std::string_view beside) const {
  std::vector<std::string_view> fields;
  for (const Field& field : structure.fields) fields.push_back(field.name);
  std::string unknown = "?";
  for (auto at = json.begin(); at != json.end(); ++at, ++at) {
    const std::string name = (*at).unescaped();
    if (name == beside || std::count(fields.begin(), fields.end(), name) > 0) continue;
    unknown = name;
    break;
  }
  throw BadValue(fmt::format(
      "{} has no field {}; {}", place(), in_quotes(unknown),
      fields.empty() ? "it has none" : fmt::format("it has {}", fmt::join(fields, ", "))));
}

std::string ValueReader::place() const {
  std::string text;
  for (const Step& step : path_) {
    if (step.name.empty()) {
      text += fmt::format("[{}]", step.index);
    } else {
      text.append(text.empty() ? "" : ".").append(step.name);
    }
  }
  return text.empty() ? "it" : text;
}

void ValueReader::refuse(std::string_view right, const JsonView& found) const {
  throw BadValue(fmt::format("{} must be {}, not {}", place(), right, shown(found)));
}

}  // namespace dsys::node_protocol
