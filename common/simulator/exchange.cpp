#include "common/simulator/exchange.hpp"

#include "common/core/error.hpp"
#include "common/core/ordered.hpp"
#include "common/core/suggestion.hpp"
#include "common/core/text.hpp"
#include "common/simulator/scripted_peer.hpp"
#include "common/trace/notation.hpp"
#include "common/trace/quotation.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cstddef>
#include <memory>
#include <utility>
#include <vector>

namespace dsys::simulator {
namespace {

constexpr std::size_t talkers_max = 300;

template <typename T>
T one_written(std::string_view name, std::string_view word) {
  Notation text(word);
  const T value = text.next<T>(name);
  text.expect_end();
  return value;
}

Participant* participant_named(Topology& topology, NodeId node) {
  const auto found = std::find_if(topology.begin(), topology.end(),
                                  [&](const Participant& one) { return one.id == node; });
  return found == topology.end() ? nullptr : &*found;
}

void create_peer(NodeId node, Topology& topology) {
  const Participant peer{node, [] { return std::make_unique<IdleNode>(); }, true};
  if (Participant* const known = participant_named(topology, node)) {
    *known = peer;
  } else if (is_under_test(node)) {
    throw UsageError(
        fmt::format("there is no node {}; write `run nodes={}`", node, node_number(node)));
  } else if (topology.size() >= talkers_max || node_number(node) > talkers_max) {
    throw UsageError(fmt::format("peer {}: {} may take part at most", node, talkers_max));
  } else {
    topology.push_back(peer);
  }
}

class ExchangeReader {
 public:
  ExchangeReader(const ProtocolTypes& protocol, const Vocabulary& vocabulary, Topology& topology)
      : protocol_(protocol), vocabulary_(vocabulary), topology_(topology) {}

  // "10ms a1 sends Get key=k1"
  void take_at(std::string_view rest) {
    ExchangeLine line{.from = one_written<Duration>("at", take_until(rest, ' '))};
    const std::string_view scripted_peers = take_until(rest, ' ');
    add(scripted_peers, std::move(line), rest);
  }

  // "b1,b2 receives Call attempt=1 during 1s..2s once: waits 5ms; sends CallReply"
  void take_on(std::string_view rest) {
    std::string_view cue = take_until(rest, ':');
    const std::string_view scripted_peers = take_until(cue, ' ');
    if (!cue.starts_with("receives ") || rest.empty()) {
      throw UsageError("the form is `on NODE receives TYPE: sends TYPE`; see `dsys help talks`");
    }
    ExchangeLine line;
    std::vector<std::string_view> words;
    for (std::string_view word; !(word = take_until(cue, ' ')).empty();) {
      if (word == "during") {
        take_period(take_until(cue, ' '), line);
      } else if (word == "once") {
        line.once = true;
      } else {
        words.push_back(word);
      }
    }
    line.cue = parse_pattern(fmt::format("{}", fmt::join(words, " ")));
    check_words(*line.cue, vocabulary_);
    add(scripted_peers, std::move(line), rest);
  }

  void hand_out() {
    for (auto& [node, lines] : lines_) {
      NodeFactory& factory = participant_named(topology_, node)->factory;
      factory = with_script(std::move(factory), std::move(lines));
    }
  }

 private:
  static void take_period(std::string_view word, ExchangeLine& line) {
    const std::size_t dots = word.find("..");
    if (dots != std::string_view::npos) {
      if (dots > 0) line.from = one_written<Duration>("during", word.substr(0, dots));
      if (!word.ends_with(".."))
        line.until = one_written<Duration>("during", word.substr(dots + 2));
      if (line.from <= line.until) return;
    }
    throw UsageError(
        fmt::format("during {}: must be a period: 100ms..1s, ..1s or 1s..", in_quotes(word)));
  }

