#include "common/starter_kits/generator/node_file.hpp"

#include "common/formats/json.hpp"
#include "common/starter_kits/generator/template.hpp"

#include <cctype>
#include <cstddef>
#include <map>
#include <set>
#include <sstream>
#include <string>
#include <utility>
#include <vector>

namespace dsys::starter_kits {
namespace {

std::string with_small_initial(std::string name) {
  name.front() = static_cast<char>(std::tolower(static_cast<unsigned char>(name.front())));
  return name;
}

void set_list(Json& owner, const std::string& name, const std::vector<Json>& elements) {
  owner[name] = with_places(elements);
  owner["has_" + name] = !elements.empty();
}

// Gathers what a node.template is filled in with.
class FirstFileValues {
 public:
  FirstFileValues(const Handlers& handlers, const std::string& language_name,
                  const Language& language)
      : handlers_(handlers), language_name_(language_name), language_(language) {}

  Json gather(const problem::Problem& problem) {
    values_["problem"] = problem.name;
    add_protocol(problem.protocol());
    for (const Statement& statement : handlers_.statements) add(statement);
    for (const char* const list : {"messages", "timers", "records", "declared", "notes", "aliases",
                                   "enumerations", "state", "start", "parts"}) {
      set_list(values_, list, lists_[list]);
    }
    return values_;
  }

 private:
  void add_protocol(const std::vector<node_protocol::TypeGroup>& protocol) {
    std::set<std::string> declared;
    for (const Type* const one : node_protocol::enumerations_in(protocol))
      declared.emplace(one->name);
    for (const node_protocol::TypeGroup& group : protocol) {
      for (const node_protocol::NamedType& type : group.types) {
        if (group.name == "config") values_["config"] = type.name;
        if (group.name != "config") declared.insert(type.name);
        if (group.name != "records") continue;
        lists_["records"].push_back(
            {{"name", type.name}, {"variable", with_small_initial(type.name)}});
      }
    }
    for (const std::string& name : declared) {
      const std::string word = "declared " + name;
      lists_["declared"].push_back({{"name", language_.has(word) ? language_.word(word) : name}});
    }
  }

  void add(const Statement& statement) {
    const std::string& keyword = statement.keyword;
    const std::vector<std::string>& words = statement.words;
    if (keyword == "node") {
      values_["node"] = words[0];
      values_["letter"] = with_small_initial(words[0].substr(0, 1));
      values_["title"] = spelled(statement);
    } else if (keyword == "note") {
      if (!words.empty() && words[0] != language_name_) return;
      lists_["notes"].push_back({{"text", spelled(statement)}});
    } else if (keyword == "type") {
      lists_["aliases"].push_back({{"name", type_of(words)},
                                   {"type", type_of(TypeWords(words).subspan(1))},
                                   {"text", spelled(statement)}});
    } else if (keyword == "enumeration") {
      lists_["enumerations"].push_back(enumeration_of(words[0]));
    } else if (keyword == "state" || keyword == "field") {
      lists_["state"].push_back(state_of(statement));
    } else {
      lists_[keyword == "start" ? "start" : "parts"].push_back(part_of(statement));
      if (keyword == "on") lists_[handlers_.groups.at(words[0])].push_back({{"name", words[0]}});
    }
  }

  Json enumeration_of(const std::string& name) const {
    std::vector<Json> enumerators;
    for (const std::string& wire : handlers_.enumerations.at(name)) {
      enumerators.push_back({{"enumerator", language_.name_of(wire, "enumerators")}});
    }
    Json enumeration{{"name", name}};
    set_list(enumeration, "enumerators", enumerators);
    return enumeration;
  }

  Json state_of(const Statement& statement) const {
    if (statement.keyword == "state") {
      return {{"heading", true}, {"text", spelled(statement)}, {"initial", ""}};
    }
    const TypeWords type = TypeWords(statement.words).subspan(1);
    return {{"heading", false},
            {"text", spelled(statement)},
            {"name", language_.name_of(statement.words[0], "members")},
            {"type", type_of(type)},
            {"initial", initial_of(type)}};
  }

