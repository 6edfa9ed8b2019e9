// Lines of JSON as a program may print them: every right one counts, and nothing of it is lost.
#include "common/node_protocol/value_reader.hpp"

#include <doctest/doctest.h>

#include <string>
#include <string_view>
#include <vector>

namespace dsys::node_protocol {
namespace {

// As it was read, or why it was not.
std::string read(std::string_view line) {
  LineReader reader;
  try {
    return std::string(reader.read(line).source());
  } catch (const BadValue& error) {
    return error.what();
  }
}

}  // namespace

TEST_CASE("JSON is read however it is written") {
  std::string many = "{";
  for (int i = 0; i < 100; ++i) {
    many.append(i == 0 ? "" : ",").append("\"m" + std::to_string(i) + "\":{}");
  }
  many += '}';
  const std::string deep = std::string(30, '[') + std::string(30, ']');
  for (const std::string& line : std::vector<std::string>{
           R"({"a":[1,-2,0.5,1e3,true,null,"x"]})", R"("\u00e9\ud83d\ude00\n")",
           R"([18446744073709551615])", R"({"\u0061":1, "b" : 2 })", many, deep}) {
    CAPTURE(line);
    CHECK(read(line) == line);
  }
  CHECK(read(" 7 \r") == "7");
}

TEST_CASE("what is no JSON, or would lose something, is refused with the reason") {
  CHECK(read("{'a':1}") == "is not JSON from character 2 on: '{'a':1}'");
  CHECK(read("[1] [2]").starts_with("is not JSON from character 5 on"));
  CHECK(read("[\"a\tb\"]").starts_with("is not JSON from character 4 on"));
  CHECK(read(R"(["\q"])").starts_with("is not JSON from character 4 on"));
  CHECK(read("[18446744073709551616]") ==
        "has a number of more than 64 bits; write it as a string");
  CHECK(read("[1e999]") == "has a number that is too large");
  CHECK(read(R"({"a":1,"\u0061":2})") == "'a' is there twice");
  CHECK(read(std::string(100, '[') + std::string(100, ']')) == "has lists in lists too deep");
  CHECK(read("\xEF\xBB\xBF{}").starts_with("is not JSON from character 1 on"));
}

}  // namespace dsys::node_protocol
