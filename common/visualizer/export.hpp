// The forms in which a film leaves the program. In each, whatever a program has said stays text.
#pragma once

#include "common/formats/json.hpp"
#include "common/visualizer/layout.hpp"
#include "common/visualizer/recording.hpp"

#include <string>
#include <string_view>

namespace dsys::visualizer {

// What page.js shows. `game` is a JSON object for play.js, or null.
Json album_json(const Album& album, const Json& game = Json());

// One file that needs nothing else.
std::string html_of(const Album& album, const Json& game = Json());

// The part of a film that is drawn.
struct Still {
  std::string_view title;
  std::string_view premise{};
  const Film* film = nullptr;
  trace::Detail detail = trace::Detail::story;
  Cut cut{};
};

std::string svg_of(const Still& still);
std::string mermaid_of(const Still& still);  // a sequence diagram
std::string shiviz_of(const Still& still);   // a log with vector clocks, behind its pattern

}  // namespace dsys::visualizer
