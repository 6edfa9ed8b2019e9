#include "common/properties/run.hpp"

#include "common/core/error.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <cstdint>
#include <iterator>
#include <span>
#include <string_view>
#include <utility>

namespace dsys::properties {
namespace {

bool names_node_under_test(const std::string& name) {
  const auto node = parse_node_id(name);
  return node && is_under_test(*node);
}

// Whoever is not under test.
std::vector<std::string> others_among(const std::vector<std::string>& nodes) {
  std::vector<std::string> others;
  std::copy_if(nodes.begin(), nodes.end(), std::back_inserter(others),
               [](const std::string& name) { return !names_node_under_test(name); });
  return others;
}

// The names of these types, each with those of its fields.
simulator::Vocabulary::Types words_of(std::span<const Type* const> types) {
  simulator::Vocabulary::Types words;
  for (const Type* const type : types) {
    auto& fields = words[std::string(type->name)];
    for_each_nested_field(Value{type, type->default_value},
                          [&](std::string_view name, const Value&) { fields.emplace_back(name); });
  }
  return words;
}

// Throws UsageError unless each is one of the others: a node under test cannot be left out.
void check_absent(const std::vector<std::string>& absent, const std::vector<std::string>& others) {
  for (const std::string& name : absent) {
    if (std::find(others.begin(), others.end(), name) != others.end()) continue;
    if (others.empty()) {
      throw UsageError(
          fmt::format("--without {}: in this scenario nobody can be left out", in_quotes(name)));
    }
    throw UsageError(fmt::format("--without {}: {}; you can leave out {}", in_quotes(name),
                                 names_node_under_test(name)
                                     ? "a node under test cannot be left out"
                                     : "nobody has this name",
                                 fmt::join(others, ", ")));
  }
}

// Whom faults may be drawn for: the nodes under test, or if there are none, whoever is there
// instead; but nobody who plays a fixed game.
std::vector<std::string> drawable_among(const std::vector<simulator::Participant>& participants,
                                        bool has_nodes_under_test) {
  std::vector<std::string> drawable;
  for (const auto& one : participants) {
    const bool works = is_under_test(one.id) == has_nodes_under_test;
    if (works && !one.is_scripted) drawable.push_back(to_string(one.id));
  }
  return drawable;
}

std::vector<NodeId> scripted_among(const std::vector<simulator::Participant>& participants) {
  std::vector<NodeId> scripted;
  for (const auto& one : participants) {
    if (one.is_scripted) scripted.push_back(one.id);
  }
  return scripted;
}

// Gives those who take part.
std::vector<NodeId> seat_all(const std::vector<simulator::Participant>& participants,
                             const std::vector<std::string>& absent, simulator::World& world) {
  std::vector<NodeId> present;
  for (const auto& one : participants) {
    const bool is_absent = std::count(absent.begin(), absent.end(), to_string(one.id)) > 0;
    world.add(one.id, is_absent ? nullptr : one.factory);
    if (!is_absent) present.push_back(one.id);
  }
  return present;
}

// Steps as they are taken, and as text.
struct DrawnScript {
  std::vector<simulator::ScriptStep> steps;
  std::vector<std::string> texts;
};

// Checked steps, with `random` ones drawn. Each list is one script.
class ScriptDesk {
 public:
  ScriptDesk(simulator::Vocabulary vocabulary, std::vector<std::string> drawable, Duration length,
             std::uint64_t seed)
      : vocabulary_(std::move(vocabulary)),
        drawable_(std::move(drawable)),
        length_(length),
        random_(Random{seed}.fork(0xFA17)) {}

  DrawnScript draw(const std::vector<std::string>& script);
  const std::vector<std::string>& drawn() const { return drawn_; }

 private:
  simulator::Vocabulary vocabulary_;
  std::vector<std::string> drawable_;
  Duration length_;
  Random random_;
  std::vector<std::string> drawn_;
};

DrawnScript ScriptDesk::draw(const std::vector<std::string>& script) {
  DrawnScript all;
  for (const std::string& text : script) {
    simulator::ScriptStep step = simulator::parse_step(text);
    simulator::check_words(step, vocabulary_);
    if (step.fault.kind != simulator::FaultKind::random) {
      all.steps.push_back(std::move(step));
      all.texts.push_back(text);
      continue;
    }
    for (simulator::ScriptStep& drawn :
         simulator::draw_faults(step.fault, drawable_, length_, random_)) {
      drawn_.push_back(drawn.fault.text);
      all.texts.push_back(drawn.fault.text);
      all.steps.push_back(std::move(drawn));
    }
  }
  return all;
}

// Ends a run once something is broken.
class StopWhenBroken final : public Observer {
 public:
  StopWhenBroken(const RunChecker& run_checker, simulator::World& world)
      : run_checker_(run_checker), world_(world) {}
  void observe(const Event& /*event*/) override {
    if (run_checker_.any_broken()) world_.stop();
  }

