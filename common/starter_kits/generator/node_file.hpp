// The file in which a learner writes the answer: a problem's handlers.txt in a language, by
// common/starter_kits/LANGUAGE/node.template. That has the words of messages.template
// (language.hpp), which it may override, and these:
//
//   members               how the node's fields and functions are named
//   aliases               how aliases are named; without it, a field has the type behind the alias
//   size, map, set        more types
//   new TYPE              what a field begins with, where that must be said; {type} is its type
//   setting, set timer    how a hint spells {config.FIELD} and {set TIMER}
//   imports               each is imported if the code has its `use of import`
//   declared NAME         how that name is imported, if it would hide one of the language's
//
// It is filled in with the following. Each list has a has_LIST beside it, each element first and
// comma (there is one more behind it).
//
//   problem, node, letter (its first, small), title, config
//   messages, timers (those with a handler), imports, declared (by messages.template): name
//   records: name, variable       notes: text       aliases: name, type, text
//   enumerations: name; enumerators: enumerator
//   state: text, and heading or name, type, initial
//   start (one), parts: text; code: line; and which it is: heading, recover, message, timer or
//     action (with name), function (with name, parameter, type, result)
#pragma once

#include "common/problem/problem.hpp"
#include "common/starter_kits/generator/handlers.hpp"
#include "common/starter_kits/generator/language.hpp"

#include <string>

namespace dsys::starter_kits {

KitFile first_file_of(const problem::Problem& problem, const Handlers& handlers,
                      const std::string& language_name, const Language& language);

}  // namespace dsys::starter_kits
