// A problem's handlers.txt, read and held against its protocol: what a learner's first file has in
// every language. common/starter_kits/README.md describes the form.
#pragma once

#include "common/node_protocol/protocol_types.hpp"

#include <cstddef>
#include <functional>
#include <map>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace dsys::starter_kits {

// `keyword words: text`, with the lines `language| code` below it.
struct Statement {
  std::size_t line = 0;
  std::string keyword;
  std::vector<std::string> words;
  std::string text;
  std::map<std::string, std::vector<std::string>> code;  // by language: of all, or of none
};

struct Handlers {
  std::vector<Statement> statements;
  std::map<std::string, std::string> groups;   // by type of the protocol: "messages", "timers", ...
  std::map<std::string, std::string> aliases;  // what each stands for
  std::map<std::string, std::vector<std::string>> enumerations;  // the protocol's and the node's
};

// Throws UsageError: "handlers.txt:12: " and what is wrong there.
Handlers read_handlers(std::string_view text, const std::vector<node_protocol::TypeGroup>& protocol,
                       const std::set<std::string>& languages);

// A type is a word and the types inside it: map text list node.
using TypeWords = std::span<const std::string>;
std::size_t types_inside(std::string_view word);
bool is_number_type(std::string_view word);

// `function NAME PARAMETER TYPE -> TYPE`; a type that is missing is empty.
struct Signature {
  TypeWords parameter;
  TypeWords result;
};
Signature signature_of(const Statement& function);

// A name in a text that each language spells in its own way: {config.ttl}, {set NextRound}.
struct Mention {
  std::string owner;
  std::string member;  // empty if the closing brace is missing
};
std::string with_mentions(std::string_view text,
                          const std::function<std::string(const Mention&)>& spell);

}  // namespace dsys::starter_kits
