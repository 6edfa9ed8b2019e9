// RF-L4 to RF-L6: a leader that works stays, and one that nobody answers goes.
#include "problems/raft/properties/knowledge.hpp"

#include "common/core/numbers.hpp"
#include "common/core/ordered.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace dsys::raft {
namespace {

// --- RF-L4 ---

// Followers that a leader has had contact with for a second, without a gap in which one could have
// taken the other for dead; a clock may run at twice the speed.
struct Contact {
  struct Followed {
    Time since{};
    Time last{};
  };
  Map<NodeId, Followed> followers;

  static constexpr Duration gap_max = 70ms;
  static constexpr Duration steady_after = 1s;

  void take(NodeId follower, Time now) {
    Followed& followed = followers[follower];
    if (now - followed.last > gap_max) followed.since = now;
    followed.last = now;
  }
  bool makes(std::size_t quorum, Time now) const {
    const auto steady = std::count_if(followers.begin(), followers.end(), [&](const auto& one) {
      return now - one.second.last <= gap_max && now - one.second.since >= steady_after;
    });
    return static_cast<std::size_t>(steady) + 1 >= quorum;
  }
};

// Servers whose clocks run faster than a contact allows for. Between two heartbeats they rightly
// take their leader for dead; as leaders, their followers.
struct HastyClocks {
  static constexpr std::array event_filter{EventKind::fault};
  static constexpr double percent_max = 200;
  Set<NodeId> servers;

  // "the clock of n1 now runs at 500%"
  void observe(const Event& event) {
    constexpr std::string_view before_name = "the clock of ";
    if (!event.text.starts_with(before_name) || !event.text.ends_with('%')) return;
    const std::string_view rest = event.text.substr(before_name.size());
    const auto server = parse_node_id(rest.substr(0, rest.find(' ')));
    const std::string_view speed = rest.substr(rest.rfind(' ') + 1);
    if (!server) return;
    servers.erase(*server);
    if (decimal_of(speed.substr(0, speed.size() - 1)) > percent_max) servers.insert(*server);
  }
};

// A leader is at work if a majority answers its appends. Then only a server that did not ask, or
// that was granted what it should not have been, can stand in a later term. And as long as these
// answers reach it, it has no reason to give up.
struct LeaderIsNotDeposed {
  struct Disruption {
    Term term = 0;  // no leader of an earlier one comes of it
    std::string what;
  };
  const Electorate& electorate;
  const HastyClocks& hasty;
  std::optional<NodeId> leader;
  Term term = 0;
  Contact hear_it;
  Contact heard_by_it;
  Time last_append{};
  bool may_go = false;        // it has heard of a later term
  bool hands_over = false;    // so it may grant a pre-vote
  Set<NodeId> told_to_stand;  // by a leader that hands over
  std::optional<Disruption> challenge;
  std::optional<Disruption> resignation;

  Reason observe(const Event& event) {
    if (is_crash(event)) lose(event.node);
    for (const NodeId server : hasty.servers) {
      hear_it.followers.erase(server);
      if (leader == server) heard_by_it = {};
    }
    if (event.kind == EventKind::deliver) look_at_delivered(event);
    if (event.kind == EventKind::send) look_at_sent(event);
    const auto* const elected = output_of<BecameLeader>(event);
    return elected == nullptr ? std::nullopt : judge(event.node, elected->term);
  }

  void lose(NodeId node) {
    hear_it.followers.erase(node);
    if (leader != node) return;
    leader.reset();
    resignation.reset();
  }

  void look_at_delivered(const Event& event) {
    if (message_of<TimeoutNow>(event) != nullptr) told_to_stand.insert(event.node);
    if (leader != event.node) return;
    const auto* const reply = message_of<AppendEntriesReply>(event);
    if (reply != nullptr && reply->term == term) heard_by_it.take(event.peer, event.time);
    if (term_of(*event.message) > term) may_go = true;
  }

  void look_at_sent(const Event& event) {
    if (leader == event.node) return look_at_leader(event);
    if (const auto* const reply = message_of<AppendEntriesReply>(event)) {
      if (leader == event.peer && reply->term == term) hear_it.take(event.node, event.time);
    }
    const auto* const candidacy = message_of<RequestVote>(event);
    const bool challenges = candidacy != nullptr && candidacy->term > term && !challenge &&
                            leader && !told_to_stand.contains(event.node);
    if (!challenges || !hear_it.makes(electorate.quorum(), event.time)) return;
    challenge = {
        candidacy->term,
        fmt::format("{} had stood in term {} although the leader of term {}, {}, was at work",
                    event.node, candidacy->term, term, *leader)};
  }

