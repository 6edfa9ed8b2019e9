#include "common/formats/strict_json.hpp"

#include "common/core/error.hpp"
#include "common/core/text.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>
#include <vector>

namespace dsys {
namespace {

constexpr std::size_t depth_max = 99;  // as deep as a DatumReader goes

// Builds the value of a text, and refuses what a plain parser would accept: a member that is there
// twice, a number of which digits would be lost, lists in lists without end.
class StrictBuilder final : public nlohmann::json_sax<nlohmann::json> {
 public:
  StrictBuilder(nlohmann::json& root, JsonFault& fault) : root_(root), fault_(fault) {}

  bool null() override { return add(nullptr); }
  bool boolean(bool value) override { return add(value); }
  bool number_integer(number_integer_t value) override { return add(value); }
  bool number_unsigned(number_unsigned_t value) override { return add(value); }
  bool number_float(number_float_t value, const string_t& text) override {
    const bool is_whole = text.find_first_of(".eE") == string_t::npos;
    if (is_whole) return refuse("has a number of more than 64 bits; write it as a string");
    return add(value);
  }
  bool string(string_t& value) override { return add(std::move(value)); }
  bool binary(binary_t& /*value*/) override { return refuse("has binary data"); }
  bool start_object(std::size_t /*size*/) override { return open(nlohmann::json::object()); }
  bool start_array(std::size_t /*size*/) override { return open(nlohmann::json::array()); }
  bool end_object() override { return close(); }
  bool end_array() override { return close(); }
  bool key(string_t& name) override {
    if (open_.back()->contains(name)) return refuse(in_quotes(name) + " is there twice");
    name_ = name;
    return true;
  }
  bool parse_error(std::size_t position, const std::string& /*token*/,
                   const nlohmann::detail::exception& error) override {
    constexpr int too_large = 406;
    if (error.id == too_large) return refuse("has a number that is too large");
    fault_.no_json_at = position;
    return refuse("is no JSON");
  }

 private:
  bool refuse(std::string text) {
    fault_.complaint = std::move(text);
    return false;
  }

  nlohmann::json* place(nlohmann::json value) {
    if (open_.empty()) return &(root_ = std::move(value));
    if (open_.back()->is_object()) return &((*open_.back())[name_] = std::move(value));
    open_.back()->push_back(std::move(value));
    return &open_.back()->back();
  }
  bool add(nlohmann::json value) {
    place(std::move(value));
    return true;
  }
  bool open(nlohmann::json value) {
    if (open_.size() == depth_max) return refuse("has lists in lists too deep");
    open_.push_back(place(std::move(value)));
    return true;
  }
  bool close() {
    open_.pop_back();
    return true;
  }

  nlohmann::json& root_;
  JsonFault& fault_;
  std::vector<nlohmann::json*>
      open_;  // a child is complete before its parent gets the next: none moves
  std::string name_;
};

struct JsonSlip {
  std::size_t at = 0;  // the byte, from 0
  std::string_view cause;
};

// What people do to JSON, judged by the byte at which the parser has stopped.
JsonSlip slip_at(std::string_view text, std::size_t at) {
  const std::size_t last = text.substr(0, at).find_last_not_of(" \t\r\n");
  const bool is_first = last == std::string_view::npos;
  if (at == text.size())
    return is_first ? JsonSlip{0, "it is empty"} : JsonSlip{last + 1, "it ends too early"};
  const auto begins = [&](auto... one) { return (text.substr(at).starts_with(one) || ...); };
  if (!is_first && text[last] == ',' && begins(']', '}', ',')) return {last, "a comma too many"};
  if (begins("//", "/*", '#')) return {at, "JSON has no comments"};
  if (begins('\'', "“", "”", "„", "‘")) return {at, "quotes must be plain and double"};
  if (begins("```")) return {at, "a fence of Markdown"};
  if (begins("NaN", "Infinity")) return {at, "JSON has no such number"};
  if (begins("\xC2\xA0")) return {at, "a no-break space"};
  if (!is_first && text[last] == '\\') return {last, "a backslash must be written twice"};
  if (!is_utf8(text)) return {at, "it must be saved as UTF-8"};
  return {at, ""};
}

}  // namespace

std::string complaint_with_place(std::string_view text, const JsonFault& fault) {
  if (!fault.no_json_at) return fault.complaint;
  const JsonSlip slip = slip_at(text, std::min(*fault.no_json_at - 1, text.size()));
  const std::string_view before = text.substr(0, slip.at);
  const char line_end = text.find('\n') == std::string_view::npos ? '\r' : '\n';
  return fmt::format("{}; see line {}, column {}{}{}", fault.complaint,
                     1 + std::count(before.begin(), before.end(), line_end),
                     1 + columns_of(before.substr(before.rfind(line_end) + 1)),
                     slip.cause.empty() ? "" : ": ", slip.cause);
}

std::optional<nlohmann::json> parse_strictly(std::string_view text, JsonFault& fault) {
  nlohmann::json root;
  StrictBuilder builder(root, fault);
  if (nlohmann::json::sax_parse(text, &builder)) return root;
  return std::nullopt;
}

}  // namespace dsys