  Json part_of(const Statement& statement) const {
    const std::string& keyword = statement.keyword;
    const std::vector<std::string>& words = statement.words;
    const std::string group = keyword == "on" ? handlers_.groups.at(words[0]) : "";
    const bool has_result = words.size() > 1;
    Json part{{"text", spelled(statement)},      {"heading", keyword == "section"},
              {"recover", keyword == "recover"}, {"message", group == "messages"},
              {"timer", group == "timers"},      {"action", keyword == "function" && !has_result},
              {"function", has_result}};
    if (keyword == "on") part["name"] = words[0];
    if (keyword == "function") part["name"] = language_.name_of(words[0], "members");
    if (has_result) {
      part["parameter"] = language_.name_of(words[1], "members");
      part["type"] = type_of(signature_of(statement).parameter);
      part["result"] = type_of(signature_of(statement).result);
    }
    std::vector<Json> code;
    if (!statement.code.empty()) {
      for (const std::string& line : statement.code.at(language_name_)) {
        code.push_back({{"line", line}});
      }
    }
    set_list(part, "code", code);
    return part;
  }

  std::string spelled(const Statement& statement) const {
    return with_mentions(statement.text, [this](const Mention& mention) {
      const auto& [owner, member] = mention;
      if (owner == "set") return with_inside(language_.word("set timer"), "{}", member);
      if (handlers_.enumerations.contains(owner)) return language_.enumerator_of(owner, member);
      const std::string field = language_.name_of(member, "fields");
      return owner == "config" ? with_inside(language_.word("setting"), "{}", field) : field;
    });
  }

  // --- Types ---

  std::string kind_of(const std::string& word) const {
    return is_number_type(word) || handlers_.aliases.contains(word) ? "number" : word;
  }

  // The type with which the words begin.
  std::string type_of(TypeWords words) const { return take_type(words, Boxed::no); }

  std::string take_type(TypeWords& words, Boxed boxed) const {
    const std::string& word = words.front();
    words = words.subspan(1);
    if (handlers_.groups.contains(word) || handlers_.enumerations.contains(word)) return word;
    const bool is_alias = handlers_.aliases.contains(word);
    if (is_alias && language_.has("aliases")) return language_.name_of(word, "aliases");
    std::string type =
        language_.type_word(kind_of(word), is_alias ? handlers_.aliases.at(word) : word, boxed);
    for (std::size_t i = 0; i < types_inside(word); ++i) {
      type = with_inside(std::move(type), "{}", take_type(words, Boxed::yes));
    }
    return type;
  }

  std::string initial_of(TypeWords type) const {
    const std::string& word = type.front();
    if (handlers_.groups.contains(word))
      return with_inside(language_.word("structure"), "{}", word);
    if (handlers_.enumerations.contains(word)) {
      return language_.enumerator_of(word, handlers_.enumerations.at(word).front());
    }
    const std::string initial = "new " + (word == "node" ? "text" : kind_of(word));
    if (!language_.has(initial)) return {};
    return with_inside(language_.word(initial), "{type}", type_of(type));
  }

  const Handlers& handlers_;
  const std::string& language_name_;
  const Language& language_;
  Json values_ = Json::object();
  std::map<std::string, std::vector<Json>> lists_;
};

// Go refuses an import that is not used, and a sentence that ends with "time." is no use.
std::vector<Json> imports_used(const Language& language, const std::string& text) {
  std::string code;
  std::istringstream lines(text);
  for (std::string line; std::getline(lines, line);) code += line.substr(0, line.find("//")) + '\n';
  std::vector<Json> used;
  std::istringstream names(language.word("imports"));
  for (std::string name; names >> name;) {
    const std::string use = with_inside(language.word("use of import"), "{}", name);
    if (code.find(use) != std::string::npos) used.push_back({{"name", name}});
  }
  return used;
}

}  // namespace

KitFile first_file_of(const problem::Problem& problem, const Handlers& handlers,
                      const std::string& language_name, const Language& language) {
  Json values = FirstFileValues(handlers, language_name, language).gather(problem);
  set_list(values, "imports", {});
  if (language.has("imports")) {
    set_list(values, "imports", imports_used(language, language.filled(values).text));
  }
  return language.filled(values);
}

}  // namespace dsys::starter_kits
