// The output formats of a recording. Every format treats a program's output as plain text.
#pragma once

#include "common/formats/json.hpp"
#include "common/visualizer/layout.hpp"
#include "common/visualizer/recording.hpp"

#include <string>
#include <string_view>

namespace dsys::visualizer {

// What page.js shows. `game` is a JSON object for play.js, or null.
Json page_json(const Page& page, const Json& game = Json());

// One file that needs nothing else.
std::string html_of(const Page& page, const Json& game = Json());

// The part of a recording that is drawn.
struct Diagram {
  std::string_view title;
  std::string_view premise{};
  const Recording* recording = nullptr;
  trace::Detail detail = trace::Detail::story;
  FrameRange cut{};
};

std::string svg_of(const Diagram& diagram);
std::string mermaid_of(const Diagram& diagram);  // a sequence diagram
std::string shiviz_of(const Diagram& diagram);   // a log with vector clocks, behind its pattern

}  // namespace dsys::visualizer
