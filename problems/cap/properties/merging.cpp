// CP-S3 to CP-S5: what becomes, in an available store, of what was done apart.
#include "problems/cap/properties/judges.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

namespace dsys::cap {
namespace {

constexpr Duration all_know_within = 1'500ms;  // once nothing happens any more

// Everything that clients wanted to change, and what can have made it void. Only what was removed
// is ever written again.
struct Changes {
  static constexpr std::array heeds{EventKind::deliver, EventKind::emit};
  struct Change {
    Requested request;
    std::optional<Outcome> outcome;  // none: it is open
    Time answered{};
    bool may_be_void = false;  // a later one may have known it
    bool is_void = false;      // ... or has known it for sure
  };

  std::vector<Change> all;
  std::map<NodeId, std::size_t> last;  // of each client, if it is a change
  std::map<NodeId, Requested> asked;   // of each client
  std::map<NodeId, Time> asked_at;
  // What each replica has heard from the others to be written where.
  std::map<NodeId, std::set<std::pair<std::string, Number>>> heard;

  void observe(const Event& event) {
    if (const auto* const updates = check::delivered<Updates>(event)) {
      for (const Update& one : updates->updates) {
        if (one.action != Action::remove) heard[event.node].insert({one.key, one.value});
      }
    }
    if (const auto* const requested = output_of<Requested>(event)) {
      asked[event.node] = *requested;
      asked_at[event.node] = event.time;
      if (requested->action == Action::get) return;
      last[event.node] = all.size();
      all.push_back({.request = *requested});
    }
    const auto* const answered = output_of<Answered>(event);
    if (answered == nullptr || asked[event.node].action == Action::get) return;
    Change& change = all[last[event.node]];
    change.outcome = answered->outcome;
    change.answered = event.time;
    for (Change& other : all) make_void(change, other, asked_at[event.node]);
  }

  static bool can_replace(const Requested& one, const Requested& other) {
    if (one.key != other.key) return false;
    if (one.action == Action::remove) {
      return other.action == Action::add && one.value == other.value;
    }
    return one.action == Action::put && other.action == Action::put && one.value != other.value;
  }
  void make_void(const Change& change, Change& other, Time asked_then) {
    const bool is_refused = change.outcome == Outcome::unavailable;
    if (is_refused || !can_replace(change.request, other.request)) return;
    const bool is_here = change.request.replica == other.request.replica;
    const Requested& one = other.request;
    const bool is_known = is_here || heard[change.request.replica].contains({one.key, one.value});
    if (is_known || change.outcome == Outcome::unknown) other.may_be_void = true;
    const bool are_done = change.outcome == Outcome::done && other.outcome == Outcome::done;
    if (are_done && is_here && other.answered <= asked_then) other.is_void = true;
  }

