#include "common/starter_kits/generator/language.hpp"

#include "common/core/assert.hpp"
#include "common/core/time.hpp"
#include "common/formats/json.hpp"
#include "common/starter_kits/generator/template.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cctype>
#include <cstddef>
#include <cstdint>
#include <map>
#include <sstream>
#include <string>
#include <string_view>
#include <vector>

namespace dsys::starter_kits {
namespace {

std::string raised(std::string word) {
  std::transform(word.begin(), word.end(), word.begin(),
                 [](unsigned char letter) { return static_cast<char>(std::toupper(letter)); });
  return word;
}

// Without blank lines beyond that many in a row, or at the end.
std::string with_blank_lines(const std::string& text, std::size_t most) {
  std::istringstream lines(text);
  std::string result;
  std::size_t blank = 0;
  for (std::string line; std::getline(lines, line);) {
    if (line.empty()) {
      ++blank;
      continue;
    }
    result.append(std::min(blank, most), '\n').append(line) += '\n';
    blank = 0;
  }
  return result;
}

}  // namespace

std::string with_inside(std::string text, std::string_view mark, std::string_view inside) {
  const std::size_t at = text.find(mark);
  return at == std::string::npos ? text : text.replace(at, mark.size(), inside);
}

std::string capitalized(const std::string& word) {
  return word.empty() ? word : raised(word.substr(0, 1)) + word.substr(1);
}

Language::Language(std::initializer_list<std::string_view> templates) {
  constexpr std::string_view rule = "---\n";
  for (const std::string_view text : templates) {
    const std::size_t head = text.find(rule);
    DSYS_ASSERT(head != std::string_view::npos);
    body_ = text.substr(head + rule.size());
    std::istringstream lines{std::string(text.substr(0, head))};
    for (std::string line; std::getline(lines, line);) {
      const std::size_t equals = line.find(" = ");
      DSYS_ASSERT(equals != std::string::npos);
      words_[line.substr(0, equals)] = line.substr(equals + 3);
    }
  }
}

const std::string& Language::word(const std::string& name) const {
  const auto found = words_.find(name);
  DSYS_ASSERT(found != words_.end());
  return found->second;
}

std::string Language::name_of(const std::string& wire, const std::string& style) const {
  const std::string name = cased(wire, word(style));
  return lists("reserved", name) ? name + '_' : name;
}

std::string Language::enumerator_of(std::string_view type, const std::string& wire) const {
  const std::string text = with_inside(word("enumerator"), "{type}", type);
  return with_inside(with_inside(text, "{wire}", wire), "{name}", name_of(wire, "enumerators"));
}

std::string Language::type_of(const Type& type, Boxed boxed) const {
  if (type.kind == TypeKind::enumeration && !has("enumeration")) return std::string(type.name);
  if (type.kind == TypeKind::structure) return std::string(type.name);
  const std::string& text = word_for(type, boxed);
  if (type.element == nullptr) return text;
  return with_inside(text, "{}", type_of(*type.element, Boxed::yes));
}

std::string Language::default_value_of(const Type& type, const Json& value) const {
  switch (type.kind) {
    case TypeKind::boolean:
      return word(value.get<bool>() ? "true" : "false");
    case TypeKind::duration:
      return duration_of(value.get<std::int64_t>());
    case TypeKind::enumeration:
      return enumerator_of(type.name, value.get<std::string>());
    case TypeKind::structure:
      return with_inside(word("structure"), "{}", type.name);
    case TypeKind::list:
      return list_of(*type.element, value);
    case TypeKind::optional:
      return value.is_null() ? word("null") : default_value_of(*type.element, value);
    case TypeKind::integer:
    case TypeKind::text:
    case TypeKind::node:
      break;
  }
  return value.dump();
}

bool Language::lists(const std::string& name, const std::string& one) const {
  return has(name) &&
         fmt::format(" {} ", word(name)).find(fmt::format(" {} ", one)) != std::string::npos;
}

// Where an underscore goes, a capital comes; so it stays before a digit, and the way back is
// clear.
std::string Language::cased(const std::string& wire, std::string_view style) const {
  if (style == "snake_case") return wire;
  if (style == "UPPER_CASE") return raised(wire);
  std::istringstream words(wire);
  std::string name;
  for (std::string word; std::getline(words, word, '_');) {
    const bool is_first = name.empty();
    const bool has_capital = std::isdigit(static_cast<unsigned char>(word.front())) == 0;
    if (!is_first && !has_capital) name += '_';
    if (is_first && style == "camelCase") {
      name += word;
    } else {
      name += lists("initialisms", word) ? raised(word) : capitalized(word);
    }
  }
  return name;
}

const std::string& Language::word_for(const Type& type, Boxed boxed) const {
  static const std::map<TypeKind, std::string> kinds{
      {TypeKind::boolean, "truth"},     {TypeKind::integer, "number"},
      {TypeKind::duration, "duration"}, {TypeKind::text, "text"},
      {TypeKind::node, "node"},         {TypeKind::enumeration, "enumeration"},
      {TypeKind::list, "list"},         {TypeKind::optional, "optional"}};
  const std::string& kind = kinds.at(type.kind);
  const bool is_whole = type.kind == TypeKind::integer;
  const std::string size =
      is_whole ? fmt::format("{}int{}", type.is_signed ? "" : "u", 8 * type.size) : kind;
  return type_word(kind, size, boxed);
}

const std::string& Language::type_word(const std::string& kind, const std::string& exact,
                                       Boxed boxed) const {
  if (boxed == Boxed::yes && has("boxed " + exact)) return word("boxed " + exact);
  if (boxed == Boxed::yes && has("boxed " + kind)) return word("boxed " + kind);
  return has(exact) ? word(exact) : word(kind);
}

std::string Language::duration_of(std::int64_t nanoseconds) const {
  const Duration duration(nanoseconds);
  if (nanoseconds == 0 && !has("no time")) return "0";
  if (nanoseconds == 0) return word("no time");
  DSYS_ASSERT(duration % 1ms == 0ns);
  return with_inside(word("milliseconds"), "{}", std::to_string(duration / 1ms));
}

std::string Language::list_of(const Type& inside, const Json& values) const {
  if (values.empty()) return word("empty list");
  std::vector<std::string> elements;
  for (const Json& value : values) elements.push_back(default_value_of(inside, value));
  return with_inside(word("list of"), "{}", fmt::format("{}", fmt::join(elements, ", ")));
}

KitFile Language::filled(const Json& values) const {
  return {.path = word("file"),
          .text = with_blank_lines(fill_template(body_, values), std::stoul(word("blank lines")))};
}

}  // namespace dsys::starter_kits
