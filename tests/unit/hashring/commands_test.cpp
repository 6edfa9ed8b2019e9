// What `dsys hashring` shows, and what it says about wrong options.
#include "problems/hashring/commands/commands.hpp"
#include "common/formats/json.hpp"

#include "common/core/error.hpp"
#include "problems/hashring/commands/measure.hpp"
#include "problems/hashring/commands/show.hpp"

#include <doctest/doctest.h>
#include <unistd.h>

#include <algorithm>
#include <cstdio>
#include <filesystem>
#include <fstream>
#include <numeric>
#include <sstream>
#include <string>
#include <vector>

namespace dsys::hashring {

namespace {

// A file that is gone after the test.
struct ScratchFile {
  std::string path;

  explicit ScratchFile(const std::string& text) {
    static int number = 0;
    path = std::filesystem::temp_directory_path() /
           ("dsys_keys_" + std::to_string(::getpid()) + "_" + std::to_string(++number));
    std::ofstream(path, std::ios::binary) << text;
  }
  ScratchFile(const ScratchFile&) = delete;
  ScratchFile& operator=(const ScratchFile&) = delete;
  ~ScratchFile() { std::filesystem::remove(path); }

  std::string text() const {
    std::ostringstream out;
    out << std::ifstream(path, std::ios::binary).rdbuf();
    return out.str();
  }
};

void check_refused(const problem::CustomValues& values, const std::string& part) {
  std::string complaint;
  try {
    (void)read_exhibit(values);
  } catch (const UsageError& error) {
    complaint = error.what();
  }
  CAPTURE(complaint);
  CAPTURE(part);
  CHECK(complaint.find(part) != std::string::npos);
  CHECK(complaint.find('\n') == std::string::npos);
}

std::string shown(const problem::CustomValues& values, bool json) {
  const ScratchFile file("");
  const Exhibit exhibit = read_exhibit(values);
  terminal::Terminal terminal("--out", file.path);
  json ? show_json(exhibit, terminal) : show(exhibit, terminal);
  terminal.finish();
  return file.text();
}

}  // namespace

TEST_CASE("the keys of a file are counted on each node with every algorithm, the hottest first") {
  const ScratchFile file("\uFEFFcart:17\nhot\nhot\ncart:17\r\nhot\nonce\n");
  const problem::CustomValues values{{"keys", {file.path}}, {"nodes", {"3"}}};
  const auto json = Json::parse(shown(values, true));
  CHECK(json["keys"] == 6);
  CHECK(json["hottest"][0]["key"] == "hot");
  CHECK(json["hottest"][0]["times"] == 3);
  CHECK(json["hottest"][1]["key"] == "cart:17");  // without the mark of a text from Windows
  CHECK(json["hottest"].size() == 3);
  for (const std::string algorithm : {"ring", "modulo", "rendezvous", "jump", "maglev"}) {
    CAPTURE(algorithm);
    const auto counts = json["keys_on_nodes"][algorithm].get<std::vector<int>>();
    CHECK(counts.size() == 3);
    CHECK(std::accumulate(counts.begin(), counts.end(), 0) == 6);
  }
  CHECK(shown(values, false).find("The hottest keys") != std::string::npos);
}

TEST_CASE("without options five servers with 160 points each are shown") {
  const Exhibit exhibit = read_exhibit({});
  CHECK(exhibit.members.size() == 5);
  CHECK(exhibit.virtual_nodes == 160);
  CHECK(exhibit.algorithm == Algorithm::ring);
  CHECK(measure(exhibit, ring_of(exhibit)).join.moved.keys == 10'000);
}

TEST_CASE("a ring says how lucky it is, beside a mean that is near the theory") {
  const Exhibit exhibit = read_exhibit({});
  const Figures figures = measure(exhibit, ring_of(exhibit));
  const Luck luck = luck_of(exhibit, figures.balance).value_or(Luck{});
  CHECK(luck.rings == 100);
  CHECK(luck.mean_deviation > 0.8 * figures.theory);
  CHECK(luck.mean_deviation < 1.1 * figures.theory);
  CHECK(shown({}, false).find("This ring is unlucky") != std::string::npos);
  CHECK(shown({{"virtual-nodes", {"40"}}}, false).find("This ring is lucky") != std::string::npos);
}

TEST_CASE("numbers of the picture out of range are refused with the range") {
  check_refused({{"nodes", {"0"}}}, "--nodes '0': must be a whole number from 1 to 1000");
  check_refused({{"nodes", {"1001"}}}, "from 1 to 1000");
  check_refused({{"virtual-nodes", {"x"}}}, "--virtual-nodes 'x': must be a whole number");
  check_refused({{"virtual-nodes", {"0"}}}, "from 1 to 10000");
  check_refused({{"replicas", {"0"}}}, "--replicas '0'");
  check_refused({{"nodes", {"1000"}}, {"virtual-nodes", {"201"}}}, "201000 points; at most 200000");
}

TEST_CASE("a weight names a node that there is, and a whole number") {
  check_refused({{"weight", {"server9=2"}}},
                "there is no such node; the nodes are server1 to server5");
  check_refused({{"weight", {"server2"}}}, "such as server2=3");
  check_refused({{"weight", {"=3"}}}, "there is no such node");
  check_refused({{"weight", {"server2=0"}}}, "--weight server2= '0'");
  check_refused({{"weight", {"server2=1.5"}}}, "whole number from 1 to 1000");
  CHECK(read_exhibit({{"weight", {"server2=3"}}}).members[1].weight == 3);
}

TEST_CASE("an unknown algorithm is answered with those that there are") {
  check_refused({{"algorithm", {"magic"}}},
                "must be one of ring, modulo, rendezvous, jump, maglev");
}

TEST_CASE("a key is not empty and not endless") {
  check_refused({{"key", {""}}}, "--key '': must be a key of 1 to 4096 bytes");
  check_refused({{"key", {std::string(4097, 'k')}}}, "1 to 4096 bytes");
}

TEST_CASE("a key file that cannot be used is refused with the reason") {
  check_refused({{"keys", {"/no/such/file"}}}, "No such file or directory");
  check_refused({{"keys", {"/"}}}, "'/': Is a directory");
  check_refused({{"keys", {""}}}, "No such file");
  check_refused({{"keys", {"/dev/zero"}}}, "is no text");
  check_refused({{"keys", {"/dev/null"}}}, "is empty");
  const ScratchFile blank("\n\r\n\n");
  check_refused({{"keys", {blank.path}}}, "has no keys");
}

TEST_CASE("binary files and over-long lines are refused, with the line") {
  const ScratchFile binary(std::string("key1\nke\0y2\n", 11));
  check_refused({{"keys", {binary.path}}}, "is no text");
}

TEST_CASE("a line of more than 4096 bytes is no key") {
  const ScratchFile file("short\n" + std::string(5000, 'k') + "\n");
  check_refused({{"keys", {file.path}}}, "line 2 has 5000 bytes, more than the 4096 of a key");
}

TEST_CASE("a key file may begin and end its lines as in Windows, and its last line not at all") {
  const ScratchFile file("\uFEFFone\r\n\ntwo\nthree");
  const Exhibit exhibit = read_exhibit({{"keys", {file.path}}});
  CHECK(exhibit.measured == std::vector<std::string>{"one", "two", "three"});
  CHECK(exhibit.listed == exhibit.measured);
}

TEST_CASE("one key is spoken of in the singular") {
  const ScratchFile file("a\n");
  CHECK(shown({{"keys", {file.path}}}, false).find("the 1 key of") != std::string::npos);
}

TEST_CASE("keys come from a column of a table, and from several files") {
  const ScratchFile first("Time;Key\r1;a \r");
  const ScratchFile second("2;a\n");
  CHECK(read_exhibit({{"keys", {first.path, second.path}}}).measured ==
        std::vector<std::string>{"a", "a"});
  check_refused({{"keys", {second.path}}}, "--columns");
  CHECK(read_exhibit({{"keys", {second.path}}, {"columns", {"-,key"}}}).measured.at(0) == "a");
}

TEST_CASE("a file gets all letters of a key, and a long key is cut between letters") {
  const std::string text = shown({{"key", {"Zoë", "日本語のとても長い鍵"}}}, false);
  CHECK(text.find("1 Zoë ") != std::string::npos);
  CHECK(text.find("2 日本語のと~ ") != std::string::npos);
}

TEST_CASE("a table that is cut still has the fullest and the emptiest node") {
  std::string keys;
  for (int i = 0; i < 5000; ++i) keys += std::to_string(i) + "\n";
  const ScratchFile file(keys);
  const problem::CustomValues values{
      {"keys", {file.path}}, {"nodes", {"32"}}, {"weight", {"server17=3"}}};
  const std::string text = shown(values, false);
  CHECK(text.find("weight 3") != std::string::npos);
  const std::string counted = text.substr(text.find("on each node, by algorithm"));
  const auto json = Json::parse(shown(values, true));
  for (const Json& algorithm : json["keys_on_nodes"]) {
    const auto counts = algorithm.get<std::vector<int>>();
    const auto [least, most] = std::minmax_element(counts.begin(), counts.end());
    for (const auto place : {least - counts.begin(), most - counts.begin()}) {
      CHECK(counted.find("\n  server" + std::to_string(place + 1) + "     ") != std::string::npos);
    }
  }
}

TEST_CASE("the picture of five servers fits a screen and says what moves") {
  const std::string text = shown({}, false);
  CHECK(std::count(text.begin(), text.end(), '\n') <= 50);
  for (const char* part :
       {"A consistent hashing ring: 5 nodes", "The circle, cut open", "Evenness: shares deviate by",
        "1 apple", "server6  joins:", "server3  leaves:", "nothing else"}) {
    CAPTURE(part);
    CHECK(text.find(part) != std::string::npos);
  }
  CHECK(std::all_of(text.begin(), text.end(),
                    [](char letter) { return static_cast<unsigned char>(letter) < 0x80; }));
}

TEST_CASE("every algorithm and every odd number of nodes has a picture") {
  for (const Algorithm algorithm : all_algorithms) {
    for (const char* nodes : {"1", "2", "15", "60"}) {
      CAPTURE(std::string(name_of(algorithm)));
      CAPTURE(std::string(nodes));
      const problem::CustomValues values{{"algorithm", {std::string(name_of(algorithm))}},
                                         {"nodes", {nodes}},
                                         {"virtual-nodes", {"2"}}};
      CHECK(shown(values, false).find("What a change moves") != std::string::npos);
      CHECK(Json::try_parse(shown(values, true)).has_value());
    }
  }
}

TEST_CASE("the JSON of the picture has what its schema says") {
  const auto document = Json::parse(
      shown({{"key", {"pear", "a\"quote"}}, {"replicas", {"2"}}, {"weight", {"server1=2"}}}, true));
  CHECK(document["nodes"].size() == 5);
  CHECK(document["nodes"][0]["weight"] == 2);
  CHECK(document["nodes"][0]["points"] == 320);
  CHECK(document["lookups"][1]["key"] == "a\"quote");
  CHECK(document["lookups"][0]["replicas"].size() == 2);
  CHECK(document["lookups"][0]["replicas"][0] == document["lookups"][0]["owner"]);
  CHECK(document["join"]["node"] == "server6");
  CHECK(document["leave"]["fraction"] == document["leave"]["least"]);
  CHECK(document["join"]["modulo_fraction"] > 0.7);
}

TEST_CASE("control bytes of a key never reach the screen") {
  const std::string text = shown({{"key", {"evil\033[31m"}}}, false);
  CHECK(text.find('\033') == std::string::npos);
  CHECK(text.find("evil?[31m") != std::string::npos);
}

TEST_CASE("the figures of the picture agree with the ring") {
  const Exhibit exhibit = read_exhibit({{"nodes", {"4"}}});
  const Ring ring = ring_of(exhibit);
  const Figures figures = measure(exhibit, ring);
  double sum = 0;
  for (const NodeFigures& node : figures.nodes) sum += node.share;
  CHECK(sum == doctest::Approx(1));
  CHECK(figures.join.moved.fraction() == doctest::Approx(0.2335).epsilon(0.02));
  for (const auto& [route, keys] : figures.join.moved.routes) CHECK(route.to == "server5");
  for (const Lookup& lookup : figures.lookups) CHECK(lookup.owner == *ring.owner(lookup.key));
}

}  // namespace dsys::hashring
