#include "common/grading/classroom/grade_class.hpp"

#include "common/core/error.hpp"
#include "common/core/exit_status.hpp"
#include "common/core/text.hpp"
#include "common/formats/json.hpp"
#include "common/grading/classroom/class_report.hpp"
#include "common/grading/failure_report.hpp"
#include "common/grading/report_formats.hpp"
#include "common/grading/terminal_report.hpp"
#include "common/os/process_tree.hpp"
#include "common/os/search_path.hpp"
#include "common/os/temporary_folder.hpp"
#include "common/os/worker_process.hpp"
#include "common/problem/problem.hpp"
#include "common/starter_kits/kit.hpp"
#include "common/terminal/output_file.hpp"
#include "common/terminal/progress_bar.hpp"
#include "common/terminal/terminal.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <chrono>
#include <csignal>
#include <cstddef>
#include <cstdint>
#include <exception>
#include <filesystem>
#include <functional>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <system_error>
#include <utility>
#include <vector>

#include <unistd.h>

namespace dsys::grading {
namespace {

namespace files = std::filesystem;

// Of all nodes of a student together, for each of its runs at once. Each node has its own limits.
constexpr std::uint64_t memory_of_student = 4'000'000'000;
constexpr std::size_t processes_of_student = 1'000;

struct ClassWork {
  const problem::Problem& problem;
  GradeOptions options;  // of one student
  const ReportOptions& outputs;
  const ClassOptions& of_class;
};

// --- One student, in a child ---

// Its kind, and its texts with a null behind each.
std::string packed(const StudentResult& mark) {
  std::string text(1, static_cast<char>(mark.kind));
  for (const std::string* one :
       {&mark.why, &mark.json, &mark.report, &mark.junit, &mark.gradescope}) {
    text.append(*one).push_back('\0');
  }
  return text;
}

StudentResult unpacked(std::string_view text) {
  StudentResult cut_off{.why = "its grade was ended from outside"};
  if (text.empty()) return cut_off;
  StudentResult mark{.kind = static_cast<StudentResult::Kind>(text[0])};
  text.remove_prefix(1);
  for (std::string* one : {&mark.why, &mark.json, &mark.report, &mark.junit, &mark.gradescope}) {
    const std::size_t end = text.find('\0');
    if (end == std::string_view::npos) return cut_off;
    *one = text.substr(0, end);
    text.remove_prefix(end + 1);
  }
  return mark;
}

// A traceback names files as they are in the student's own folder.
std::string without_folder(std::string text, const files::path& folder) {
  const std::string start = folder.string() + '/';
  for (std::size_t at = 0; (at = text.find(start, at)) != std::string::npos;) {
    text.erase(at, start.size());
  }
  return text;
}

// A language that the teacher's machine lacks is no mistake of the student.
void check_tools_of(const starter_kits::Kit& kit) {
  std::vector<starter_kits::WordList> commands = kit.build;
  commands.push_back(kit.run);
  for (const starter_kits::WordList& words : commands) {
    if (words[0].find('/') != std::string::npos || find_program(words[0])) continue;
    throw NotJudged(fmt::format("this machine has no {}", in_quotes(words[0])));
  }
}

StudentResult grade_here(const ClassWork& work, const Student& student) {
  const GradeOptions& options = work.options;
  check_tools_of(starter_kits::read_kit(options.directory));
  const starter_kits::BuiltProgram program =
      starter_kits::built_program(work.problem, options.directory);
  Graded all = graded_program(work.problem, options, program);
  const files::path below = student.kit.lexically_relative(student.folder);
  all.students_kit = below == "." ? "." : ("." / below).string();
  StudentResult mark{.kind = StudentResult::Kind::graded, .json = grade_json(all).dump()};
  if (!work.of_class.reports.empty()) {
    mark.report = terminal::printed(
        [&](terminal::Terminal& into) { print_graded(all, options, program, into); });
  }
  if (work.outputs.junit.empty() && work.outputs.gradescope.empty()) return mark;
  const std::vector<std::string> stories = group_stories(all);
  mark.junit = junit_suite(all, stories, student.name);
  mark.gradescope = gradescope_json(all, stories).dump();
  return mark;
}

StudentResult grade_student(const ClassWork& work, const Student& student, const Sandbox& sandbox) {
  try {
    enter_sandbox(sandbox, [&] { copy_kit(student.kit, sandbox.folder / "kit"); });
    files::current_path(sandbox.folder / "kit");
    return grade_here(work, student);
  } catch (const UsageError& error) {
    return {.kind = StudentResult::Kind::not_gradable, .why = error.what()};
  } catch (const std::exception& error) {
    return {.why = error.what()};
  }
}

// --- All of them ---

volatile std::sig_atomic_t is_class_interrupted = 0;

// While it lives, what would end us ends only the grading. Who ignores a signal goes on doing so.
class Interruptible {
 public:
  Interruptible() {
    for (auto& [number, before] : handlers_) {
      before = std::signal(number, [](int /*signal*/) { is_class_interrupted = 1; });
      if (before == SIG_IGN) (void)std::signal(number, SIG_IGN);
    }
  }
  Interruptible(const Interruptible&) = delete;
  Interruptible& operator=(const Interruptible&) = delete;
  ~Interruptible() {
    for (const auto& [number, before] : handlers_) (void)std::signal(number, before);
  }

