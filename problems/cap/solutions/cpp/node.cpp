// A replica of the store. Consistent: a register for each key, held by a majority (Attiya, Bar-Noy
// and Dolev, 1995). Available: updates are pushed to all others at once, and what got lost is asked
// for at one of them after the other.
//
// Invariants: a copy is only replaced by a newer one; what a message tells of this replica is on its
// disk; of each origin the first so many updates are known, without gaps.
#include "messages.hpp"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <iterator>
#include <map>
#include <set>
#include <string>
#include <tuple>
#include <variant>
#include <vector>

using Name = std::string;
using dsys::Context;

// A request in its first round, or in its second.
struct Round {
  Request request;
  bool is_second = false;
  std::set<Name> heard;
  bool are_equal = true;  // all copies that were heard of
  Copy latest;
};
DSYS_VALUE(Round, request, is_second, heard, are_equal, latest)

struct Replica {
  using Message = std::variant<Request, Query, QueryReply, Store, StoreReply, Digest, Updates>;
  using Timer = std::variant<RequestTimeout, GossipInterval>;
  using Record = std::variant<Stored, Accepted>;

  StoreConfig config;
  Name self;

  // --- On disk ---
  std::map<std::string, Copy> copies;
  std::map<Name, std::vector<Update>> log;  // by origin

  // --- In memory ---
  std::map<Name, std::uint64_t> calls;  // the last one of each client
  std::map<Name, Round> rounds;         // of each client
  std::map<Name, Request> waiting;      // of clients that have seen more elsewhere
  std::uint64_t turn = 0;               // whom to ask next

  void on_start(Context& context, const std::vector<Record>& disk);
  void on_message(Context& context, const Name& from, const Message& message) {
    std::visit([&](const auto& one) { handle(context, from, one); }, message);
  }
  void on_timer(Context& context, const Timer& timer) {
    std::visit([&](const auto& one) { expire(context, one); }, timer);
  }
  void recover(const Stored& record) { copies[record.key] = record.copy; }
  void recover(const Accepted& record) { log[record.update.origin].push_back(record.update); }

  void handle(Context& context, const Name& from, const Request& message);

  // --- A consistent store ---
  void handle(Context& context, const Name& from, const Query& message);
  void handle(Context& context, const Name& from, const QueryReply& message);
  void handle(Context& context, const Name& from, const Store& message);
  void handle(Context& context, const Name& from, const StoreReply& message);
  void expire(Context& context, const RequestTimeout& timer);
  void end(Context& context, const Name& client, Outcome outcome);
  bool has_majority(const Round& round) const {
    return 2 * round.heard.size() > config.replicas.size();
  }
  template <typename Question>
  void ask_all(Context& context, const Question& question);
  template <typename Answer>
  void tell(Context& context, const Name& to, const Answer& answer);
  Round* round_of(const Name& client, std::uint64_t call, bool is_second);

  // --- An available store ---
  void handle(Context& context, const Name& from, const Digest& message);
  void handle(Context& context, const Name& from, const Updates& message);
  void expire(Context& context, const GossipInterval& timer);
  void serve(Context& context);
  Update accept(Context& context, const Request& request);
  std::vector<Known> seen() const;
  std::vector<std::int64_t> values_of(const std::string& key) const;
};
DSYS_VALUE(Replica, config, self, copies, log, calls, rounds, waiting, turn)

std::uint64_t count_in(const std::vector<Known>& clock, const Name& origin) {
  for (const Known& one : clock) {
    if (one.origin == origin) return one.updates;
  }
  return 0;
}

bool is_older(const Stamp& left, const Stamp& right) {
  const auto rank = [](const Stamp& one) {
    return std::make_tuple(one.counter, one.client.size(), one.client, one.call);
  };
  return rank(left) < rank(right);
}

void Replica::on_start(Context& context, const std::vector<Record>& disk) {
  config = context.config<StoreConfig>();
  self = context.self();
  for (const Record& record : disk) {
    std::visit([this](const auto& one) { recover(one); }, record);
  }
  if (!disk.empty()) context.sync();
  if (config.mode == Mode::available) {
    context.set_timer(GossipInterval{}, config.gossip_interval);
  }
}

void Replica::handle(Context& context, const Name& from, const Request& message) {
  if (message.call <= calls[from]) return;
  calls[from] = message.call;
  if (config.mode == Mode::available) {
    waiting[from] = message;
    return serve(context);
  }
  rounds[from] = Round{};
  rounds[from].request = message;
  context.set_timer(RequestTimeout{from}, config.answer_within);
  ask_all(context, Query{from, message.call, message.key});
}

// --- A consistent store ---

template <typename Question>
void Replica::ask_all(Context& context, const Question& question) {
  bool is_one_of_them = false;
  for (const Name& replica : config.replicas) {
    if (replica == self) {
      is_one_of_them = true;
    } else {
      context.send(replica, question);
    }
  }
  if (is_one_of_them) handle(context, self, question);
}

template <typename Answer>
void Replica::tell(Context& context, const Name& to, const Answer& answer) {
  if (to == self) return handle(context, self, answer);
  context.send(to, answer);
}

Round* Replica::round_of(const Name& client, std::uint64_t call, bool is_second) {
  const auto found = rounds.find(client);
  if (found == rounds.end() || found->second.request.call != call) return nullptr;
  return found->second.is_second == is_second ? &found->second : nullptr;
}

void Replica::handle(Context& context, const Name& from, const Query& message) {
  tell(context, from, QueryReply{message.client, message.call, copies[message.key]});
}

