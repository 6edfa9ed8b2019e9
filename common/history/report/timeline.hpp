// Draws a history with a row per process and a bar per operation, from invocation to completion.
// The bars show the checker's findings: the order that explains the responses, the operations that
// cannot be placed, and the edges of a cycle. The output is one self-contained file for any
// browser.
#pragma once

#include "common/history/input/lines.hpp"

#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

namespace dsys::history {

// What a checker found. Operations are named by the records that invoke them.
struct HistoryMarks {
  struct Edge {
    std::uint64_t from = 0;
    std::uint64_t to = 0;
    std::string reason;
  };

  std::string headline;                            // the verdict
  std::vector<std::string> reasons;                // a sentence each
  std::vector<std::vector<std::uint64_t>> orders;  // of each object: explains its answers
  // Cannot be placed, gave what no right object gives, or stand in the cycle.
  std::vector<std::uint64_t> wrong;
  std::vector<Edge> cycle;
};

enum class Drawn : std::uint8_t { operations, transactions };

class HistoryDrawing {
 public:
  HistoryDrawing(const Origins& origins, Drawn drawn)
      : origins_(origins), has_transactions_(drawn == Drawn::transactions) {}

  void begin(const HistoryLine& line);
  void end(std::size_t operation, const HistoryLine& line);

  // Of a long history what is around the operations that are wrong, and else how it begins.
  std::string svg(const HistoryMarks& marks) const;
  std::string html(const HistoryMarks& marks) const;

 private:
  struct Bar {
    std::uint64_t process = 0;
    std::uint64_t invoked = 0;
    std::uint64_t completed = 0;  // 0: never
    LineType outcome = LineType::info;
    std::string key;
    std::string name;    // "write"; of a transaction "T1"
    std::string given;   // its value where it begins; of a transaction all that it did
    std::string answer;  // what an operation that was given nothing gave
  };
  class Picture;

  std::vector<std::size_t> shown(const HistoryMarks& marks) const;

  const Origins& origins_;
  bool has_transactions_;
  std::vector<Bar> bars_;  // by operation
};

}  // namespace dsys::history
