#include "common/starter_kits/generator/declarations.hpp"

#include "common/core/assert.hpp"
#include "common/core/time.hpp"
#include "common/formats/json.hpp"
#include "common/starter_kits/generator/template.hpp"

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>
#include <initializer_list>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace dsys::starter_kits {
namespace {

using node_protocol::FieldType;
using node_protocol::NamedType;
using node_protocol::TypeGroup;

// A call with more arguments than that is read by nobody.
constexpr std::size_t fields_by_place_max = 6;

bool is_blank(const Type& type, const Json& default_value) {
  if (default_value.is_null() || type.kind == TypeKind::structure) return true;
  if (default_value.is_array()) return default_value.empty();
  const std::string text = default_value.is_string() ? default_value.get<std::string>() : "?";
  return text.empty() || (type.kind == TypeKind::node && text == "-");
}

bool may_be_null(const Type& type) {
  return type.kind == TypeKind::optional || (type.element != nullptr && may_be_null(*type.element));
}

// As in a comment: "default 150ms".
std::string told(const Type& type, const Json& default_value) {
  return type.kind == TypeKind::duration ? to_string(Duration(default_value.get<std::int64_t>()))
                                         : default_value.dump();
}

Json field_json(const Language& language, const FieldType& field) {
  const Json default_value = Json::parse(field.default_value).sorted();
  const TypeKind kind = field.holds->kind;
  const std::string name = language.name_of(field.name, "fields");
  const bool blank = is_blank(*field.holds, default_value);
  return {{"wire", field.name},
          {"field", name},
          {"Field", capitalized(name)},
          {"type", language.type_of(*field.holds)},
          {"standard", language.default_value_of(*field.holds, default_value)},
          {"told", told(*field.holds, default_value)},
          {"blank", blank},
          {"unlike_zero", !blank && default_value != 0 && default_value != false},
          {"open", kind == TypeKind::list || kind == TypeKind::optional},
          {"meaning", node_protocol::text_of(*field.holds)},
          {"nullable", may_be_null(*field.holds)}};
}

struct GroupStyle {
  std::string_view name;  // of the group in the protocol
  std::string_view title;
  std::string_view kind;
};

// What others are made of comes first.
constexpr std::array<GroupStyle, 6> group_styles{{{"values", "Values inside others", "Value"},
                                                  {"messages", "Messages", "Message"},
                                                  {"timers", "Timers", "Timer"},
                                                  {"records", "Records", "Record"},
                                                  {"outputs", "Outputs", "Output"},
                                                  {"config", "Configuration", "Value"}}};

Json type_json(const Language& language, const NamedType& type, const GroupStyle& style) {
  const bool is_made = style.name != "config";  // it is only read
  Json fields = Json::array();
  for (const FieldType& field : type.fields) fields.push_back(field_json(language, field));
  return {{"name", type.name},
          {"kind", style.kind},
          {"tagged", style.kind != "Value"},
          {"empty", type.fields.empty()},
          {"many", is_made && type.fields.size() > fields_by_place_max},
          {"fields", with_places(fields)},
          {"arguments", with_places(fields)}};
}

Json enumeration_json(const Language& language, const Type& enumeration) {
  Json enumerators = Json::array();
  for (const Enumerator& one : enumeration.enumerators) {
    const std::string wire(one.name);
    enumerators.push_back({{"wire", wire}, {"enumerator", language.name_of(wire, "enumerators")}});
  }
  return {{"name", std::string(enumeration.name)},
          {"enumerators", with_places(std::move(enumerators))}};
}

const TypeGroup& group_named(const std::vector<TypeGroup>& protocol, std::string_view name) {
  const auto found = std::find_if(protocol.begin(), protocol.end(),
                                  [&](const TypeGroup& one) { return one.name == name; });
  DSYS_ASSERT(found != protocol.end());
  return *found;
}

Json names_in(const std::vector<TypeGroup>& protocol, std::initializer_list<const char*> groups) {
  Json names = Json::array();
  for (const char* const group : groups) {
    for (const NamedType& type : group_named(protocol, group).types) {
      names.push_back({{"name", type.name}});
    }
  }
  return with_places(std::move(names));
}

Json groups_json(const Language& language, const std::vector<TypeGroup>& protocol) {
  Json groups = Json::array();
  Json enumerations = Json::array();
  for (const Type* const one : node_protocol::enumerations_in(protocol)) {
    enumerations.push_back(enumeration_json(language, *one));
  }
  if (!enumerations.empty()) {
    groups.push_back({{"title", "Enumerations"},
                      {"enumerations", std::move(enumerations)},
                      {"types", Json::array()}});
  }
  for (const GroupStyle& style : group_styles) {
    Json types = Json::array();
    for (const NamedType& type : group_named(protocol, style.name).types) {
      types.push_back(type_json(language, type, style));
    }
    if (types.empty()) continue;
    groups.push_back(
        {{"title", style.title}, {"enumerations", Json::array()}, {"types", std::move(types)}});
  }
  return groups;
}

bool holds_duration(const Type& type) {
  return type.kind == TypeKind::duration ||
         (type.element != nullptr && holds_duration(*type.element));
}

bool has_durations(const std::vector<TypeGroup>& protocol) {
  for (const TypeGroup& group : protocol) {
    for (const NamedType& type : group.types) {
      for (const FieldType& field : type.fields) {
        if (holds_duration(*field.holds)) return true;
      }
    }
  }
  return false;
}

}  // namespace

KitFile declare_types(const problem::Problem& problem, std::string_view language_template) {
  const Language language{language_template};
  const std::vector<TypeGroup> protocol = problem.protocol();
  const Json values{{"problem", problem.name},
                    {"role", problem.role},
                    {"durations", has_durations(protocol)},
                    {"messages", names_in(protocol, {"messages"})},
                    {"timers", names_in(protocol, {"timers"})},
                    {"config", names_in(protocol, {"config"})},
                    {"arriving", names_in(protocol, {"messages", "timers", "records"})},
                    {"groups", groups_json(language, protocol)}};
  return language.filled(values);
}

}  // namespace dsys::starter_kits
