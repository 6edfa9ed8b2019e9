// The Json value. json_text.cpp converts it from and to text.
#include "common/formats/json.hpp"

#include "common/core/error.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <numeric>
#include <utility>

namespace dsys {

Json::Initializer::Initializer(std::string_view name, const char* text)
    : name_(name),
      value_(text),
      convert_([](const void* value) { return Json(static_cast<const char*>(value)); }) {}

Json::Initializer::Initializer(std::string_view name, Json&& value)
    : name_(name), value_(&value), convert_([](const void* rvalue) {
        return std::move(*static_cast<Json*>(const_cast<void*>(rvalue)));
      }) {}

Json::Initializer::Initializer(std::string_view name,
                               const std::initializer_list<Initializer>& members)
    : name_(name), value_(&members), convert_(&copy_of<std::initializer_list<Initializer>>) {}

Json::Json() noexcept = default;
Json::Json(std::nullptr_t) noexcept {}
Json::Json(std::nullopt_t) noexcept {}
Json::Json(Kind kind, std::uint64_t bits) noexcept : kind_(kind), bits_(bits) {}
Json::Json(const char* text) : Json(std::string_view(text)) {}
Json::Json(std::string_view text) : kind_(Kind::string), text_(text) {}
Json::Json(const std::string& text) : Json(std::string_view(text)) {}
Json::Json(const Json& other) = default;
Json::Json(Json&& other) noexcept = default;
Json::~Json() = default;

Json::Json(std::initializer_list<Initializer> members) : kind_(Kind::object) {
  for (const Initializer& one : members) (*this)[one.name_] = one.convert_(one.value_);
}

// The parameter is a copy, so a value can be replaced by one of its own members.
Json& Json::operator=(Json other) noexcept {
  kind_ = other.kind_;
  bits_ = other.bits_;
  real_ = other.real_;
  text_.swap(other.text_);
  values_.swap(other.values_);
  names_.swap(other.names_);
  return *this;
}

Json Json::object() {
  Json result(Kind::object, 0);
  return result;
}

Json Json::array(std::initializer_list<Json> elements) {
  Json result(Kind::array, 0);
  for (const Json& element : elements) result.push_back(element);
  return result;
}

Json Json::string_or_null(std::string_view text) {
  return text.empty() ? Json() : Json(text);
}

Json Json::raw(std::string serialized) {
  Json result(Kind::raw, 0);
  result.text_ = std::move(serialized);
  return result;
}

Json Json::fixed(double number, int decimals) {
  return raw(fmt::format("{:.{}f}", number, decimals));
}

Json Json::shortest(double number) {
  return raw(fmt::format("{}", number));
}

Json Json::sorted() const {
  if (is_array()) return array_of(values_, [](const Json& element) { return element.sorted(); });
  if (!is_object()) return *this;
  Json result = object();
  for (const std::size_t i : indexes_by_name()) result.add_member(names_[i], values_[i].sorted());
  return result;
}

std::vector<std::size_t> Json::indexes_by_name() const {
  std::vector<std::size_t> indexes(names_.size());
  std::iota(indexes.begin(), indexes.end(), std::size_t{0});
  std::sort(indexes.begin(), indexes.end(),
            [this](std::size_t left, std::size_t right) { return names_[left] < names_[right]; });
  return indexes;
}

void Json::expect(Kind kind) const {
  static constexpr std::array names{"null",     "a boolean", "a number",  "a number", "a number",
                                    "a string", "an array",  "an object", "raw text"};
  if (kind_ == kind) return;
  throw JsonError(fmt::format("a JSON value must be {}, but is {}",
                              names[static_cast<std::size_t>(kind)],
                              names[static_cast<std::size_t>(kind_)]));
}

const std::string& Json::as_string() const {
  expect(Kind::string);
  return text_;
}

bool Json::as_bool() const {
  expect(Kind::boolean);
  return bits_ != 0;
}

std::uint64_t Json::as_bits() const {
  if (is_integer()) return bits_;
  const double number = as_double();
  if (!(number >= -0x1p63 && number < 0x1p64)) throw JsonError("a JSON number is out of range");
  return number < 0 ? static_cast<std::uint64_t>(static_cast<std::int64_t>(number))
                    : static_cast<std::uint64_t>(number);
}

double Json::as_double() const {
  if (is_unsigned()) return static_cast<double>(bits_);
  if (is_integer()) return static_cast<double>(static_cast<std::int64_t>(bits_));
  expect(Kind::real);
  return real_;
}

const Json* Json::begin() const {
  return is_array() || is_object() ? values_.data() : this;
}

const Json* Json::end() const {
  return begin() + size();
}

std::size_t Json::size() const {
  if (is_array() || is_object()) return values_.size();
  return is_null() ? 0 : 1;
}

bool Json::empty() const {
  return begin() == end();
}

const Json& Json::operator[](std::size_t index) const {
  return at(index);
}

Json& Json::operator[](std::size_t index) {
  return const_cast<Json&>(at(index));
}

const Json& Json::at(std::size_t index) const {
  expect(Kind::array);
  if (index >= size()) throw JsonError(fmt::format("a JSON array has no element {}", index));
  return values_[index];
}

const Json& Json::back() const {
  if (empty()) throw JsonError("an empty JSON value has no last element");
  return *(end() - 1);
}

void Json::push_back(Json element) {
  if (is_null()) kind_ = Kind::array;
  expect(Kind::array);
  values_.push_back(std::move(element));
}

const Json& Json::operator[](std::string_view name) const {
  return at(name);
}

Json& Json::operator[](std::string_view name) {
  if (is_null()) kind_ = Kind::object;
  expect(Kind::object);
  const Json* const found = member(name);
  return found != nullptr ? const_cast<Json&>(*found) : add_member(name, Json());
}

const Json& Json::at(std::string_view name) const {
  expect(Kind::object);
  const Json* const found = member(name);
  if (found == nullptr) throw JsonError("a JSON object has no member " + in_quotes(name));
  return *found;
}

const Json* Json::member(std::string_view name) const {
  for (std::size_t i = 0; i < names_.size(); ++i) {
    if (names_[i] == name) return &values_[i];
  }
  return nullptr;
}

bool Json::contains(std::string_view name) const {
  return member(name) != nullptr;
}

Json Json::value(std::string_view name, Json fallback) const {
  expect(Kind::object);
  if (const Json* const found = member(name)) return *found;
  return fallback;
}

std::vector<Json::Item> Json::items() const {
  if (!is_null()) expect(Kind::object);
  std::vector<Item> result;
  result.reserve(names_.size());
  for (std::size_t i = 0; i < names_.size(); ++i) result.push_back({names_[i], values_[i]});
  return result;
}

void Json::erase(std::string_view name) {
  expect(Kind::object);
  const Json* const found = member(name);
  if (found == nullptr) return;
  const std::ptrdiff_t index = found - values_.data();
  names_.erase(names_.begin() + index);
  values_.erase(values_.begin() + index);
}

Json& Json::add_member(std::string_view name, Json value) {
  names_.emplace_back(name);
  values_.push_back(std::move(value));
  return values_.back();
}

Json& Json::update(Json other) {
  if (is_null()) kind_ = Kind::object;
  expect(Kind::object);
  other.expect(Kind::object);
  for (std::size_t i = 0; i < other.names_.size(); ++i) {
    (*this)[other.names_[i]] = std::move(other.values_[i]);
  }
  return *this;
}

bool Json::equals(const Json& other) const {
  if (is_number() && other.is_number()) return std::is_eq(compare(other));
  if (kind_ != other.kind_ || size() != other.size()) return false;
  for (std::size_t i = 0; i < values_.size(); ++i) {
    const Json* const counterpart = is_object() ? other.member(names_[i]) : &other.values_[i];
    if (counterpart == nullptr || !values_[i].equals(*counterpart)) return false;
  }
  return bits_ == other.bits_ && text_ == other.text_;
}

std::partial_ordering Json::compare(const Json& other) const {
  const std::partial_ordering rounded = as_double() <=> other.as_double();
  // Two integers that round to the same double have the same sign, so their bits order them.
  return std::is_eq(rounded) && is_integer() && other.is_integer() ? bits_ <=> other.bits_
                                                                   : rounded;
}

}  // namespace dsys
