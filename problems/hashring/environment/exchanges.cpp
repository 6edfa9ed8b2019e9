// The conversations that need a loop or chance, which `talk NAME` stands for. Each has the name of
// its scenario in scenarios.txt, where the pins of its labels and keys are.
#include "problems/hashring/environment/conversation.hpp"

#include <fmt/format.h>

#include <cstdint>
#include <map>
#include <string_view>
#include <utility>
#include <vector>

namespace dsys::hashring {
namespace {

constexpr Looking with_points{.points = true, .owners = true};
constexpr Looking with_proof{.points = true, .positions = true, .owners = true};

std::vector<Adding> first_servers(int count) {
  std::vector<Adding> all;
  for (int i = 1; i <= count; ++i) all.push_back({fmt::format("server{}", i)});
  return all;
}

void ask_edges(Conversation& talk) {
  const KeyChoice corners{.list = {"before-all", "on-server1", "between"}};
  const KeyChoice ends{.list = {"on-server2", "past-the-last"}};
  const auto look = [&] {
    talk.say(Points{});
    for (const KeyChoice& keys : {corners, ends, KeyChoice{50}}) {
      talk.say(keys);
      talk.say(Looking{.positions = true, .owners = true});
    }
  };
  look();
  for (const Adding& server : shuffled(first_servers(2), talk.random)) {
    talk.say(server);
    look();
  }
}

void ask_join_in_parts(Conversation& talk) {
  talk.say(KeyChoice{300});
  talk.say(AddingAll{first_servers(4)});
  talk.say(with_proof);
  for (const std::uint32_t first : shuffled<std::uint32_t>({0, 40, 80, 120}, talk.random)) {
    talk.say(
        JoinPart{.name = "server5", .address = "server5.rack1:7000", .first = first, .count = 40});
    talk.say(Owners{.keys = talk.keys});
  }
  talk.say(CompleteJoin{.name = "server5", .version = talk.version_of_change()});
  talk.say(with_proof);
}

void ask_replicas(Conversation& talk) {
  talk.say(KeyChoice{30});
  const Replicas copies{.keys = talk.keys, .count = 3};
  const auto look = [&] {
    talk.say(Owners{.keys = talk.keys}, Telling::quiet);
    talk.say(copies);
  };
  talk.say(AddingAll{first_servers(6)});
  look();
  for (const Adding& server : shuffled(first_servers(6), talk.random)) {
    talk.say(Removing{server.name});
    look();
    talk.say(server);
    talk.say(copies, Telling::quiet);
  }
  for (const Adding& server : first_servers(4)) talk.say(Removing{server.name});
  look();
}

void ask_hot_key(Conversation& talk) {
  talk.say(AddingAll{first_servers(10)});
  for (int batch = 1; batch <= 5; ++batch) {
    Assign assign;
    for (int i = 0; i < 200; ++i) {
      const std::uint64_t number = 1 + talk.random.below(100'000);
      assign.keys.list.push_back(talk.random.chance(40) ? "hot" : fmt::format("key{}", number));
    }
    talk.say(std::move(assign));
  }
}

// The last of the nodes joins the ring of the others after three seconds.
std::vector<Question> join_of_the_last(Random& random, const std::vector<NodeId>& nodes) {
  Conversation talk{random};
  for (const NodeId node : nodes) {
    talk.node = node;
    for (std::size_t i = 0; i + 1 < nodes.size(); ++i) talk.say(Adding{to_string(nodes[i])});
  }
  const std::size_t change = talk.questions.size();
  for (const NodeId node : nodes) {
    talk.node = node;
    talk.say(Adding{to_string(nodes.back())});
  }
  talk.questions[change].pause = 3s;
  talk.questions[change].note = fmt::format("{} joins the ring; every node is told", nodes.back());
  return std::move(talk.questions);
}

Keys known_keys() {
  return {.list = {"first", "on-alpha", "past-alpha", "before-doubles", "on-doubles",
                   "past-doubles", "below-half", "on-high", "past-high", "past-higher", "last",
                   "server10#1", "on-alpha"}};
}
Keys known_numbers() {
  return {.list = {"last", "first"}, .prefix = "key", .first = 7, .count = 2};
}
template <typename Look>
void add_known_servers(Conversation& talk, const Look& look) {
  for (const char* const name : shuffled<const char*>({"server2", "alpha", "Beta"}, talk.random)) {
    talk.say(Adding{name});
    look();
  }
  talk.say(Adding{.name = "server10", .weight = 2});
  look();
}

void ask_known_circle(Conversation& talk) {
  const Keys hashed{.list = {"key9", "12"}, .prefix = "", .first = 11, .count = 3};
  const Keys alone{.list = {"key10", "key11"}};
  const Keys together{.prefix = "key", .first = 9, .count = 3};
  const auto look = [&] {
    talk.say(Points{});
    for (const Keys& keys : {known_keys(), known_numbers()}) talk.say(Owners{.keys = keys});
  };
  for (const Keys& keys : {known_keys(), hashed, alone, together})
    talk.say(Positions{.keys = keys});
  look();
  add_known_servers(talk, look);
  for (const Keys& keys : {hashed, alone, together}) talk.say(Owners{.keys = keys});
}

void ask_walks(Conversation& talk) {
  talk.keys = known_keys();
  const auto look = [&] {
    for (const std::uint32_t count : {1U, 2U, 3U, 9U}) talk.say(Looking{.replicas = count});
  };
  talk.say(Replicas{.keys = known_numbers(), .count = 2});
  add_known_servers(talk, look);
  talk.say(Removing{"alpha"});
  look();
}

void ask_ties(Conversation& talk) {
  talk.keys = {.list = {"before", "on-all", "on-two", "past"}};
  const auto change = [&](const auto& line) {
    talk.say(line);
    talk.say(with_points);
  };
  const std::vector<Adding> servers{{"A10"}, {"A9"}, {"Z"}, {"a"}};
  change(AddingAll{.servers = servers, .shuffled = true});
  for (const Adding& server : shuffled(servers, talk.random)) {
    change(Removing{server.name});
    change(server);
  }
  for (const Adding& server : servers) change(Removing{server.name});
}

void ask_loads(Conversation& talk) {
  const auto place = [&](int count) {
    Assign assign;
    for (int i = 0; i < count; ++i) {
      const bool is_hot = talk.random.chance(60);
      assign.keys.list.emplace_back(is_hot ? "hot" : talk.random.chance(50) ? "warm" : "cold");
    }
    talk.say(std::move(assign));
  };
  place(2);
  talk.say(Adding{"A"});
  place(10);
  talk.say(Adding{"B"});
  talk.say(Adding{.name = "C", .weight = 3});
  place(110);
  place(1);
  talk.say(Removing{"A"});
  place(20);
  talk.say(Adding{"A"});
  place(20);
  talk.say(Removing{"C"});
  talk.say(Adding{"C"});
  place(20);
}

template <void (*ask)(Conversation& talk)>
std::vector<Question> in_turn(Random& random, const std::vector<NodeId>& nodes) {
  Conversation talk{random};
  for (const NodeId node : nodes) {
    talk.node = node;
    ask(talk);
  }
  return std::move(talk.questions);
}

}  // namespace

const std::map<std::string_view, Plan>& named_talks() {
  static const std::map<std::string_view, Plan> talks{
      {"edges", in_turn<ask_edges>},       {"join-in-parts", in_turn<ask_join_in_parts>},
      {"replicas", in_turn<ask_replicas>}, {"hot-key", in_turn<ask_hot_key>},
      {"stale-views", join_of_the_last},   {"known-circle", in_turn<ask_known_circle>},
      {"walks", in_turn<ask_walks>},       {"ties", in_turn<ask_ties>},
      {"loads", in_turn<ask_loads>}};
  return talks;
}

}  // namespace dsys::hashring