  void add(std::string_view scripted_peers, ExchangeLine line, std::string_view actions) {
    Duration waited{};
    do {
      take_action(take_until(actions, ';'), waited, line);
    } while (!actions.empty());
    for (const std::string_view name : pieces_between(scripted_peers, ',')) {
      const Participant& scripted_peer = participant(name);
      if (is_under_test(scripted_peer.id) && !scripted_peer.is_scripted) {
        throw UsageError(
            fmt::format("{0} is under test; to give it lines, write `peer {0}`", scripted_peer.id));
      }
      lines_[scripted_peer.id].push_back(line);
    }
  }

  void take_action(std::string_view rest, Duration& waited, ExchangeLine& line) const {
    if (rest == "nothing") return;
    if (rest == "as usual" && line.cue)
      return line.actions.push_back({ScriptedAction::Kind::handles, waited});
    const std::string_view verb = take_until(rest, ' ');
    if (verb == "waits") {
      waited = std::min<Duration>(waited + one_written<Duration>(verb, rest), 24h);
      return;
    }
    ScriptedAction action = action_named(verb);
    action.after = waited;
    const std::string_view type = take_until(rest, ' ');
    if (action.kind == ScriptedAction::Kind::sends && rest.starts_with("to ")) {
      (void)take_until(rest, ' ');
      action.to = participant(take_until(rest, ' ')).id;
    } else if (action.kind == ScriptedAction::Kind::sends && !line.cue) {
      action.to = participant("n1").id;
    }
    action.value = fmt::format("{} {}", type, rest);
    check_value(action, line);
    line.actions.push_back(std::move(action));
  }

  ScriptedAction action_named(std::string_view verb) const {
    if (verb == "sends")
      return {.kind = ScriptedAction::Kind::sends, .type_list = &protocol_.messages};
    if (verb == "emits")
      return {.kind = ScriptedAction::Kind::emits, .type_list = &protocol_.outputs};
    if (verb == "writes")
      return {.kind = ScriptedAction::Kind::writes, .type_list = &protocol_.records};
    refuse_choice("the deed", verb, {"sends", "emits", "writes", "waits", "nothing"});
  }

  void check_value(const ScriptedAction& action, const ExchangeLine& line) const {
    Notation text(action.value);
    text.quote_by([&](std::string_view words, const Type& type, void* /*address*/) {
      const Quotation quotation(words);
      if (quotation.source().empty() && !line.cue) {
        throw UsageError(
            fmt::format("{{{0}}}: behind `at` the message must be named: {{TYPE.{0}}}", words));
      }
      const std::string_view source =
          quotation.source().empty() ? line.cue->type : quotation.source();
      quotation.check(Notation(source).member_of(protocol_.messages)->type(), type);
    });
    (void)text.member_of(*action.type_list);
  }

  const Participant& participant(std::string_view name) const {
    const Participant* const known = participant_named(topology_, one_written<NodeId>("who", name));
    if (known != nullptr) return *known;
    throw UsageError(fmt::format("there is no node {0}; one of {1}, or write `peer {0}`", name,
                                 fmt::join(vocabulary_.nodes, ", ")));
  }

  const ProtocolTypes& protocol_;
  const Vocabulary& vocabulary_;
  Topology& topology_;
  Map<NodeId, std::vector<ExchangeLine>> lines_;
};

}  // namespace

void create_peers(std::span<const Statement> lines, Topology& topology) {
  for (const Statement& line : lines) {
    if (line.word != "peer") continue;
    line.blamed_for([&] {
      Notation names(line.rest);
      do {
        create_peer(names.next<NodeId>("peer"), topology);
      } while (names.has_more());
    });
  }
}

void hand_out_lines(std::span<const Statement> lines, const ProtocolTypes& protocol,
                    const Vocabulary& vocabulary, Topology& topology) {
  ExchangeReader reader(protocol, vocabulary, topology);
  for (const Statement& line : lines) {
    if (line.word == "at") line.blamed_for([&] { reader.take_at(line.rest); });
    if (line.word == "on") line.blamed_for([&] { reader.take_on(line.rest); });
  }
  reader.hand_out();
}

}  // namespace dsys::simulator
