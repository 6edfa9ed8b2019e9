// The story of a flaw, on the screen and as JSON.
#pragma once

#include "common/formats/json.hpp"
#include "common/narration/flaw_story.hpp"
#include "common/narration/output_form.hpp"
#include "common/problem/problem.hpp"
#include "common/terminal/terminal.hpp"

namespace dsys::narration {

// From what the flaw is, to what the reference does in its place.
void print_flaw_story(const problem::Problem& problem, const properties::Flaw& flaw,
                      const narration::FlawStory& told, LaneChoice lanes,
                      terminal::Terminal& terminal);

// "told" in the document of `break`: see apps/dsys/README.md.
Json flaw_story_json(const narration::FlawStory& told);

}  // namespace dsys::narration
