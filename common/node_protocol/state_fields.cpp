#include "common/node_protocol/state_fields.hpp"

#include "common/formats/json.hpp"

#include <cstddef>
#include <string_view>

namespace dsys::node_protocol {
namespace {

// A state in the notation of inspect_fields. It is plain JSON, or as Python's kit writes it: names
// and values in turn, and what is not plain as a list with its kind in front.
class StateWords {
 public:
  static void inspect(const Json& state, std::vector<Inspected>& out) {
    if (state.is_object()) {
      for (const auto& [name, value] : state.items()) out.push_back({name, text(value, 0)});
    }
    if (!state.is_array() || state.size() % 2 != 0) return;
    for (std::size_t i = 0; i < state.size(); i += 2) {
      if (state[i].is_string()) out.push_back({text(state[i], 0), text(state[i + 1], 0)});
    }
  }

 private:
  static constexpr int depth_max = 8;

  static std::string text(const Json& value, int depth) {
    if (value.is_null()) return "none";
    if (value.is_string()) return value.as_string();
    if (!value.is_array() && !value.is_object()) return value.dump();
    if (depth == depth_max) return "...";
    if (value.is_object()) {
      Json fields = Json::array();
      for (const auto& [name, field] : value.items()) {
        fields.push_back(name);
        fields.push_back(field);
      }
      return "(" + joined(fields, 0, "=", depth) + ")";
    }
    const std::string kind = !value.empty() && value[0].is_string() ? text(value[0], depth) : "";
    const auto is = [&](std::string_view name, std::size_t size) {
      return kind == name && value.size() == size;
    };
    if (is("int", 2) || is("float", 2) || is("bytes", 2) || is("name", 3))
      return text(value.back(), depth + 1);
    if (is("same", 2)) return "(shared)";
    if (is("object", 6)) return object_text(value, depth);
    if (kind == "fields") return "(" + joined(value, 1, "=", depth) + ")";
    if (kind == "dict") return "[" + joined(value, 1, ": ", depth) + "]";
    const bool has_kind = kind == "list" || kind == "tuple" || kind == "set" || kind == "frozenset";
    return "[" + joined(value, has_kind ? 1 : 0, "", depth) + "]";
  }

  // Its maker, the maker's arguments, its fields, its elements and its pairs: the first that tells.
  static std::string object_text(const Json& object, int depth) {
    if (!object[4].empty()) return "[" + joined(object[4], 0, "", depth) + "]";
    if (!object[5].empty()) return "[" + joined(object[5], 0, ": ", depth) + "]";
    if (!object[3].is_null()) return text(object[3], depth + 1);
    Json arguments = Json::array();
    for (const Json& one : object[2]) {
      if (!one.is_array() || one.empty() || one[0] != "name") arguments.push_back(one);
    }
    if (arguments.size() == 2) return text(arguments[1], depth + 1);
    return "[" + joined(arguments, 1, "", depth) + "]";
  }

  // With a `link`, the parts come in pairs.
  static std::string joined(const Json& parts, std::size_t first, std::string_view link,
                            int depth) {
    std::string out;
    for (std::size_t i = first; parts.is_array() && i < parts.size(); ++i) {
      const bool is_value = !link.empty() && (i - first) % 2 == 1;
      if (i > first) out += is_value ? link : link == "=" ? " " : ", ";
      out += text(parts[i], depth + 1);
    }
    return out;
  }
};

}  // namespace

void inspect_state(const std::string& json, std::vector<Inspected>& out) {
  if (const auto state = Json::try_parse(json)) StateWords::inspect(state->sorted(), out);
}

}  // namespace dsys::node_protocol
