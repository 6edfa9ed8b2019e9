#include "common/grading/classroom/class_report.hpp"

#include "common/core/text.hpp"
#include "common/formats/json.hpp"
#include "common/grading/report_formats.hpp"
#include "common/terminal/text_width.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cstddef>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace dsys::grading {
namespace {

constexpr std::size_t name_columns_max = 24;
constexpr std::size_t mistakes_told_max = 5;

// Null if there is none.
Json grade_in(const StudentResult& mark) {
  return mark.kind == StudentResult::Kind::graded ? Json::parse(mark.json) : Json();
}

// --- What was lost ---

// Of a traceback or a compiler's output, the line that says most.
std::string telling_line(const std::string& text) {
  const std::size_t error = std::min(text.find("Error"), text.find("error"));
  const std::size_t at = std::min(error, text.find_last_not_of(" \t\n"));
  if (at == std::string::npos) return {};
  const std::size_t begin = text.find_first_not_of(" \t", text.rfind('\n', at) + 1);
  return printable_line(text.substr(begin, text.find('\n', begin) - begin), 200);
}

// The same for the same mistake of two students: without the numbers and texts of one run.
std::string cause_of(const Json& deduction) {
  if (!deduction["verdict"].is_null()) {
    return fmt::format("{} {}{}", deduction["verdict"]["id"].as_string(),
                       deduction["verdict"]["name"].as_string(),
                       deduction["kind"] == "not_seen" ? " (never seen)" : "");
  }
  if (deduction["failure"].is_null()) return "a run never comes to rest";
  const std::string& what = deduction["failure"]["what"].as_string();
  const std::string kind = what.substr(0, what.find_first_of(":;(\n"));
  const std::string cause = "the program " + kind.substr(0, kind.find_last_not_of(' ') + 1);
  const std::string said = telling_line(deduction["failure"]["last_words"].as_string());
  const std::string error = said.substr(0, said.find_first_of(": "));
  return error.size() > 5 && error.ends_with("Error") ? fmt::format("{}: {}", cause, error) : cause;
}

// Empty if nothing is lost.
std::string first_deduction_in(const Json& grade) {
  for (const Json& group : grade["groups"]) {
    for (const Json& deduction : group["losses"]) {
      if (deduction["kind"] == "not_run") continue;
      const Json& failure = deduction["failure"];
      std::string text = fmt::format("{}: {}", group["id"].as_string(), cause_of(deduction));
      if (failure.is_null()) return text;
      const std::string& what = failure["what"].as_string();
      if (what.starts_with("does not build")) {
        return "does not build: " + telling_line(what.substr(what.find('\n') + 1));
      }
      const std::string said = telling_line(failure["last_words"].as_string());
      const bool has_said_why = what.starts_with("ended by itself") || what == "does not start";
      if (!has_said_why || said.empty()) return text;
      return fmt::format("{}: {}", group["id"].as_string(), said);
    }
  }
  return {};
}

std::string first_deduction_of(const StudentResult& mark) {
  return mark.kind == StudentResult::Kind::graded ? first_deduction_in(grade_in(mark))
                                                  : without_grade(mark);
}

struct SharedMistake {
  std::string cause;
  std::string property{};  // its id and its sentence; empty: the program could not go on
  std::string guarantee{};
  std::vector<std::string> groups{};  // in which some lost points by it
  std::vector<std::string> students{};
};

void add_once(std::vector<std::string>& list, const std::string& one) {
  if (std::count(list.begin(), list.end(), one) == 0) list.push_back(one);
}

void add_mistakes(const std::string& student, const Json& group, std::vector<SharedMistake>& all) {
  for (const Json& deduction : group["losses"]) {
    if (deduction["kind"] == "not_run") continue;
    const std::string cause = cause_of(deduction);
    auto known = std::find_if(all.begin(), all.end(),
                              [&](const SharedMistake& one) { return one.cause == cause; });
    if (known == all.end()) known = all.insert(known, {.cause = cause});
    if (!deduction["verdict"].is_null()) {
      known->property = deduction["verdict"]["id"].as_string();
      known->guarantee = deduction["verdict"]["sentence"].as_string();
    }
    add_once(known->groups, group["id"].as_string());
    add_once(known->students, student);
  }
}

// The commonest first.
std::vector<SharedMistake> mistakes_of(const GradedClass& all) {
  std::vector<SharedMistake> mistakes;
  for (std::size_t i = 0; i < all.marks.size(); ++i) {
    const Json grade = grade_in(all.marks[i]);
    if (grade.is_null()) continue;
    for (const Json& group : grade["groups"]) {
      add_mistakes(all.roster.students[i].name, group, mistakes);
    }
  }
  std::stable_sort(mistakes.begin(), mistakes.end(),
                   [](const SharedMistake& left, const SharedMistake& right) {
                     return left.students.size() > right.students.size();
                   });
  return mistakes;
}

// --- On the screen ---

std::string student_column(const GradedClass& all, const std::string& name) {
  std::size_t width = std::string_view("student").size();
  for (const Student& one : all.roster.students) {
    if (terminal::columns_of(one.name) <= name_columns_max)
      width = std::max(width, terminal::columns_of(one.name));
  }
  // A longer one has a line of its own.
  if (terminal::columns_of(name) > width) return name + '\n' + std::string(width, ' ');
  return name + std::string(width - terminal::columns_of(name), ' ');
}

std::string some_of(const std::vector<std::string>& names) {
  constexpr std::ptrdiff_t shown = 8;
  if (std::ssize(names) <= shown + 1) return fmt::format("{}", fmt::join(names, "; "));
  return fmt::format("{}; and {} more", fmt::join(names.begin(), names.begin() + shown, "; "),
                     std::ssize(names) - shown);
}

// The flaws that are shown by this guarantee.
std::vector<std::string_view> flaws_that_break(const problem::Problem& problem,
                                               std::string_view property) {
  constexpr std::size_t shown = 4;
  std::vector<std::string_view> names;
  for (const properties::Flaw& flaw : problem.flaws) {
    const bool fits = flaw.part.empty() && flaw.exposures.front().property == property;
    if (fits && names.size() < shown) names.push_back(flaw.name());
  }
  return names;
}

// `along`: what the same students have lost too, most often by the same mistake.
void print_mistake(const GradedClass& all, const SharedMistake& mistake,
                   const std::vector<std::string>& along, terminal::Terminal& terminal) {
  terminal.labeled(
      terminal.styled(terminal::Style::bad,
                      fmt::format("  {} of {} ", mistake.students.size(), all.marks.size())),
      fmt::format("lost points in {}: {}", fmt::join(mistake.groups, ", "), mistake.cause));
  if (!mistake.guarantee.empty()) terminal.labeled("    Rule: ", mistake.guarantee);
  if (!along.empty()) terminal.labeled("    Also: ", some_of(along));
  terminal.labeled("    Who:  ", some_of(mistake.students));
  const std::vector<std::string_view> flaws = flaws_that_break(*all.problem, mistake.property);
  if (flaws.empty()) return;
  terminal.labeled("    Show: ",
                   fmt::format("dsys {} break {}", all.problem->name, fmt::join(flaws, ", or ")));
}

void print_passes(const GradedClass& all, terminal::Terminal& terminal) {
  std::vector<unsigned> points;
  unsigned of = 0;
  for (const StudentResult& mark : all.marks) {
    const Json grade = grade_in(mark);
    if (grade.is_null()) continue;
    points.push_back(grade["score"].get<unsigned>());
    of = grade["of"].get<unsigned>();
  }
  std::sort(points.begin(), points.end());
  std::string text = fmt::format("Passed: {} of {}, at {}% or more.",
                                 std::count_if(all.marks.begin(), all.marks.end(), has_passed),
                                 all.marks.size(), all.pass);
  if (!points.empty()) {
    const double median = (points[points.size() / 2] + points[(points.size() - 1) / 2]) / 2.0;
    text += fmt::format(" Median: {:g} of {} points.", median, of);
  }
  if (points.size() < all.marks.size()) {
    text += fmt::format(" No grade: {}.", all.marks.size() - points.size());
  }
  terminal.line(terminal.styled(terminal::Style::strong, text));
}

// --- For other tools ---

// A spreadsheet takes a cell that begins with one of these for a formula, in quotes or not.
std::string csv_text(std::string_view text) {
  const std::size_t first = text.find_first_not_of(' ');
  const bool is_formula = first != std::string_view::npos && text.find_first_of("=+-@") == first;
  std::string cell = is_formula ? "\"'" : "\"";
  for (const char letter : text) cell.append(letter == '"' ? 2 : 1, letter);
  return cell + '"';
}

std::string_view status_word(const StudentResult& mark) {
  if (mark.kind == StudentResult::Kind::graded) return "graded";
  return mark.kind == StudentResult::Kind::not_gradable ? "not_gradable" : "not_judged";
}

Json student_json(const Student& student, const StudentResult& mark) {
  const bool is_graded = mark.kind == StudentResult::Kind::graded;
  return {{"name", student.name},
          {"folder", printable(student.folder.string())},
          {"status", status_word(mark)},
          {"why", Json::string_or_null(printable(mark.why))},
          {"first_loss", is_graded ? Json::string_or_null(first_deduction_of(mark)) : Json()},
          {"grade", is_graded ? Json::raw(mark.json) : Json()}};
}

Json mistake_json(const SharedMistake& mistake) {
  return {{"cause", mistake.cause},
          {"property", Json::string_or_null(mistake.property)},
          {"groups", mistake.groups},
          {"students", mistake.students}};
}

}  // namespace

