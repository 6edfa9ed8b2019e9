// `dsys transactions compare`: the same transfers under the same faults, by each protocol, side by
// side. Everything is counted from what happens in the runs.
#include "common/core/error.hpp"
#include "common/core/numbers.hpp"
#include "common/formats/json.hpp"
#include "common/terminal/terminal.hpp"
#include "problems/transactions/commands/bill.hpp"
#include "problems/transactions/commands/commands.hpp"
#include "problems/transactions/harness/participants.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace dsys::transactions {
namespace {

using problem::CustomValues;
using problem::last_value;
using terminal::Terminal;

constexpr Duration message_delay = 1ms;
constexpr Duration sync_delay = 2ms;

struct Question {
  std::uint64_t seed = 1;
  unsigned participants = 3;
  Transfer transfer;
};

// --- What happens ---

struct Situation {
  std::string_view title;
  std::vector<std::string> script{};
  bool is_crowd = false;  // three clients with random transfers, not one with one
  Duration disk = sync_delay;
};

std::vector<Situation> situations(const Question& question) {
  const std::string asked = "when c1 sends TransferRequest say The transfer is asked for";
  std::string others;
  for (unsigned i = 3; i <= question.participants + 1; ++i) {
    others += fmt::format("{}n{}", others.empty() ? "" : ",", i);
  }
  return {
      {.title = "Nothing fails"},
      {.title = "The coordinator is gone for 3 s, as soon as all have answered it",
       .script = {asked, "after 4.5ms crash n1", "after 3s restart n1"}},
      {.title = "Then the network splits for 3 s: the coordinator still reaches one participant",
       .script = {asked, fmt::format("after 7.5ms split n1,n2|{}", others), "after 3s heal"}},
      {.title = "Three clients; servers crash, lose power and pause now and then",
       .script = {"random 10 crash,power-loss,pause until 3s"},
       .is_crowd = true},
      {.title = "One transfer again: the coordinator only pauses for 3 s, when all have answered",
       .script = {asked, "after 4.5ms pause n1", "after 3s resume n1"}}};
}

simulator::MakeTopology cast_for(const Situation& situation, const Question& question) {
  Client client{.random_transfers = 25, .accounts = 1, .pause_between = 30ms};
  if (!situation.is_crowd) client.transfers = {question.transfer};
  const ScenarioConfig setup{.clients = std::vector<Client>(situation.is_crowd ? 3 : 1, client)};
  return [setup](const Implementation& implementation, unsigned nodes) {
    return topology_of(implementation, nodes, setup);
  };
}

// --- By each protocol ---

// A broken property as a cell of the table, and as a sentence below it.
struct Harm {
  std::string_view property;
  std::string_view cell;
  std::string_view sentence;
};

constexpr std::array<Harm, 4> harms{
    {{"TX-S1", "two ends", "committed on one side and aborted on the other"},
     {"TX-S12", "misleads", "told the client one thing, and the participants did the other"},
     {"SG-S1", "half made", "left some steps made and others not"},
     {"SG-S5", "overdraft", "let an account fall below 0"}}};

struct Column {
  std::string_view protocol;
  std::string_view title;
  Bill bill;
  std::vector<Harm> violated;
};

std::vector<Column> played(const Situation& situation, const Question& question) {
  const unsigned servers = question.participants + 1;
  const simulator::Scenario scenario{.id = "",
                                     .name = "compare",
                                     .title = situation.title,
                                     .look_for = "",
                                     .nodes = servers,
                                     .length = 9s,
                                     .link = {.delay = simulator::Delay::fixed(message_delay)},
                                     .sync_delay = situation.disk,
                                     .topology = cast_for(situation, question)};
  const auto judged = problem::properties_named(
      problem().properties,
      {harms[0].property, harms[1].property, harms[2].property, harms[3].property});
  std::vector<Column> columns(problem().alternatives.size());
  for (std::size_t i = 0; i < columns.size(); ++i) {
    const problem::Alternative& one = problem().alternatives[i];
    columns[i].protocol = one.name;
    columns[i].title = one.title;
    const properties::RunResult result =
        problem().run(scenario, one.nodes, judged,
                      {.seed = question.seed, .script = situation.script}, {&columns[i].bill});
    for (const properties::Verdict& verdict : result.verdicts) {
      if (!verdict.is_broken()) continue;
      columns[i].violated.push_back(*std::ranges::find(harms, verdict.text.id, &Harm::property));
    }
  }
  return columns;
}

// --- A table ---

template <typename Text>
void print_row(std::string_view name, const std::vector<Column>& columns, Text text,
               Terminal& terminal) {
  std::string line = fmt::format("  {:<37}", name);
  for (const Column& one : columns) line += fmt::format("{:>10}", text(one));
  terminal.line(line);
}

std::string time_text(Duration duration) {
  const double milliseconds = static_cast<double>(duration / 1us) / 1000;
  return duration >= 1s ? fmt::format("{:.1f} s", milliseconds / 1000)
                        : fmt::format("{:.0f} ms", milliseconds);
}

std::string_view harm_text(const Column& one) {
  return one.violated.empty() ? "nothing" : one.violated.front().cell;
}

void print_harms(const std::vector<Column>& columns, Terminal& terminal) {
  print_row("what goes wrong", columns, harm_text, terminal);
  for (const Column& one : columns) {
    for (const Harm& harm : one.violated) {
      terminal.labeled(fmt::format("  {}: ", terminal.styled(terminal::Style::bad, harm.cell)),
                       fmt::format("{} {}.", one.title, harm.sentence));
    }
  }
}

std::string answer_text(const Column& one) {
  if (one.bill.committed + one.bill.aborted == 0) return "nothing";
  return one.bill.committed > 0 ? "done" : "aborted";
}

// Messages that follow on each other, there and back: with disks that take no time, the wait tells.
void print_round_trips(const Situation& situation, const Question& question, Terminal& terminal) {
  Situation quick = situation;
  quick.disk = 0ms;
  print_row(
      "round trips before the answer", played(quick, question),
      [](const Column& one) { return one.bill.longest_wait / (2 * message_delay) - 1; }, terminal);
}

void print_situation(const Situation& situation, const Question& question, Terminal& terminal) {
  const std::vector<Column> columns = played(situation, question);
  const bool is_plain = situation.script.empty();
  const auto row = [&](std::string_view name, auto text) {
    print_row(name, columns, text, terminal);
  };
  terminal.line(terminal.styled(terminal::Style::strong, situation.title));
  row("", [](const Column& one) { return one.protocol; });
  if (situation.is_crowd) {
    row("transfers and reads made", [](const Column& one) { return one.bill.committed; });
    row("aborted", [](const Column& one) { return one.bill.aborted; });
    row("reads that saw half a transfer", [](const Column& one) { return one.bill.broken_reads; });
  } else {
    if (is_plain) {
      row("messages between servers", [](const Column& one) { return one.bill.messages; });
      row("forced writes", [](const Column& one) { return one.bill.forced_writes; });
      print_round_trips(situation, question, terminal);
    } else {
      row("the client is told", answer_text);
    }
    row(is_plain ? "time to the answer" : "after",
        [](const Column& one) { return time_text(one.bill.longest_wait); });
    row("a participant is in doubt for",
        [](const Column& one) { return time_text(one.bill.longest_hold); });
  }
  if (!is_plain) print_harms(columns, terminal);
  terminal.line();
}

Json situation_json(const Situation& situation, const Question& question) {
  Json protocols = Json::object();
  for (const Column& one : played(situation, question)) {
    Json violated = Json::array();
    for (const Harm& harm : one.violated) violated.push_back(harm.property);
    protocols[one.protocol] = {{"committed", one.bill.committed},
                               {"aborted", one.bill.aborted},
                               {"broken_reads", one.bill.broken_reads},
                               {"messages", one.bill.messages},
                               {"forced_writes", one.bill.forced_writes},
                               {"longest_wait_ns", one.bill.longest_wait.count()},
                               {"longest_hold_ns", one.bill.longest_hold.count()},
                               {"violated", violated}};
  }
  return {{"title", situation.title}, {"protocols", protocols}};
}

// --- The question ---

// n2 pays each of the others 10; or what --transfer says.
Transfer transfer_of(const std::string& word, unsigned participants) {
  Transfer transfer;
  if (word.empty()) {
    transfer.changes.push_back(
        {node_id('n', 2), "a1", -10 * static_cast<Amount>(participants - 1)});
    for (unsigned i = 2; i <= participants; ++i) {
      transfer.changes.push_back({node_id('n', i + 1), "a1", 10});
    }
    return transfer;
  }
  const std::size_t first = word.find(':');
  const std::size_t second = first == std::string::npos ? first : word.find(':', first + 1);
  const auto refuse = [&](std::string_view why) {
    throw UsageError(fmt::format("--transfer {}: {}", in_quotes(word), why));
  };
  if (second == std::string::npos) refuse("must be AMOUNT:FROM:TO, such as 10:n2:n3");
  const auto amount =
      static_cast<Amount>(parse_integer("--transfer", word.substr(0, first), 1, 1'000'000));
  const auto named = [&](const std::string& name) {
    for (unsigned i = 2; i <= participants + 1; ++i) {
      if (to_string(node_id('n', i)) == name) return node_id('n', i);
    }
    refuse(fmt::format("{} holds no account; n2 to n{} do", in_quotes(name), participants + 1));
    return NodeId{};
  };
  const NodeId from = named(word.substr(first + 1, second - first - 1));
  const NodeId to = named(word.substr(second + 1));
  if (from == to) refuse("is a transfer to oneself; name two participants");
  return move(amount, from, to);
}

void compare(const CustomValues& values, bool json, Terminal& terminal) {
  Question question{.seed = parse_integer("--seed", last_value(values, "seed", "1"), 0, UINT32_MAX),
                    .participants = static_cast<unsigned>(parse_integer(
                        "--participants", last_value(values, "participants", "3"), 2, 8))};
  question.transfer = transfer_of(last_value(values, "transfer", ""), question.participants);
  const std::vector<Situation> all = situations(question);
  if (json) {
    Json rows = Json::array();
    for (const Situation& one : all) rows.push_back(situation_json(one, question));
    const Json document = {
        {"seed", question.seed}, {"participants", question.participants}, {"situations", rows}};
    return terminal.line(document.dump());
  }
  terminal.paragraph(fmt::format(
      "One transfer among {} participants by each protocol. Messages take {}, a forced write {}.",
      question.transfer.changes.size(), to_string(message_delay), to_string(sync_delay)));
  terminal.line();
  for (const Situation& one : all) print_situation(one, question, terminal);
  std::vector<std::string> names;
  for (const problem::Alternative& one : problem().alternatives) {
    names.push_back(fmt::format("{}: {}", one.name, one.title));
  }
  terminal.paragraph(fmt::format("{}.", fmt::join(names, "; ")));
  terminal.paragraph("To see one of them at work: dsys transactions demo --protocol NAME");
}

}  // namespace

problem::CustomSubcommand compare_verb() {
  return {.name = "compare",
          .summary = "the same transfers under the same faults, by each protocol",
          .options =
              {{.flag = "--participants", .value = "N", .help = "how many, from 2 to 8; else 3"},
               {.flag = "--transfer",
                .value = "AMOUNT:FROM:TO",
                .help = "such as 10:n2:n3; else n2 pays 10 to each of the others"},
               {.flag = "--seed", .value = "S", .help = "the number that all chance comes from"}},
          .show = compare};
}

}  // namespace dsys::transactions
