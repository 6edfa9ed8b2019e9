// A JSON value: the one way to build a document, and the way to read a small one. For input that
// arrives by the million (histories, the node protocol), use json_view.hpp.
//
//   Json report = {{"name", name}, {"seeds", seeds}, {"bounds", {{"depth", 9}}}};
//   report["seconds"] = Json::fixed(seconds, 3);
//   report["flaws"] = Json::array_of(flaws, [](const Flaw& flaw) { return flaw.id; });
//   terminal.line(report.dump());
//
//   const Json kit = Json::parse(text);
//   for (const Json& word : kit["run"]) words.push_back(word.get<std::string>());
//
// Braces always make an object, and an object keeps its members in insertion order. An array comes
// from array(), array_of(), or a container. Reading a value as the wrong type, or reading a member
// or element that does not exist, throws JsonError. Adding to an array or object invalidates
// references to its contents.
//
// The class is not a template, and only json_text.cpp includes nlohmann/json, because that library
// costs seconds of compile time in each translation unit.
#pragma once

#include <compare>
#include <concepts>
#include <cstddef>
#include <cstdint>
#include <initializer_list>
#include <iosfwd>
#include <optional>
#include <stdexcept>
#include <string>
#include <string_view>
#include <type_traits>
#include <vector>

namespace dsys {

class Json;

class JsonError : public std::runtime_error {
 public:
  using std::runtime_error::runtime_error;
};

// An integer type other than bool and char.
template <typename T>
concept JsonInteger = std::is_integral_v<T> && !std::is_same_v<T, bool> && !std::is_same_v<T, char>;

// A vector, set, span, map, or similar type that is not a string.
template <typename T>
concept JsonContainer =
    !std::is_same_v<T, Json> && !std::is_convertible_v<const T&, std::string_view> &&
    requires(const T& container) {
  container.begin();
  container.size();
};

class Json {
 public:
  class Initializer;

  struct Item {
    const std::string& name;
    const Json& value;
  };

  // NOLINTBEGIN(google-explicit-constructor): values convert implicitly, as in a JSON literal.
  Json() noexcept;  // null
  Json(std::nullptr_t) noexcept;
  Json(std::nullopt_t) noexcept;
  Json(const char* text);
  Json(std::string_view text);
  Json(const std::string& text);
  Json(std::initializer_list<Initializer> members);

  template <std::same_as<bool> T>
  Json(T value) noexcept : Json(Kind::boolean, value ? 1U : 0U) {}

  template <JsonInteger T>
  Json(T value) noexcept
      : Json(std::is_signed_v<T> ? Kind::integer : Kind::unsigned_integer,
             static_cast<std::uint64_t>(value)) {}

  // Written with a fraction or an exponent (1.0, not 1). NaN and infinity are written as null.
  template <std::floating_point T>
  Json(T value) noexcept : Json(Kind::real, 0) {
    real_ = static_cast<double>(value);
  }

  // An empty optional is null.
  template <typename T>
  Json(const std::optional<T>& value) : Json(value ? Json(*value) : Json()) {}

  // A map with string keys is an object. Any other container is an array.
  template <JsonContainer T>
  Json(const T& container) : Json(Kind::array, 0) {
    if constexpr (requires { typename T::mapped_type; }) {
      kind_ = Kind::object;
      for (const auto& [name, value] : container) add_member(name, Json(value));
    } else {
      for (const auto& element : container) push_back(Json(element));
    }
  }
  // NOLINTEND(google-explicit-constructor)

  Json(const Json& other);
  Json(Json&& other) noexcept;
  Json& operator=(Json other) noexcept;
  ~Json();

  static Json object();
  static Json array(std::initializer_list<Json> elements = {});

  // An array of convert(element) for each element of the range.
  template <typename Range, typename Convert>
  static Json array_of(const Range& range, const Convert& convert) {
    Json result = array();
    for (const auto& element : range) result.push_back(convert(element));
    return result;
  }

  // Null if the text is empty.
  static Json string_or_null(std::string_view text);

  // These three values are for output only: dump() copies their text, and get() rejects them.
  static Json raw(std::string serialized);         // JSON text, which is not checked or indented
  static Json fixed(double number, int decimals);  // as fmt's {:.3f}
  static Json shortest(double number);             // as fmt's {}: 1, not 1.0

  // If a member appears twice, the last value wins. See parse_strictly for files that people edit.
  static Json parse(std::string_view text);  // throws JsonError
  static std::optional<Json> try_parse(std::string_view text);

  // One line without spaces. Bytes that are not valid UTF-8 are replaced by U+FFFD.
  std::string dump() const;

  // One member or element per line, indented by `indent` spaces per level.
  std::string dump(std::size_t indent) const;

  // For an object with an array that is too long to keep in memory. The caller writes the head,
  // the elements with commas between them, and then the tail of another object, which may be empty.
  std::string dump_head(std::string_view array_name) const;  // {"a":1,"array_name":[
  std::string dump_tail() const;                             // ],"z":2}

  // A copy in which the members of every object are sorted by name.
  Json sorted() const;
  std::string dump_sorted() const;  // sorted().dump() without the copy