  void look_at_leader(const Event& event) {
    if (message_of<TimeoutNow>(event) != nullptr) hands_over = true;
    const auto* const append = message_of<AppendEntries>(event);
    if (append != nullptr && append->term == term) {
      last_append = event.time;
      resignation.reset();
    }
    const auto* const reply = message_of<PreVoteReply>(event);
    const bool wants_another = message_of<PreVote>(event) != nullptr ||
                               message_of<RequestVote>(event) != nullptr ||
                               (reply != nullptr && reply->granted && !hands_over);
    if (!wants_another || may_go || !heard_by_it.makes(electorate.quorum(), last_append)) return;
    resignation = {term, fmt::format("the leader of term {}, {}, had given up although a majority "
                                     "answered it",
                                     term, event.node)};
  }

  Reason judge(NodeId node, Term new_term) {
    const auto disruption = challenge ? std::exchange(challenge, std::nullopt) : resignation;
    leader = node;
    term = new_term;
    hear_it = heard_by_it = {};
    last_append = {};
    may_go = hands_over = false;
    told_to_stand.clear();
    resignation.reset();
    if (!disruption || disruption->term > new_term) return std::nullopt;
    return fmt::format("{} became leader of term {}: {}", node, new_term, disruption->what);
  }
};

// --- RF-L5 ---

struct DeafLeadersStepDown {
  static constexpr Duration deaf_for = 1500ms;  // five of the longest election timeouts
  struct Leadership {
    Term term = 0;
    Time answered_at{};  // when a majority had answered it since the time before
    Set<NodeId> answered_by;
  };
  const Stability& stability;
  const Electorate& electorate;
  const Standings& standings;
  Map<NodeId, Leadership> leadership_of;

  Reason observe(const Event& event) {
    if (is_crash(event)) leadership_of.erase(event.node);
    if (const auto* const elected = output_of<BecameLeader>(event)) {
      leadership_of[event.node] = {elected->term, event.time, {}};
    }
    const auto found = leadership_of.find(event.node);
    if (found == leadership_of.end()) return std::nullopt;
    const auto* const reply = message_of<AppendEntriesReply>(event);
    if (reply != nullptr && event.kind == EventKind::deliver) hear(found->second, event);
    const auto* const append = message_of<AppendEntries>(event);
    const bool leads =
        append != nullptr && event.kind == EventKind::send && append->term == found->second.term;
    return leads ? judge(found->second, event) : std::nullopt;
  }

  Duration waits_for() const {
    const bool is_owed = std::ranges::any_of(leadership_of, [&](const auto& one) {
      return standings.leads(one.first) && one.second.answered_at <= stability.since();
    });
    return is_owed && electorate.quorum() > 1 ? deaf_for : Duration{};
  }

  void hear(Leadership& leadership, const Event& event) const {
    leadership.answered_by.insert(event.peer);
    if (leadership.answered_by.size() + 1 < electorate.quorum()) return;
    leadership.answered_at = event.time;
    leadership.answered_by.clear();
  }
  Reason judge(const Leadership& leadership, const Event& event) const {
    const Time begin = std::max(leadership.answered_at, stability.since());
    if (electorate.quorum() == 1 || event.time - begin <= deaf_for) return std::nullopt;
    return fmt::format("{} goes on leading term {}, though no majority has answered it since {}ms",
                       event.node, leadership.term, leadership.answered_at / 1ms);
  }
};

// --- RF-L6 ---

// In a calm network the first election may end in a race; but leaders do not come and go.
struct LeadersStay {
  static constexpr unsigned elections_max = 3;
  const Stability& stability;
  Time disturbed_at{};
  unsigned elections = 0;  // since the last disturbance

  Reason observe(const Event& event) {
    const Time calm_before = std::exchange(disturbed_at, stability.since());
    const auto* const timeout_now = message_of<TimeoutNow>(event);
    if (stability.since() != calm_before || timeout_now != nullptr) elections = 0;
    if (output_of<BecameLeader>(event) == nullptr) return std::nullopt;
    const bool is_whole = stability.connected() == stability.members_with('n');
    if (++elections <= elections_max || !is_whole) return std::nullopt;
    return fmt::format("{} elections were won since {}ms, though nothing was disturbed", elections,
                       stability.since() / 1ms);
  }
};

}  // namespace

std::vector<Property> leadership_properties() {
  return {properties::eventually<LeaderIsNotDeposed>(
              {"RF-L4", "No needless disruption",
               "While a majority hears a leader, nobody stands in a later term and so deposes it, "
               "neither a server that was cut off and rejoins nor one that hears nobody; and the "
               "leader does not give up.",
               "Ongaro thesis 4.2.3, 9.6"}),
          properties::eventually<DeafLeadersStepDown>(
              {"RF-L5", "Check-quorum", "A leader whom no majority answers steps down.",
               "Ongaro thesis 6.2"}),
          properties::eventually<LeadersStay>({"RF-L6", "Leaders stay",
                                               "In a calm network leaders do not come and go.",
                                               "Raft paper 5.2, 5.6"})};
}

}  // namespace dsys::raft
