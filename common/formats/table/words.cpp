#include "common/formats/table/words.hpp"

#include "common/core/error.hpp"
#include "common/core/suggestion.hpp"
#include "common/core/text.hpp"
#include "common/formats/table/fields.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <charconv>
#include <chrono>
#include <cmath>

namespace dsys::table {
namespace {

struct ColumnText {
  std::string_view name;
  std::string_view synonyms;  // plain names, each between blanks
};

// In the order of Column.
constexpr std::array<ColumnText, 8> column_texts{
    {{"time",
      " time timestamp ts optime clocktime requesttime datetime date timesec timeseconds seconds "},
     {"key",
      " key keys cachekey keyname keyid anonymizedkey id obj objid object objectid objectkey "
      "objectname oid item itemid url uri requesturi path block blockid lba lbn "},
     {"size",
      " size bytes sizebytes sizeinbytes valuesize valsize valuebytes objsize objectsize itemsize "
      "iosize requestsize length len contentlength "},
     {"key-size", " keysize keylength keylen keybytes "},
     {"ttl", " ttl ttls ttlsec ttlseconds timetolive maxage expiresin "},
     {"operation",
      " operation op opcode opname optype operationtype command cmd method verb action type "
      "requesttype iotype rw "},
     {"count", " count opcount repeat repeats repeatcount "},
     {"-", ""}}};

// In the order of Operation.
constexpr std::array<std::string_view, 8> operation_names{
    " get gets read r head lookup getlease restgetobject restheadobject ",
    " set write w put insert update store setex psetex setlease restputobject ",
    " add setnx ",
    " replace cas ",
    " append prepend ",
    " incr decr ",
    " touch ",
    " delete del d remove unlink purge invalidate restdeleteobject "};

struct SeparatorText {
  std::string_view name;
  char separator;
};
constexpr std::array<SeparatorText, 5> separator_texts{
    {{"comma", ','}, {"semicolon", ';'}, {"tab", '\t'}, {"blank", blanks}, {"none", no_separator}}};

// A 0 of the pattern stands for any digit, a ? for anything.
bool has_pattern(std::string_view text, std::string_view pattern) {
  return std::equal(text.begin(), text.end(), pattern.begin(), pattern.end(),
                    [](char letter, char wanted) {
                      return wanted == '0' ? is_digit(letter) : wanted == '?' || letter == wanted;
                    });
}

int two_digits(std::string_view text, std::size_t at) {
  return 10 * (text[at] - '0') + (text[at + 1] - '0');
}

}  // namespace

std::string plain_name(std::string_view name) {
  std::string plain;
  for (const char letter : name) {
    if (letter >= 'A' && letter <= 'Z') {
      plain += static_cast<char>(letter - 'A' + 'a');
    } else if (std::string_view(" _-.()[]'").find(letter) == std::string_view::npos) {
      plain += letter;
    }
  }
  return plain;
}

std::string_view name_of(Column column) {
  return column_texts[static_cast<std::size_t>(column)].name;
}

Column column_called(std::string_view name) {
  const std::string word = fmt::format(" {} ", plain_name(name));
  for (std::size_t i = 0; i < column_texts.size(); ++i) {
    if (column_texts[i].synonyms.find(word) != std::string_view::npos)
      return static_cast<Column>(i);
  }
  return Column::ignored;
}

std::optional<Operation> operation_called(std::string_view name) {
  const std::string word = fmt::format(" {} ", plain_name(name));
  for (std::size_t i = 0; i < operation_names.size(); ++i) {
    if (operation_names[i].find(word) != std::string_view::npos) return static_cast<Operation>(i);
  }
  return std::nullopt;
}

std::optional<double> number_in(std::string_view field) {
  double number = 0;
  const char* const end = field.data() + field.size();
  const auto [stop, error] = std::from_chars(field.data(), end, number);
  if (error != std::errc{} || stop != end || !std::isfinite(number)) return std::nullopt;
  return number;
}

std::optional<std::uint64_t> date_in(std::string_view field) {
  constexpr std::string_view pattern = "0000-00-00?00:00:00";
  if (!has_pattern(field.substr(0, pattern.size()), pattern)) return std::nullopt;
  const auto part = [&](std::size_t at) { return two_digits(field, at); };
  const auto day = std::chrono::year(100 * part(0) + part(2)) / part(5) / part(8);
  int minutes = 60 * part(11) + part(14);
  const std::string_view zone =
      field.substr(std::min(field.find_first_not_of(".0123456789", pattern.size()), field.size()));
  if (has_pattern(zone, "+00:00") || has_pattern(zone, "-00:00")) {
    minutes -= (zone[0] == '+' ? 1 : -1) * (60 * two_digits(zone, 1) + two_digits(zone, 4));
  } else if (!zone.empty() && zone != "Z") {
    return std::nullopt;
  }
  const std::chrono::seconds since = std::chrono::sys_days(day).time_since_epoch() +
                                     std::chrono::minutes(minutes) + std::chrono::seconds(part(17));
  if (!day.ok() || since.count() < 0) return std::nullopt;
  return since.count();
}

std::vector<Column> columns_named(std::string_view words) {
  if (words.empty()) return {};
  Fields names;
  (void)names.split(words, ',');
  std::vector<Column> columns;
  for (const std::string_view name : names.all()) {
    columns.push_back(column_called(name));
    if (columns.back() != Column::ignored || name == "-") continue;
    refuse_choice("--columns", name, names_of(column_texts, &ColumnText::name));
  }
  if (std::count(columns.begin(), columns.end(), Column::key) > 0) return columns;
  throw UsageError(fmt::format("--columns {}: one of them must be the key", in_quotes(words)));
}

std::optional<char> separator_named(std::string_view word) {
  if (word.empty()) return std::nullopt;
  if (word == "\\t") return '\t';
  if (word.size() == 1 && word != "\"") return word[0];
  return chosen_row("--separator", word, separator_texts, &SeparatorText::name).separator;
}

}  // namespace dsys::table
