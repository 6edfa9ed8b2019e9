// What the words of a problem's own mean in a scenario, such as `client` or `store`. Each fills in
// a part of a plain struct, the play; a function of the problem makes the participants out of that.
//
//   struct ScenarioConfig { Store store; std::vector<Client> clients; };
//   topology_syntax_of(topology_of, {word<&ScenarioConfig::store>("store", "what it promises",
//   "mode copies:1..25"),
//                        word<&ScenarioConfig::clients>("client", "c1, c2, ...", "wishes tells")})
#pragma once

#include "common/simulator/scenario.hpp"
#include "common/trace/notation.hpp"

#include <cstddef>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <type_traits>
#include <utility>
#include <vector>

namespace dsys::problem {

struct TopologyKeyword {
  std::string_view usage;  // its name; then what follows it, if a function reads that
  std::string_view what;   // for `dsys PROBLEM help cast`
  FieldForm form;
  void (*take)(void* setup, Notation& rest, std::string_view name) = nullptr;
  const Type& (*type)() = nullptr;  // of what it fills in; null if a function reads it

  std::string_view name() const { return usage.substr(0, usage.find(' ')); }
};

struct TopologySyntax {
  using Fill = std::function<void(void* setup)>;

  std::vector<TopologyKeyword> words;
  std::function<simulator::Topology(const Fill& fill, const Implementation& implementation,
                                    unsigned nodes)>
      topology;
  simulator::Scenario defaults;  // what each scenario begins with, such as its roles
};

namespace detail {

template <typename T>
constexpr bool can_be_written() {
  if constexpr (made_of<std::vector, T> || made_of<std::optional, T>) {
    return can_be_written<typename T::value_type>();
  } else if constexpr (requires(const T* value) { described_name(value); }) {
    return []<template <typename...> typename List, typename... Member>(List<Member...> /*all*/) {
      return (can_be_written<std::remove_cvref_t<decltype(std::declval<T>().*Member::pointer)>>() &&
              ...);
    }(Members<T>{});
  } else {
    return std::is_integral_v<T> || DescribedEnum<T> || std::is_same_v<T, std::string> ||
           std::is_same_v<T, NodeId> || std::is_same_v<T, Duration>;
  }
}

// The table of a type; of a struct only with the fields that have a notation, as a node has others.
template <typename T>
const Type& written_type() {
  if constexpr (Described<T>) {
    static const T default_value{};
    static const Type type = [] {
      Type made{.kind = TypeKind::structure, .default_value = &default_value};
      for_each_field(default_value, [&]<typename Part>([[maybe_unused]] std::string_view name,
                                                       const Part& part) {
        if constexpr (can_be_written<Part>()) {
          const auto offset =
              reinterpret_cast<const char*>(&part) - reinterpret_cast<const char*>(&default_value);
          made.fields.push_back({name, &type_of_values<Part>(), static_cast<std::size_t>(offset)});
        }
      });
      return made;
    }();
    return type;
  } else {
    return type_of_values<T>();
  }
}

template <typename ScenarioConfig, typename Part>
auto& part_to_fill(void* setup, Part ScenarioConfig::*member) {
  Part& part = static_cast<ScenarioConfig*>(setup)->*member;
  if constexpr (made_of<std::vector, Part>) {
    return part.emplace_back();
  } else if constexpr (made_of<std::optional, Part>) {
    return part ? *part : part.emplace();
  } else {
    return part;
  }
}
template <typename ScenarioConfig, typename Part>
Part& part_to_fill(void* setup, Part& (*find)(ScenarioConfig&)) {
  return find(*static_cast<ScenarioConfig*>(setup));
}

}  // namespace detail

// A word that fills in a member of the play: one more element of a vector, or else the member
// itself, over what earlier lines have said. Or it fills in what a function `Part&
// (ScenarioConfig&)` gives.
template <auto part>
TopologyKeyword word(std::string_view name, std::string_view what, std::string_view form = {}) {
  using Part = std::remove_reference_t<decltype(detail::part_to_fill(nullptr, part))>;
  const auto take = [](void* setup, Notation& rest, std::string_view said) {
    rest.read_rest(detail::written_type<Part>(), &detail::part_to_fill(setup, part), said);
  };
  return {name, what, FieldForm(form), take, detail::written_type<Part>};
}

// A word whose line is read by a function.
template <typename ScenarioConfig, void (*read)(ScenarioConfig& setup, Notation& rest)>
TopologyKeyword word_read_by(std::string_view usage, std::string_view what,
                             std::string_view form = {}) {
  return {usage, what, FieldForm(form), [](void* setup, Notation& rest, std::string_view /*name*/) {
            read(*static_cast<ScenarioConfig*>(setup), rest);
            rest.expect_end();
          }};
}

// `topology` throws UsageError for an invalid configuration, because users write scenarios too.
template <typename ScenarioConfig>
TopologySyntax topology_syntax_of(
    simulator::Topology (*topology)(const Implementation& implementation, unsigned nodes,
                                    const ScenarioConfig& setup),
    std::vector<TopologyKeyword> words, simulator::Scenario defaults = {}) {
  return {std::move(words),
          [topology](const TopologySyntax::Fill& fill, const Implementation& implementation,
                     unsigned nodes) {
            ScenarioConfig setup{};
            fill(&setup);
            return topology(implementation, nodes, setup);
          },
          std::move(defaults)};
}

}  // namespace dsys::problem
