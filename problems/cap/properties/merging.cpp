// CP-S3 to CP-S5 and CP-S11: what becomes, in an available store, of what was done apart.
#include "common/core/ordered.hpp"
#include "problems/cap/properties/checkers.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

namespace dsys::cap {
namespace {

constexpr Duration all_know_within = 1'500ms;  // once nothing happens any more

// Everything that clients wanted to change, and what can have made it void.
struct Changes {
  static constexpr std::array event_filter{EventKind::deliver, EventKind::emit};
  struct Change {
    NodeId client{};
    Requested request;
    std::optional<Outcome> outcome;  // none: it is open
    Time asked{};
    Time answered{};
    bool may_be_void = false;  // a later one may have known it
    bool is_void = false;      // ... or has known it for sure
  };

  std::vector<Change> all;
  Map<NodeId, std::size_t> last;  // of each client, if it is a change
  Map<NodeId, Requested> asked;   // of each client
  Map<NodeId, Time> asked_at;
  Map<std::pair<NodeId, std::uint64_t>, Time> spread;  // when anybody heard of an update first
  // Who has heard that which origin has written what; of several such updates the latest `spread`.
  Map<std::pair<NodeId, NodeId>, Map<std::pair<std::string, Number>, Time>> heard;

  void observe(const Event& event) {
    if (const auto* const updates = properties::delivered<Updates>(event)) {
      for (const Update& one : updates->updates) {
        if (one.action != Action::remove) hear(event, one);
      }
    }
    if (const auto* const requested = output_of<Requested>(event)) {
      asked[event.node] = *requested;
      asked_at[event.node] = event.time;
      if (requested->action == Action::get) return;
      last[event.node] = all.size();
      all.push_back({.client = event.node, .request = *requested, .asked = event.time});
    }
    const auto* const answered = output_of<Answered>(event);
    if (answered == nullptr || asked[event.node].action == Action::get) return;
    Change& change = all[last[event.node]];
    change.outcome = answered->outcome;
    change.answered = event.time;
    for (Change& other : all) make_void(change, other);
  }

  void hear(const Event& event, const Update& one) {
    const Time first = spread.try_emplace({one.origin, one.number}, event.time).first->second;
    Time& latest = heard[{event.node, one.origin}][{one.key, one.value}];
    latest = std::max(latest, first);
  }
  // An update that was about before the change was asked for is another one with the same value.
  bool has_heard(NodeId replica, const Change& change) const {
    const Requested& one = change.request;
    const auto& written = value_at(heard, {replica, one.replica});
    const auto found = written.find({one.key, one.value});
    return found != written.end() && found->second >= change.asked;
  }

  static bool can_replace(const Requested& one, const Requested& other) {
    if (one.key != other.key) return false;
    if (one.action == Action::remove) {
      return other.action == Action::add && one.value == other.value;
    }
    return one.action == Action::put && other.action == Action::put && one.value != other.value;
  }
  void make_void(const Change& change, Change& other) const {
    const bool is_refused = change.outcome == Outcome::unavailable;
    if (is_refused || !can_replace(change.request, other.request)) return;
    const bool is_here = change.request.replica == other.request.replica;
    const bool is_known = is_here || has_heard(change.request.replica, other);
    if (is_known || change.outcome == Outcome::unknown) other.may_be_void = true;
    const bool are_done = change.outcome == Outcome::done && other.outcome == Outcome::done;
    if (are_done && is_here && other.answered <= change.asked) other.is_void = true;
  }

