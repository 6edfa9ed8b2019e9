// A template of a starter kit, and what it says about its language. It begins with words of the
// language, a line `word = text` each, up to a line `---`; the rest is filled in by template.hpp.
//
//   file                  the name of the file that is written
//   fields, enumerators   how names are written: snake_case, camelCase, CamelCase or UPPER_CASE
//   initialisms           words that are all in capitals in a CamelCase name
//   reserved              names that nothing may have: they get an underscore behind them
//   blank lines           how many there are in a row at most
//   truth, number, duration, text, node, list, optional      the types; {} is what is inside
//   int64, uint32, ...    a number of that size, where it is not like any other
//   boxed TYPE            the type within a list or an optional, where it is another one
//   true, false, null, empty list, list of, enumerator, structure, milliseconds     the values
#pragma once

#include "common/core/type.hpp"
#include "common/formats/json.hpp"

#include <cstdint>
#include <initializer_list>
#include <map>
#include <string>
#include <string_view>

namespace dsys::starter_kits {

struct KitFile {
  std::string path;
  std::string text;
};

// Some languages have another type for a number that stands by itself and one in a list.
enum class Boxed : bool { no, yes };

class Language {
 public:
  // The last template is the one that is filled in; it inherits the words of those before it.
  Language(std::initializer_list<std::string_view> templates);

  bool has(const std::string& name) const { return words_.contains(name); }
  const std::string& word(const std::string& name) const;
  // The word for `exact` (uint32) if there is one, else that for its `kind` (number).
  const std::string& type_word(const std::string& kind, const std::string& exact,
                               Boxed boxed) const;

  // `style` is the word that says how such names are written: "fields".
  std::string name_of(const std::string& wire, const std::string& style) const;
  std::string enumerator_of(std::string_view type, const std::string& wire) const;
  std::string type_of(const Type& type, Boxed boxed = Boxed::no) const;
  std::string default_value_of(const Type& type, const Json& value) const;

  KitFile filled(const Json& values) const;

 private:
  bool lists(const std::string& name, const std::string& one) const;
  std::string cased(const std::string& wire, std::string_view style) const;
  const std::string& word_for(const Type& type, Boxed boxed) const;
  std::string duration_of(std::int64_t nanoseconds) const;
  std::string list_of(const Type& inside, const Json& values) const;

  std::map<std::string, std::string> words_;
  std::string body_;
};

// With `inside` in place of the first `mark`, if there is one.
std::string with_inside(std::string text, std::string_view mark, std::string_view inside);
std::string capitalized(const std::string& word);

}  // namespace dsys::starter_kits
