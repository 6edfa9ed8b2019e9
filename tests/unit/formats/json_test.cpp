#include "common/formats/json.hpp"

#include <doctest/doctest.h>

#include <cstddef>
#include <cstdint>
#include <limits>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace dsys {
namespace {

std::string strict_complaint(std::string_view text) {
  JsonFault fault;
  return parse_strictly(text, fault) ? "" : complaint_with_place(text, fault);
}

TEST_CASE("a JSON object keeps insertion order unless it is sorted") {
  Json json = {{"z", 1}, {"a", {{"y", true}, {"b", nullptr}}}};
  json["m"].push_back({{"k", "v"}, {"c", 2}});
  CHECK(json.dump() == R"({"z":1,"a":{"y":true,"b":null},"m":[{"k":"v","c":2}]})");
  CHECK(json.sorted().dump() == R"({"a":{"b":null,"y":true},"m":[{"c":2,"k":"v"}],"z":1})");
  CHECK(json.dump_sorted() == json.sorted().dump());
  CHECK(json == json.sorted());
}

TEST_CASE("braces make a JSON object, and only array() makes an array of two") {
  CHECK(Json{{"a", "b"}}.dump() == R"({"a":"b"})");
  CHECK(Json{{"a", {{"b", "c"}}}}.dump() == R"({"a":{"b":"c"}})");
  CHECK(Json::array({"a", "b"}).dump() == R"(["a","b"])");
  CHECK(Json::array({Json::array({"a", 1})}).dump() == R"([["a",1]])");
  CHECK(Json::array({{{"a", 1}}}).dump() == R"([{"a":1}])");
}

TEST_CASE("optionals, containers, and all integer types convert to JSON") {
  const std::vector<std::vector<std::string_view>> nested{{"a"}, {}};
  Json moved = Json::array({1});
  const Json json = {{"none", std::optional<int>()},
                     {"some", std::optional<std::string>("x")},
                     {"nested", nested},
                     {"set", std::set<unsigned>{2, 1}},
                     {"map", std::map<std::string, bool>{{"k", false}}},
                     {"moved", std::move(moved)},
                     {"empty", Json::string_or_null("")}};
  CHECK(json.dump() == R"({"none":null,"some":"x","nested":[["a"],[]],"set":[1,2],)"
                       R"("map":{"k":false},"moved":[1],"empty":null})");
  CHECK(Json::array({std::uint8_t{200}, std::int16_t{-3}, INT64_MIN, UINT64_MAX}).dump() ==
        "[200,-3,-9223372036854775808,18446744073709551615]");
  CHECK(Json::array_of(nested, [](const auto& one) { return one.size(); }).dump() == "[1,0]");
}

TEST_CASE("a JSON number is written in the requested format, and raw text is copied") {
  CHECK(Json::array({1.0, 0.1, 1e100, std::numeric_limits<double>::infinity()}).dump() ==
        "[1.0,0.1,1e+100,null]");
  CHECK(Json::array({Json::fixed(0.5, 3), Json::shortest(1.0), Json::raw("{ }")}).dump() ==
        "[0.500,1,{ }]");
}

TEST_CASE("JSON strings and member names are escaped, and invalid UTF-8 is replaced") {
  CHECK(Json{{"a\"", "\\\n\x01é"}}.dump() == R"({"a\"":"\\\n\u0001é"})");
  CHECK(Json("a\xFFz").dump() == "\"a\uFFFDz\"");
  CHECK(Json(std::string(1, '\0')).dump() == R"("\u0000")");
}

TEST_CASE("an indented JSON dump has one value per line") {
  const Json json = {{"a", Json::array({1, Json::object()})}, {"b", Json::array()}};
  CHECK(json.dump(2) == "{\n  \"a\": [\n    1,\n    {}\n  ],\n  \"b\": []\n}");
}