std::string without_grade(const StudentResult& mark) {
  return fmt::format("not {}: {}",
                     mark.kind == StudentResult::Kind::not_judged ? "judged" : "graded",
                     printable_line(mark.why, 400));
}

bool has_passed(const StudentResult& mark) {
  return mark.kind == StudentResult::Kind::graded && grade_in(mark)["passed"] == true;
}

void print_class_head(const GradedClass& all, terminal::Terminal& terminal) {
  terminal.paragraph(terminal.styled(
      terminal::Style::strong,
      fmt::format("{}: {}", all.problem->title, counted(all.roster.students.size(), "student"))));
  terminal.line(fmt::format("Sandbox: {}", sandbox_name(all.sandbox_kind)));
  if (!all.roster.left_out.empty()) terminal.labeled("Left out: ", some_of(all.roster.left_out));
  terminal.line();
  terminal.line(terminal.styled(terminal::Style::faint,
                                student_column(all, "student") + "  points  stage  first loss"));
}

void print_student(const GradedClass& all, std::size_t student, terminal::Terminal& terminal) {
  const StudentResult& mark = all.marks[student];
  const Json grade = grade_in(mark);
  const auto number = [&](const char* name) { return grade.is_null() ? "-" : grade[name].dump(); };
  std::string name = student_column(all, all.roster.students[student].name);
  if (const std::size_t end = name.find('\n'); end != std::string::npos) {
    terminal.line(name.substr(0, end));
    name.erase(0, end + 1);
  }
  const std::string label =
      fmt::format("{}  {}  {:>5}", name,
                  terminal.styled(has_passed(mark) ? terminal::Style::good : terminal::Style::bad,
                                  fmt::format("{:>6}", number("score"))),
                  all.has_stages ? number("stage_reached") : "-");
  const std::string deduction = first_deduction_of(mark);
  if (deduction.empty()) return terminal.line(label);
  const std::size_t room = std::max(terminal.width(), 60U) - terminal::columns_of(label) - 2;
  terminal.line(fmt::format(
      "{}  {}", label,
      terminal::columns_of(deduction) <= room ? deduction : printable_line(deduction, room - 3)));
}

