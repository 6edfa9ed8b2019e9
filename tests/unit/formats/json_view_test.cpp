// Values in JSON and EDN.
#include "common/formats/json_view.hpp"

#include <doctest/doctest.h>

#include <string>
#include <string_view>

namespace dsys::json_view_test {
namespace {

std::string read(Syntax syntax, std::string_view text) {
  JsonReader reader(syntax);
  switch (reader.read(text, true)) {
    case JsonReader::Found::whole:
      return reader.view().text();
    case JsonReader::Found::unfinished:
      return "unfinished";
    case JsonReader::Found::fault:
      return reader.complaint();
  }
  return "";
}
std::string json(std::string_view text) {
  return read(Syntax::json, text);
}
std::string edn(std::string_view text) {
  return read(Syntax::edn, text);
}

}  // namespace

TEST_CASE("values that are equal have one text, however they are written") {
  CHECK(json("3.0") == "3");
  CHECK(json("-0") == "0");
  CHECK(json("1e2") == "100");
  CHECK(json("0.10") == "0.1");
  CHECK(json("123456789012345678901234567890") == "123456789012345678901234567890");
  CHECK(json(R"("\u00e9\ud83d\ude00\/")") == "\"\u00e9\U0001F600/\"");
  CHECK(json(R"({"b":[1, null],"a":true})") == R"({"a":true,"b":[1,null]})");
  CHECK(edn("#{3 1 2}") == edn("#{1 2 3}"));
  CHECK(edn("{:a 1, :b 2}") == edn("{:b 2 :a 1}"));
  CHECK(edn("+7") == "7");
  CHECK(edn("7N") == "7");
  CHECK(edn("\"a\nb\"") == json(R"("a\nb")"));
  CHECK(json("\"3\"") != json("3"));
}

TEST_CASE("EDN as Clojure prints it") {
  CHECK(edn("nil") == "null");
  CHECK(edn("(1 2, 3) ; three") == "[1,2,3]");
  CHECK(edn("#jepsen.history.Op{:index 0, :f :read}") == "{:f :read,:index 0}");
  CHECK(edn("#our/day \"2026-12-18\"") == "\"2026-12-18\"");
  CHECK(edn("[1 #_ignored 2 #_ (3 4)]") == "[1,2]");
  CHECK(edn("^{:line 3} [x]") == "[x]");
  CHECK(edn("[\\( \\space ##Inf 1/2]") == "[\\(,\\space,##Inf,1/2]");
}

TEST_CASE("characters, instants, ids and maps with a namespace are equal as EDN has it") {
  CHECK(edn(R"([\u0041 \u0020])") == edn(R"([\A \space])"));
  CHECK(edn(R"(#inst "2026-12-18T01:30:00.50+01:30")") == edn(R"(#inst "2026-12-18T00:00:00.5Z")"));
  CHECK(edn(R"(#inst "2026-12-18T00:00:00.000-00:00")") == edn(R"(#inst "2026-12-18")"));
  CHECK(edn(R"(#inst "2026-12-18T00:00:00.001Z")") != edn(R"(#inst "2026-12-18")"));
  CHECK(edn(R"(#inst "x")") != edn(R"("x")"));
  CHECK(edn(R"(#uuid "F81D-4FAE")") == edn(R"(#uuid "f81d-4fae")"));
  CHECK(edn("#:n{:a 1, :_/b 2, :m/c 3, 4 5}") == edn("{:n/a 1, :b 2, :m/c 3, 4 5}"));
}

TEST_CASE("what is no value is refused, and what ends too early may go on") {
  for (const std::string_view text :
       {"", "[1,]", "[1 2]", "{\"a\" 1}", "{a:1}", "01", "1.", "nul", "\"a", "[", "'a'", "\xff"}) {
    CAPTURE(text);
    CHECK(json(text) == "is no JSON");
  }
  CHECK(json("\"\xff\"") == "is not UTF-8");
  CHECK(json("\"\xed\xa0\x80\"") == "is not UTF-8");  // half of a pair
  CHECK(edn("{:a}") == "is no EDN");
  CHECK(edn(")") == "is no EDN");
  CHECK(json(std::string(200, '[')) == "has lists in lists too deep");
  const std::string_view whole = R"({"a":["b\"c",12,true],"d":null})";
  for (std::size_t size = 0; size < whole.size(); ++size) {
    CAPTURE(size);
    JsonReader reader(Syntax::json);
    CHECK(reader.read(whole.substr(0, size), false) == JsonReader::Found::unfinished);
  }
}

TEST_CASE("parts of a value") {
  JsonReader reader(Syntax::edn);
  REQUIRE(reader.read("[:r \"x\" [1 2] 9] and more", false) == JsonReader::Found::whole);
  CHECK(reader.length() == 16);
  const JsonView view = reader.view();
  CHECK(view.size() == 4);
  CHECK(view[0].word() == "r");
  CHECK(view[1].word() == "x");
  CHECK(view[2][1].integer() == 2);
  CHECK(view[3].integer() == 9);
  CHECK(view[2].word().empty());
}

TEST_CASE("a member is found by its name, and what it holds is as it was written") {
  JsonReader reader(Syntax::json);
  REQUIRE(reader.read(R"({"a":[1.0, {}],"b\u0063":"x\ty","n":18446744073709551615})", true) ==
          JsonReader::Found::whole);
  const JsonView view = reader.view();
  CHECK(view.member("a")->source() == "[1.0, {}]");
  CHECK(view.member("bc")->unescaped() == "x\ty");
  CHECK(view.member("bc")->is_text("x\ty"));
  CHECK(view.member("bc")->source() == R"("x\ty")");
  CHECK(view.member("n")->unsigned_number() == 18446744073709551615U);
  CHECK_FALSE(view.member("n")->integer());
  CHECK_FALSE(view.member("x\ty"));
  CHECK_FALSE(view.member("a")->member("a"));
}

}  // namespace dsys::json_view_test
