#include "problems/transactions/harness/parts.hpp"

#include "common/properties/flaw.hpp"
#include "problems/transactions/environment/service.hpp"
#include "problems/transactions/node.hpp"
#include "problems/transactions/saga.hpp"
#include "problems/transactions/three_phase.hpp"
#include "problems/transactions/try_confirm_cancel.hpp"

#include <algorithm>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <variant>
#include <vector>

namespace dsys::transactions {
namespace {

NodeFactory coordinator_of(const BankConfig& config, const Rules& rules) {
  switch (config.protocol) {
    case CommitProtocol::two_phase:
      return factory_of<BankProtocol>(Coordinator{.config = config, .rules = &rules});
    case CommitProtocol::three_phase:
      return factory_of<BankProtocol>(ThreePhaseCoordinator{.config = config});
    case CommitProtocol::saga:
      return factory_of<BankProtocol>(Orchestrator{.config = config, .rules = &rules});
    case CommitProtocol::try_confirm_cancel:
      return factory_of<BankProtocol>(Reserver{.config = config});
  }
  return {};
}

NodeFactory server_of(NodeId self, const BankConfig& config, const Rules& rules) {
  if (self == config.coordinator) return coordinator_of(config, rules);
  if (config.protocol == CommitProtocol::two_phase) {
    return factory_of<BankProtocol>(Participant{.config = config, .rules = &rules});
  }
  if (config.protocol == CommitProtocol::three_phase) {
    return factory_of<BankProtocol>(ThreePhaseParticipant{.config = config, .rules = &rules});
  }
  return factory_of<BankProtocol>(Service{.config = config, .rules = &rules});
}

// Plays that protocol, whatever the scenario says.
Implementation by(CommitProtocol protocol) {
  return implementation<BankConfig>([protocol](NodeId self, const BankConfig& given) {
    BankConfig config = given;
    config.protocol = protocol;
    return server_of(self, config, reference_rules);
  });
}

// --- Swapped rules ---

constexpr Rules vote_count{.may_commit = [](std::size_t yes_votes, std::size_t participants) {
  return 2 * yes_votes > participants;
}};

constexpr Rules forget_early{.may_forget = [](std::size_t) { return true; }};

constexpr Rules late_prepare{.is_over = [](const Verdicts&, TransactionId) { return false; }};

constexpr Rules read_indoubt{
    .locks_after_restart = [](const std::map<TransactionId, Prepared>&) { return Locks{}; }};

constexpr Rules unilateral_abort{.outcome_among = [](const std::vector<Standing>& told) {
  return std::optional(reference_rules.outcome_among(told).value_or(Verdict::abort));
}};

constexpr Rules unilateral_commit{.outcome_among = [](const std::vector<Standing>& told) {
  return std::optional(reference_rules.outcome_among(told).value_or(Verdict::commit));
}};

// What the predicate says comes first, before what can be refused.
template <typename Predicate>
std::vector<Change> beginning_with(const std::vector<Change>& changes, Predicate predicate) {
  std::vector<Change> steps = reference_rules.steps_of(changes);
  std::stable_partition(steps.begin(), steps.end(), predicate);
  return steps;
}

constexpr Rules dirty_saga_read{.steps_of = [](const std::vector<Change>& changes) {
  return beginning_with(
      changes, [](const Change& step) { return step.amount > 0 && step.account != letters; });
}};

constexpr Rules pivot_wrong{.steps_of = [](const std::vector<Change>& changes) {
  return beginning_with(changes, [](const Change& step) { return step.account == letters; });
}};

constexpr Rules compensation_not_idempotent{
    .is_repeated = [](const Answers& answers, Action action) {
      return action != Action::compensate && answers.contains(action);
    }};

constexpr Rules compensate_before_action{.may_begin = [](const Answers&) { return true; }};

// --- Crooked contexts ---

// A note of the reference must not claim what a flaw has left out.
void reword(Effects& effects, std::string_view words, std::string_view instead) {
  for (Effect& effect : effects) {
    auto* const note = std::get_if<Note>(&effect);
    const std::size_t place = note == nullptr ? std::string::npos : note->text.find(words);
    if (place != std::string::npos) note->text.replace(place, words.size(), instead);
  }
}

template <typename Record>
void never_write(const Input& /*input*/, Effects& effects) {
  std::erase_if(effects, [](const Effect& effect) {
    const auto* const write = std::get_if<Write>(&effect);
    return write != nullptr && write->record->as<Record>() != nullptr;
  });
}

void promise_in_memory(const Input& input, Effects& effects) {
  never_write<Prepared>(input, effects);
  reword(effects, " and on its disk", "");
}

// What should come after the sync comes before it, for whoever sends such a message.
template <typename Message>
void sync_after(const Input& input, Effects& effects) {
  const bool tells = std::any_of(effects.begin(), effects.end(), [](const Effect& effect) {
    return properties::sent_message<Message>(effect) != nullptr;
  });
  if (!tells) return;
  properties::sync_last(input, effects);
  reword(effects, ": it is on its disk", "");
  reword(effects, " and on its disk", "");
}

void wait_for_ever(const Input& /*input*/, Effects& effects) {
  properties::drop_set<VoteTimeout>(effects);
}

// Knows after a restart where it was, and waits for the answer to what it has never asked.
void wait_after_restart(const Input& input, Effects& effects) {
  if (input.message != nullptr || input.timer != nullptr) return;
  properties::drop_sent<StepRequest>(effects);
  properties::drop_set<StepInterval>(effects);
  properties::drop_set<StepTimeout>(effects);
  reword(effects, ", and goes on with it", "");
}

// One after the other, behind a lock that nobody else has: what can go wrong?
void commit_each_at_once(const Input& /*input*/, Effects& effects) {
  Effects told;
  for (const Effect& effect : effects) {
    told.push_back(effect);
    const auto* const prepare = properties::sent_message<Prepare>(effect);
    if (prepare == nullptr) continue;
    const Decision decision{prepare->transaction, Verdict::commit};
    told.push_back(Send{std::get<Send>(effect).to, BankProtocol::Message(decision).shared()});
  }
  effects = std::move(told);
}

// --- Detours ---

// What the reference takes for its vote is the late execution of the transaction.
void execute_without_vote(Effects& effects) {
  properties::drop_sent<VoteReply>(effects);
  reword(effects, "votes yes on", "executes");
  reword(effects, "votes no on", "fails to execute");
}

// Says yes without looking, and executes the transaction when it is to be committed.
struct ExecutesAtCommit {
  std::map<TransactionId, Prepare> kept;

