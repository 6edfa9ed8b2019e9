#include "common/starter_kits/generator/handlers.hpp"

#include "common/core/error.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <cstddef>
#include <functional>
#include <map>
#include <set>
#include <span>
#include <sstream>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace dsys::starter_kits {
namespace {

struct StatementForm {
  std::string_view usage;  // ends with TEXT where one is needed
  std::size_t words_min = 0;
  std::size_t words_max = 0;

  std::string_view keyword() const { return usage.substr(0, usage.find_first_of(" :")); }
};

constexpr std::array<StatementForm, 11> statement_forms{{
    {"node NAME: TEXT", 1, 1},
    {"note [LANGUAGE]: TEXT", 0, 1},
    {"type NAME NUMBER[: TEXT]", 2, 2},
    {"enumeration NAME ENUMERATOR...", 2, SIZE_MAX},
    {"state: TEXT"},
    {"field NAME TYPE[: TEXT]", 2, SIZE_MAX},
    {"start: TEXT"},
    {"section: TEXT"},
    {"on NAME: TEXT", 1, 1},
    {"function NAME [PARAMETER TYPE -> TYPE]: TEXT", 1, SIZE_MAX},
    {"recover: TEXT"},
}};

class HandlersReader {
 public:
  HandlersReader(const std::vector<node_protocol::TypeGroup>& protocol,
                 std::set<std::string> languages)
      : languages_(std::move(languages)) {
    for (const node_protocol::TypeGroup& group : protocol) {
      for (const node_protocol::NamedType& type : group.types) learn(group.name, type);
    }
    for (const Type* const type : node_protocol::enumerations_in(protocol)) {
      for (const Enumerator& one : type->enumerators) {
        learn_enumerator(std::string(type->name), std::string(one.name));
      }
    }
  }

  Handlers read(std::string_view text) {
    std::istringstream lines{std::string(text)};
    for (std::string line; std::getline(lines, line);) take(line);
    const std::size_t last_line = line_;
    for (const Statement& statement : handlers_.statements) {
      line_ = statement.line;
      check_form(statement);
      check_words(statement);
      check_code(statement);
      check_mentions(statement.text);
    }
    line_ = last_line;
    for (const std::string& needed : needed_) {
      if (!seen_.contains(needed)) refuse(fmt::format("the file ends without `{}`", needed));
    }
    return handlers_;
  }

 private:
  [[noreturn]] void refuse(const std::string& reason) const {
    throw UsageError(fmt::format("handlers.txt:{}: {}", line_, reason));
  }

  void expect(const std::string& word, std::string_view what,
              const std::set<std::string>& known) const {
    if (known.contains(word)) return;
    refuse(fmt::format("{} is no {}; there are {}", in_quotes(word), what, fmt::join(known, ", ")));
  }

  void learn(const std::string& group, const node_protocol::NamedType& type) {
    handlers_.groups.emplace(type.name, group);
    for (const node_protocol::FieldType& field : type.fields) {
      members_[group == "config" ? group : type.name].insert(field.name);
    }
    if (group == "messages" || group == "timers") arriving_.insert(type.name);
    if (group == "records") needed_.insert("recover");
    if (group != "timers") return;
    needed_.insert("on " + type.name);
    members_["set"].insert(type.name);
  }

  void learn_enumerator(const std::string& type, const std::string& name) {
    handlers_.enumerations[type].push_back(name);
    members_[type].insert(name);
  }

  // --- Lines ---

  void take(const std::string& line) {
    ++line_;
    const std::size_t indentation = line.find_first_not_of(' ');
    if (indentation == std::string::npos) return;
    const std::size_t word_end = line.find(' ');
    if (indentation > 0) {
      statement_above().text += ' ' + line.substr(indentation);
    } else if (word_end != std::string::npos && line[word_end - 1] == '|') {
      const std::string language = line.substr(0, word_end - 1);
      expect(language, "language", languages_);
      statement_above().code[language].push_back(line.substr(word_end + 1));
    } else {
      Statement& statement = handlers_.statements.emplace_back(Statement{.line = line_});
      const std::size_t colon = line.find(": ");
      if (colon != std::string::npos) statement.text = line.substr(colon + 2);
      std::istringstream head(line.substr(0, colon));
      head >> statement.keyword;
      for (std::string word; head >> word;) statement.words.push_back(word);
    }
  }

  Statement& statement_above() {
    if (handlers_.statements.empty()) refuse("there is no statement above for this to continue");
    return handlers_.statements.back();
  }

  // --- Statements ---

  void check_form(const Statement& statement) const {
    std::set<std::string> keywords;
    for (const StatementForm& form : statement_forms) {
      keywords.emplace(form.keyword());
      if (form.keyword() != statement.keyword) continue;
      const std::size_t count = statement.words.size();
      const bool lacks_text = form.usage.ends_with("TEXT") && statement.text.empty();
      if (lacks_text || count < form.words_min || count > form.words_max) {
        refuse(fmt::format("write `{}`", form.usage));
      }
    }
    expect(statement.keyword, "statement", keywords);
  }

