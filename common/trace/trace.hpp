// A run as a list of entries that no longer know their protocol, and the forms to print it in.
// For speed, json_line writes its text directly and builds no Json: it runs for every event.
#pragma once

#include "common/trace/event.hpp"
#include "common/trace/value_text.hpp"

#include <cstdint>
#include <string>
#include <utility>
#include <vector>

namespace dsys::trace {

struct Entry {
  std::uint64_t number = 0;
  Time time{};
  EventKind kind{};
  NodeId node{};
  NodeId peer{};
  std::string type;    // of the message, timer, record or output; empty for others
  std::string fields;  // "term=1 voted_for=n2", or the sentence of a note or fault
  std::string json;    // the fields as a JSON object; empty where there is no type

  bool operator==(const Entry&) const = default;
};

Entry entry_of(const Event& event);

// How much of a run is kept or printed.
enum class Detail : std::uint8_t {
  nothing,
  story,     // faults and notes: decisions in sentences; and starts, to know who takes part
  messages,  // and every message delivered or lost, with crashes and outputs
  all,       // and sends, timers, writes and syncs
};

bool belongs_to(Detail detail, EventKind kind);

// Keeps a copy of what happens, up to a detail.
class Recorder final : public Observer {
 public:
  explicit Recorder(Detail detail) : detail_(detail) {}

  void observe(const Event& event) override;
  std::vector<Entry> take() { return std::move(entries_); }

 private:
  Detail detail_;
  std::vector<Entry> entries_;
};

// The two halves of a line: fixed columns (time, node, event, peer), and the content. A place is
// the columns without the time.
std::string place_of(const Entry& entry);
std::string columns_of(const Entry& entry);
std::string content_of(const Entry& entry);

// Both on one line.
std::string text_line(const Entry& entry);

// One JSON object.
std::string json_line(const Entry& entry);

}  // namespace dsys::trace