  bool on_receive(BankContext& context, NodeId from, BankProtocol::Message& message) {
    if (const auto* const prepare = message.as<Prepare>()) {
      kept[prepare->transaction] = *prepare;
      context.send(from, VoteReply{.transaction = prepare->transaction, .vote = Vote::yes});
      return false;
    }
    const auto* const decision = message.as<Decision>();
    const bool is_commit = decision != nullptr && decision->verdict == Verdict::commit;
    const auto found = is_commit ? kept.find(decision->transaction) : kept.end();
    if (found == kept.end()) return true;
    message = found->second;
    kept.erase(found);
    return true;
  }

  static void on_effects(Effects& effects) { execute_without_vote(effects); }
};

// Says yes without looking, and looks when all have been told that everybody has said yes.
struct LooksAfterPreCommit {
  std::map<TransactionId, Prepare> kept;

  bool on_receive(BankContext& context, NodeId from, BankProtocol::Message& message) {
    if (const auto* const prepare = message.as<Prepare>()) {
      kept[prepare->transaction] = *prepare;
      context.send(from, VoteReply{.transaction = prepare->transaction, .vote = Vote::yes});
      return false;
    }
    const auto* const told = message.as<PreCommit>();
    const auto found = told == nullptr ? kept.end() : kept.find(told->transaction);
    if (found != kept.end()) message = found->second;
    return true;
  }
  static void on_effects(Effects& effects) { execute_without_vote(effects); }
};

// Writes down what it was about to do when it has done the first of it.
struct WritesAfterwards {
  std::vector<SagaBegun> kept;

  static bool on_receive(BankContext&, NodeId, BankProtocol::Message&) { return true; }
  void on_effects(Effects& effects) {
    Effects changed;
    for (const Effect& effect : effects) {
      const auto* const write = std::get_if<Write>(&effect);
      const auto* const begun = write == nullptr ? nullptr : write->record->as<SagaBegun>();
      if (begun != nullptr) {
        kept.push_back(*begun);
        continue;
      }
      if (write != nullptr && write->record->as<StepTaken>() != nullptr) {
        for (const SagaBegun& one : std::exchange(kept, {})) {
          changed.push_back(Write{BankProtocol::Record(one).shared()});
        }
      }
      changed.push_back(effect);
    }
    effects = std::move(changed);
  }
};

// Asks three times, and then lets it be.
struct GivesUp {
  std::map<TransactionId, int> tries;  // to undo a step, since one was undone

