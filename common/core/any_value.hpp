// A type-erased message, timer, record, or output, so that code that runs, records, or checks nodes
// does not need to know their protocol. A value is created once and then shared.
#pragma once

#include "common/core/type.hpp"

#include <boost/smart_ptr/intrusive_ptr.hpp>

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <utility>

namespace dsys {

class Renaming;
class AnyValue;

// Whoever sees a value may share it: `SharedValue(&value)`.
using SharedValue = boost::intrusive_ptr<const AnyValue>;

class AnyValue {
 public:
  AnyValue(const AnyValue&) = delete;
  AnyValue& operator=(const AnyValue&) = delete;
  virtual ~AnyValue() = default;

  const Type& type() const { return *value_.type; }
  std::string_view type_name() const { return value_.type->name; }
  Value value() const { return value_; }
  void* address() { return const_cast<void*>(value_.address); }

  // As that struct; null if it is another one.
  template <Described T>
  const T* as() const {
    return value_.type == &type_table<T> ? static_cast<const T*>(value_.address) : nullptr;
  }
  template <Described T>
  T* as() {
    return const_cast<T*>(std::as_const(*this).as<T>());
  }

  // The place of its type among those that could stand here.
  std::size_t place() const { return place_; }

  // A copy that nobody shares yet, and that may still be changed.
  virtual boost::intrusive_ptr<AnyValue> copy() const = 0;

 protected:
  AnyValue(const Value& value, std::size_t place)
      : value_(value), place_(static_cast<std::uint32_t>(place)) {}
  void stay_for_ever() { sharers_ = nobody_counts; }

 private:
  friend void intrusive_ptr_add_ref(const AnyValue* value) {
    const std::uint32_t sharers = value->sharers_.load(std::memory_order_relaxed);
    if (sharers != nobody_counts) value->sharers_.fetch_add(1, std::memory_order_relaxed);
  }
  friend void intrusive_ptr_release(const AnyValue* value) {
    const std::uint32_t sharers = value->sharers_.load(std::memory_order_acquire);
    if (sharers == nobody_counts) return;
    if (sharers == 1 || value->sharers_.fetch_sub(1, std::memory_order_acq_rel) == 1) delete value;
  }
  static constexpr std::uint32_t nobody_counts = UINT32_MAX;

  Value value_;
  std::uint32_t place_;
  mutable std::atomic<std::uint32_t> sharers_ = 0;
};

bool operator==(const AnyValue& left, const AnyValue& right);

// Equal bytes exactly for equal values, of those that could stand in each other's place.
void encode(std::string& out, const AnyValue& value);
inline void encode(std::string& out, const SharedValue& value) {
  encode(out, *value);
}

// The value as it would be if some nodes had each other's names.
SharedValue renamed(const SharedValue& value, const Renaming& names);

template <Described T>
class HeldValue final : public AnyValue {
 public:
  HeldValue(T held, std::size_t place)
      : AnyValue({&type_of_values<T>(), &held_}, place), held_(std::move(held)) {}
  boost::intrusive_ptr<AnyValue> copy() const override { return new HeldValue(held_, place()); }

  // Of structs without fields, such as most timers, one is enough for all.
  static const HeldValue* only(std::size_t place) {
    auto* const value = new HeldValue({}, place);
    value->stay_for_ever();
    return value;
  }

 private:
  T held_;
};

// The types that something may have, for whoever knows them only when the program runs.
struct TypeList {
  std::span<const Type* const> types;
  AnyValue* (*make)(std::size_t place) = nullptr;
};

}  // namespace dsys
