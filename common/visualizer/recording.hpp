// A run, recorded to be drawn: its events in sentences, what each node held, and what is said of
// it.
#pragma once

#include "common/properties/run.hpp"
#include "common/trace/trace.hpp"

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace dsys::visualizer {

// An event. Frames name each other by their places in the recording.
struct Frame {
  trace::Entry entry;
  std::string sentence{};
  std::size_t turn = 0;                  // the input whose handler asked for it; else itself
  std::optional<std::size_t> sending{};  // of a message that arrives or is lost
  bool is_told = false;                  // the story has it
  bool matters = true;                   // to what is broken, if something is
};

// A field of a node has another text after the handler of this frame.
struct Change {
  std::size_t frame = 0;
  std::string name;
  std::string text;
};

enum class Tone : std::uint8_t { plain, mistake, broken };

// Stands below its frame.
struct Remark {
  std::size_t frame = 0;
  Tone tone{};
  std::string text;
};

struct Recording {
  std::string name;       // of who plays: "the reference"
  bool has_clock = true;  // else the time of a frame is its step, in ms
  std::vector<Frame> frames{};
  std::vector<Change> changes{};
  std::vector<Remark> remarks{};
  std::size_t focus = 0;  // where a page opens
  bool is_broken = false;
  std::string point{};                              // what a reader is to take from it
  std::optional<properties::RunFailure> failure{};  // of a node, if that has ended it
};

// One thing to look at: a run, and the reference's beside it unless it is that.
struct RunView {
  std::string title;
  std::string caption{};  // of a picture, which has nothing else; empty: the title
  std::string premise{};  // of a picture too: what has happened before its first row
  std::string about{};
  std::string command{};  // that prints it
  std::vector<Recording> recordings{};
};

struct Page {
  std::string title;
  std::string if_empty{};  // what is said in place of sights
  std::vector<RunView> views{};
};

}  // namespace dsys::visualizer