TEST_CASE("a JSON array can be streamed between a head and a tail") {
  CHECK(Json{{"a", 1}}.dump_head("b") + "2" + Json{{"c", 3}}.dump_tail() ==
        R"({"a":1,"b":[2],"c":3})");
  CHECK(Json::object().dump_head("b") + Json::object().dump_tail() == R"({"b":[]})");
}

TEST_CASE("updating a JSON object appends new members and replaces existing ones in place") {
  Json json = {{"a", 1}, {"b", 2}};
  CHECK(json.update({{"c", 3}, {"a", 4}}).dump() == R"({"a":4,"b":2,"c":3})");
  json.erase("b");
  CHECK(json.dump() == R"({"a":4,"c":3})");
  json = json["c"];
  CHECK(json == 3);
}

TEST_CASE("parsed JSON is read by type, and a wrong type or a missing member throws") {
  const Json json = Json::parse(R"({"n":-2,"u":7,"words":["a","b"],"n":-3})");
  CHECK(json.items().front().name == "n");
  CHECK(json["n"].get<int>() == -3);
  CHECK(json["u"].is_unsigned());
  CHECK_FALSE(json["n"].is_unsigned());
  CHECK(json["words"].get<std::vector<std::string>>() == std::vector<std::string>{"a", "b"});
  CHECK(json.value("missing", 5) == 5);
  CHECK(json.member("missing") == nullptr);
  CHECK_THROWS_AS(json["missing"], JsonError);
  CHECK_THROWS_AS(json["words"][2], JsonError);
  CHECK_THROWS_AS(json["u"].as_string(), JsonError);
  CHECK_THROWS_AS(json["u"].get<std::set<int>>(), JsonError);
  CHECK_THROWS_AS(Json(1e30).get<int>(), JsonError);
  CHECK_THROWS_AS(Json::parse("{} x"), JsonError);
  CHECK_FALSE(Json::try_parse("").has_value());
  CHECK_FALSE(Json::try_parse(std::string(100'000, '[')).has_value());
}

TEST_CASE("a duplicate member is found anywhere in a large JSON object") {
  Json large;
  for (int i = 0; i < 40; ++i) large[std::to_string(i)] = i;
  CHECK(strict_complaint(large.dump()).empty());
  for (const auto& [name, value] : large.items()) {
    const std::string text = large.dump_head(name) + "]}";
    CHECK(strict_complaint(text) == "'" + name + "' is there twice");
    CHECK(Json::parse(text).dump() == Json(large).update({{name, Json::array()}}).dump());
  }
}

TEST_CASE("JSON numbers compare by value") {
  CHECK(Json(1) == 1.0);
  CHECK(Json(1) == std::size_t{1});
  CHECK(Json(-1) < UINT64_MAX);
  CHECK(Json(UINT64_MAX - 1) < UINT64_MAX);
  CHECK(Json(INT64_MIN) < INT64_MIN + 1);
  CHECK(Json(1) != true);
  CHECK(Json("1") != 1);
  CHECK(Json::array({1, 2}) != Json::array({2, 1}));
  CHECK(Json{{"a", 1}} != Json{{"b", 1}});
}

TEST_CASE("strict JSON parsing rejects what would lose information") {
  CHECK(strict_complaint(R"({"a":{"a":1},"b":2})").empty());
  CHECK(strict_complaint(R"({"a":1,"a":2})").ends_with(" is there twice"));
  CHECK(strict_complaint("18446744073709551616") ==
        "has a number of more than 64 bits; write it as a string");
  CHECK(strict_complaint("1e999") == "has a number that is too large");
  CHECK(strict_complaint(std::string(99, '[') + std::string(99, ']')).empty());
  CHECK(strict_complaint(std::string(100, '[')) == "has lists in lists too deep");
  CHECK(strict_complaint("[\n 1,\n]") == "is no JSON; see line 2, column 3: a comma too many");
}

}  // namespace
}  // namespace dsys
