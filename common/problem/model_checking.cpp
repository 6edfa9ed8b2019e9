// Searches, and paths that a search has found.
#include "common/core/assert.hpp"
#include "common/core/error.hpp"
#include "common/core/suggestion.hpp"
#include "common/formats/json.hpp"
#include "common/model_checker/explorer.hpp"
#include "common/node_protocol/state_node.hpp"
#include "common/node_protocol/value_reader.hpp"
#include "common/problem/game.hpp"
#include "common/problem/problem.hpp"
#include "common/trace/trace.hpp"
#include "common/trace/value_text.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cstdint>
#include <memory>
#include <optional>
#include <sstream>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace dsys::problem {
namespace {

// --- Steps as JSON ---

constexpr std::array<std::pair<std::string_view, model_checker::StepKind>, 8> step_words{
    {{"deliver", model_checker::StepKind::deliver},
     {"duplicate", model_checker::StepKind::duplicate},
     {"lose", model_checker::StepKind::lose},
     {"fire", model_checker::StepKind::fire},
     {"crash", model_checker::StepKind::crash},
     {"power-loss", model_checker::StepKind::power_loss},
     {"restart", model_checker::StepKind::restart},
     {"wait", model_checker::StepKind::wait}}};

Json tagged_json(const AnyValue& value) {
  std::string text;
  append_tagged_json(text, value.value());
  return Json::raw(std::move(text));
}

Json step_json(const model_checker::PathStep& step) {
  const auto* const word = std::find_if(step_words.begin(), step_words.end(),
                                        [&](const auto& one) { return one.second == step.kind; });
  Json json = {{"step", word->first}, {"node", to_string(step.node)}};
  if (step.message != nullptr) {
    json["from"] = to_string(step.from);
    json["message"] = tagged_json(*step.message);
  }
  if (step.timer != nullptr) json["timer"] = tagged_json(*step.timer);
  if (step.variant != 0) json["variant"] = step.variant;
  return json;
}

// A step with what it points to.
struct ReadStep {
  model_checker::PathStep step;
  SharedValue message;
  SharedValue timer;
};

// Throws BadValue.
ReadStep read_step(const std::string& text, const ProtocolTypes& protocol) {
  node_protocol::LineReader line;
  const JsonView json = line.read(text);
  ReadStep out;
  const auto text_member = [&](std::string_view name) {
    const auto member = json.member(name);
    return member ? member->unescaped() : std::string();
  };
  const std::string word = text_member("step");
  const auto* const known = std::find_if(step_words.begin(), step_words.end(),
                                         [&](const auto& one) { return one.first == word; });
  const auto node = parse_node_id(text_member("node"));
  if (known == step_words.end() || !node) {
    throw node_protocol::BadValue(
        R"(must have a "step" such as "deliver" and a "node" such as "n1")");
  }
  out.step.kind = known->second;
  out.step.node = *node;
  out.step.from = parse_node_id(text_member("from")).value_or(NodeId{});
  node_protocol::ValueReader reader;
  if (const auto message = json.member("message")) {
    out.message = reader.read_any(*message, protocol.messages, "a message");
  }
  if (const auto timer = json.member("timer")) {
    out.timer = reader.read_any(*timer, protocol.timers, "a timer");
  }
  const auto variant = json.member("variant");
  const auto number = variant ? variant->integer() : std::nullopt;
  if (number && std::in_range<std::uint32_t>(*number)) {
    out.step.variant = static_cast<std::uint32_t>(*number);
  }
  return out;
}

// 0 unless the two differ only in fields and variant; the more of these are equal, the higher.
std::size_t likeness(const model_checker::PathStep& left, const model_checker::PathStep& right) {
  const AnyValue* const one = left.message != nullptr ? left.message : left.timer;
  const AnyValue* const other = right.message != nullptr ? right.message : right.timer;
  if (left.kind != right.kind || left.node != right.node || left.from != right.from) return 0;
  if (one == nullptr || other == nullptr || one->type_name() != other->type_name()) return 0;
  std::size_t equal = left.variant == right.variant ? 2 : 1;
  std::istringstream fields(fields_text(one->value()));
  std::istringstream others(fields_text(other->value()));
  for (std::string own, theirs; fields >> own && others >> theirs;)
    equal += own == theirs ? 1U : 0U;
  return equal;
}

// --- Searching, and taking a path again ---

// The steps of its opening then point into that text.
model_checker::Exploration opened_by(const std::optional<std::string>& prefix,
                                     model_checker::Exploration exploration) {
  if (prefix) exploration.prefix = pieces_between(*prefix, ';');
  return exploration;
}

ExploreRequest by_real_names(ExploreRequest request) {
  request.reductions.names = false;
  return request;
}

std::vector<std::uint32_t> labels_of(const Moves& schedule) {
  std::vector<std::uint32_t> labels;
  labels.reserve(schedule.size());
  for (const Move& one : schedule) labels.push_back(one.label);
  return labels;
}

}  // namespace

class ModelCheck {
 public:
  ModelCheck(const Problem& problem, const ExploreRequest& request)
      : protocol_(*problem.all_types),
        exploration_(opened_by(request.prefix,
                               chosen_row("search", request.exploration, problem.explorations,
                                          &model_checker::Exploration::name))),
        properties_(properties_named(problem.properties, judged(request))),
        explorer_(exploration_, played_by(problem, request), properties_, request.reductions) {}

  Explored explore(const ExploreRequest& request) {
    Explored explored{
        .outcome = explorer_.run(request.limits, request.progress), .failure = {}, .path = {}};
    explored.handler_calls = explorer_.handler_calls();
    explored.asymmetry = explorer_.asymmetry();
    if (explored.outcome.end == model_checker::SearchEnd::violation) {
      for (const auto& process : processes_) process->begin_path();
      explored.path = tell(explored.outcome.path);
      for (const auto& process : processes_) process->confirm_path();
    }
    return explored;
  }

