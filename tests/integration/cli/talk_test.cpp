// Scenarios in which those around a node say what their lines tell them.
#include "common/core/text.hpp"
#include "common/formats/statements.hpp"
#include "common/terminal/text_width.hpp"
#include "tests/support/program.hpp"

#include <doctest/doctest.h>

#include <algorithm>
#include <string>
#include <string_view>

namespace dsys {
namespace {

// The fifth line is the first of these.
ProgramResult talked(const std::string& lines) {
  return run_shell("printf 'scenario talk\nrun 100ms delay=1ms\nuser wishes=[]\npeer a1\n" + lines +
                   "' >talk.txt && dsys cache demo talk.txt --trace messages");
}

void check_line_of_talk_refused(const std::string& line, std::string_view complaint) {
  CAPTURE(line);
  const ProgramResult ran = talked(line);
  check_refused(ran, "talk.txt:5: ");
  check_refused(ran, complaint);
}

}  // namespace

TEST_CASE("the help on talks fits a screen, and in its example the quoted lease is taken") {
  const std::string help = run_dsys("help talks").out;
  CHECK(std::count(help.begin(), help.end(), '\n') < 24);
  for (const auto line : pieces_between(help, '\n')) CHECK(terminal::columns_of(line) <= 80);
  const ProgramResult ran = run_shell(
      "dsys help talks | sed -n '/^  scenario/,/^$/p' >talk.txt && "
      "dsys cache demo talk.txt --trace messages");
  CHECK(ran.status == 0);
  CHECK(has(ran.out, "GetReply call=2 key=k1 outcome=hit"));
}

TEST_CASE("a message goes to the first line that fits it, now") {
  const ProgramResult ran = talked(
      "at 10ms a1 sends Get call=1 key=k1 tenure=1\n"
      "on a1 receives GetReply during 50ms..: sends Get call=90 key=late tenure=1\n"
      "on a1 receives GetReply once: sends Get call={call+10} key=once tenure=1\n"
      "on a1 receives GetReply call=11: waits 7ms; sends Get call=20 key={GetReply.key} "
      "tenure=1\n");
  CHECK(has(ran.out, "13.000ms  n1  deliver    a1  Get call=11 key=once"));
  CHECK(has(ran.out, "22.000ms  n1  deliver    a1  Get call=20 key=once"));
  CHECK_FALSE(has(ran.out, "call=30"));
  CHECK_FALSE(has(ran.out, "call=90"));
}

TEST_CASE("a deed that quotes what nobody has said is left out") {
  const ProgramResult ran = talked("at 10ms a1 sends Get call={GetReply.call} key=k1 tenure=1");
  CHECK(ran.status == 0);
  CHECK_FALSE(has(ran.out, "deliver"));
}

TEST_CASE("a wrong line of a talk is told by its number, with what would be right") {
  check_line_of_talk_refused("at 1ms n1 sends Get", "write `peer n1`");
  check_line_of_talk_refused("at 1ms a7 sends Get", "there is no node a7");
  check_line_of_talk_refused("at 1ms a1 shouts Get", "sends");
  check_line_of_talk_refused("at 1ms a1 sends Gte", "Get");
  check_line_of_talk_refused("at 1ms a1 sends Get call={call}", "{TYPE.call}");
  check_line_of_talk_refused("on a1 receives GetReply", "dsys help talks");
  check_line_of_talk_refused("on a1 receives GetReply during 2s..1s: nothing", "must be a period");
  check_line_of_talk_refused("on a1 receives GetReply: sends Get call={key}", "does not fit");
  check_line_of_talk_refused("on a1 receives GetReply: sends Get call={call", "is not closed");
}

}  // namespace dsys
