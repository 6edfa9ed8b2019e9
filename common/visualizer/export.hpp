// The forms in which a film leaves the program. In each, whatever a program has said stays text.
#pragma once

#include "common/visualizer/recording.hpp"
#include "common/visualizer/layout.hpp"

#include <string>
#include <string_view>

namespace dsys::page {

// What page.js shows. `game` is a JSON object for play.js, or null.
std::string album_json(const Album& album, std::string_view game = "null");

// One file that needs nothing else.
std::string html_of(const Album& album, std::string_view game = "null");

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

}  // namespace dsys::page