void Replica::handle(Context& context, const Name& from, const QueryReply& message) {
  Round* const round = round_of(message.client, message.call, false);
  if (round == nullptr) return;
  const bool is_first = round->heard.empty();
  round->heard.insert(from);
  const Stamp& latest = round->latest.stamp;
  const Stamp& other = message.copy.stamp;
  if (!is_first && (is_older(other, latest) || is_older(latest, other))) round->are_equal = false;
  if (is_older(round->latest.stamp, message.copy.stamp)) round->latest = message.copy;
  if (!has_majority(*round)) return;
  if (round->request.action == Action::get) {
    if (round->are_equal) return end(context, message.client, Outcome::done);
  } else {
    const std::uint64_t counter = round->latest.stamp.counter + 1;
    round->latest = Copy{Stamp{counter, message.client, message.call}, round->request.value};
  }
  round->is_second = true;
  round->heard.clear();
  const Copy copy = round->latest;
  ask_all(context, Store{message.client, message.call, round->request.key, copy});
}

void Replica::handle(Context& context, const Name& from, const Store& message) {
  Copy& copy = copies[message.key];
  if (is_older(copy.stamp, message.copy.stamp)) {
    copy = message.copy;
    context.write(Stored{message.key, copy});
    context.sync();
  }
  tell(context, from, StoreReply{message.client, message.call});
}

void Replica::handle(Context& context, const Name& from, const StoreReply& message) {
  Round* const round = round_of(message.client, message.call, true);
  if (round == nullptr) return;
  round->heard.insert(from);
  if (has_majority(*round)) end(context, message.client, Outcome::done);
}

void Replica::expire(Context& context, const RequestTimeout& timer) {
  const Round& round = rounds.at(timer.client);
  const bool may_be_done = round.is_second && round.request.action != Action::get;
  end(context, timer.client, may_be_done ? Outcome::unknown : Outcome::unavailable);
}

void Replica::end(Context& context, const Name& client, Outcome outcome) {
  const Round round = rounds.at(client);
  rounds.erase(client);
  context.cancel_timer(RequestTimeout{client});
  Reply reply;
  reply.call = round.request.call;
  reply.outcome = outcome;
  const bool has_value = round.request.action == Action::get && round.latest.stamp.counter > 0;
  if (outcome == Outcome::done && has_value) reply.values = {round.latest.value};
  context.send(client, reply);
}

// --- An available store ---

std::vector<Known> Replica::seen() const {
  std::vector<Known> clock;
  for (const auto& [origin, updates] : log) {
    if (!updates.empty()) clock.push_back(Known{origin, updates.size()});
  }
  return clock;
}

void Replica::serve(Context& context) {
  const auto patient = waiting;
  for (const auto& [client, request] : patient) {
    const auto known = seen();
    const bool knows_all =
        std::all_of(request.after.begin(), request.after.end(),
                    [&](const Known& one) { return count_in(known, one.origin) >= one.updates; });
    if (!knows_all) continue;
    waiting.erase(client);
    Reply reply;
    reply.call = request.call;
    reply.outcome = Outcome::done;
    Updates told;
    if (request.action == Action::get) {
      reply.values = values_of(request.key);
    } else {
      told.updates = {accept(context, request)};
    }
    reply.seen = seen();
    context.send(client, reply);
    if (told.updates.empty()) continue;
    for (const Name& replica : config.replicas) {
      if (replica != self) context.send(replica, told);
    }
  }
}

Update Replica::accept(Context& context, const Request& request) {
  Update update;
  update.origin = self;
  update.number = log[self].size() + 1;
  update.action = request.action;
  update.key = request.key;
  update.value = request.value;
  update.seen = seen();
  update.date = context.wall_clock();
  log[self].push_back(update);
  context.write(Accepted{update});
  context.sync();
  return update;
}

std::vector<std::int64_t> Replica::values_of(const std::string& key) const {
  std::vector<Update> all;
  for (const auto& [origin, updates] : log) {
    std::copy_if(updates.begin(), updates.end(), std::back_inserter(all),
                 [&](const Update& one) { return one.key == key; });
  }
  std::vector<std::int64_t> values;
  std::int64_t count = 0;
  bool is_count = false;
  for (const Update& one : all) {
    if (one.action == Action::increment) {
      is_count = true;
      count += one.value;
    }
    const bool is_void = std::any_of(all.begin(), all.end(), [&](const Update& other) {
      const bool knew_it = count_in(other.seen, one.origin) >= one.number;
      return knew_it && (other.action == Action::put ||
                         (other.action == Action::remove && other.value == one.value));
    });
    if ((one.action == Action::put || one.action == Action::add) && !is_void) {
      values.push_back(one.value);
    }
  }
  return is_count ? std::vector<std::int64_t>{count} : values;
}

void Replica::expire(Context& context, const GossipInterval& /*timer*/) {
  context.set_timer(GossipInterval{}, config.gossip_interval);
  if (config.replicas.size() < 2) return;
  Name next = self;
  while (next == self) next = config.replicas[turn++ % config.replicas.size()];
  context.send(next, Digest{seen()});
}

void Replica::handle(Context& context, const Name& from, const Digest& message) {
  Updates lacking;
  for (const auto& [origin, updates] : log) {
    for (std::size_t i = count_in(message.seen, origin); i < updates.size(); ++i) {
      lacking.updates.push_back(updates[i]);
    }
  }
  if (!lacking.updates.empty()) context.send(from, lacking);
}

void Replica::handle(Context& context, const Name& /*from*/, const Updates& message) {
  bool has_news = false;
  for (const Update& one : message.updates) {
    if (one.number != log[one.origin].size() + 1) continue;
    log[one.origin].push_back(one);
    context.write(Accepted{one});
    has_news = true;
  }
  if (!has_news) return;
  context.sync();
  serve(context);
}

int main() {
  return dsys::run<Replica>();
}