  // Whether somebody who must know of it can miss it all the same.
  bool can_be_missing(const Change& change) const {
    if (change.may_be_void) return true;
    return std::any_of(all.begin(), all.end(), [&](const Change& other) {
      return !other.outcome && can_replace(other.request, change.request);
    });
  }
  // Whether it was done, and nothing can have replaced or removed it since.
  bool stands(const Change& change) const {
    return change.outcome == Outcome::done && !can_be_missing(change);
  }
  // For a client that knows the value. Of several who wrote it, it surely knows only itself.
  bool must_be_there(NodeId client, const std::string& key, Number value) const {
    const bool is_ambiguous = is_written_again(key, value);
    return std::any_of(all.begin(), all.end(), [&](const Change& one) {
      return writes(one, key, value) && (!is_ambiguous || one.client == client) && stands(one);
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
  static constexpr std::array event_filter{EventKind::emit};
  using Place = std::pair<NodeId, std::string>;  // a client, and a key
  const Promise& promise;
  const Changes& changes;
  Map<Place, Set<Number>> knows;  // written by it, or read
  Map<Place, Set<Number>> gone;   // it knew them, and knows that they are void
  Map<Place, Number> counted;     // so much at least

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
    Set<Number>& known = knows[place];
    if (done.action == Action::increment) counted[place] += done.value;
    if (done.action == Action::put) gone[place].insert_all(std::exchange(known, {}));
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
      if (has(read.values, value)) continue;
      gone[place].insert(value);
      if (!changes.must_be_there(client, request.key, value)) continue;
      return fmt::format("{} reads {} at {} and does not find {}, which it knows to be there",
                         client, request.key, request.replica, value);
    }
    for (const Number value : read.values) {
      if (!gone[place].contains(value) || changes.is_written_again(request.key, value)) continue;
      return fmt::format("{} reads {} at {} and finds {} again, which it knows to be gone", client,
                         request.key, request.replica, value);
    }
    knows[place].insert(read.values.begin(), read.values.end());
    return std::nullopt;
  }
};

// --- CP-S11 ---

struct NobodyIsAnsweredTooSoon {
  static constexpr std::array event_filter{EventKind::send, EventKind::deliver};
  const Promise& promise;
  const Requests& requests;
  Map<std::pair<NodeId, NodeId>, std::uint64_t> highest;  // number, by replica and origin

  Reason observe(const Event& event) {
    if (const auto* const told = properties::delivered<Updates>(event)) {
      for (const Update& one : told->updates) {
        std::uint64_t& number = highest[{event.node, one.origin}];
        number = std::max(number, one.number);
      }
    }
    const Request* const request = promise.is(Mode::available) ? requests.done_by(event) : nullptr;
    if (request == nullptr) return std::nullopt;
    for (const Known& one : request->after) {
      const std::uint64_t heard = highest[{event.node, one.origin}];
      if (one.origin == event.node || one.updates <= heard) continue;
      return fmt::format(
          "{} answers request {} of {}, who has seen {} of {}'s updates, and has heard of only {}",
          event.node, request->call, event.peer, one.updates, one.origin, heard);
    }
    return std::nullopt;
  }
};

// --- CP-S4 and CP-S5 ---

// Reads when everybody could know everything: nothing has failed or changed for a while.
struct LateReads {
  const Promise& promise;
  const Changes& changes;
  const Stability& stability;
  Time changed{};

  void observe(const Event& event) {
    const auto* const request = message_of<Request>(event);
    const bool changes_something = request != nullptr && request->action != Action::get;
    if (changes_something) changed = event.time;
  }

  const Answered* ended_by(const Event& event) const {
    if (!promise.is(Mode::available)) return nullptr;
    const Answered* const read = read_by(event, changes);
    return read != nullptr && is_late(changes.asked_at.at(event.node)) ? read : nullptr;
  }
  bool is_late(Time time) const {
    return time > since() + all_know_within && stability.all_connected() &&
           stability.links_are_whole();
  }
  bool are_all_up() const { return stability.up().size() == stability.members().size(); }
  Time since() const { return std::max(changed, stability.since()); }
};

struct ReplicasBecomeEqual {
  static constexpr std::array event_filter{EventKind::emit};
  const LateReads& reads;
  Map<std::string, std::pair<std::vector<Number>, NodeId>> first;  // read where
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

// Changes that one at another replica has surely made void: that replica had shown them to a
// reader, or had had the time to hear of everything.
struct VoidElsewhere {
  using Places = Set<std::size_t>;  // in Changes::all
  const Changes& changes;
  const LateReads& reads;
  Map<NodeId, Places> known;       // by each replica, in this life
  Map<NodeId, Places> known_then;  // by that of each client, when it asked for its change
  Places all;

