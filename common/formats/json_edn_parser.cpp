#include "common/core/text.hpp"
#include "common/formats/json_view.hpp"

#include <algorithm>
#include <array>
#include <cstdint>
#include <string>
#include <string_view>
#include <utility>

namespace dsys {
namespace {

constexpr unsigned depth_max = 100;

constexpr bool is_space(char letter) {
  return letter == ' ' || letter == '\n' || letter == '\t' || letter == '\r';
}

// By letter, whether it ends a number, a keyword or a symbol: also what no text has, such as a
// zero.
constexpr std::array<bool, 256> delimiters_with(std::string_view letters) {
  std::array<bool, 256> table{};
  for (std::size_t letter = 0; letter <= ' '; ++letter) table[letter] = true;
  for (const char letter : letters) table[static_cast<unsigned char>(letter)] = true;
  return table;
}
constexpr auto edn_delimiters = delimiters_with(",()[]{}\";");
constexpr auto json_delimiters = delimiters_with(",()[]{}\";:");

bool is_json_number(std::string_view written) {
  std::size_t at = written.starts_with('-') ? 1 : 0;
  const auto digits = [&] {
    const std::size_t from = at;
    while (at < written.size() && is_digit(written[at])) ++at;
    return at - from;
  };
  const bool begins_with_0 = at < written.size() && written[at] == '0';
  const std::size_t whole = digits();
  if (whole == 0 || (begins_with_0 && whole > 1)) return false;
  if (at < written.size() && written[at] == '.') {
    ++at;
    if (digits() == 0) return false;
  }
  if (at < written.size() && (written[at] == 'e' || written[at] == 'E')) {
    ++at;
    if (at < written.size() && (written[at] == '+' || written[at] == '-')) ++at;
    if (digits() == 0) return false;
  }
  return at == written.size();
}

}  // namespace

JsonReader::Found JsonReader::read(std::string_view text, bool is_all) {
  text_ = text;
  is_all_ = is_all;
  at_ = 0;
  parts_.clear();
  const Found found = value(0);
  if (found != Found::whole || is_utf8(text.substr(0, at_))) return found;
  return refuse("is not UTF-8");
}

JsonReader::Found JsonReader::refuse(std::string complaint) {
  complaint_ = std::move(complaint);
  return Found::fault;
}

JsonReader::Found JsonReader::no_value() {
  return refuse(syntax_ == Syntax::json ? "is no JSON" : "is no EDN");
}

void JsonReader::pass_all_space() {
  const bool is_edn = syntax_ == Syntax::edn;
  while (!at_end()) {
    const char letter = text_[at_];
    const bool is_comment = is_edn && letter == ';';
    if (!is_comment && !is_space(letter) && !(is_edn && letter == ',')) return;
    at_ = is_comment ? std::min(text_.find_first_of("\r\n", at_), text_.size()) : at_ + 1;
  }
}

// Gives a part that holds others, and was added before them, its size.
void JsonReader::close(std::size_t part, std::size_t from, std::uint32_t size) {
  parts_[part].size = size;
  parts_[part].written = text_.substr(from, at_ - from);
  parts_[part].length = static_cast<std::uint32_t>(parts_.size() - part);
}

JsonReader::Found JsonReader::value(unsigned depth) {
  pass_space();
  if (at_end()) return ended();
  if (depth == depth_max) return refuse("has lists in lists too deep");
  return syntax_ == Syntax::json ? json_value(depth) : edn_value(depth);
}

// At the quotes; `written` is what stands between them.
JsonReader::Found JsonReader::quoted() {
  bool has_escapes = false;
  const std::size_t from = ++at_;
  while (true) {
    std::size_t at = at_;
    while (at < text_.size() && text_[at] != '"' && text_[at] != '\\') ++at;
    at_ = at;
    if (at_end() || (text_[at_] == '\\' && at_ + 2 > text_.size())) {
      at_ = text_.size();
      return ended();
    }
    if (text_[at_] == '"') break;
    has_escapes = true;
    at_ += 2;
  }
  add(JsonKind::text, text_.substr(from, at_ - from)).has_escapes = has_escapes;
  ++at_;
  return Found::whole;
}

// Up to what ends it; only that shows that it does not go on.
JsonReader::Found JsonReader::token(std::string_view& written) {
  const std::size_t from = at_;
  const auto& delimiters = syntax_ == Syntax::edn ? edn_delimiters : json_delimiters;
  std::size_t at = from;
  while (at < text_.size() && !delimiters[static_cast<unsigned char>(text_[at])]) ++at;
  at_ = at;
  written = text_.substr(from, at - from);
  return at_end() && !is_all_ ? Found::unfinished : Found::whole;
}

// --- JSON ---

JsonReader::Found JsonReader::json_value(unsigned depth) {
  switch (text_[at_]) {
    case '{':
      return json_map(depth);
    case '[':
      return json_list(depth);
    case '"':
      return quoted();
    default:
      return json_scalar();
  }
}

JsonReader::Found JsonReader::json_scalar() {
  std::string_view written;
  if (const Found found = token(written); found != Found::whole) return found;
  if (is_json_number(written)) {
    add(JsonKind::number, written);
  } else if (written == "null") {
    add(JsonKind::null, written);
  } else if (written == "true" || written == "false") {
    add(JsonKind::boolean, written);
  } else {
    return no_value();
  }
  return Found::whole;
}

// Behind an element: a comma, or the end.
JsonReader::Found JsonReader::json_separator(char end, bool& is_over) {
  pass_space();
  if (at_end()) return ended();
  is_over = text_[at_] == end;
  return is_over || text_[at_] == ',' ? (++at_, Found::whole) : no_value();
}

JsonReader::Found JsonReader::json_list(unsigned depth) {
  const std::size_t list = parts_.size();
  const std::size_t from = at_++;
  add(JsonKind::list);
  pass_space();
  bool is_over = !at_end() && text_[at_] == ']';
  if (is_over) ++at_;
  std::uint32_t size = 0;
  while (!is_over) {
    if (const Found found = value(depth + 1); found != Found::whole) return found;
    if (const Found found = json_separator(']', is_over); found != Found::whole) return found;
    ++size;
  }
  close(list, from, size);
  return Found::whole;
}

JsonReader::Found JsonReader::json_map(unsigned depth) {
  const std::size_t map = parts_.size();
  const std::size_t from = at_++;
  add(JsonKind::map);
  pass_space();
  bool is_over = !at_end() && text_[at_] == '}';
  if (is_over) ++at_;
  std::uint32_t size = 0;
  while (!is_over) {
    pass_space();
    if (at_end()) return ended();
    if (text_[at_] != '"') return no_value();
    if (const Found found = quoted(); found != Found::whole) return found;
    pass_space();
    if (at_end()) return ended();
    if (text_[at_++] != ':') return no_value();
    if (const Found found = value(depth + 1); found != Found::whole) return found;
    if (const Found found = json_separator('}', is_over); found != Found::whole) return found;
    size += 2;
  }
  close(map, from, size);
  return Found::whole;
}

// --- EDN ---

JsonReader::Found JsonReader::edn_value(unsigned depth) {
  switch (text_[at_]) {
    case '{':
      return edn_list(JsonKind::map, '}', depth);
    case '[':
      return edn_list(JsonKind::list, ']', depth);
    case '(':
      return edn_list(JsonKind::list, ')', depth);
    case '"':
      return quoted();
    case '#':
    case '^':
      return edn_tagged(depth);
    default:
      return edn_scalar();
  }
}

// #{1 2}, #inst "2026-01-01", #jepsen.history.Op{:index 0}, #_ignored; and ^{:line 1} before a
// value.
JsonReader::Found JsonReader::edn_tagged(unsigned depth) {
  const bool is_last = at_ + 1 == text_.size();
  if (is_last) return ended();
  const std::string_view mark = text_.substr(at_, 2);
  if (mark == "#{") {
    ++at_;
    return edn_list(JsonKind::set, '}', depth);
  }
  if (mark == "##") return edn_scalar();  // ##Inf
  const bool is_ignored = mark == "#_";
  if (!is_ignored && mark[0] != '^') return edn_with_tag(depth);
  const std::size_t parts = parts_.size();
  at_ += is_ignored ? 2 : 1;
  if (const Found found = value(depth + 1); found != Found::whole) return found;
  parts_.resize(parts);
  return value(depth + 1);
}

JsonReader::Found JsonReader::edn_with_tag(unsigned depth) {
  const std::size_t place = parts_.size();
  const std::size_t from = at_;
  std::string_view tag;
  if (const Found found = token(tag); found != Found::whole) return found;
  if (const Found found = value(depth + 1); found != Found::whole) return found;
  JsonToken& part = parts_[place];
  if (tag == "#inst") part.tag = EdnTag::instant;
  if (tag == "#uuid") part.tag = EdnTag::uuid;
  const bool has_namespace = tag.starts_with("#:") && part.kind == JsonKind::map;
  if (has_namespace) part.written = text_.substr(from, at_ - from);
  return Found::whole;
}

JsonReader::Found JsonReader::edn_list(JsonKind kind, char end, unsigned depth) {
  const std::size_t list = parts_.size();
  const std::size_t from = at_++;
  add(kind);
  std::uint32_t size = 0;
  while (true) {
    pass_space();
    if (at_end()) return ended();
    if (text_[at_] == end) break;
    const bool is_ignored = text_.substr(at_, 2) == "#_";
    const std::size_t parts = parts_.size();
    if (is_ignored) at_ += 2;
    if (const Found found = value(depth + 1); found != Found::whole) return found;
    if (is_ignored) parts_.resize(parts);
    size += is_ignored ? 0 : 1;
  }
  ++at_;
  if (kind == JsonKind::map && size % 2 != 0) return no_value();
  close(list, from, size);
  return Found::whole;
}

JsonReader::Found JsonReader::edn_scalar() {
  std::string_view written;
  const std::size_t from = at_;
  if (text_[at_] == '\\') ++at_;  // a character, which may be one that ends others
  if (!at_end() && at_ > from) ++at_;
  if (const Found found = token(written); found != Found::whole) return found;
  written = text_.substr(from, at_ - from);
  if (written.empty()) return no_value();
  const std::size_t digit = written[0] == '-' || written[0] == '+' ? 1 : 0;
  if (written == "nil") {
    add(JsonKind::null, written);
  } else if (written == "true" || written == "false") {
    add(JsonKind::boolean, written);
  } else if (digit < written.size() && is_digit(written[digit])) {
    add(JsonKind::number, written);
  } else {
    add(JsonKind::name, written);
  }
  return Found::whole;
}

}  // namespace dsys
