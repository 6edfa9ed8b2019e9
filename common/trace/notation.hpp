// Parses values in the notation that traces use: the inverse of value_text.hpp.
//
//   n1 put x 2 from=600ms tells   fields in their order, then by name; a truth may stand alone
//   [(n1 put x 1) 3*(n2 get x)]   a list of structs, one of them three times
//   [k1 k2]                       of a struct only the first field
//   "two words\x21"  none         a text that is no plain word; an optional without a value
//
// What is not written keeps the value that it had. Whatever does not fit is a UsageError.
#pragma once

#include "common/core/any_value.hpp"
#include "common/core/type.hpp"

#include <cstddef>
#include <functional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace dsys {

// Which fields of a struct may be written, in which order, and within which bounds:
//
//   "wishes tells pause:1ms.. workers:1..100 .weight:0..1000"
//
// A name behind a dot only gives bounds, for a field further inside. The bounds of a list are those
// of its elements. Where none are given, a number is within a million, and a time 0ms to a day. A
// form that names no field allows all.
class FieldForm {
 public:
  explicit FieldForm(std::string_view form = {}) : form_(form) {}

  std::vector<Field> fields_of(const Type& structure) const;
  std::string_view bounds_of(std::string_view field) const;  // "1..100"; empty: none are given

 private:
  std::string_view form_;
};

class Notation {
 public:
  explicit Notation(std::string_view text, FieldForm form = FieldForm{})
      : rest_(text), form_(form) {}

  // All the rest: the fields of a struct, or one value of another type.
  void read_rest(const Type& type, void* address, std::string_view name);
  template <Described T>
  void read_rest(T& structure) {
    read_rest(type_of_values<T>(), &structure, {});
  }

  // The next value. Complaints and the form know it by this name.
  template <typename T>
  T next(std::string_view name) {
    T value{};
    read_value(type_of_values<T>(), &value, name);
    return value;
  }

  // The next word, as its place among these.
  std::size_t choice(std::string_view name, const std::vector<std::string_view>& choices);

  // All the rest, as one of a OneOf: RequestVote term=1.
  template <typename Message>
  Message message() {
    return Message(member_of(Message::type_list()));
  }
  SharedValue member_of(const TypeList& type_list);

  // From now on {WORDS} may stand for a value, which this function fills in.
  using Quote = std::function<void(std::string_view words, const Type& type, void* address)>;
  void quote_by(Quote quote) { quote_ = std::move(quote); }

  bool has_more();
  void expect_end();
  const std::vector<NodeId>& named_nodes() const { return named_nodes_; }

 private:
  void read_fields(const std::vector<Field>& fields, void* address);
  void read_value(const Type& type, void* address, std::string_view name);
  void read_struct(const Type& type, void* address);
  void read_list(const Type& type, void* address, std::string_view name);
  void read_word(const Type& type, void* address, std::string_view name);
  std::string quoted_text();

  bool passes(char letter);
  std::string_view coming_word();
  std::string_view take_word(std::string_view name);

  std::string_view rest_;
  FieldForm form_;
  Quote quote_;
  std::vector<NodeId> named_nodes_;
  std::size_t elements_ = 0;  // in all lists so far
};

}  // namespace dsys