 private:
  std::array<std::pair<int, void (*)(int)>, 3> handlers_{
      {{SIGINT, nullptr}, {SIGTERM, nullptr}, {SIGHUP, nullptr}}};
};

// A student who is being graded.
struct Sitting {
  std::size_t student = 0;
  std::chrono::steady_clock::time_point begin = std::chrono::steady_clock::now();
  std::chrono::steady_clock::time_point looked_at = begin;
  TemporaryFolder scratch;
  std::optional<WorkerProcess> child;  // ends before its folder goes
};

class ClassRun {
 public:
  ClassRun(ClassWork work, GradedClass& all, std::set<files::path> hidden)
      : work_(std::move(work)), all_(all), hidden_(std::move(hidden)) {
    const std::vector<Student>& students = all.roster.students;
    for (const Student& one : students) {
      is_done_.push_back(!one.complaint.empty());
      all.marks.push_back(is_done_.back()
                              ? StudentResult{StudentResult::Kind::not_gradable, one.complaint}
                              : StudentResult{.why = "the grading was interrupted"});
    }
    workers_.resize(std::min<std::size_t>(work_.options.jobs, students.size()));
    work_.options.jobs /= static_cast<unsigned>(workers_.size());
    work_.options.directory = ".";
  }

  // Each student is told of in turn, once all before are.
  void run(const std::function<void(std::size_t student)>& tell) {
    const Interruptible interruptible;
    terminal::ProgressBar bar("grading");
    for (std::size_t told = 0; told < is_done_.size();) {
      if (is_class_interrupted != 0) workers_.clear();
      if (is_done_[told] || workers_.empty()) {
        bar.hide();
        tell(told++);
        continue;
      }
      step();
      const auto done = std::count(is_done_.begin(), is_done_.end(), true);
      bar.say_with_time(fmt::format("{} of {} are done", done, is_done_.size()));
    }
  }

 private:
  void step() {
    constexpr int between_looks = 250;  // milliseconds
    std::vector<WorkerProcess*> children;
    for (unsigned worker = 0; worker < workers_.size(); ++worker) {
      if (!workers_[worker]) start_next(worker);
      if (workers_[worker]) children.push_back(&*workers_[worker]->child);
    }
    WorkerProcess::wait_for_output(children, between_looks);
    for (std::unique_ptr<Sitting>& sitting : workers_) {
      std::optional<StudentResult> mark = sitting ? mark_of(*sitting) : std::nullopt;
      if (!mark) continue;
      all_.marks[sitting->student] = *std::move(mark);
      is_done_[sitting->student] = true;
      sitting.reset();
    }
  }

