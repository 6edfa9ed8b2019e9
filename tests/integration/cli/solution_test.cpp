// The reference's solution beside the learner's own.
#include "apps/dsys/problems.hpp"
#include "common/starter_kits/solution_viewer/source_functions.hpp"
#include "tests/support/program.hpp"

#include <doctest/doctest.h>

#include <filesystem>
#include <sstream>
#include <string>
#include <vector>

namespace dsys {

TEST_CASE("a solution is shown after 100 points, by the command that the grade names") {
  check_refused(run_dsys("hashring solution"), "you have no grade yet; --anyway");
  const ProgramResult ran =
      run_shell("dsys hashring start k >/dev/null; echo '" + program + R"( hashring node' >k/mine
sed -i 's/"python3","node.py"/"sh","mine"/' k/dsys.json
dsys hashring grade k --stage 1 | grep solution; dsys hashring solution k
dsys hashring grade k | grep -o 'dsys hashring solution.*' >named; cat named; . ./named)");
  CHECK(has(ran.err, "your best is 20"));
  CHECK(
      ran.out.starts_with("dsys hashring solution k\nConsistent hash ring: a solution in python"));
  const std::size_t handler = ran.out.find("-- RemoveNode --");
  CHECK(ran.out.find("# Its points and no others", handler) <
        ran.out.find("The reference's", handler));
  CHECK(ran.out.find("def remove(self, name):", handler) < ran.out.find("-- recover --"));
}

TEST_CASE("every handler of every kit is found, in the kit and in each solution") {
  for (const cli::PlannedProblem& planned : all_problems()) {
    if (planned.problem == nullptr) continue;
    const std::string name(planned.name);
    for (const auto& folder : std::filesystem::directory_iterator(
             source_folder + std::string("/problems/") + name + "/solutions")) {
      const std::string language = folder.path().filename().string();
      CAPTURE(name);
      CAPTURE(language);
      const ProgramResult ran = run_shell("dsys " + name + " start k --lang " + language +
                                          " >/dev/null; dsys " + name + " solution k --anyway");
      CHECK(has(ran.out, "a solution in " + language));
      CHECK_FALSE(has(ran.out, "Yours\n  (no function"));
      CHECK_FALSE(has(ran.out, "(no function of this name)"));
      std::istringstream lines(ran.out);
      bool is_of_message = false;
      for (std::string line; std::getline(lines, line);) {
        if (line.starts_with("-- ")) is_of_message = line[3] < 'a' || line.starts_with("-- start ");
        if (is_of_message && has(line, "(no function")) FAIL_CHECK("a handler is missing");
        if (line.size() > 80) FAIL_CHECK(line);
      }
    }
  }
}

TEST_CASE("work that the solution does under another name is shown where it is done") {
  CHECK(has(run_dsys("raft solution --anyway --handler apply_committed").out, "def commit_up_to("));
  CHECK(has(run_dsys("raft solution --anyway --handler recover").out, "for record in disk:"));
  CHECK(has(run_dsys("raft solution --anyway").out, "see the handler for the start, above"));
}

TEST_CASE("where there is no solution in the learner's language, Python's is shown") {
  const ProgramResult ran =
      run_shell(R"(mkdir k; cd k; echo '{"problem":"cap","run":["./node"]}' >dsys.json; )"
                "dsys cap solution --anyway --handler query");
  CHECK(has(ran.out, "There is none in your language: this is the one in python."));
  CHECK(has(ran.out, "def on_Query("));
  CHECK_FALSE(has(ran.out, "on_QueryReply"));
}

TEST_CASE("on a wide screen the two stand side by side") {
  const ProgramResult ran = run_shell(
      "dsys cap start k >/dev/null; script -qec \"stty cols 160 rows 200; NO_COLOR=1 LC_ALL=C '" +
      program + "' cap solution k --anyway --handler Query\" /dev/null | tr -s ' '");
  CHECK(has(ran.out, "Yours | The reference's"));
  CHECK(has(ran.out, "def on_Query(self, sender, message): | def on_Query("));
}

TEST_CASE("the whole solution is its file, and what is not there is refused") {
  CHECK(run_dsys("raft solution --anyway --whole --lang go").out ==
        read_file(source_folder + std::string("/problems/raft/solutions/go/node.go")));
  check_refused(run_dsys("raft solution --anyway --lang cobol"), "--lang");
  check_refused(run_dsys("raft solution --anyway --handler RequestVot"), "RequestVote");
  check_refused(run_dsys("raft solution --anyway nosuch"), "there is no dsys.json");
  check_refused(run_shell("dsys cap start k >/dev/null; dsys raft solution k --anyway"), "'cap'");
}

TEST_CASE("a function ends where its language ends it, whatever its texts and comments hold") {
  const auto cpp = starter_kits::functions_in(
      "void handle(C& c, const Ping& m);\n// Why {\nvoid N::handle(C& c,\n    Ping const& m) {\n"
      "  say(\"}\", '}', 1'000);  // }\n}\nint after() { return 0; }\nint cut() {\n",
      "cpp");
  REQUIRE(cpp.size() == 2);
  CHECK(cpp[0].key == starter_kits::function_key("on_Ping"));
  CHECK(cpp[0].lines.size() == 5);
  CHECK(cpp[0].calls.contains("say"));
  const auto python = starter_kits::functions_in(
      "class A:\r\n\tdef f(\r\n\t\tself,\r\n\t):\r\n\t\t'''\r\ndef "
      "g():\r\n\t\t'''\r\n\r\n\t\th()\r\n\r\nx = 1",
      "python");
  REQUIRE(python.size() == 1);
  CHECK(python[0].lines.back() == "    h()");
}

}  // namespace dsys
