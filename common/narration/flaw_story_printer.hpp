// The story of a flaw, on the screen and as JSON.
#pragma once

#include "apps/dsys/names.hpp"
#include "common/narration/flaw_story.hpp"

#include <string>

namespace dsys::cli {

// From what the flaw is, to what the reference does in its place.
void print_flaw_story(const Problem& problem, const Flaw& flaw, const story::FlawStory& told,
                      LaneChoice lanes, Terminal& terminal);

// "told" in the document of `break`: see apps/dsys/README.md.
std::string flaw_story_json(const story::FlawStory& told);

}  // namespace dsys::cli