  Path retrace(const std::vector<std::string>& steps, const ExploreRequest& request) {
    std::vector<std::uint32_t> path;
    std::optional<std::string> impossible;
    std::size_t left_out = 0;
    for (const std::string& text : steps) {
      if (impossible && !request.leaves_out) break;
      ReadStep read = read_step(text, protocol_);
      read.step.message = read.message.get();
      read.step.timer = read.timer.get();
      auto label = explorer_.label_of(path, read.step);
      if (!label && request.takes_alike) label = most_alike(path, read.step);
      if (label) {
        path.push_back(*label);
        continue;
      }
      ++left_out;
      if (!impossible) impossible = text;
    }
    if (request.takes_alike && path.size() + 1 >= steps.size()) {
      constexpr unsigned further_max = 4;
      for (unsigned further = 0; further <= further_max; ++further) {
        if (breaks_after(path, further)) break;
      }
    }
    Path told = tell(path);
    told.impossible = std::move(impossible);
    told.left_out = left_out;
    return told;
  }

 private:
  friend class Game;

  // Whether so many deliveries and timers more break something; then they are added to the path.
  bool breaks_after(std::vector<std::uint32_t>& path, unsigned further) {
    if (further == 0) return tell(path).broken.has_value();
    for (const std::uint32_t label : explorer_.labels_behind(path)) {
      const model_checker::StepKind kind = model_checker::kind_of(label);
      if (kind != model_checker::StepKind::deliver && kind != model_checker::StepKind::fire)
        continue;
      path.push_back(label);
      if (breaks_after(path, further - 1)) return true;
      path.pop_back();
    }
    return false;
  }

  std::optional<std::uint32_t> most_alike(const std::vector<std::uint32_t>& path,
                                          const model_checker::PathStep& wanted) {
    std::optional<std::uint32_t> best;
    std::size_t most = 0;
    for (const std::uint32_t label : explorer_.labels_behind(path)) {
      const std::size_t alike = likeness(explorer_.step_of(label), wanted);
      if (alike > most) best = label;
      most = std::max(most, alike);
    }
    return best;
  }

  std::vector<std::string_view> judged(const ExploreRequest& request) const {
    std::vector<std::string_view> ids = exploration_.properties;
    if (request.properties.empty()) return ids;
    std::erase_if(ids, [&](std::string_view id) {
      return std::find(request.properties.begin(), request.properties.end(), id) ==
             request.properties.end();
    });
    return ids;
  }

  Implementation played_by(const Problem& problem, const ExploreRequest& request) {
    if (request.program) {
      return beside_given_parts(problem, node_protocol::stateful_implementation(
                                             request.program, *problem.all_types, processes_));
    }
    return implementation_of(problem, request.variant.value_or(""));
  }

  Path tell(const std::vector<std::uint32_t>& labels, Observer* observer = nullptr) {
    Path path;
    for (const std::uint32_t label : labels) {
      path.steps.push_back(step_json(explorer_.step_of(label)).dump());
    }
    Told told(properties_);
    told.other = observer;
    try {
      explorer_.report(labels, told);
    } catch (const Unsearchable&) {
      throw;
    } catch (const NodeFailure& error) {
      path.failure = properties::failure_of(error);
    }
    path.entries = told.recorder.take();
    for (const properties::Verdict& one : told.monitor.verdicts()) {
      const bool is_first = !path.broken || one.event < path.broken->event;
      if (one.is_broken() && is_first) path.broken = one;
    }
    return path;
  }

  struct Told final : Observer {
    explicit Told(const std::vector<properties::Property>& properties) : monitor(properties) {}
    void observe(const Event& event) override {
      recorder.observe(event);
      monitor.observe(event);
      if (other != nullptr) other->observe(event);
    }
    trace::Recorder recorder{trace::Detail::all};
    properties::RunChecker monitor;
    Observer* other = nullptr;
  };

  const ProtocolTypes& protocol_;
  model_checker::Exploration exploration_;
  std::vector<properties::Property> properties_;
  node_protocol::StatefulProcesses processes_;  // of a program
  model_checker::Explorer explorer_;
};

Game::Game(const Problem& problem, const ExploreRequest& request)
    : request_(by_real_names(request)),
      model_check_(std::make_unique<ModelCheck>(problem, request_)) {}

Game::~Game() = default;

Moves Game::moves_behind(const Moves& schedule) {
  Moves moves;
  for (const std::uint32_t label : model_check_->explorer_.labels_behind(labels_of(schedule))) {
    const model_checker::PathStep step = model_check_->explorer_.step_of(label);
    moves.push_back({label, step, step_json(step).dump()});
  }
  return moves;
}

bool Game::extend(Moves& schedule, const std::string& step) {
  for (Move& one : moves_behind(schedule)) {
    if (one.json != step) continue;
    schedule.push_back(std::move(one));
    return true;
  }
  return false;
}

Path Game::told(const Moves& schedule, Observer* observer) {
  return model_check_->tell(labels_of(schedule), observer);
}

Explored Problem::explore(const ExploreRequest& request) const {
  try {
    return ModelCheck(*this, request).explore(request);
  } catch (const NodeFailure& error) {
    return {.failure = properties::failure_of(error), .path = {}};
  }
}

Path Problem::retrace(ExploreRequest request, const std::vector<std::string>& steps) const {
  request.reductions.names = false;  // a path has the names that the nodes really have
  try {
    return ModelCheck(*this, request).retrace(steps, request);
  } catch (const NodeFailure& error) {
    return {.failure = properties::failure_of(error)};
  }
}

}  // namespace dsys::problem