void print_class_summary(const GradedClass& all, terminal::Terminal& terminal) {
  std::vector<SharedMistake> mistakes = mistakes_of(all);
  std::erase_if(mistakes, [](const SharedMistake& one) { return one.students.size() < 2; });
  if (!mistakes.empty()) {
    terminal.line();
    terminal.line(terminal.styled(terminal::Style::strong, "What many got wrong"));
  }
  for (std::size_t told = 0; told < mistakes_told_max && !mistakes.empty(); ++told) {
    const SharedMistake first = mistakes.front();
    const auto is_of_same = [&](const SharedMistake& one) {
      return one.students == first.students;
    };
    std::vector<std::string> along;
    for (const SharedMistake& one : mistakes) {
      if (is_of_same(one) && one.cause != first.cause) along.push_back(one.cause);
    }
    std::erase_if(mistakes, is_of_same);
    print_mistake(all, first, along, terminal);
  }
  terminal.line();
  print_passes(all, terminal);
}

Json class_json(const GradedClass& all) {
  Json students = Json::array();
  for (std::size_t i = 0; i < all.marks.size(); ++i) {
    students.push_back(student_json(all.roster.students[i], all.marks[i]));
  }
  return {{"problem", all.problem->name},
          {"sandbox", sandbox_name(all.sandbox_kind)},
          {"students", std::move(students)},
          {"left_out", all.roster.left_out},
          {"mistakes", Json::array_of(mistakes_of(all), mistake_json)}};
}

