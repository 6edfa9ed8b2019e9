// A node's state in readable form: a name and a text for each field. Fields of nested structs have
// names such as `log.entries`. It is for visualizing a run; no checker sees it.
#pragma once

#include "common/core/describe.hpp"
#include "common/core/encode.hpp"
#include "common/core/node_id.hpp"
#include "common/core/ordered.hpp"
#include "common/core/time.hpp"

#include <boost/pfr/core.hpp>

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>
#include <type_traits>
#include <utility>
#include <vector>

namespace dsys {

struct Inspected {
  std::string name;
  std::string text;
};

namespace detail {

// Of a longer list the middle is left out.
constexpr std::size_t inspected_elements_max = 24;

template <typename T>
[[gnu::cold]] void append_inspected(std::string& out, const T& value);

template <typename T>
[[gnu::cold]] void append_inspected_list(std::string& out, const T& list) {
  constexpr std::size_t half = inspected_elements_max / 2;
  std::size_t place = 0;
  out += '[';
  for (const auto& one : list) {
    const bool is_shown = place < half || place + half >= list.size();
    if (place > 0 && (is_shown || place == half)) out += ", ";
    if (is_shown) append_inspected(out, one);
    if (!is_shown && place == half) out += "...";
    ++place;
  }
  out += ']';
}

template <typename T>
[[gnu::cold]] void append_inspected_struct(std::string& out, const T& value) {
  const auto append = [&](std::string_view name, const auto& field) {
    if (out.back() != '(') out += ' ';
    if (!name.empty()) out.append(name).append("=");
    append_inspected(out, field);
  };
  out += '(';
  if constexpr (Described<T>) {
    for_each_field(value, append);
  } else {
    boost::pfr::for_each_field(value, [&](const auto& field) { append({}, field); });
  }
  out += ')';
}

template <typename T>
void append_inspected(std::string& out, const T& value) {
  if constexpr (std::is_same_v<T, bool>) {
    out += value ? "true" : "false";
  } else if constexpr (std::is_same_v<T, NodeId> || std::is_same_v<T, Duration>) {
    out += to_string(value);
  } else if constexpr (DescribedEnum<T>) {
    out += enumerator_name(value);
  } else if constexpr (std::is_enum_v<T>) {
    out += std::to_string(static_cast<long long>(value));
  } else if constexpr (std::is_arithmetic_v<T>) {
    out += std::to_string(value);
  } else if constexpr (std::is_same_v<T, std::string> || std::is_same_v<T, std::string_view>) {
    out += value;
  } else if constexpr (made_of<std::pair, T> || made_of<MapEntry, T>) {
    append_inspected(out, value.first);
    out += ": ";
    append_inspected(out, value.second);
  } else if constexpr (made_of<std::optional, T>) {
    if (value) append_inspected(out, *value);
    if (!value) out += "none";
  } else if constexpr (std::is_pointer_v<T> || (SelfEncoding<T> && !Described<T>)) {
    out += "...";  // it keeps its fields to itself
  } else if constexpr (Iterable<T>) {
    append_inspected_list(out, value);
  } else {
    append_inspected_struct(out, value);
  }
}

}  // namespace detail

// The configuration and the rules never change, and are left out; so is what has no names.
template <typename T>
[[gnu::cold]] void inspect_fields(const T& value, const std::string& prefix,
                                  std::vector<Inspected>& out) {
  if constexpr (Described<T>) {
    for_each_field(value, [&]<typename Part>(std::string_view name, const Part& field) {
      if (name == "config" || std::is_pointer_v<Part>) return;
      if constexpr (Described<Part>) {
        inspect_fields(field, std::string(prefix).append(name).append("."), out);
      } else {
        out.push_back({std::string(prefix).append(name), {}});
        detail::append_inspected(out.back().text, field);
      }
    });
  }
}

}  // namespace dsys