  void start_next(unsigned worker) {
    while (next_ < is_done_.size() && is_done_[next_]) ++next_;
    if (next_ == is_done_.size()) return;
    auto sitting = std::make_unique<Sitting>();
    sitting->student = next_++;
    const Sandbox sandbox{.kind = all_.sandbox_kind,
                          .folder = sitting->scratch.path(),
                          .hidden = hidden_,
                          .worker_index = worker,
                          .worker_count = static_cast<unsigned>(workers_.size())};
    sitting->child.emplace(terminal::complain, [&](const WorkerProcess::Send& send) {
      const StudentResult mark =
          grade_student(work_, all_.roster.students[sitting->student], sandbox);
      send(without_folder(packed(mark), sandbox.folder / "kit"));
    });
    workers_[worker] = std::move(sitting);
  }

  // Nothing while it may go on.
  std::optional<StudentResult> mark_of(Sitting& sitting) const {
    if (sitting.child->has_ended()) return unpacked(sitting.child->output());
    const auto now = std::chrono::steady_clock::now();
    const Duration limit = work_.of_class.time_limit;
    if (now - sitting.begin > limit) {
      return StudentResult{.why = fmt::format("it took more than {} s (--time-limit)", limit / 1s)};
    }
    if (now - sitting.looked_at < 1s) return std::nullopt;
    sitting.looked_at = now;
    const std::size_t processes_max = processes_of_student * work_.options.jobs;
    const std::uint64_t memory_max = memory_of_student * work_.options.jobs;
    const ProcessTree::Usage use = ProcessTree(sitting.child->pid(), processes_max).usage();
    if (use.processes <= processes_max && use.memory <= memory_max) return std::nullopt;
    return StudentResult{.why =
                             fmt::format("its nodes together had more than {} processes or {} MB",
                                         processes_max, memory_max / 1'000'000)};
  }