// By RFC 4180, behind the mark by which spreadsheets know UTF-8. Who has no grade has empty cells.
std::string class_csv(const GradedClass& all) {
  std::vector<std::string> groups;
  std::vector<Json> grades;
  for (const StudentResult& mark : all.marks) {
    grades.push_back(grade_in(mark));
    if (grades.back().is_null()) continue;
    for (const Json& group : grades.back()["groups"]) add_once(groups, group["id"].as_string());
  }
  std::string text = "\uFEFFstudent,status,points,of,passed,stage,";
  for (const std::string& id : groups) text += csv_text(id) + ',';
  text += "first_loss\r";
  for (std::size_t i = 0; i < grades.size(); ++i) {
    const Json& grade = grades[i];
    text +=
        fmt::format("\n{},{},", csv_text(all.roster.students[i].name), status_word(all.marks[i]));
    for (const char* const name : {"score", "of", "passed"}) {
      text += (grade.is_null() ? "" : grade[name].dump()) + ',';
    }
    text += (grade.is_null() || !all.has_stages ? "" : grade["stage_reached"].dump()) + ',';
    for (std::size_t group = 0; group < groups.size(); ++group) {
      text += (grade.is_null() ? "" : grade["groups"][group]["points"].dump()) + ',';
    }
    text += csv_text(first_deduction_of(all.marks[i])) + '\r';
  }
  return text;
}

std::string class_junit(const GradedClass& all) {
  std::string suites;
  for (std::size_t i = 0; i < all.marks.size(); ++i) {
    const StudentResult& mark = all.marks[i];
    if (mark.kind == StudentResult::Kind::graded) {
      suites += mark.junit + '\n';
      continue;
    }
    suites += fmt::format(
        R"(<testsuite name="{0}" tests="1" failures="0" errors="1" skipped="0" time="0">
  <testcase classname="{1}.{0}" name="grade" time="0">
    <error message="{2}" type="{3}"/>
  </testcase>
</testsuite>
)",
        xml_text(all.roster.students[i].name), all.problem->name, xml_text(without_grade(mark)),
        status_word(mark));
  }
  return fmt::format("{}<testsuites name=\"dsys {}\">\n{}</testsuites>", xml_head,
                     all.problem->name, suites);
}

}  // namespace dsys::grading