  void observe(const Event& event) {
    if (is_crash(event)) {
      known.erase(event.node);
      known_then.clear();
    }
    if (const auto* const reply = properties::sent<Reply>(event)) see_shown(event, *reply);
    const auto* const requested = output_of<Requested>(event);
    if (requested != nullptr && requested->action != Action::get) {
      if (reads.is_late(event.time) && reads.are_all_up()) tell_everybody(event.time);
      known_then[event.node] = known[requested->replica];
    }
    const auto* const answered = output_of<Answered>(event);
    if (answered == nullptr) return;
    for (const std::size_t place : std::exchange(known_then[event.node], {})) {
      const bool replaces =
          Changes::can_replace(changes.asked.at(event.node), changes.all[place].request);
      if (replaces && answered->outcome == Outcome::done) all.insert(place);
    }
  }

  void see_shown(const Event& event, const Reply& reply) {
    const Requested& request = value_at(changes.asked, event.peer);
    if (request.action != Action::get || request.call != reply.call) return;
    for (std::size_t place = 0; place < changes.all.size(); ++place) {
      const Number value = changes.all[place].request.value;
      const bool is_shown = has(reply.values, value) &&
                            Changes::writes(changes.all[place], request.key, value) &&
                            !changes.is_written_again(request.key, value);
      if (is_shown) known[event.node].insert(place);
    }
  }
  void tell_everybody(Time now) {
    for (std::size_t place = 0; place < changes.all.size(); ++place) {
      const Changes::Change& one = changes.all[place];
      if (one.outcome != Outcome::done || now - one.answered <= all_know_within) continue;
      for (const NodeId node : reads.stability.up()) known[node].insert(place);
    }
  }
};

struct NothingIsLost {
  static constexpr std::array event_filter{EventKind::emit};
  const LateReads& reads;
  const VoidElsewhere& void_elsewhere;

  Reason observe(const Event& event) {
    const Answered* const read = reads.ended_by(event);
    if (read == nullptr || !reads.are_all_up()) return std::nullopt;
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
      const bool is_lost =
          Changes::writes(one, request.key, value) && !has(values, value) && changes.stands(one);
      if (!is_lost) continue;
      return fmt::format("{} is done, nothing has replaced it, and {} does not have it",
                         request_text(one.request), request.replica);
    }
    for (const Number value : values) {
      if (can_be_there(request.key, value)) continue;
      return fmt::format("{} holds {} in {}: it was replaced or removed, or nobody has written it",
                         request.replica, value, request.key);
    }
    return std::nullopt;
  }

  // Whether anybody may have written this, and nothing has surely replaced or removed it since.
  bool can_be_there(const std::string& key, Number value) const {
    for (std::size_t place = 0; place < reads.changes.all.size(); ++place) {
      const Changes::Change& one = reads.changes.all[place];
      if (one.is_void || void_elsewhere.all.contains(place)) continue;
      if (Changes::writes(one, key, value) && one.outcome != Outcome::unavailable) return true;
    }
    return false;
  }
};

}  // namespace

std::vector<Property> merging_properties() {
  return {
      properties::always<ClientsNeverGoBack, properties::Searched::yes>(
          {"CP-S3", "Sessions",
           "A client of an available store finds what it has written and what it has read "
           "before, wherever it asks.",
           "Terry et al. 1994"}),
      properties::always<ReplicasBecomeEqual>(
          {"CP-S4", "Convergence",
           "When updates stop and the network is whole, all replicas of an available store give "
           "the same answers.",
           "Shapiro et al. 2011"}),
      properties::always<NothingIsLost>(
          {"CP-S5", "Nothing is lost",
           "What an available store has done is there in the end, unless a later change that "
           "knew it has replaced it; and what was replaced does not come back.",
           "Shapiro et al. 2011"}),
      properties::always<NobodyIsAnsweredTooSoon>(
          {"CP-S11", "No answer too soon",
           "A replica of an available store answers a request only when it has heard of every "
           "update that the client has seen.",
           "Terry et al. 1994"})};
}

}  // namespace dsys::cap
