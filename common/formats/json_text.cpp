// Parses and serializes Json. This is the only file that includes nlohmann/json: the library parses
// text, escapes strings, and formats floating-point numbers.
#include "common/formats/json.hpp"

#include "common/core/error.hpp"
#include "common/core/text.hpp"

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include <algorithm>
#include <array>
#include <map>
#include <ostream>
#include <utility>

namespace dsys {

// Builds a Json from the events of the library's SAX parser.
class JsonBuilder {
 public:
  enum class Mode : std::uint8_t { lenient, strict };

  static std::optional<Json> parse(std::string_view text, Mode mode, JsonFault& fault) {
    JsonBuilder builder(mode, fault);
    if (!nlohmann::json::sax_parse(text, &builder)) return std::nullopt;
    return std::move(builder.root_);
  }

  bool null() { return add(nullptr); }
  bool boolean(bool value) { return add(value); }
  bool number_integer(std::int64_t value) { return add(value); }
  bool number_unsigned(std::uint64_t value) { return add(value); }
  bool number_float(double value, const std::string& text) {
    if (mode_ == Mode::strict && text.find_first_of(".eE") == std::string::npos) {
      return reject("has a number of more than 64 bits; write it as a string");
    }
    return add(value);
  }
  bool string(std::string& value) { return add(value); }
  bool binary(nlohmann::json::binary_t& /*value*/) { return reject("has binary data"); }
  bool start_object(std::size_t /*size*/) { return open(Json::object()); }
  bool start_array(std::size_t /*size*/) { return open(Json::array()); }
  bool end_object() { return close(); }
  bool end_array() { return close(); }

  bool key(std::string& name) {
    Json& object = *open_.back().container;
    member_ = index_of(name, open_.back());
    if (member_ == object.names_.size()) {
      object.names_.push_back(name);
      object.values_.emplace_back();
    } else if (mode_ == Mode::strict) {
      return reject(in_quotes(name) + " is there twice");
    }
    return true;
  }

  bool parse_error(std::size_t position, const std::string& /*token*/,
                   const nlohmann::json::exception& error) {
    constexpr int number_overflow = 406;
    if (error.id == number_overflow) return reject("has a number that is too large");
    fault_.no_json_at = position;
    return reject("is no JSON");
  }

 private:
  // An array or object that is being read. It does not move, because its parent receives nothing
  // until it is complete.
  struct Level {
    Json* container = nullptr;
    std::map<std::string, std::size_t> indexes{};  // of the members after the first `scan_max`
  };

  // Even lenient parsing has a limit, because copying, writing, and destroying a Json recurse.
  static constexpr std::size_t lenient_depth_max = 1000;
  static constexpr std::size_t strict_depth_max = 99;  // as deep as a JsonReader goes

  static constexpr std::size_t scan_max = 16;

  JsonBuilder(Mode mode, JsonFault& fault) : mode_(mode), fault_(fault) {}

  // The index of a member, or the next index if the name is new. A scan is faster for small
  // objects, and the map keeps large ones from taking quadratic time.
  static std::size_t index_of(const std::string& name, Level& level) {
    const std::vector<std::string>& names = level.container->names_;
    for (std::size_t i = 0; i < std::min(names.size(), scan_max); ++i) {
      if (names[i] == name) return i;
    }
    if (names.size() < scan_max) return names.size();
    return level.indexes.try_emplace(name, names.size()).first->second;
  }

  bool reject(std::string complaint) {
    fault_.complaint = std::move(complaint);
    return false;
  }

  Json& place(Json value) {
    if (open_.empty()) return root_ = std::move(value);
    Json& container = *open_.back().container;
    if (container.is_object()) return container.values_[member_] = std::move(value);
    container.push_back(std::move(value));
    return container.values_.back();
  }

  bool add(Json value) {
    place(std::move(value));
    return true;
  }

  bool open(Json container) {
    if (open_.size() == (mode_ == Mode::strict ? strict_depth_max : lenient_depth_max)) {
      return reject("has lists in lists too deep");
    }
    constexpr std::size_t typical_size = 4;
    container.values_.reserve(typical_size);
    if (container.is_object()) container.names_.reserve(typical_size);
    open_.push_back({.container = &place(std::move(container))});
    return true;
  }

  bool close() {
    open_.pop_back();
    return true;
  }

  Mode mode_;
  JsonFault& fault_;
  Json root_;
  std::vector<Level> open_;
  std::size_t member_ = 0;  // the index of the member whose value comes next
};

// Serializes a Json in the layout of the library's dump().
class JsonWriter {
 public:
  enum class Order : std::uint8_t { inserted, sorted };

  static std::string text_of(const Json& json, std::optional<std::size_t> indent, Order order) {
    JsonWriter writer(indent, order);
    writer.write(json, 0);
    return std::move(writer.out_);
  }