  void check_words(const Statement& statement) {
    const std::string& keyword = statement.keyword;
    const std::span<const std::string> words = statement.words;
    if (keyword == "note" && !words.empty()) expect(words[0], "language", languages_);
    if (keyword == "note" || keyword == "state" || keyword == "section") return;
    const std::string name =
        words.empty() || keyword == "node" ? keyword : keyword + ' ' + words[0];
    if (!seen_.insert(name).second) refuse(fmt::format("`{}` is there already", name));
    if (keyword == "on") {
      expect(words[0], "message or timer", arriving_);
    } else if (keyword == "recover") {
      if (!needed_.contains(keyword)) refuse("the protocol has no records to recover");
    } else if (keyword == "field") {
      check_type(words.subspan(1));
    } else if (keyword == "type") {
      if (!is_number_type(words[1])) refuse(in_quotes(words[1]) + " is no number, as uint64 is");
      handlers_.aliases.emplace(words[0], words[1]);
    } else if (keyword == "enumeration") {
      for (const std::string& one : words.subspan(1)) learn_enumerator(words[0], one);
    } else if (keyword == "function" && words.size() > 1) {
      check_type(signature_of(statement).parameter);
      check_type(signature_of(statement).result);
      if (statement.code.empty()) refuse("a function with a result needs code that returns one");
    }
  }

  void check_type(TypeWords words) const {
    std::size_t missing = 1;
    for (const std::string& word : words) {
      if (missing == 0) refuse(in_quotes(word) + " stands behind the end of the type");
      const bool is_plain = word == "truth" || word == "duration" || word == "text" ||
                            word == "node" || is_number_type(word);
      const bool is_declared = handlers_.groups.contains(word) ||
                               handlers_.aliases.contains(word) ||
                               handlers_.enumerations.contains(word);
      if (!is_plain && !is_declared && types_inside(word) == 0) {
        refuse(in_quotes(word) + " is no type of the kits, of the protocol or of a line above");
      }
      missing = missing - 1 + types_inside(word);
    }
    if (missing > 0) refuse("a type is missing");
  }

  void check_code(const Statement& statement) const {
    if (statement.code.empty()) return;
    expect(statement.keyword, "statement with code", {"start", "on", "function"});
    for (const std::string& language : languages_) {
      if (!statement.code.contains(language)) refuse("its code is missing in " + language);
    }
  }

  void check_mentions(std::string_view text) const {
    with_mentions(text, [this](const Mention& mention) {
      if (mention.member.empty() || !members_.contains(mention.owner)) {
        refuse("write {config.FIELD}, {TYPE.FIELD}, {ENUMERATION.ENUMERATOR} or {set TIMER}");
      }
      expect(mention.member, "name behind " + mention.owner, members_.at(mention.owner));
      return mention.member;
    });
  }

  std::set<std::string> languages_;
  std::set<std::string> arriving_;
  std::map<std::string, std::set<std::string>> members_;  // what a text may mention, by owner
  std::set<std::string> needed_{"node", "start"};
  std::set<std::string> seen_;
  std::size_t line_ = 0;
  Handlers handlers_;
};

}  // namespace

Handlers read_handlers(std::string_view text, const std::vector<node_protocol::TypeGroup>& protocol,
                       const std::set<std::string>& languages) {
  return HandlersReader(protocol, languages).read(text);
}

std::size_t types_inside(std::string_view word) {
  if (word == "map") return 2;
  return word == "list" || word == "set" || word == "optional" ? 1 : 0;
}

bool is_number_type(std::string_view word) {
  return word == "int32" || word == "uint32" || word == "int64" || word == "uint64" ||
         word == "size";
}

Signature signature_of(const Statement& function) {
  const TypeWords types = TypeWords(function.words).subspan(2);
  const auto arrow = std::find(types.begin(), types.end(), "->");
  return {.parameter = TypeWords(types.begin(), arrow),
          .result = TypeWords(arrow == types.end() ? arrow : arrow + 1, types.end())};
}

std::string with_mentions(std::string_view text,
                          const std::function<std::string(const Mention&)>& spell) {
  std::string spelled;
  for (std::size_t open = 0; (open = text.find('{')) != std::string_view::npos;) {
    spelled += text.substr(0, open);
    text.remove_prefix(open + 1);
    const std::size_t close = std::min(text.find('}'), text.size());
    const std::size_t gap = std::min(text.find_first_of(". "), close);
    Mention mention{.owner = std::string(text.substr(0, gap))};
    if (gap < close && close < text.size()) mention.member = text.substr(gap + 1, close - gap - 1);
    spelled += spell(mention);
    text.remove_prefix(std::min(close + 1, text.size()));
  }
  return spelled.append(text);
}

}  // namespace dsys::starter_kits