  // Whether somebody who must know of it can miss it all the same.
  bool can_be_missing(const Change& change) const {
    if (change.may_be_void) return true;
    return std::any_of(all.begin(), all.end(), [&](const Change& other) {
      return !other.outcome && can_replace(other.request, change.request);
    });
  }
  // Whether anybody may have written this, and nothing has surely replaced or removed it since.
  bool can_be_there(const std::string& key, Number value) const {
    return std::any_of(all.begin(), all.end(), [&](const Change& one) {
      return !one.is_void && writes(one, key, value) && one.outcome != Outcome::unavailable;
    });
  }
  // Whether it was done, and nothing can have replaced or removed it since.
  bool must_be_there(const std::string& key, Number value) const {
    return std::any_of(all.begin(), all.end(), [&](const Change& one) {
      return writes(one, key, value) && one.outcome == Outcome::done && !can_be_missing(one);
    });
  }
  bool is_written_again(const std::string& key, Number value) const {
    return std::count_if(all.begin(), all.end(),
                         [&](const Change& one) { return writes(one, key, value); }) > 1;
  }
  static bool writes(const Change& one, const std::string& key, Number value) {
    const bool is_written = one.request.action == Action::put || one.request.action == Action::add;
    return is_written && one.request.key == key && one.request.value == value;
  }
  // The least and the most that a count can be; nothing for another kind of key.
  std::optional<std::pair<Number, Number>> count_of(const std::string& key) const {
    std::optional<std::pair<Number, Number>> bounds;
    for (const Change& one : all) {
      if (one.request.key != key || one.request.action != Action::increment) continue;
      if (!bounds) bounds = std::pair<Number, Number>(0, 0);
      if (one.outcome == Outcome::done) bounds->first += one.request.value;
      if (one.outcome != Outcome::unavailable) bounds->second += one.request.value;
    }
    return bounds;
  }
};

bool has(const std::vector<Number>& values, Number value) {
  return std::find(values.begin(), values.end(), value) != values.end();
}

Number count_in(const std::vector<Number>& values) {
  return values.empty() ? 0 : values.front();
}

// The read that this event ends; null if it ends none.
const Answered* read_by(const Event& event, const Changes& changes) {
  const auto* const answered = output_of<Answered>(event);
  if (answered == nullptr || answered->outcome != Outcome::done) return nullptr;
  return changes.asked.at(event.node).action == Action::get ? answered : nullptr;
}

// --- CP-S3 ---

struct ClientsNeverGoBack {
  static constexpr std::array heeds{EventKind::emit};
  using Place = std::pair<NodeId, std::string>;  // a client, and a key
  const Promise& promise;
  const Changes& changes;
  std::map<Place, std::set<Number>> knows;  // written by it, or read
  std::map<Place, std::set<Number>> gone;   // it knew them, and has replaced or removed them
  std::map<Place, Number> counted;          // so much at least

  Reason observe(const Event& event) {
    if (!promise.is(Mode::available)) return std::nullopt;
    if (const auto* const read = read_by(event, changes)) return judge(event.node, *read);
    const auto* const answered = output_of<Answered>(event);
    if (answered == nullptr || answered->outcome != Outcome::done) return std::nullopt;
    learn(event.node, changes.asked.at(event.node));
    return std::nullopt;
  }

  void learn(NodeId client, const Requested& done) {
    const Place place{client, done.key};
    std::set<Number>& known = knows[place];
    if (done.action == Action::increment) counted[place] += done.value;
    if (done.action == Action::put) gone[place].merge(std::exchange(known, {}));
    if (done.action == Action::remove && known.erase(done.value) > 0) {
      gone[place].insert(done.value);
    }
    if (done.action == Action::put || done.action == Action::add) known.insert(done.value);
  }

  Reason judge(NodeId client, const Answered& read) {
    const Requested& request = changes.asked.at(client);
    const Place place{client, request.key};
    if (changes.count_of(request.key)) {
      const Number count = count_in(read.values);
      const Number least = std::exchange(counted[place], count);
      if (count >= least) return std::nullopt;
      return fmt::format("{} reads {} {} at {}, and knows of {}", client, count, request.key,
                         request.replica, least);
    }
    for (const Number value : knows[place]) {
      if (has(read.values, value) || !changes.must_be_there(request.key, value)) continue;
      return fmt::format("{} reads {} at {} and does not find {}, which it knows to be there",
                         client, request.key, request.replica, value);
    }
    for (const Number value : read.values) {
      if (!gone[place].contains(value) || changes.is_written_again(request.key, value)) continue;
      return fmt::format("{} reads {} at {} and finds {} again, which it has replaced or removed",
                         client, request.key, request.replica, value);
    }
    knows[place].insert(read.values.begin(), read.values.end());
    return std::nullopt;
  }
};

// --- CP-S4 and CP-S5 ---

// Reads when everybody could know everything: nothing has failed or changed for a while.
struct LateReads {
  const Promise& promise;
  const Changes& changes;
  const Calm& calm;
  Time changed{};

