#include "common/narration/causal_past.hpp"

#include "common/core/ordered.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cstddef>
#include <span>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

namespace dsys::narration {
namespace {

class CausalPast {
 public:
  explicit CausalPast(std::span<const trace::Entry> entries) : entries_(entries) {
    if (entries.empty()) return;
    nodes_.insert(entries.back().node);
    for (std::size_t i = entries.size(); i > 0; --i) visit(entries[i - 1]);
    std::reverse(past_.begin(), past_.end());
  }
  std::vector<trace::Entry> take() { return std::move(past_); }

 private:
  using Message = std::tuple<NodeId, NodeId, std::string>;

  void visit(const trace::Entry& entry) {
    if (entry.kind == EventKind::send) {
      const auto pending = awaited_.find({entry.node, entry.peer, entry.fields});
      if (pending != awaited_.end()) {
        awaited_.erase(pending);
        nodes_.insert(entry.node);
      }
    }
    const bool concerns = entry.kind == EventKind::fault || nodes_.contains(entry.node);
    if (!concerns) return;
    if (entry.kind == EventKind::deliver) awaited_.insert({entry.peer, entry.node, entry.fields});
    if (entry.kind == EventKind::timer && is_under_test(entry.node)) {
      if (!std::exchange(has_timer_, true)) past_.push_back(entry);
    } else if (trace::belongs_to(trace::Detail::messages, entry.kind) &&
               !is_between_others(entry)) {
      past_.push_back(entry);
    }
  }

  // What given parts tell each other, such as the servers of an ensemble, is no news to a learner.
  static bool is_between_others(const trace::Entry& entry) {
    return entry.peer != NodeId{} && !is_under_test(entry.node) && !is_under_test(entry.peer);
  }

  std::span<const trace::Entry> entries_;
  Set<NodeId> nodes_;
  std::multiset<Message> awaited_;
  std::vector<trace::Entry> past_;
  bool has_timer_ = false;
};

}  // namespace

std::vector<trace::Entry> causal_past(std::span<const trace::Entry> entries) {
  return CausalPast(entries).take();
}

std::string doubled_request(std::span<const trace::Entry> entries,
                            const properties::Verdict& verdict) {
  if (verdict.text.name != "Linearizability") return {};
  Map<std::string, Time> delivered;
  std::string told;
  for (const trace::Entry& entry : entries) {
    if (entry.kind != EventKind::deliver || is_under_test(entry.peer)) continue;
    if (verdict.reason.find(fmt::format("{}'s", entry.peer)) == std::string::npos) continue;
    const auto [first, is_new] = delivered.try_emplace(
        fmt::format("{} was given {}'s {} {}", entry.node, entry.peer, entry.type, entry.fields),
        entry.time);
    if (is_new) continue;
    told = fmt::format("{} twice: at {}ms and at {}ms.", first->first, first->second / 1ms,
                       entry.time / 1ms);
  }
  return told;
}

}  // namespace dsys::narration
