#include "common/history/isolation/time_order.hpp"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <tuple>

namespace dsys::history {
namespace {

// The begin or the end of a transaction that saw a key in a state, or brought it there.
struct Use {
  std::uint32_t clock = 0;
  Key key = 0;
  Position at = 0;
  bool is_completion = false;
  Position invoked = 0;
  State state = 0;

  // Of two at the same position the begin comes first: they overlap.
  bool operator<(const Use& other) const {
    return std::tie(clock, key, at, is_completion) <
           std::tie(other.clock, other.key, other.at, other.is_completion);
  }
};

std::vector<Use> all_uses(const TransactionHistory& history, const Versions& versions,
                          const VersionFacts& facts, ExtraOrder order) {
  std::vector<Use> uses;
  const auto add = [&](TransactionId id, State state) {
    const Transaction& one = history.transaction(id);
    Use use{.clock = order == ExtraOrder::process ? one.process : 0,
            .key = versions.key_of(state),
            .at = one.invoked,
            .invoked = one.invoked,
            .state = state};
    uses.push_back(use);
    if (one.outcome != TransactionOutcome::committed) return;
    use.at = std::max(one.invoked, one.completed);
    use.is_completion = true;
    uses.push_back(use);
  };
  for (const ExternalRead& read : facts.reads) add(read.reader, read.state);
  for (VersionId id = 0; id < versions.size(); ++id) {
    const Version& version = versions[id];
    if (version.is_final && facts.happened[version.writer] != 0) add(version.writer, id);
  }
  std::stable_sort(uses.begin(), uses.end());
  return uses;
}

}  // namespace

// If a transaction that used one state of a key had completed when one that used another began, the
// key was in the first state before it was in the second. It is enough to compare with the
// completed uses that no completed use followed: the others came before those.
std::vector<Succession> succession_in_time(const TransactionHistory& history,
                                           const Versions& versions, const VersionFacts& facts,
                                           ExtraOrder order) {
  std::vector<Succession> found;
  std::vector<Use> latest;
  Position newest_invocation = 0;
  const Use* before = nullptr;
  const std::vector<Use> uses = all_uses(history, versions, facts, order);
  for (const Use& use : uses) {
    if (before == nullptr || use.clock != before->clock || use.key != before->key) {
      latest.clear();
      newest_invocation = 0;
    }
    before = &use;
    if (use.is_completion) {
      newest_invocation = std::max(newest_invocation, use.invoked);
      std::erase_if(latest, [&](const Use& one) {
        return one.at < newest_invocation || one.state == use.state;
      });
      latest.push_back(use);
      continue;
    }
    for (const Use& one : latest) {
      if (one.state != use.state) found.push_back({one.state, use.state});
    }
  }
  std::sort(found.begin(), found.end());
  found.erase(std::unique(found.begin(), found.end()), found.end());
  return found;
}

}  // namespace dsys::history