  void observe(const Event& event) {
    const auto* const request = message_of<Request>(event);
    const bool changes_something = request != nullptr && request->action != Action::get;
    if (changes_something) changed = event.time;
  }

  const Answered* ended_by(const Event& event) const {
    if (!promise.is(Mode::available)) return nullptr;
    const Answered* const read = read_by(event, changes);
    const bool is_late =
        read != nullptr && changes.asked_at.at(event.node) > since() + all_know_within;
    return is_late && calm.all_connected() && calm.links_are_whole() ? read : nullptr;
  }
  Time since() const { return std::max(changed, calm.since()); }
};

struct ReplicasBecomeEqual {
  static constexpr std::array heeds{EventKind::emit};
  const LateReads& reads;
  std::map<std::string, std::pair<std::vector<Number>, NodeId>> first;  // read where
  Time since{};

  Reason observe(const Event& event) {
    const Answered* const read = reads.ended_by(event);
    if (read == nullptr) return std::nullopt;
    if (std::exchange(since, reads.since()) != since) first.clear();
    const Requested& request = reads.changes.asked.at(event.node);
    std::vector<Number> values = read->values;
    std::sort(values.begin(), values.end());
    const auto& [known, replica] =
        first.try_emplace(request.key, values, request.replica).first->second;
    if (known == values) return std::nullopt;
    return fmt::format("{} holds {} at {} and {} at {}, though nothing has happened since {}",
                       request.key, values_text(known), replica, values_text(values),
                       request.replica, to_string(since));
  }
};

struct NothingIsLost {
  static constexpr std::array heeds{EventKind::emit};
  const LateReads& reads;

  Reason observe(const Event& event) {
    const Answered* const read = reads.ended_by(event);
    const Calm& calm = reads.calm;
    const bool are_all_up = calm.up().size() == calm.members().size();
    if (read == nullptr || !are_all_up) return std::nullopt;
    const Requested& request = reads.changes.asked.at(event.node);
    if (const auto bounds = reads.changes.count_of(request.key)) {
      const Number count = count_in(read->values);
      if (bounds->first <= count && count <= bounds->second) return std::nullopt;
      return fmt::format("{} counts {} {}, and clients were told of {}", request.replica, count,
                         request.key, bounds->first);
    }
    return judge(request, read->values);
  }

  Reason judge(const Requested& request, const std::vector<Number>& values) const {
    const Changes& changes = reads.changes;
    for (const Changes::Change& one : changes.all) {
      const Number value = one.request.value;
      const bool is_lost = Changes::writes(one, request.key, value) && !has(values, value) &&
                           changes.must_be_there(request.key, value);
      if (!is_lost) continue;
      return fmt::format("{} is done, nothing has replaced it, and {} does not have it",
                         request_text(one.request), request.replica);
    }
    for (const Number value : values) {
      if (changes.can_be_there(request.key, value)) continue;
      return fmt::format("{} holds {} in {}: it was replaced or removed, or nobody has written it",
                         request.replica, value, request.key);
    }
    return std::nullopt;
  }
};

}  // namespace

std::vector<Property> merging_properties() {
  return {
      check::always<ClientsNeverGoBack, check::Searched::yes>(
          {"CP-S3", "Sessions",
           "A client of an available store finds what it has written and what it has read "
           "before, wherever it asks.",
           "Terry et al. 1994"}),
      check::always<ReplicasBecomeEqual>(
          {"CP-S4", "Convergence",
           "When updates stop and the network is whole, all replicas of an available store give "
           "the same answers.",
           "Shapiro et al. 2011"}),
      check::always<NothingIsLost>(
          {"CP-S5", "Nothing is lost",
           "What an available store has done is there in the end, unless a later change that "
           "knew it has replaced it; and what was replaced does not come back.",
           "Shapiro et al. 2011"})};
}

}  // namespace dsys::cap
