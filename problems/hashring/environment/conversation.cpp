#include "problems/hashring/environment/conversation.hpp"

#include "common/core/error.hpp"

#include <algorithm>

namespace dsys::hashring {

void Conversation::say(RingProtocol::Message message, Telling answer) {
  if (questions.size() == 2000) {
    throw UsageError("a client has 2000 questions at most; ask less, or fewer nodes");
  }
  questions.push_back({.to = node, .message = std::move(message), .answer = answer});
}

void Conversation::say(const Adding& line) {
  say(AddNode{.name = line.name,
              .weight = line.weight,
              .address = line.address.value_or(line.name + ".rack1:7000"),
              .version = version_of_change(line.version)});
}

void Conversation::say(const AddingAll& line) {
  for (const Adding& one : line.shuffled ? shuffled(line.servers, random) : line.servers) say(one);
}

void Conversation::say(const Removing& line) {
  say(RemoveNode{.name = line.name, .version = version_of_change(line.version)});
}

void Conversation::say(const KeyChoice& line) {
  if (line.list.size() > 1000) throw UsageError("`keys` lists 1000 at most; for more give a count");
  keys = {.list = line.list, .count = line.count};
  if (line.count == 0) return;
  if (!line.first && !drawn_first) drawn_first = 1 + line.count * random.below(1000);
  keys.prefix = "key";
  keys.first = line.first ? *line.first : *drawn_first;
}

void Conversation::say(const Looking& line) {
  if (line.points) say(Points{});
  if (line.positions) say(Positions{.keys = keys});
  if (line.owners || line == Looking{}) say(Owners{.keys = keys});
  if (line.replicas > 0) say(Replicas{.keys = keys, .count = line.replicas});
  if (line.assign) say(Assign{.keys = keys});
}

RingVersion Conversation::version_of_change(std::optional<RingVersion> written) {
  const RingVersion version = written.value_or(versions[node] + 1);
  versions[node] = std::max(versions[node], version);
  return version;
}

std::vector<Question> Asker::all_questions(Random& random) const {
  std::vector<NodeId> nodes;
  nodes.reserve(given.size());
  for (const Given& one : given) nodes.push_back(one.node);
  Conversation talk{random};
  if (plan != nullptr) talk.questions = plan(random, nodes);
  for (const Passage& passage : passages) {
    for (const NodeId node : passage.nodes.empty() ? nodes : passage.nodes) {
      talk.node = node;
      for (const auto& line : passage.lines) std::visit([&](auto& one) { talk.say(one); }, line);
    }
  }
  for (Question& one : talk.questions) one.pause = std::max(one.pause, tempo.pause);
  if (!talk.questions.empty()) talk.questions.front().pause = tempo.first_after;
  return std::move(talk.questions);
}

void Asker::on_start(RingContext& context, std::span<const RingProtocol::Record> /*disk*/) {
  for (const Given& one : given) context.emit(one);
  questions = all_questions(context.random());
  wait_for_next(context);
}

}  // namespace dsys::hashring