 private:
  JsonWriter(std::optional<std::size_t> indent, Order order) : indent_(indent), order_(order) {}

  void write(const Json& json, std::size_t depth) {
    switch (json.kind_) {
      case Json::Kind::null:
        out_ += "null";
        break;
      case Json::Kind::boolean:
        out_ += json.bits_ != 0 ? "true" : "false";
        break;
      case Json::Kind::integer:
        out_ += std::to_string(static_cast<std::int64_t>(json.bits_));
        break;
      case Json::Kind::unsigned_integer:
        out_ += std::to_string(json.bits_);
        break;
      case Json::Kind::real:
        write_scalar(json.real_);
        break;
      case Json::Kind::string:
        write_string(json.text_);
        break;
      case Json::Kind::array:
      case Json::Kind::object:
        write_container(json, depth);
        break;
      case Json::Kind::raw:
        out_ += json.text_;
        break;
    }
  }

  void write_scalar(const nlohmann::json& scalar) {
    out_ += scalar.dump(-1, ' ', false, nlohmann::json::error_handler_t::replace);
  }

  // Most strings need no escaping, and the library's serializer is slow to set up.
  void write_string(const std::string& text) {
    for (const char byte : text) {
      if (byte < ' ' || byte > '~' || byte == '"' || byte == '\\') return write_scalar(text);
    }
    out_.append(1, '"').append(text).append(1, '"');
  }

  void write_container(const Json& json, std::size_t depth) {
    std::vector<std::size_t> sorted;
    if (order_ == Order::sorted) sorted = json.indexes_by_name();
    out_ += json.is_object() ? '{' : '[';
    for (std::size_t position = 0; position < json.values_.size(); ++position) {
      const std::size_t i = sorted.empty() ? position : sorted[position];
      if (position > 0) out_ += ',';
      break_line(depth + 1);
      if (json.is_object()) {
        write_string(json.names_[i]);
        out_ += indent_ ? ": " : ":";
      }
      write(json.values_[i], depth + 1);
    }
    if (!json.empty()) break_line(depth);
    out_ += json.is_object() ? '}' : ']';
  }

  void break_line(std::size_t depth) {
    if (indent_) out_.append(1, '\n').append(depth * *indent_, ' ');
  }

  std::optional<std::size_t> indent_;
  Order order_;
  std::string out_;
};

namespace {

struct JsonSlip {
  std::size_t at = 0;  // the byte, from 0
  std::string_view cause;
};

// Recognizes common editing mistakes from the byte at which the parser stopped.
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

Json Json::parse(std::string_view text) {
  JsonFault fault;
  std::optional<Json> json = JsonBuilder::parse(text, JsonBuilder::Mode::lenient, fault);
  if (!json) throw JsonError("the text " + complaint_with_place(text, fault));
  return *std::move(json);
}

std::optional<Json> Json::try_parse(std::string_view text) {
  JsonFault ignored;
  return JsonBuilder::parse(text, JsonBuilder::Mode::lenient, ignored);
}

std::string Json::dump() const {
  return JsonWriter::text_of(*this, std::nullopt, JsonWriter::Order::inserted);
}

std::string Json::dump_sorted() const {
  return JsonWriter::text_of(*this, std::nullopt, JsonWriter::Order::sorted);
}

std::string Json::dump(std::size_t indent) const {
  return JsonWriter::text_of(*this, indent, JsonWriter::Order::inserted);
}

std::string Json::dump_head(std::string_view array_name) const {
  expect(Kind::object);
  std::string text = dump();
  text.pop_back();
  return text.append(empty() ? "" : ",").append(Json(array_name).dump()).append(":[");
}

std::string Json::dump_tail() const {
  expect(Kind::object);
  return dump().replace(0, 1, empty() ? "]" : "],");
}

std::ostream& Json::print(std::ostream& out) const {
  return out << dump();
}

std::optional<Json> parse_strictly(std::string_view text, JsonFault& fault) {
  return JsonBuilder::parse(text, JsonBuilder::Mode::strict, fault);
}

std::string complaint_with_place(std::string_view text, const JsonFault& fault) {
  if (!fault.no_json_at) return fault.complaint;
  const JsonSlip slip = slip_at(text, std::min(*fault.no_json_at - 1, text.size()));
  const std::string_view before = text.substr(0, slip.at);
  const char line_end = text.find('\n') == std::string_view::npos ? '\r' : '\n';
  return fmt::format("{}; see line {}, column {}{}{}", fault.complaint,
                     1 + std::count(before.begin(), before.end(), line_end),
                     1 + count_code_points(before.substr(before.rfind(line_end) + 1)),
                     slip.cause.empty() ? "" : ": ", slip.cause);
}

}  // namespace dsys
