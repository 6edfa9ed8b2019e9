// A program of somebody else's, started and asked: a line in, a line out. It may be wrong in every
// way; none of them takes us down or hangs us. See README.md, Limits.
#pragma once

#include "common/core/time.hpp"
#include "common/node_protocol/protocol_types.hpp"
#include "common/os/descriptor.hpp"

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <mutex>
#include <optional>
#include <stdexcept>
#include <string>
#include <string_view>
#include <vector>

#include <sys/types.h>

namespace dsys::node_protocol {

struct Limits {
  Duration answer_time = 10s;                // of computing, or of doing nothing, for one answer
  Duration starved_max = 10min;              // on a machine that does not let it run
  void (*on_starving)() = nullptr;           // called while such a program is waited for
  std::size_t answer_size_max = 16'777'216;  // bytes of one answer
  std::uint64_t memory_max = 1'000'000'000;  // bytes in use, of it and its descendants
  std::uint64_t file_size_max = 67'108'864;  // bytes
  std::uint64_t open_files_max = 64;
  std::size_t processes_max = 32;  // it and its descendants
  Duration time_to_tidy{};         // between an interrupt and the kill; none: it is killed at once

  // Of all answers in one run, but for those to init.
  Duration run_time = 60s;                    // of computing, or of doing nothing
  std::uint64_t run_size_max = 32'000'000;    // bytes, and as many more ...
  std::uint64_t run_size_growth = 4'000'000;  // ... for each second of virtual time
};

// What a program did wrong, in a sentence without its subject: "does not start: ...".
class ProgramError : public std::runtime_error {
 public:
  using std::runtime_error::runtime_error;
};

// Whoever runs out of time is not asked again and again: it is told apart from other errors.
class TimeExceeded : public ProgramError {
 public:
  using ProgramError::ProgramError;
};

struct Command {
  std::string words;      // run directly, or by the shell if it needs one: "python3 node.py"
  std::string directory;  // where it runs; empty: here
};

class Program {
 public:
  // Throws NotJudged if the machine has no process or no pipe left. A command that does not exist
  // shows at the first question. The hash seed is below `hash_seeds` (launcher.hpp).
  explicit Program(const Command& command, const Limits& limits = {}, unsigned hash_seed = 0);
  Program(const Program&) = delete;
  Program& operator=(const Program&) = delete;
  ~Program();  // kills it, and what it started

  // Gives it a line (without its end) and returns its answer (the same), good until the next call.
  // Throws ProgramError, and NotJudged if the machine does not let it run.
  std::string_view ask(std::string_view line);

  // What the latest answer took: bytes, and time of computing or of doing nothing. An answer that
  // comes at once takes none.
  struct Effort {
    std::size_t size = 0;
    Duration time{};
  };
  Effort effort() const;

  // For a command that is asked nothing: gives it no more input, and waits for its end. Throws
  // ProgramError if it does not end by itself. `meanwhile` is called many times a second.
  struct Finished {
    std::string output;
    int status = 0;
  };
  Finished finish(const std::function<void()>& meanwhile = [] {});

  // The end of what it wrote to standard error; waits a moment for it if the program has ended.
  const std::string& last_words();
  void forget_last_words();

  int core() const { return core_; }  // where it runs; -1: anywhere

  // Whether it hashes as if it had been started with this seed. Asked once it has answered.
  bool does_for(unsigned hash_seed);

 private:
  // Of the program's time, since a question.
  struct Spent {
    std::optional<Duration> cpu_before;  // when it was first looked at
    Duration cpu{};
    Duration idle{};
    std::chrono::steady_clock::time_point since;
  };

  bool take_line(std::string_view& line);
  void wait_for_work(bool has_output);
  void write_some();
  void read_answer();
  void read_errors();
  void check_limits();
  [[noreturn]] void report_end();

  Limits limits_;
  int core_;
  unsigned hash_seed_;
  std::optional<bool> heeds_hash_seed_;
  pid_t supervisor_ = -1;  // its parent: see common/os/supervisor.hpp
  Descriptor input_;       // we write, it reads
  Descriptor output_;      // it writes, we read
  Descriptor errors_;
  std::string pending_;  // not yet written to it
  std::size_t written_ = 0;
  std::string answer_;        // read from it
  std::size_t consumed_ = 0;  // of answer_: the line that was returned last
  std::size_t searched_ = 0;  // of answer_: no line end before this
  std::string last_words_;
  std::uint64_t questions_ = 0;
  Spent spent_;
  std::chrono::steady_clock::time_point checked_;  // when its limits were last checked
};

// How many runs of programs may go on at once, with so many files as we may open.
unsigned runs_at_once_max();

// Processes between two lives: each has played a node to its end and waits for the next init. Given
// to whoever runs on the same core, and wants the same hash seed. For several threads.
class IdlePrograms {
 public:
  std::unique_ptr<Program> take(unsigned hash_seed);  // null if there is none
  void put(std::unique_ptr<Program> program);

 private:
  std::mutex mutex_;
  std::vector<std::unique_ptr<Program>> idle_;
};

// A program that plays nodes, and as what.
struct NodeProgram {
  Command command;
  std::string role;
  Limits limits;
  Vocabulary vocabulary{};  // what others tell each other is not for it
  // Told of what is passed over in an answer, each time, from any thread: "has a member ...".
  void (*on_remark)(const std::string& remark) = nullptr;
  std::shared_ptr<IdlePrograms> idle = std::make_shared<IdlePrograms>();
};

}  // namespace dsys::node_protocol