  bool is_null() const { return kind_ == Kind::null; }
  bool is_boolean() const { return kind_ == Kind::boolean; }
  bool is_number() const { return is_integer() || kind_ == Kind::real; }
  bool is_integer() const { return kind_ == Kind::integer || is_unsigned(); }
  bool is_unsigned() const { return kind_ == Kind::unsigned_integer; }  // parsed without a sign
  bool is_string() const { return kind_ == Kind::string; }
  bool is_array() const { return kind_ == Kind::array; }
  bool is_object() const { return kind_ == Kind::object; }

  // T is bool, a number type, std::string, Json, or a container of these. A number is converted as
  // by static_cast, without a range check.
  template <typename T>
  T get() const;
  const std::string& as_string() const;

  // The elements of an array or the member values of an object. Null has none, and any other
  // value is its own only element.
  const Json* begin() const;
  const Json* end() const;
  std::size_t size() const;
  bool empty() const;

  // Arrays. push_back() turns null into an array.
  const Json& operator[](std::size_t index) const;
  Json& operator[](std::size_t index);
  const Json& at(std::size_t index) const;
  const Json& back() const;
  void push_back(Json element);

  // Objects. Lookup is linear in the number of members. The non-const operator[] and update() turn
  // null into an object, and the former adds a missing member as null.
  const Json& operator[](std::string_view name) const;
  Json& operator[](std::string_view name);
  const Json& at(std::string_view name) const;
  const Json* member(std::string_view name) const;  // nullptr if missing or if not an object
  bool contains(std::string_view name) const;
  Json value(std::string_view name, Json fallback) const;  // the fallback if the member is missing
  std::vector<Item> items() const;                         // for (const auto& [name, value] : ...)
  void erase(std::string_view name);

  // Appends the members of `other`. A member that already exists is replaced where it is.
  Json& update(Json other);

  // Numbers compare by value, whatever their types. The order of members does not matter.
  friend bool operator==(const Json& left, const Json& right) { return left.equals(right); }

  // Orders two numbers. Throws JsonError for other values.
  friend std::partial_ordering operator<=>(const Json& left, const Json& right) {
    return left.compare(right);
  }

  friend std::ostream& operator<<(std::ostream& out, const Json& json) { return json.print(out); }

 private:
  friend class JsonBuilder;
  friend class JsonWriter;

  enum class Kind : std::uint8_t {
    null,
    boolean,
    integer,
    unsigned_integer,
    real,
    string,
    array,
    object,
    raw,
  };

  Json(Kind kind, std::uint64_t bits) noexcept;

  void expect(Kind kind) const;
  Json& add_member(std::string_view name, Json value);
  std::vector<std::size_t> indexes_by_name() const;
  bool as_bool() const;
  std::uint64_t as_bits() const;
  double as_double() const;
  bool equals(const Json& other) const;
  std::partial_ordering compare(const Json& other) const;
  std::ostream& print(std::ostream& out) const;

  Kind kind_ = Kind::null;
  std::uint64_t bits_ = 0;  // a boolean, or an integer in two's complement
  double real_ = 0;
  std::string text_;                // a string or raw text
  std::vector<Json> values_;        // elements or member values
  std::vector<std::string> names_;  // member names, parallel to values_
};

// One {"name", value} in the braces of an object. It only refers to the value, so a call site needs
// no code to construct or destroy it. It must not outlive its expression.
class Json::Initializer {
 public:
  template <typename T>
  Initializer(std::string_view name, const T& value)
      : name_(name), value_(&value), convert_(&copy_of<T>) {}
  Initializer(std::string_view name, const char* text);
  Initializer(std::string_view name, Json&& value);
  Initializer(std::string_view name, const std::initializer_list<Initializer>& members);

  // Rejects Json{1, 2} and Json{"text"}. Write Json::array({1, 2}) or Json("text").
  template <typename T>
  Initializer(const T& value) = delete;  // NOLINT(google-explicit-constructor)

 private:
  friend class Json;

  template <typename T>
  static Json copy_of(const void* value) {
    return Json(*static_cast<const T*>(value));
  }

  std::string_view name_;
  const void* value_;
  Json (*convert_)(const void*);
};

template <typename T>
T Json::get() const {
  if constexpr (std::is_same_v<T, Json>) {
    return *this;
  } else if constexpr (std::is_same_v<T, bool>) {
    return as_bool();
  } else if constexpr (std::is_integral_v<T>) {
    return static_cast<T>(as_bits());
  } else if constexpr (std::is_floating_point_v<T>) {
    return static_cast<T>(as_double());
  } else if constexpr (std::is_same_v<T, std::string>) {
    return as_string();
  } else if constexpr (requires { typename T::mapped_type; }) {
    T map;
    for (const Item& item : items()) map[item.name] = item.value.get<typename T::mapped_type>();
    return map;
  } else {
    expect(Kind::array);
    T container;
    for (const Json& element : *this) {
      container.insert(container.end(), element.get<typename T::value_type>());
    }
    return container;
  }
}

// Why parse_strictly rejected a text.
struct JsonFault {
  std::string complaint;                    // a predicate: "has a number that is too large"
  std::optional<std::size_t> no_json_at{};  // for a syntax error, its byte position, from 1
};

// Parses JSON that a person or another program wrote. Unlike Json::parse, it rejects a duplicate
// member, an integer of more than 64 bits, and nesting deeper than 99 levels.
std::optional<Json> parse_strictly(std::string_view text, JsonFault& fault);

// The message for a person who edits the file: "is no JSON; see line 3, column 9: a comma too
// many".
std::string complaint_with_place(std::string_view text, const JsonFault& fault);

}  // namespace dsys
