// The members of a struct that begins with references: how many those are, and which follow them.
// Boost.PFR counts the members of such a struct by trying every number up to its size in bits.
#pragma once

#include <cstddef>
#include <tuple>
#include <type_traits>
#include <utility>

namespace dsys::properties::detail {

template <typename T, typename Other>
concept OtherThan = !std::is_same_v<std::remove_const_t<T>, Other>;

// Fits every member of the struct, but not its copy constructor. Never called.
template <typename Struct>
struct AnyMember {
  template <OtherThan<Struct> Member>
  operator Member&() const;  // NOLINT(google-explicit-constructor)
};

// A reference cannot be left out: they are as many as the fewest values that make the struct.
template <typename Struct, typename... Given>
constexpr std::size_t references_in() {
  if constexpr (requires { Struct{Given{}...}; }) {
    return sizeof...(Given);
  } else {
    return references_in<Struct, AnyMember<Struct>, Given...>();
  }
}

template <typename Struct, typename... Given>
constexpr std::size_t members_in() {
  constexpr bool takes_more = requires {
    Struct{Given{}..., AnyMember<Struct>{}};
  };
  if constexpr (takes_more || sizeof...(Given) < references_in<Struct>()) {
    return members_in<Struct, AnyMember<Struct>, Given...>();
  } else {
    return sizeof...(Given);
  }
}

template <std::size_t count, typename Struct>
auto all_members(Struct& value) {
  static_assert(count <= 5, "a search carries five members with the facts: put some into a struct");
  if constexpr (count == 2) {
    auto& [first, second] = value;
    return std::tie(first, second);
  } else if constexpr (count == 3) {
    auto& [first, second, third] = value;
    return std::tie(first, second, third);
  } else if constexpr (count == 4) {
    auto& [first, second, third, fourth] = value;
    return std::tie(first, second, third, fourth);
  } else if constexpr (count == 5) {
    auto& [first, second, third, fourth, fifth] = value;
    return std::tie(first, second, third, fourth, fifth);
  } else {
    auto& [first] = value;
    return std::tie(first);
  }
}

template <std::size_t skipped, typename Tuple, std::size_t... place>
auto rest_of([[maybe_unused]] const Tuple& all, std::index_sequence<place...> /*places*/) {
  return std::tie(std::get<skipped + place>(all)...);
}

// Those behind the references, tied. A struct without references is taken whole.
template <typename Struct>
auto own_members(Struct& value) {
  constexpr std::size_t references = references_in<std::remove_const_t<Struct>>();
  if constexpr (references == 0) {
    return std::tie(value);
  } else {
    constexpr std::size_t count = members_in<std::remove_const_t<Struct>>();
    return rest_of<references>(all_members<count>(value),
                               std::make_index_sequence<count - references>());
  }
}

}  // namespace dsys::properties::detail