 private:
  const RunChecker& run_checker_;
  simulator::World& world_;
};

// Nothing if all nodes could go on to the end.
std::optional<RunFailure> drive(simulator::World& world, Duration length, RunDriver* driver) {
  try {
    if (driver != nullptr) {
      driver->drive(world, length);
    } else {
      world.start();
      world.run_until(length);
    }
    return std::nullopt;
  } catch (const NodeFailure& error) {
    RunFailure failure = failure_of(error);
    failure.event = world.events();
    failure.time = world.now();
    return failure;
  }
}

}  // namespace

simulator::Vocabulary vocabulary_of(const ProtocolTypes& protocol,
                                    const std::vector<simulator::Participant>& participants,
                                    const std::vector<std::string_view>& roles) {
  simulator::Vocabulary vocabulary;
  for (const auto& one : participants) vocabulary.nodes.push_back(to_string(one.id));
  vocabulary.roles.assign(roles.begin(), roles.end());
  vocabulary.messages = words_of(protocol.messages.types);
  vocabulary.timers = words_of(protocol.timers.types);
  vocabulary.outputs = words_of(protocol.outputs.types);
  vocabulary.records = words_of(protocol.records.types);
  return vocabulary;
}

RunFailure failure_of(const NodeFailure& error) {
  return {.node = error.node,
          .what = error.what(),
          .given = error.given,
          .last_words = error.last_words,
          .out_of_time = error.out_of_time};
}

RunResult run(const ProtocolTypes& protocol, const simulator::Scenario& scenario,
              const Implementation& implementation, const std::vector<Property>& properties,
              const RunOptions& options, const std::vector<Observer*>& extra_observers) {
  const Duration length = options.length.value_or(scenario.length);
  auto participants = scenario.topology(implementation, options.nodes.value_or(scenario.nodes));
  if (options.driver != nullptr) options.driver->replace_nodes(participants);
  simulator::World world(
      {.seed = options.seed,
       .link = scenario.link,
       .sync_delay = scenario.sync_delay,
       .clients_connect = scenario.clients_connect,
       .inputs_max = inputs_per_second_max * static_cast<std::uint64_t>(1 + length / 1s),
       .track_roles = scenario.track_roles});
  simulator::Vocabulary vocabulary = vocabulary_of(protocol, participants, scenario.roles);
  RunResult result{
      .is_in_real_time = options.driver != nullptr,
      .has_nodes_under_test = std::any_of(participants.begin(), participants.end(),
                                          [](const auto& one) { return is_under_test(one.id); }),
      .others = others_among(vocabulary.nodes)};
  check_absent(options.absent, result.others);
  const std::vector<NodeId> present = seat_all(participants, options.absent, world);

  ScriptDesk desk(std::move(vocabulary), drawable_among(participants, result.has_nodes_under_test),
                  length, options.seed);
  const std::vector<std::string> own(scenario.script.begin(), scenario.script.end());
  DrawnScript script = desk.draw(options.script.value_or(own));
  world.add_script(std::move(script.steps));
  result.script = std::move(script.texts);
  for (const std::string& fault : options.faults) {
    DrawnScript drawn = desk.draw({fault});
    world.add_script(std::move(drawn.steps));
    result.faults.insert(result.faults.end(), drawn.texts.begin(), drawn.texts.end());
  }
  if (options.on_run_start)
    options.on_run_start({present, result.has_nodes_under_test, desk.drawn()});

  RunChecker run_checker(properties);
  StopWhenBroken stopper(run_checker, world);
  for (Observer* const one : extra_observers) world.observe(*one);
  if (!properties.empty()) world.observe(run_checker);
  if (options.stop_when_broken) world.observe(stopper);
  fault_injection::InjectionPointFinder finder(scripted_among(participants));
  if (options.finds_injection_points) world.observe(finder);

  result.failure = drive(world, length, options.driver);
  result.run_end = {.time = world.now(), .exhausted = world.exhausted()};
  const bool is_whole = !result.failure && (!options.stop_when_broken || !run_checker.any_broken());
  if (is_whole) run_checker.finish(result.run_end);
  if (!is_whole) run_checker.break_off();
  result.verdicts = run_checker.verdicts();
  result.events = world.events();
  result.steps_taken = world.steps_taken(0);
  result.counts = world.counts();
  result.drawn_faults = desk.drawn();
  result.injection_points = finder.take();
  return result;
}

}  // namespace dsys::properties
