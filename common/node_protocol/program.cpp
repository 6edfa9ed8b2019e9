#include "common/node_protocol/program.hpp"

#include "common/core/error.hpp"
#include "common/os/cpu_affinity.hpp"
#include "common/os/launcher.hpp"
#include "common/os/process.hpp"
#include "common/os/process_tree.hpp"
#include "common/os/supervisor.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <chrono>
#include <iterator>
#include <mutex>
#include <optional>
#include <stdexcept>
#include <utility>
#include <vector>

#include <fcntl.h>
#include <poll.h>
#include <sys/resource.h>
#include <unistd.h>

namespace dsys::node_protocol {
namespace {

constexpr std::size_t last_words_max = 4096;
constexpr Duration time_slice = 20ms;
constexpr Duration between_checks = 100ms;

class Ended : public ProgramError {
 public:
  explicit Ended(WaitStatus how) : ProgramError(how.describe()), status(how.exit_code()) {}
  int status;
};

Pipe make_program_pipe() {
  if (std::optional<Pipe> ends = make_pipe()) return *std::move(ends);
  throw NotJudged("no more files may be open (`ulimit -n`), and a program needs three");
}

void make_nonblocking(int end) {
  fcntl(end, F_SETFL, fcntl(end, F_GETFL) | O_NONBLOCK);
}

bool needs_shell(std::string_view words) {
  return words.find_first_of("|&;<>()$`\\\"'*?[]#~=%\n") != std::string_view::npos;
}

std::vector<std::string> split_words(const std::string& words) {
  if (needs_shell(words)) return {"/bin/sh", "-c", words};
  std::vector<std::string> split;
  std::size_t start = words.find_first_not_of(' ');
  while (start != std::string::npos) {
    const std::size_t end = std::min(words.find(' ', start), words.size());
    split.push_back(words.substr(start, end - start));
    start = words.find_first_not_of(' ', end);
  }
  return split;
}

}  // namespace

Program::Program(const Command& command, const Limits& limits, unsigned hash_seed)
    : limits_(limits), core_(pinned_core()), hash_seed_(hash_seed) {
  const std::vector<std::string> words = split_words(command.words);
  if (words.empty()) throw ProgramError("does not start: the command is empty");
  Pipe input = make_program_pipe();
  Pipe output = make_program_pipe();
  Pipe errors = make_program_pipe();
  const ProcessLimits enforced{.file_size_max = limits_.file_size_max,
                               .open_files_max = limits_.open_files_max,
                               .grace_period = limits_.time_to_tidy};
  const StandardStreams streams{input.read_end.number(), output.write_end.number(),
                                errors.write_end.number()};
  try {
    supervisor_ = launch_supervised(words, command.directory, enforced, core_, hash_seed_, streams);
  } catch (const std::length_error& error) {
    throw ProgramError(fmt::format("does not start: {}", error.what()));
  }
  input_ = std::move(input.write_end);
  output_ = std::move(output.read_end);
  errors_ = std::move(errors.read_end);
  for (const Descriptor* const end : {&input_, &output_, &errors_}) make_nonblocking(end->number());
}

Program::~Program() {
  input_.close();
  output_.close();
  errors_.close();
  if (supervisor_ > 0) stop_supervisor(supervisor_);
}

std::string_view Program::ask(std::string_view line) {
  answer_.erase(0, consumed_);
  consumed_ = 0;
  searched_ = 0;
  read_answer();  // what came unasked
  // What a program prints at its start counts as its first answer, early or late.
  if (questions_ > 0 && !answer_.empty()) {
    throw ProgramError(fmt::format("printed more than one line for one event; the second begins {}",
                                   in_quotes(answer_)));
  }
  pending_.assign(line);
  pending_ += '\n';
  written_ = 0;
  ++questions_;
  spent_ = {};
  write_some();
  std::string_view answer;
  while (!take_line(answer)) wait_for_work(written_ < pending_.size());
  return answer;
}

bool Program::does_for(unsigned hash_seed) {
  if (!heeds_hash_seed_) {
    heeds_hash_seed_ = ProcessTree(supervisor_, limits_.processes_max + 1).uses_hash_seed();
  }
  return hash_seed == hash_seed_ || !*heeds_hash_seed_;
}

Program::Effort Program::effort() const {
  const Duration computing = spent_.cpu - spent_.cpu_before.value_or(spent_.cpu);
  return {.size = consumed_, .time = computing + spent_.idle};
}

Program::Finished Program::finish(const std::function<void()>& meanwhile) {
  input_.close();
  spent_ = {};
  try {
    while (true) {
      wait_for_work(false);
      meanwhile();
    }
  } catch (const Ended& ended) {
    return {.output = std::move(answer_), .status = ended.status};
  }
}

bool Program::take_line(std::string_view& line) {
  const std::size_t end = answer_.find('\n', searched_);
  searched_ = answer_.size();
  if (end == std::string::npos) return false;
  consumed_ = end + 1;
  line = std::string_view(answer_).substr(0, end);
  return true;
}

void Program::wait_for_work(bool has_output) {
  std::array<pollfd, 3> ends{pollfd{output_.number(), POLLIN, 0},
                             pollfd{errors_.number(), POLLIN, 0},
                             pollfd{has_output ? input_.number() : -1, POLLOUT, 0}};
  const int ready = poll(ends.data(), ends.size(), static_cast<int>(time_slice / 1ms));
  const bool is_due = std::chrono::steady_clock::now() - checked_ > between_checks;
  if (ready == 0 || is_due) check_limits();
  if (ends[1].revents != 0) read_errors();
  if (ends[2].revents != 0) write_some();
  if (ends[0].revents != 0) read_answer();
}

void Program::write_some() {
  while (written_ < pending_.size()) {
    const ssize_t done =
        write(input_.number(), pending_.data() + written_, pending_.size() - written_);
    if (done < 0) {
      // A closed input shows as the end of its output, where the reason is told.
      if (errno != EAGAIN && errno != EINTR) written_ = pending_.size();
      return;
    }
    written_ += static_cast<std::size_t>(done);
  }
}

void Program::read_answer() {
  std::array<char, 16'384> part;  // NOLINT: filled by read
  const ssize_t size = read(output_.number(), part.data(), part.size());
  if (size == 0) report_end();
  if (size < 0) return;
  answer_.append(part.data(), static_cast<std::size_t>(size));
  if (answer_.size() > limits_.answer_size_max) {
    throw ProgramError(fmt::format("printed more than {} bytes at once", limits_.answer_size_max));
  }
}

void Program::read_errors() {
  std::array<char, 4096> part{};
  const ssize_t size = read(errors_.number(), part.data(), part.size());
  if (size == 0) return errors_.close();
  if (size < 0) return;
  last_words_.append(part.data(), static_cast<std::size_t>(size));
  if (last_words_.size() > 2 * last_words_max) {
    last_words_.erase(0, last_words_.size() - last_words_max);
  }
}

// What counts is the program's own doing. Time in which the machine does not let it run, or us, is
// not its fault: so a step of the clock counts as the time for which we meant to wait.
void Program::check_limits() {
  const auto now = std::chrono::steady_clock::now();
  const Duration step = std::min<Duration>(now - checked_, between_checks);
  checked_ = now;
  // The supervisor does not count toward the program's limits.
  const ProcessTree::Usage use =
      ProcessTree(supervisor_, limits_.processes_max + 1).usage_without_root();
  if (use.processes > limits_.processes_max) {
    throw ProgramError(fmt::format("started more than {} processes", limits_.processes_max));
  }
  if (use.memory > limits_.memory_max) {
    throw ProgramError(
        fmt::format("used more than {} MB of memory", limits_.memory_max / 1'000'000));
  }
  if (!spent_.cpu_before) {  // the first look since the question
    spent_ = {.cpu_before = use.cpu, .cpu = use.cpu, .since = now};
    return;
  }
  const bool is_idle = use.cpu == spent_.cpu && !use.wants_to_run;
  if (is_idle) spent_.idle += step;
  spent_.cpu = use.cpu;
  const std::string limit = to_string(limits_.answer_time);
  if (use.cpu - *spent_.cpu_before > limits_.answer_time) {
    throw TimeExceeded(fmt::format("gave no answer within {} of computing", limit));
  }
  if (spent_.idle > limits_.answer_time) {
    throw TimeExceeded(fmt::format("gave no answer within {}, and did nothing", limit));
  }
  const Duration waited = now - spent_.since;
  if (waited > limits_.starved_max) {
    throw NotJudged(fmt::format("the machine has hardly let the program run for {}",
                                to_string(limits_.starved_max)));
  }
  if (waited > limits_.answer_time && limits_.on_starving != nullptr) limits_.on_starving();
}

// Its output has ended: it has died, or closed it.
void Program::report_end() {
  WaitResult ended;
  for (int tries = 0; tries < 50 && ended.pid == 0; ++tries) {
    ended = poll_child(supervisor_);
    if (ended.pid == 0) (void)poll(nullptr, 0, 20);
  }
  if (ended.pid == 0) throw ProgramError("closed its standard output");
  supervisor_ = -1;
  if (ran_out_of_processes(ended.status)) throw NotJudged("no process is left for the program");
  if (ended.status.signal()) throw ProgramError(ended.status.describe());
  if (ended.status.exit_code() == exit_cannot_run) throw ProgramError("does not start");
  throw Ended(ended.status);
}

const std::string& Program::last_words() {
  for (int tries = 0; tries < 16 && errors_.is_open(); ++tries) {
    pollfd end{errors_.number(), POLLIN, 0};
    if (poll(&end, 1, supervisor_ < 0 ? 100 : 0) <= 0) break;
    read_errors();
  }
  if (last_words_.size() > last_words_max) {
    last_words_.erase(0, last_words_.size() - last_words_max);
  }
  return last_words_;
}

void Program::forget_last_words() {
  (void)last_words();
  last_words_.clear();
}

unsigned runs_at_once_max() {
  constexpr rlim_t for_ourselves = 32;
  constexpr rlim_t for_a_run = 48;  // three for each program, of some ten and those that are idle
  rlimit files{};
  if (getrlimit(RLIMIT_NOFILE, &files) != 0) return 1;
  const rlim_t runs =
      files.rlim_cur < for_ourselves ? 0 : (files.rlim_cur - for_ourselves) / for_a_run;
  return static_cast<unsigned>(std::clamp<rlim_t>(runs, 1, 256));
}

std::unique_ptr<Program> IdlePrograms::take(unsigned hash_seed) {
  const std::scoped_lock lock(mutex_);
  const auto found =
      std::find_if(idle_.rbegin(), idle_.rend(), [&](const std::unique_ptr<Program>& one) {
        return one->core() == pinned_core() && one->does_for(hash_seed);
      });
  if (found == idle_.rend()) return nullptr;
  std::unique_ptr<Program> program = std::move(*found);
  idle_.erase(std::next(found).base());
  return program;
}

void IdlePrograms::put(std::unique_ptr<Program> program) {
  program->forget_last_words();
  const std::scoped_lock lock(mutex_);
  idle_.push_back(std::move(program));
}

}  // namespace dsys::node_protocol
