// Text with marks, filled in with values: how the files of the starter kits are written.
//
//   {{name}}                  the value of that name, from the innermost element that has one
//   {{#name}} ... {{/name}}   once for each element of a list; else once, if the value is true or a
//   text
//   {{^name}} ... {{/name}}   once, if the list or text is empty or the value is false
//   {{|}}                     what follows begins in one column with the lines above and below
//   {{,}}                     a comma, behind which a line of more than 100 columns is folded
//   {{~}}                     prose follows: it is folded, and each line begins as this one does
//
// A line with nothing on it but the mark of a section is no line of the result.
#pragma once

#include "common/formats/json.hpp"

#include <string>
#include <string_view>

namespace dsys::starter_kits {

// A template is a file of ours: a name that has no value, or a section without an end, is asserted.
std::string fill_template(std::string_view text, const Json& values);

// Tells each element whether it is the `first`, and by `comma` whether one more follows.
Json with_places(Json list);

}  // namespace dsys::starter_kits