  bool on_receive(BankContext&, NodeId, BankProtocol::Message& message) {
    if (const auto* const reply = message.as<StepReply>()) tries.erase(reply->transaction);
    return true;
  }
  void on_effects(Effects& effects) {
    constexpr int most = 3;
    const bool is_enough = std::any_of(effects.begin(), effects.end(), [&](const Effect& effect) {
      const auto* const request = properties::sent_message<StepRequest>(effect);
      return request != nullptr && request->action == Action::compensate &&
             ++tries[request->transaction] > most;
    });
    if (is_enough) effects = {Note{"gives up after 3 tries"}};
  }
};

// In the order in which an answer grows: votes, decisions, doubt, the disk, locks.
const std::vector<properties::FlawRow<Rules>> flaw_rows{
    {.id = "tx.lock-only",
     .story =
         "\"One lock around all updates is enough\": it keeps others out, but each participant is "
         "told to commit at once, whatever the others will say.",
     .exposures = {{"TX-S1", "one-no", 1}, {"TX-S3", "one-no", 1}},
     .mutator = commit_each_at_once},
    {.id = "tx.execute-at-commit",
     .story =
         "A participant says yes without looking, and executes the transaction when it is told "
         "to commit: then it may fail.",
     .exposures = {{"TX-S1", "one-no", 1}, {"TX-S5", "one-no", 1}},
     .interceptor = with_interceptor<BankProtocol, ExecutesAtCommit>},
    {.id = "tx.vote-count",
     .story = "The coordinator commits when a majority has voted yes.",
     .exposures = {{"TX-S1", "one-no", 1}, {"TX-S3", "one-no", 1}},
     .exploration = "one-lacks-money",
     .rules = &vote_count},
    {.id = "tx.unilateral-abort",
     .story = "A participant that has voted yes and hears nothing aborts.",
     .exposures = {{"TX-S1", "lost-decision", 1}, {"TX-S6", "lost-decision", 1}},
     .exploration = "one-transfer",
     .rules = &unilateral_abort},
    {.id = "tx.unilateral-commit",
     .story = "A participant that has voted yes and hears nothing commits.",
     .exposures = {{"TX-S1", "one-no", 1}, {"TX-S6", "one-no", 1}},
     .exploration = "one-lacks-money",
     .rules = &unilateral_commit},
    {.id = "tx.forget-early",
     .story = "The coordinator forgets a commit when the first participant has acknowledged it: "
              "whoever asks later is told to abort.",
     .exposures = {{"TX-S1", "lost-decision", 1}, {"TX-S2", "lost-decision", 1}},
     .exploration = "one-transfer",
     .rules = &forget_early},
    {.id = "tx.late-prepare",
     .story = "A PREPARE that comes after the abort opens the transaction again.",
     .exposures = {{"TX-S2", "late-prepare", 1}, {"TX-S15", "late-prepare", 1}},
     .exploration = "one-transfer",
     .rules = &late_prepare},
    {.id = "tx.no-prepare-log",
     .story = "A participant votes yes and writes nothing down: after a restart it knows of no "
              "promise.",
     .exposures = {{"TX-S5", "lost-promise", 1}, {"TX-L1", "lost-promise", 1}},
     .mutator = promise_in_memory},
    {.id = "tx.send-before-log",
     .story = "The coordinator tells the participants to commit, and writes it down afterwards.",
     .exposures = {{"TX-S1", "first-word", 1},
                   {"TX-S2", "first-word", 1},
                   {"TX-S7", "first-word", 1}},
     .exploration = "lost-power",
     .mutator = sync_after<Decision>},
    {.id = "tx.ack-before-fsync",
     .story = "A participant acknowledges a commit, and writes it down afterwards: by then the "
              "coordinator has forgotten it.",
     .exposures = {{"TX-S1", "last-word", 1}, {"TX-S10", "last-word", 1}},
     .exploration = "lost-power",
     .mutator = sync_after<Acknowledgement>},
    {.id = "tx.same-numbers",
     .story =
         "After a restart the coordinator counts its transactions from the beginning: old messages "
         "are taken for new ones.",
     .exposures = {{"TX-S2", "old-request", 1}, {"TX-S13", "old-request", 1}},
     .mutator = never_write<NewSeries>},
    {.id = "tx.read-indoubt",
     .story = "After a restart a participant knows what it has promised, and has lost its locks.",
     .exposures = {{"TX-S8", "second-buyer", 1}},
     .rules = &read_indoubt},
    {.id = "tx.deadlock",
     .story = "The coordinator has no time limit for votes: if each of two transactions waits for "
              "a lock of the other, it waits for ever.",
     .exposures = {{"TX-L1", "deadlock", 1}},
     .mutator = wait_for_ever},
    {.id = "tx.saga-log-after",
     .story =
         "The orchestrator of a saga asks for a step, and writes the saga down when it is made.",
     .exposures = {{"SG-S1", "first-step", 1}, {"SG-S4", "first-step", 1}},
     .interceptor = with_interceptor<BankProtocol, WritesAfterwards>},
    {.id = "tx.dual-write",
     .story =
         "The orchestrator writes that a step is made, and then asks for the next one: after a "
         "crash in between nobody does.",
     .exposures = {{"TX-L1", "booking", 1}},
     .mutator = wait_after_restart},
    {.id = "tx.pivot-wrong",
     .story = "What cannot be undone comes before what can still fail: the tickets are in the post "
              "when the money is missing.",
     .exposures = {{"SG-S1", "booking", 1}, {"TX-L1", "booking", 1}, {"SG-S6", "booking", 1}},
     .rules = &pivot_wrong},
    {.id = "tx.dirty-saga-read",
     .story =
         "A saga pays in before it knows that it can pay: others spend what is then taken back.",
     .exposures = {{"SG-S5", "spent", 1}, {"SG-S6", "spent", 1}},
     .exploration = "two-sagas",
     .rules = &dirty_saga_read},
    {.id = "tx.give-up-compensation",
     .story =
         "A step is to be undone, nobody answers, and after three tries the orchestrator gives up.",
     .exposures = {{"SG-S1", "lost-refund", 1},
                   {"TX-L1", "lost-refund", 1},
                   {"SG-L1", "lost-refund", 1}},
     .interceptor = with_interceptor<BankProtocol, GivesUp>},
    {.id = "tx.compensation-not-idempotent",
     .story = "A service undoes a step each time that it is asked to.",
     .exposures = {{"SG-S2", "lost-refund", 1}},
     .part = "a service",
     .rules = &compensation_not_idempotent},
    {.id = "tx.compensate-before-action",
     .story =
         "A service is told to undo what it has never made, and forgets that: then the request "
         "comes.",
     .exposures = {{"SG-S3", "late-step", 1}},
     .part = "a service",
     .rules = &compensate_before_action}};

// --- Three-phase commit, where two-phase commit does what is asked ---

std::vector<Flaw> three_phase_flaws() {
  const Implementation three_phase = by(CommitProtocol::three_phase);
  return {{.id = "tx.3pc-partition",
           .story = "Three-phase commit takes silence for a crash, and this network splits: "
                    "each side decides for itself.",
           .exposures = {{"TX-S1", "split", 1}, {"TX-S2", "split", 1}},
           .exploration = "one-transfer",
           .replaced = 1,
           .implementation = three_phase},
          {.id = "tx.3pc-veto-late",
           .story = "\"In three-phase commit the real work comes later\": who has said \"ready\" "
                    "may still fail when the others commit.",
           .exposures = {{"TX-S1", "one-no", 1}},
           .exploration = {},
           .replaced = 1,
           .implementation = properties::with_wrappers(
               three_phase, 'n', nullptr, with_interceptor<BankProtocol, LooksAfterPreCommit>)}};
}

}  // namespace

Implementation reference() {
  return properties::implementation_of(server_of, reference_rules);
}

std::vector<problem::Alternative> alternatives() {
  const std::vector<std::string_view> atomic{"TX-S1",  "TX-S3",  "TX-S8", "TX-S9", "TX-S12",
                                             "TX-S13", "TX-S14", "TX-L1", "TX-W1", "TX-W2"};
  const std::vector<std::string_view> in_the_end{"SG-S1",  "SG-S2", "SG-S3", "SG-S5", "TX-S12",
                                                 "TX-S13", "TX-L1", "TX-W1", "TX-W2"};
  return {{.name = "2pc",
           .title = "two-phase commit",
           .scenario = "tour",
           .promises = atomic,
           .nodes = reference()},
          {.name = "3pc",
           .title = "three-phase commit",
           .scenario = "blocking",
           .promises = atomic,
           .nodes = by(CommitProtocol::three_phase)},
          {.name = "saga",
           .title = "a saga",
           .scenario = "booking",
           .promises = in_the_end,
           .nodes = by(CommitProtocol::saga)},
          {.name = "tcc",
           .title = "try-confirm-cancel",
           .scenario = "booking",
           .promises = in_the_end,
           .nodes = by(CommitProtocol::try_confirm_cancel)}};
}

std::vector<Flaw> flaws() {
  std::vector<Flaw> all = properties::flaws_of(flaw_rows, server_of, reference_rules);
  for (Flaw& one : three_phase_flaws()) all.push_back(std::move(one));
  return all;
}

}  // namespace dsys::transactions
