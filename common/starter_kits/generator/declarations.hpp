// A problem's messages, timers, records, outputs and configuration as a learner declares them, from
// the same description that `protocol` prints. Each language has a template beside its library,
// common/starter_kits/LANGUAGE/messages.template (language.hpp), which is filled in with
//
//   problem, role, durations (are there any?), and the lists messages, timers, config and arriving
//   (all that can come in) of name, comma (there is one more behind it)
//   groups: title, enumerations, types
//     enumerations: name; enumerators: enumerator, wire (its name in the protocol), comma
//     types: name, kind (Message, Timer, Record, Output, Value), tagged (its name is sent with it),
//       empty, many (too many fields to be given by their places), fields, arguments (the same)
//       fields: field, Field (with a capital), wire, type, meaning (the type as `protocol` says
//       it),
//         standard (its value if it is left out), told (the same, for a comment), comma, and
//         whether it is blank (nothing, nobody, none), unlike_zero, nullable (or something in it),
//         or open (the standard value does not tell the type)
#pragma once

#include "common/problem/problem.hpp"
#include "common/starter_kits/generator/language.hpp"

#include <string_view>

namespace dsys::starter_kits {

KitFile declare_types(const problem::Problem& problem, std::string_view language_template);

}  // namespace dsys::starter_kits
