// One of several structs, constant and shared: what a protocol's messages are, its timers, records
// and outputs.
//
//   OneOf<Ping, Pong> message = Ping{1};
//   if (const auto* ping = message.as<Ping>()) ...
//   message.visit([&](const auto& received) { handle(context, from, received); });
#pragma once

#include "common/core/any_value.hpp"

#include <array>
#include <cstddef>
#include <span>
#include <string>
#include <string_view>
#include <tuple>
#include <type_traits>
#include <utility>

namespace dsys {

template <Described... T>
class OneOf {
 public:
  template <typename One>
  static constexpr bool has = (std::is_same_v<One, T> || ...);

  OneOf() : OneOf(std::tuple_element_t<0, std::tuple<T...>>{}) {}
  template <typename One>
  requires has<One> OneOf(One one)  // NOLINT(google-explicit-constructor)
      : value_(held(std::move(one))) {}
  // Out of what is known to be one of them.
  explicit OneOf(SharedValue value) : value_(std::move(value)) {}

  const SharedValue& shared() const { return value_; }
  std::string_view type_name() const { return value_->type_name(); }

  template <typename One>
  requires has<One>
  const One* as() const {
    return is<One>() ? static_cast<const One*>(value_->value().address) : nullptr;
  }
  template <typename One>
  requires has<One>
  bool is() const { return value_->place() == place_of<One>; }

  // Calls visit(const One&) with the struct that it is, or that `value` is.
  template <typename Visit>
  auto visit(Visit&& visit) const {
    return visit_as<Visit, T...>(*value_, visit);
  }
  template <typename Visit>
  static auto visit(const AnyValue& value, Visit&& visit) {
    return visit_as<Visit, T...>(value, visit);
  }

  // Calls change(One&) with a copy, which takes its place.
  template <typename Change>
  void change(Change&& change) {
    const auto changed = value_->copy();
    visit(
        [&]<typename One>(const One& /*one*/) { change(*static_cast<One*>(changed->address())); });
    value_ = changed;
  }
  // The same if it is that struct; else nothing.
  template <typename One, typename Change>
  requires has<One>
  void change(Change&& change_it) {
    if (!is<One>()) return;
    const auto changed = value_->copy();
    change_it(*changed->as<One>());
    value_ = changed;
  }

  void encode_to(std::string& out) const { encode(out, *value_); }
  void rename(const Renaming& names) { value_ = renamed(value_, names); }
  friend bool operator==(const OneOf& left, const OneOf& right) {
    return *left.value_ == *right.value_;
  }

  static TypeList type_list() {
    static const std::array<const Type*, sizeof...(T)> types{&type_of_values<T>()...};
    return {types, make};
  }

 private:
  template <typename One>
  static constexpr std::size_t place_of = [] {
    constexpr std::array is_it{std::is_same_v<One, T>...};
    std::size_t place = 0;
    while (!is_it[place]) ++place;
    return place;
  }();

  static AnyValue* make(std::size_t place) {
    static constexpr std::array<AnyValue* (*)(), sizeof...(T)> all{
        []() -> AnyValue* { return new HeldValue<T>({}, place_of<T>); }...};
    return all[place]();
  }

  template <typename One>
  static const AnyValue* held(One one) {
    if constexpr (std::is_empty_v<One>) {
      static const AnyValue* const only = HeldValue<One>::only(place_of<One>);
      return only;
    } else {
      return new HeldValue<One>(std::move(one), place_of<One>);
    }
  }

  template <typename Visit, typename First, typename... Rest>
  static auto visit_as(const AnyValue& value, Visit& visit) {
    if constexpr (sizeof...(Rest) > 0) {
      if (value.place() != place_of<First>) return visit_as<Visit, Rest...>(value, visit);
    }
    return visit(*static_cast<const First*>(value.value().address));
  }

  SharedValue value_;
};

}  // namespace dsys
