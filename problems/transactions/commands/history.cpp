// `dsys transactions history`: what clients saw, as `dsys history check` reads it.
//
// An account is a register. Each transfer moves another power of two, so that a balance tells which
// transfers are in it, and no two of them leave the same one.
#include "common/core/error.hpp"
#include "common/core/numbers.hpp"
#include "common/formats/json.hpp"
#include "common/terminal/terminal.hpp"
#include "problems/transactions/commands/commands.hpp"
#include "problems/transactions/harness/participants.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace dsys::transactions {
namespace {

constexpr Amount opening_balance = Amount{1} << 50;
constexpr unsigned servers_asked = 4;
constexpr unsigned clients_asking = 3;
constexpr Duration run_length = 9s;
constexpr unsigned transfers_each = 12;  // and a read of all accounts after every second

std::vector<Transfer> transfers_of(unsigned client) {
  const std::vector<NodeId> all = participants_among(servers_asked);
  Transfer read;
  for (const NodeId one : all) read.changes.push_back({one, "a1", 0});
  std::vector<Transfer> wanted;
  for (unsigned i = 0; i < transfers_each; ++i) {
    const std::size_t from = (i + client) % all.size();
    const std::size_t to = (from + 1 + i % 2) % all.size();
    wanted.push_back(move(Amount{1} << (i * clients_asking + client), all[from], all[to]));
    if (i % 2 == 1) wanted.push_back(read);
  }
  return wanted;
}

Topology rich_bank(const Implementation& implementation, unsigned /*nodes*/) {
  ScenarioConfig setup{.config = {.opening_balance = opening_balance}};
  for (unsigned i = 0; i < clients_asking; ++i) {
    setup.clients.push_back(
        {.transfers = transfers_of(i), .first_after = 20ms + i * 3ms, .pause_between = 5ms});
  }
  return topology_of(implementation, servers_asked, setup);
}

// Two records an operation. What a transfer has written is known with its answer, and then told in
// the record of its beginning, too.
class Recorder final : public Observer {
 public:
  Recorder() {
    Operations opening;
    for (const NodeId one : participants_among(servers_asked))
      opening.push_back({"w", one, opening_balance});
    records_.push_back({0, "invoke", opening});
    records_.push_back({0, "ok", opening});
  }

  void observe(const Event& event) override {
    const std::uint32_t process = node_number(event.node);
    if (const auto* const requested = output_of<Requested>(event)) {
      begun_[process] = records_.size();
      Operations reads;
      for (const Change& one : requested->changes) reads.push_back({"r", one.participant, {}});
      records_.push_back({process, "invoke", reads});
      changes_[process] = requested->changes;
    }
    const auto* const answered = output_of<Answered>(event);
    if (answered == nullptr) return;
    Record& begun = records_.at(begun_.extract(process).mapped());
    if (answered->verdict == Verdict::abort) {
      const Operations same = begun.operations;
      return records_.push_back({process, "fail", same});
    }
    Operations done;
    for (const Change& change : changes_[process]) {
      const Amount after = balance_of(change, answered->balances);
      done.push_back({"r", change.participant, after - change.amount});
      if (change.amount != 0) done.push_back({"w", change.participant, after});
    }
    begun.operations = done;
    for (Operation& one : begun.operations) {
      if (one.name == "r") one.amount.reset();
    }
    records_.push_back({process, "ok", done});
  }

  // Throws UsageError if a client has no answer: nobody can tell then what it has written.
  void print(terminal::Terminal& terminal) const {
    if (!begun_.empty()) {
      throw UsageError(fmt::format(
          "--fault: c{} has no answer when the run ends, after {}; bring the servers back earlier",
          begun_.begin()->first, to_string(run_length)));
    }
    for (const Record& one : records_) {
      Json values = Json::array();
      for (const Operation& operation : one.operations) {
        const std::string account = "a1 of " + to_string(operation.participant);
        values.push_back(Json::array({operation.name, account, operation.amount}));
      }
      const Json record = {
          {"process", one.process}, {"type", one.type}, {"f", "txn"}, {"value", values}};
      terminal.line(record.dump());
    }
  }

 private:
  struct Operation {
    std::string_view name;
    NodeId participant{};
    std::optional<Amount> amount;
  };
  using Operations = std::vector<Operation>;
  struct Record {
    std::uint32_t process = 0;
    std::string_view type;
    Operations operations;
  };

  static Amount balance_of(const Change& change, const std::vector<Balance>& balances) {
    const auto found = std::find_if(balances.begin(), balances.end(), [&](const Balance& one) {
      return one.participant == change.participant && one.account == change.account;
    });
    return found == balances.end() ? 0 : found->amount;
  }

  std::vector<Record> records_;
  std::map<std::uint32_t, std::size_t> begun_;  // by process: where its operation begins
  std::map<std::uint32_t, std::vector<Change>> changes_;
};

void write_history(const problem::CustomValues& values, bool /*json*/,
                   terminal::Terminal& terminal) {
  const std::string protocol = problem::last_value(values, "protocol", "2pc");
  (void)problem::alternative_named(problem(), protocol);
  const simulator::Scenario scenario{.id = "",
                                     .name = "history",
                                     .title = "",
                                     .look_for = "",
                                     .nodes = servers_asked,
                                     .length = run_length,
                                     .topology = rich_bank};
  Recorder recorder;
  problem().run(
      scenario, problem::implementation_of(problem(), protocol), {},
      {.seed = parse_integer("--seed", problem::last_value(values, "seed", "1"), 0, UINT32_MAX),
       .faults = problem::all_values(values, "fault")},
      {&recorder});
  recorder.print(terminal);
}

}  // namespace

problem::CustomSubcommand history_verb() {
  return {.name = "history",
          .summary = "what clients saw, for `dsys history check --model rw-register`",
          .options =
              {{.flag = "--protocol", .value = "NAME", .help = "2pc, 3pc, saga or tcc; else 2pc"},
               {.flag = "--seed", .value = "S", .help = "the number that all chance comes from"},
               {.flag = "--fault",
                .value = "FAULT",
                .help = "with its moment, such as \"300ms crash n1\" (repeatable)",
                .repeatable = true}},
          .show = write_history};
}

}  // namespace dsys::transactions