  ClassWork work_;
  GradedClass& all_;
  std::set<files::path> hidden_;
  std::vector<bool> is_done_;
  std::vector<std::unique_ptr<Sitting>> workers_;
  std::size_t next_ = 0;
};

SandboxKind chosen_sandbox(std::optional<SandboxKind> asked) {
  if (asked && !is_sandbox_available(*asked)) {
    throw UsageError(fmt::format(
        "--sandbox {}: this system does not allow it; without the option dsys takes the "
        "best that there is",
        sandbox_name(*asked)));
  }
  if (asked) return *asked;
  if (is_sandbox_available(SandboxKind::namespaces)) return SandboxKind::namespaces;
  if (is_sandbox_available(SandboxKind::landlock)) return SandboxKind::landlock;
  terminal::complain(
      "this system has no sandbox: the programs can read and write all that you can");
  return SandboxKind::none;
}

// --- Files ---

bool is_results_file(const std::string& gradescope) {
  return gradescope.ends_with(".json");
}

// Makes the folders for reports, and gives them. Throws UsageError before the work, not after it.
std::set<files::path> prepare_files(const ClassWork& work, const Roster& roster) {
  const std::string& gradescope = work.outputs.gradescope;
  const bool is_file = is_results_file(gradescope);
  if (is_file && roster.students.size() > 1) {
    throw UsageError(
        fmt::format("--gradescope {}: a class gets a file for each student; name a folder",
                    in_quotes(gradescope)));
  }
  terminal::check_files_differ({{"--csv", work.of_class.csv},
                                {"--junit", work.outputs.junit},
                                {"--gradescope", gradescope}});
  std::set<files::path> folders;
  const auto make = [&](std::string_view option, const std::string& folder) {
    if (folder.empty()) return;
    std::error_code error;
    files::create_directories(folder, error);
    if (error || access(folder.c_str(), W_OK) != 0) {
      throw UsageError(fmt::format("{} {}: is no folder that can be written; name a new one",
                                   option, in_quotes(folder)));
    }
    folders.insert(files::canonical(folder, error));
  };
  make("--reports", work.of_class.reports);
  if (!is_file) make("--gradescope", gradescope);
  if (is_file) (void)terminal::Terminal("--gradescope", gradescope);
  if (!work.of_class.csv.empty()) (void)terminal::Terminal("--csv", work.of_class.csv);
  if (!work.outputs.junit.empty()) (void)terminal::Terminal("--junit", work.outputs.junit);
  return folders;
}

// Who is not judged has no score, not even 0: so Gradescope is told none, nor an earlier one.
void write_files_of(const ClassWork& work, const Student& student, const StudentResult& mark) {
  const bool is_graded = mark.kind == StudentResult::Kind::graded;
  const std::string name = printable_line(student.name, 200);
  if (!work.of_class.reports.empty()) {
    terminal::write_report(
        "--reports", fmt::format("{}/{}.txt", work.of_class.reports, name),
        is_graded ? mark.report.substr(0, mark.report.size() - 1) : without_grade(mark));
  }
  const std::string& gradescope = work.outputs.gradescope;
  if (gradescope.empty()) return;
  const std::string file =
      is_results_file(gradescope) ? gradescope : fmt::format("{}/{}.json", gradescope, name);
  if (mark.kind == StudentResult::Kind::not_judged) {
    std::error_code ignored;
    if (files::is_regular_file(files::symlink_status(file, ignored))) files::remove(file, ignored);
    return;
  }
  if (is_graded) return terminal::write_report("--gradescope", file, mark.gradescope);
  const Json ungraded = {{"score", 0},
                         {"output", without_grade(mark)},
                         {"output_format", "text"},
                         {"tests", Json::array()}};
  terminal::write_report("--gradescope", file, ungraded.dump());
}

// A grading that is interrupted before its first grade leaves the files of an earlier one.
void write_files(const ClassWork& work, const GradedClass& all) {
  const auto is_graded = [](const StudentResult& one) {
    return one.kind == StudentResult::Kind::graded;
  };
  if (is_class_interrupted != 0 && std::none_of(all.marks.begin(), all.marks.end(), is_graded)) {
    return terminal::complain("nobody was graded, so no file is written");
  }
  const std::string& csv = work.of_class.csv;
  if (!csv.empty()) terminal::write_report("--csv", csv, class_csv(all));
  if (!work.outputs.junit.empty())
    terminal::write_report("--junit", work.outputs.junit, class_junit(all));
  for (std::size_t i = 0; i < all.marks.size(); ++i) {
    write_files_of(work, all.roster.students[i], all.marks[i]);
  }
}

int status_of_class(const std::vector<StudentResult>& marks) {
  const auto is_open = [](const StudentResult& one) {
    return one.kind == StudentResult::Kind::not_judged;
  };
  if (std::any_of(marks.begin(), marks.end(), is_open)) return exit_not_judged;
  return std::all_of(marks.begin(), marks.end(), has_passed) ? exit_fine : exit_violation;
}

}  // namespace

int grade_class(const problem::Problem& problem, const GradeOptions& options,
                const ReportOptions& outputs, const ClassOptions& of_class,
                terminal::Terminal& terminal) {
  check_what_is_graded(problem, options);
  const std::vector<std::string>& named = of_class.folders;
  const bool is_whole = named.size() == 1 && !of_class.is_submission && is_class_folder(named[0]);
  GradedClass all{
      .problem = &problem,
      .pass = options.pass,
      .has_stages = options.group.empty(),
      .sandbox_kind = chosen_sandbox(of_class.sandbox_kind),
      .roster = roster_of(problem.name, is_whole ? entries_of_class(named[0]) : named,
                          {of_class.reports, of_class.csv, outputs.junit, outputs.gradescope})};
  const ClassWork work{problem, options, outputs, of_class};
  std::set<files::path> hidden = prepare_files(work, all.roster);
  hidden.merge(folders_of(all.roster));
  if (is_whole) hidden.insert(files::canonical(named[0]));
  if (!outputs.json) print_class_head(all, terminal);
  try {
    ClassRun(work, all, hidden).run([&](std::size_t student) {
      if (!outputs.json) print_student(all, student, terminal);
      terminal.flush();
    });
  } catch (const UsageError&) {  // the terminal has been closed
    write_files(work, all);
    throw;
  }
  write_files(work, all);  // before the rest is said: whoever reads it may have gone
  if (outputs.json) terminal.line(class_json(all).dump());
  if (!outputs.json) print_class_summary(all, terminal);
  return status_of_class(all.marks);
}

}  // namespace dsys::grading
