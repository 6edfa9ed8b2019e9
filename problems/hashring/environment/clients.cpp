#include "problems/hashring/environment/clients.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cstdint>
#include <map>
#include <set>
#include <string_view>

namespace dsys::hashring {
namespace {

constexpr std::size_t listed_most = 4;  // as many keys as a sentence can list

RequestNumber number_of(const RingProtocol::Message& message) {
  return message.visit([](const auto& one) { return one.request; });
}

std::string percent_of(std::uint64_t part, std::uint64_t whole) {
  if (whole == 0) return "0%";
  const std::uint64_t tenths = (part * 1000 + whole / 2) / whole;
  return fmt::format("{}.{}%", tenths / 10, tenths % 10);
}

std::string server_text(const Names& names, NameNumber number) {
  return number == 0 ? "nobody" : names.text_of(number);
}

// "key1 to server2, key2 to nobody"
std::string each_owner(const Keys& keys, const OwnersReply& reply) {
  std::vector<std::string> words;
  std::size_t place = 0;
  for_each_key(keys, [&](std::string_view key) {
    if (place >= reply.owners.size()) return;
    words.push_back(fmt::format("{} to {}", key, reply.owners[place++].value_or("nobody")));
  });
  return fmt::format("{}", fmt::join(words, ", "));
}

// "server1 33.0%, server2 37.1%, server3 29.9%"
std::string shares_text(const Names& names, const std::vector<NameNumber>& owners) {
  const Amounts amounts = keys_by_node(names, owners);
  std::map<std::string, std::uint64_t> rows;
  for (std::size_t i = 0; i < amounts.size(); ++i) {
    if (amounts[i] > 0) rows.emplace(server_text(names, static_cast<NameNumber>(i)), amounts[i]);
  }
  std::vector<std::string> words;
  words.reserve(rows.size());
  for (const auto& [name, count] : rows) {
    words.push_back(fmt::format("{} {}", name, percent_of(count, owners.size())));
  }
  return fmt::format("{}", fmt::join(words, ", "));
}

// "server5", or "4 servers"
std::string side_text(const Names& names, const std::set<NameNumber>& side) {
  return side.size() == 1 ? server_text(names, *side.begin())
                          : fmt::format("{} servers", side.size());
}

// "23.3% of 20000 keys have moved, from 4 servers to server5"
std::string moves_text(const Names& names, const std::vector<NameNumber>& before,
                       const std::vector<NameNumber>& after) {
  std::set<NameNumber> losers;
  std::set<NameNumber> winners;
  std::uint64_t moved = 0;
  const std::size_t count = std::min(before.size(), after.size());
  for (std::size_t i = 0; i < count; ++i) {
    if (before[i] == after[i]) continue;
    ++moved;
    losers.insert(before[i]);
    winners.insert(after[i]);
  }
  if (moved == 0) return fmt::format("none of {} keys has moved", count);
  return fmt::format("{} of {} keys have moved, from {} to {}", percent_of(moved, count), count,
                     side_text(names, losers), side_text(names, winners));
}

// What a scenario has pinned is meant to the last digit; a hash says more as a part of the circle.
std::string position_text(std::uint64_t position, const std::vector<Given>& given) {
  const auto is_it = [&](const Pin& pin) { return pin.position == position; };
  const bool is_pinned = std::any_of(given.begin(), given.end(), [&](const Given& one) {
    return std::any_of(one.setup.pins.begin(), one.setup.pins.end(), is_it);
  });
  return is_pinned ? std::to_string(position)
                   : fmt::format("{:.1f}%", 100 * static_cast<double>(position) * 0x1p-64);
}

// Of many points. Evenness says something only of servers that have equally many, and enough.
std::string points_text(const std::vector<PlacedPoint>& points) {
  constexpr std::size_t many = 100;
  std::map<std::string_view, std::size_t> counts;
  for (const PlacedPoint& point : points) ++counts[point.node];
  const std::size_t each = points.size() / counts.size();
  const bool are_equal = std::all_of(counts.begin(), counts.end(),
                                     [&](const auto& one) { return one.second == each; });
  Names names;
  const Amounts arcs = arcs_by_node(names, points);
  if (are_equal && counts.size() > 1 && (each >= many || each == 1 || counts.size() > 5)) {
    return fmt::format(
        "{} servers with {} point{} each: shares deviate by {:.1f}% (theory {:.1f}%)",
        counts.size(), each, each == 1 ? "" : "s", 100 * balance_of_nodes(arcs).relative_deviation,
        100 * expected_deviation(counts.size(), each));
  }
  std::vector<std::string> words;
  for (const auto& [name, count] : counts) {
    words.push_back(fmt::format("{} of {}", count, name));
    if (each < many) continue;
    const double share = static_cast<double>(arcs[names.number_of(name)]) * 0x1p-64;
    words.back() +=
        fmt::format(" ({:.1f}%{})", 100 * share, words.size() == 1 ? " of the circle" : "");
  }
  return fmt::format("{} points: {}", points.size(), fmt::join(words, ", "));
}

}  // namespace

// --- The driver ---

void Driver::wait_for_next(RingContext& context) {
  if (next == questions.size()) return context.emit(Finished{questions.size()});
  questions[next].message.change([this](auto& one) { one.request = next + 1; });
  context.set_timer(NextQuestion{}, questions[next].pause);
}

void Driver::handle(RingContext& context, const NextQuestion& /*timer*/) {
  if (!questions[next].note.empty()) context.note("{}", questions[next].note);
  ask(context);
}

void Driver::ask(RingContext& context) const {
  context.send(questions[next].to, questions[next].message);
  context.set_timer(AnswerTimeout{}, answer_timeout);
}

void Driver::on_message(RingContext& context, NodeId from, const RingProtocol::Message& message) {
  const bool is_expected =
      next < questions.size() && number_of(message) == next + 1 && from == questions[next].to;
  if (!is_expected) return;  // the answer to a retry that was answered before
  const bool is_told = questions[next].answer == Telling::told;
  if (is_told) dispatch(*this, context, from, message);
  context.cancel_timer(AnswerTimeout{});
  ++next;
  wait_for_next(context);
}

// --- What the driver tells a reader ---

void Driver::handle(RingContext& context, NodeId from, const OwnersReply& reply) {
  const auto* const question = questions[next].message.as<Owners>();
  if (question == nullptr) return;
  if (reply.owners.size() <= listed_most) {
    return context.note("{} gives {}", from, each_owner(question->keys, reply));
  }
  std::vector<NameNumber> owners = numbers_of(names, reply.owners);
  const Placed* latest = nullptr;
  bool are_back = false;
  for (const Placed& one : placed) {
    if (one.by != from || one.keys != question->keys) continue;
    latest = &one;
    are_back = are_back || one.owners == owners;
  }
  if (latest == nullptr) {
    context.note("{} places {} keys: {}", from, owners.size(), shares_text(names, owners));
  } else {
    context.note("{}{}{}", given.size() > 1 ? fmt::format("at {} ", from) : "",
                 moves_text(names, latest->owners, owners),
                 are_back && latest->owners != owners ? "; all lie as they once did" : "");
  }
  placed.push_back({from, question->keys, std::move(owners)});
}

void Driver::handle(RingContext& context, NodeId from, const PointsReply& reply) const {
  if (reply.points.empty()) return context.note("{} has no points", from);
  if (reply.points.size() <= listed_most * 2) {
    std::vector<std::string> words;
    for (const PlacedPoint& point : reply.points) {
      words.push_back(fmt::format("{} at {}", point.node, position_text(point.position, given)));
    }
    return context.note("{} has the points {}", from, fmt::join(words, ", "));
  }
  context.note("{} has {}", from, points_text(reply.points));
}

void Driver::handle(RingContext& context, NodeId /*from*/, const ReplicasReply& reply) const {
  const auto* const question = questions[next].message.as<Replicas>();
  if (question == nullptr) return;
  const std::size_t shown = reply.nodes.size() > listed_most ? 1 : reply.nodes.size();
  std::vector<std::string> words;
  for_each_key(question->keys, [&](std::string_view key) {
    if (words.size() == shown) return;
    const std::vector<std::string>& servers = reply.nodes[words.size()];
    words.push_back(servers.empty() ? fmt::format("{} on nobody", key)
                                    : fmt::format("{} on {}", key, fmt::join(servers, ", ")));
  });
  context.note("wants {} {}, and gets {}", question->count,
               question->count == 1 ? "copy" : "copies", fmt::join(words, "; "));
}

void Driver::handle(RingContext& context, NodeId from, const AssignReply& reply) {
  std::map<std::string, std::uint64_t> these;
  for (const auto& node : reply.nodes) ++these[node.value_or("nobody")];
  std::vector<std::string> words;
  for (const auto& [server, count] : these) {
    assigned[server] += count;
    words.push_back(fmt::format("{} to {}", count, server));
  }
  if (words.empty()) return;
  if (words.size() <= listed_most) {
    return context.note("{} assigns requests: {}", from, fmt::join(words, ", "));
  }
  std::uint64_t total = 0;
  for (const auto& one : assigned) total += one.second;
  const auto busiest = std::max_element(
      assigned.begin(), assigned.end(),
      [](const auto& left, const auto& right) { return left.second < right.second; });
  context.note("of {} requests {} has got most: {} ({})", total, busiest->first, busiest->second,
               percent_of(busiest->second, total));
}

// --- The writer ---

void Writer::on_start(RingContext& context, std::span<const RingProtocol::Record> /*disk*/) {
  context.set_timer(NextQuestion{}, starts_after);
}

void Writer::go_on(RingContext& context) {
  const bool hears_of_change = !renewed && context.now() >= renewed_after;
  renewed = renewed || hears_of_change;
  view_is_due = view_is_due || hears_of_change;
  if (view_is_due) return send(context, informant, Owners{.keys = keys});
  if (!outstanding && written == puts) return context.emit(Finished{puts});
  if (!outstanding) {
    const std::string& key = keys.list[context.random().below(keys.list.size())];
    outstanding = Put{.key = key, .value = written + 1, .version = 0};
  }
  outstanding->version = version;
  send(context, owner_of(outstanding->key), *outstanding);
}

void Writer::send(RingContext& context, NodeId to, RingProtocol::Message message) {
  ++request;
  message.change([this](auto& one) { one.request = request; });
  context.send(to, message);
  context.set_timer(AnswerTimeout{}, answer_timeout);
}

void Writer::on_message(RingContext& context, NodeId from, const RingProtocol::Message& message) {
  if (number_of(message) != request) return;  // an answer that came after its time
  context.cancel_timer(AnswerTimeout{});
  dispatch(*this, context, from, message);
}

void Writer::handle(RingContext& context, NodeId /*from*/, const OwnersReply& reply) {
  const bool is_news = version != reply.version;
  owners.clear();
  for (const auto& owner : reply.owners) owners.push_back(owner.value_or(""));
  version = reply.version;
  view_is_due = false;
  if (is_news) context.note("goes by ring version {} from now on", version);
  context.set_timer(NextQuestion{}, pause);
}

void Writer::handle(RingContext& context, NodeId from, const PutReply& reply) {
  if (!outstanding) return;
  if (reply.status == PutStatus::accepted) {
    context.note("has written {} = {} at {}, by ring version {}", outstanding->key,
                 outstanding->value, from, version);
    outstanding.reset();
    ++written;
  } else {
    context.note("{} refuses {}: its ring has version {}, mine {}", from, outstanding->key,
                 reply.version, version);
    view_is_due = true;
  }
  context.set_timer(NextQuestion{}, pause);
}

// Without an owner in its view it asks the informant, who will say why not.
NodeId Writer::owner_of(const std::string& key) const {
  const auto place = static_cast<std::size_t>(std::find(keys.list.begin(), keys.list.end(), key) -
                                              keys.list.begin());
  if (place >= owners.size()) return informant;
  return parse_node_id(owners[place]).value_or(informant);
}

}  // namespace dsys::hashring
