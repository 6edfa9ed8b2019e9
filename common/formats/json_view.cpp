#include "common/formats/json_view.hpp"

#include "common/core/text.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <charconv>
#include <cmath>
#include <ctime>
#include <utility>

namespace dsys {
namespace {

// Whole numbers with or without a sign: 12, -3, of EDN also +4 and 5N.
std::optional<std::string_view> integer_digits(std::string_view written) {
  if (written.starts_with('+')) written.remove_prefix(1);
  if (written.ends_with('N')) written.remove_suffix(1);
  const std::string_view digits = written.substr(written.starts_with('-') ? 1 : 0);
  if (digits.empty() || !std::all_of(digits.begin(), digits.end(), is_digit)) return std::nullopt;
  return digits == "0" ? digits : written;
}

// None if it has a part behind the point, or too many digits.
template <typename Whole>
std::optional<Whole> number_in(std::string_view written) {
  // Nearly all are plain digits, and too few of them to overflow.
  std::uint64_t plain = 0;
  std::size_t at = 0;
  for (; at < written.size() && is_digit(written[at]); ++at) {
    plain = plain * 10 + static_cast<std::uint64_t>(written[at] - '0');
  }
  if (at == written.size() && at <= 19 && plain <= INT64_MAX) return static_cast<Whole>(plain);
  const auto digits = integer_digits(written);
  if (!digits) return std::nullopt;
  Whole number = 0;
  const auto [end, error] =
      std::from_chars(digits->data(), digits->data() + digits->size(), number);
  return error == std::errc() ? std::optional(number) : std::nullopt;
}

// The four digits behind \u.
std::optional<std::uint32_t> code_at(std::string_view text, std::size_t place) {
  std::uint32_t code = 0;
  const std::string_view digits = text.substr(std::min(place, text.size()), 4);
  const auto [end, error] = std::from_chars(digits.data(), digits.data() + digits.size(), code, 16);
  const bool is_code = error == std::errc() && digits.size() == 4 && end == digits.end();
  return is_code ? std::optional(code) : std::nullopt;
}

// Without escapes: what was written \u00e9 in one place and é in another is one text.
std::string without_escapes(std::string_view written) {
  constexpr std::string_view letters = "ntrbf";
  constexpr std::string_view meant = "\n\t\r\b\f";
  std::string text;
  for (std::size_t i = 0; i < written.size(); ++i) {
    if (written[i] != '\\' || i + 1 == written.size()) {
      text += written[i];
      continue;
    }
    const char letter = written[++i];
    const std::size_t known = letters.find(letter);
    auto code = letter == 'u' ? code_at(written, i + 1) : std::nullopt;
    if (!code) {
      text += known == std::string_view::npos ? letter : meant[known];
      continue;
    }
    i += 4;
    // A character beyond the first 65,536 is written as two halves.
    const auto low = written.substr(i + 1, 2) == "\\u" ? code_at(written, i + 3) : std::nullopt;
    if (*code >= 0xD800 && *code < 0xDC00 && low && *low >= 0xDC00 && *low < 0xE000) {
      code = 0x10000 + ((*code - 0xD800) << 10U) + (*low - 0xDC00);
      i += 6;
    }
    text += utf8_of(*code);
  }
  return text;
}

void add_quoted(std::string& text, std::string_view words) {
  text += '"';
  for (const char letter : words) {
    if (letter == '"' || letter == '\\') text += '\\';
    if (static_cast<unsigned char>(letter) < 0x20 || letter == 0x7F) {
      text += letter == '\n' ? "\\n" : fmt::format("\\u{:04x}", static_cast<unsigned>(letter));
    } else {
      text += letter;
    }
  }
  text += '"';
}

// A character of EDN in one spelling: \u0041 is \A, and \u0020 is \space.
std::string character_text(std::string_view written) {
  const auto code = written.size() == 6 && written[1] == 'u' ? code_at(written, 2) : std::nullopt;
  if (!code) return std::string(written);
  if (*code == ' ') return "\\space";
  if (*code == '\n') return "\\newline";
  if (*code == '\r') return "\\return";
  if (*code == '\t') return "\\tab";
  const bool is_visible =
      *code > ' ' && (*code < 0x7F || (*code > 0xA0 && (*code < 0xD800 || *code > 0xDFFF)));
  return is_visible ? "\\" + utf8_of(*code) : fmt::format("\\u{:04x}", *code);
}

// Clojure prints {:n/a 1, :b 2} also as #:n{:a 1, :_/b 2}.
void add_namespace(std::string& key, std::string_view map) {
  const std::size_t name = key.starts_with(':') ? 1 : 0;
  if (key.compare(name, 2, "_/") == 0) {
    key.erase(name, 2);
  } else if (key.find('/') == std::string::npos) {
    key.insert(name, fmt::format("{}/", map.substr(2, map.find_first_of("{ \t\r\n") - 2)));
  }
}

constexpr std::int64_t nanoseconds_a_second = 1'000'000'000;

}  // namespace

JsonView JsonView::operator[](std::size_t place) const {
  Iterator at = begin();
  for (; place > 0; --place) ++at;
  return *at;
}

std::optional<JsonView> JsonView::member(std::string_view name) const {
  if (kind() != JsonKind::map) return std::nullopt;
  for (Iterator at = begin(); at != end(); ++at) {
    const bool is_it = (*at).is_text(name);
    ++at;
    if (is_it) return *at;
  }
  return std::nullopt;
}

std::string JsonView::unescaped() const {
  if (kind() != JsonKind::text) return {};
  return part_->has_escapes ? without_escapes(part_->written) : std::string(part_->written);
}

bool JsonView::is_text(std::string_view text) const {
  if (kind() != JsonKind::text) return false;
  return part_->has_escapes ? without_escapes(part_->written) == text : part_->written == text;
}

std::string_view JsonView::source() const {
  const std::string_view written = part_->written;
  return kind() == JsonKind::text ? std::string_view(written.data() - 1, written.size() + 2)
                                  : written;
}

std::string_view JsonView::word() const {
  if (kind() == JsonKind::text) return part_->written;
  if (kind() != JsonKind::name) return {};
  return part_->written.substr(part_->written.starts_with(':') ? 1 : 0);
}

std::optional<std::int64_t> JsonView::integer() const {
  return kind() == JsonKind::number ? number_in<std::int64_t>(part_->written) : std::nullopt;
}

std::optional<std::uint64_t> JsonView::unsigned_number() const {
  return kind() == JsonKind::number ? number_in<std::uint64_t>(part_->written) : std::nullopt;
}

std::optional<std::int64_t> JsonView::instant() const {
  const std::string text = unescaped();
  std::tm date{};
  const char* at = strptime(text.c_str(), "%Y-%m-%d", &date);
  if (at != nullptr && (*at == 'T' || *at == ' ')) at = strptime(at + 1, "%H:%M:%S", &date);
  if (at == nullptr) return std::nullopt;
  std::int64_t fraction = 0;
  if (*at == '.' || *at == ',') {
    for (std::int64_t unit = nanoseconds_a_second / 10; is_digit(*++at); unit /= 10) {
      fraction += (*at - '0') * unit;
    }
  }
  std::tm zone{};
  if (*at != '\0') at = strptime(at, "%z", &zone);
  const std::int64_t seconds = timegm(&date) - zone.tm_gmtoff;
  const bool fits = seconds >= 0 && seconds < INT64_MAX / nanoseconds_a_second;
  if (at == nullptr || *at != '\0' || !fits) return std::nullopt;
  return seconds * nanoseconds_a_second + fraction;
}

std::string JsonView::text() const {
  std::string text;
  add_text(text);
  return text;
}

std::string_view JsonView::text(std::string& room) const {
  const auto digits = kind() == JsonKind::number ? integer_digits(part_->written) : std::nullopt;
  if (digits) return *digits;
  room.clear();
  add_text(room);
  return room;
}

void JsonView::add_text(std::string& text) const {
  switch (kind()) {
    case JsonKind::null:
      text += "null";
      break;
    case JsonKind::boolean:
    case JsonKind::name:
      text += part_->written.starts_with('\\') ? character_text(part_->written) : part_->written;
      break;
    case JsonKind::number:
      add_number(text);
      break;
    case JsonKind::text:
      if (part_->tag != EdnTag::none) return add_tagged(text);
      add_quoted(text, part_->has_escapes ? without_escapes(part_->written) : part_->written);
      break;
    case JsonKind::list:
    case JsonKind::set:
    case JsonKind::map:
      add_parts(text);
      break;
  }
}

void JsonView::add_tagged(std::string& text) const {
  std::string words = unescaped();
  if (part_->tag == EdnTag::uuid) {
    words = to_lower(words);
  } else if (const auto nanoseconds = instant()) {
    const std::time_t seconds = *nanoseconds / nanoseconds_a_second;
    std::tm date{};
    std::array<char, 32> written{};
    (void)std::strftime(written.data(), written.size(), "%FT%T", gmtime_r(&seconds, &date));
    words = fmt::format("{}.{:09}Z", written.data(), *nanoseconds % nanoseconds_a_second);
  }
  text += part_->tag == EdnTag::uuid ? "#uuid " : "#inst ";
  add_quoted(text, words);
}

void JsonView::add_number(std::string& text) const {
  constexpr double exact_max = 9007199254740992.0;  // 2^53: a double is exact up to here
  if (const auto whole = integer_digits(part_->written)) {
    text += *whole;
    return;
  }
  std::string_view written = part_->written;
  if (written.ends_with('M')) written.remove_suffix(1);
  double number = 0;
  const auto [end, error] =
      std::from_chars(written.data(), written.data() + written.size(), number);
  const bool is_read = error == std::errc() && end == written.data() + written.size();
  if (!is_read) {  // too large for a double, or a ratio
    text += written;
  } else if (std::trunc(number) == number && std::abs(number) <= exact_max) {
    text += fmt::format("{}", static_cast<std::int64_t>(number));
  } else {
    text += fmt::format("{}", number);
  }
}

void JsonView::add_parts(std::string& text) const {
  const bool is_map = kind() == JsonKind::map;
  std::vector<std::string> parts;
  for (Iterator at = begin(); at != end(); ++at) {
    std::string part = (*at).text();
    if (is_map) {
      const bool has_namespace = part_->written.starts_with("#:");
      if (has_namespace && (*at).kind() == JsonKind::name) add_namespace(part, part_->written);
      part += (*at).kind() == JsonKind::text ? ":" : " ";
      ++at;
      (*at).add_text(part);
    }
    parts.push_back(std::move(part));
  }
  if (kind() != JsonKind::list) std::sort(parts.begin(), parts.end());
  const std::string_view brackets = is_map ? "{}" : "[]";
  if (kind() == JsonKind::set) text += '#';
  text += kind() == JsonKind::set ? '{' : brackets[0];
  text += fmt::format("{}", fmt::join(parts, ","));
  text += kind() == JsonKind::set ? '}' : brackets[1];
}

}  // namespace dsys
