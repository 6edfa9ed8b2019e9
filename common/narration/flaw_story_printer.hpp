// The story of a flaw, on the screen and as JSON.
#pragma once

#include "common/formats/json.hpp"
#include "common/narration/flaw_story.hpp"
#include "common/narration/output_form.hpp"
#include "common/problem/problem.hpp"
#include "common/terminal/terminal.hpp"

namespace dsys::story {

// From what the flaw is, to what the reference does in its place.
void print_flaw_story(const problem::Problem& problem, const check::Flaw& flaw,
                      const story::FlawStory& told, LaneChoice lanes, screen::Terminal& terminal);

// "told" in the document of `break`: see apps/dsys/README.md.
Json flaw_story_json(const story::FlawStory& told);

}  // namespace dsys::story
