// What the author of a problem is told about a mistake in its handlers.txt.
#include "common/starter_kits/generator/handlers.hpp"
#include "common/core/error.hpp"

#include <doctest/doctest.h>

#include <map>
#include <string>
#include <vector>

namespace dsys {
namespace {

std::string mistake_in_handlers(const std::string& text) {
  const std::vector<node_protocol::TypeGroup> protocol{
      {"config", {{"Setup", {{"peer", &type_of_values<std::string>(), R"("")"}}}}},
      {"messages", {{"Ping", {}}}},
      {"timers", {{"Wakeup", {}}}},
      {"records", {{"Seen", {}}}}};
  try {
    starter_kits::read_handlers(text, protocol, {"go", "python"});
  } catch (const UsageError& error) {
    return error.what();
  }
  return "none";
}

}  // namespace

TEST_CASE("a wrong line of a handlers.txt is told by its number") {
  const std::string good =
      "node A: Yours.\n\nstart: {set\n  Wakeup}\non Wakeup: Ask.\nrecover: All.\n";
  CHECK(mistake_in_handlers(good) == "none");
  const std::map<std::string, std::string> mistakes{
      {"on Pong: Answer.", "'Pong' is no message or timer; there are Ping, Wakeup"},
      {"on Seen: Answer.", "'Seen' is no message or timer"},
      {"on Ping", "write `on NAME: TEXT`"},
      {"on: Answer.", "write `on NAME: TEXT`"},
      {"on Wakeup: Again.", "`on Wakeup` is there already"},
      {"stage: One", "'stage' is no statement"},
      {"field seen map text", "a type is missing"},
      {"field seen text text", "'text' stands behind the end"},
      {"field seen list Sen", "'Sen' is no type"},
      {"type name text", "'text' is no number"},
      {"function owner key: Whose?", "a type is missing"},
      {"function owner key text -> node: Whose?", "a function with a result needs code"},
      {"note: Ask {config.pear}.", "'pear' is no name behind config; there are peer"},
      {"note: Ask {config.peer", "write {config.FIELD}"},
      {"note cobol: Shout.", "'cobol' is no language"},
      {"cobol| STOP RUN.", "'cobol' is no language"},
      {"on Ping: Answer.\ngo| return", "its code is missing in python"},
      {"section: One\ngo| return", "'section' is no statement with code"}};
  for (const auto& mistake : mistakes) {
    const std::string told = mistake_in_handlers(good + mistake.first + "\nsection: Last\n");
    CHECK_MESSAGE(told.starts_with("handlers.txt:7: " + mistake.second), told);
  }
  CHECK(mistake_in_handlers("  " + good).starts_with("handlers.txt:1: there is no statement"));
}

TEST_CASE("a handlers.txt that forgets a timer or the disk is refused") {
  CHECK(mistake_in_handlers("node A: Yours.\nstart: Begin.\nrecover: All.\n") ==
        "handlers.txt:3: the file ends without `on Wakeup`");
  CHECK(mistake_in_handlers("node A: Yours.\nstart: Begin.\non Wakeup: Ask.\n") ==
        "handlers.txt:3: the file ends without `recover`");
}

}  // namespace dsys
