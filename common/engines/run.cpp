#include "common/engines/run.hpp"

#include "common/core/error.hpp"
#include "common/engines/metrics_endpoint.hpp"
#include "common/engines/supported_faults.hpp"
#include "common/os/external_error.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <memory>
#include <optional>
#include <random>
#include <span>
#include <string_view>
#include <utility>

namespace dsys::engines {
namespace {

constexpr Duration look_interval = 20ms;
constexpr Duration idle_enough = 1s;  // for the last answers of the system

EngineSettings setting_of(const Catalog& catalog) {
  EngineSettings settings = catalog.settings;
  if (settings.is_own()) settings.installation = installation_of(catalog.system);
  std::random_device chance;
  settings.prefix = fmt::format("dsys-{:08x}{:04x}", chance(), chance() & 0xFFFFU);
  return settings;
}

class LiveRun final : public properties::RunDriver, public Observer {
 public:
  LiveRun(const Catalog& catalog, problem::RunRequest request, const RunCallbacks& callbacks)
      : catalog_(catalog),
        request_(std::move(request)),
        callbacks_(callbacks),
        scenario_(problem::scenario_named(catalog.problem, request_.scenario)),
        settings_(setting_of(catalog)),
        resources_(std::string(catalog.system.title), callbacks.on_unready),
        deployment_(catalog.engine.make_deployment(resources_, settings_, scenario_)) {}

  problem::RunOutput record() {
    std::vector<std::string_view> judged = judged_by(catalog_.problem, scenario_, request_);
    std::erase_if(judged,
                  [&](std::string_view id) { return !catalog_.why_not_judged(id).empty(); });
    trace::Recorder recorder(request_.record);
    std::vector<Observer*> observers{this, &recorder};
    if (request_.observer != nullptr) observers.push_back(request_.observer);
    if (catalog_.problem.make_metrics != nullptr) {
      metrics_ = catalog_.problem.make_metrics();
      observers.push_back(metrics_.get());
    }
    if (catalog_.metrics_port) {
      const net::Address address = scraped_.emplace(*catalog_.metrics_port).address();
      run_info_.metrics_url = fmt::format("http://{}/metrics", address.text);
    }
    request_.options.driver = this;
    request_.options.on_run_start = [this](const properties::RunStart& run_start) {
      run_info_.run_start = run_start;
    };
    const Implementation given = implementation_of(catalog_.problem, request_);
    const Implementation nodes([&](NodeId self, const Value& config) {
      return deployment_->configure(self, config, given);
    });
    return {.result = catalog_.problem.run(
                scenario_, nodes, problem::properties_named(catalog_.problem.properties, judged),
                request_.options, observers),
            .metrics = metrics_ == nullptr ? "" : metrics_->text(),
            .entries = recorder.take()};
  }

  void replace_nodes(std::vector<simulator::Participant>& topology) override {
    SupportedFaults supported_faults{catalog_.system.title};
    if (settings_.members > 1) supported_faults.members.emplace_back("leader");
    bool has_players = false;
    for (simulator::Participant& one : topology) {
      if (NodeFactory taken = deployment_->take(one.id)) {
        one.factory = std::move(taken);
        taken_.push_back(one.id);
        supported_faults.slots.push_back(to_string(one.id));
      } else if (is_under_test(one.id)) {
        has_players = true;
      }
    }
    if (request_.program && !has_players) {
      throw UsageError(
          fmt::format("{}: here your program would have no part beside {}; it has one in {}",
                      scenario_.name, catalog_.system.title, catalog_.engine.default_scenario));
    }
    for (const auto& [slot, server] : resources_.servers()) {
      run_info_.servers.push_back(slot);
      if (settings_.members > 1) supported_faults.peers.push_back(to_string(slot));
      if (std::count(taken_.begin(), taken_.end(), slot) > 0) continue;
      supported_faults.members.push_back(to_string(slot));
      topology.push_back({slot, [] { return std::make_unique<IdleNode>(); }});
    }
    supported_faults.fit(request_.options, scenario_);
  }

  void drive(simulator::World& world, Duration length) override {
    deployment_->open();
    try {
      run_info_.who = deployment_->who();
      if (callbacks_.on_ready) callbacks_.on_ready(run_info_);
      play_in_real_time(world, length);
    } catch (...) {
      tidy_up();
      throw;
    }
    tidy_up();
  }

  void observe(const Event& event) override {
    const auto server = resources_.servers().find(event.node);
    if (server == resources_.servers().end()) return;
    if (event.kind == EventKind::crash || event.kind == EventKind::power_loss)
      server->second.kill();
    if (event.kind == EventKind::restart) server->second.start();
  }

 private:
  void tidy_up() {
    if (settings_.is_own()) return;
    try {
      deployment_->tidy_up();
    } catch (const net::Interrupted&) {
      throw ExternalError(
          fmt::format("interrupted while tidying up: what begins with {} may be left in {}",
                      settings_.prefix, catalog_.text()));
    }
  }

  void play_in_real_time(simulator::World& world, Duration length) {
    name_leader(world);
    world.start();  // programs may take seconds to start, which are not the run's
    const Time begin = net::real_now();
    const auto now = [begin] { return net::real_now() - begin; };
    Time busy_at{};
    while (goes_on(world) && now() < length) {
      resources_.wait(std::min(world.next().value_or(length) - now(), look_interval));
      catalog_.engine.is_punctual ? catch_up(world, now) : go_on_late(world, now);
      for (auto& [slot, server] : resources_.servers()) server.pause(world.is_paused(slot));
      if (callbacks_.on_time) callbacks_.on_time(now());
      if (world.has_plans() || request_.options.length) busy_at = now();
      if (now() - busy_at > idle_enough) break;
    }
  }

  static bool goes_on(const simulator::World& world) {
    return !world.is_stopped() && !world.exhausted();
  }
  static bool has_due(const simulator::World& world, Time time) {
    return goes_on(world) && world.next().value_or(Time::max()) <= time;
  }

  // What comes late is late for the nodes, too.
  void go_on_late(simulator::World& world, const auto& now) {
    world.pass_to(now());
    look_outside(world);
    for (const Time due = now(); has_due(world, due);) {
      world.pass_to(now());
      world.step();
    }
  }

  // Each thing happens at its own time. A world that is far behind looks outside on its way.
  void catch_up(simulator::World& world, const auto& now) {
    const Time due = now();
    while (has_due(world, due) && now() < due + look_interval) world.step();
    world.pass_to(std::min(due, world.next().value_or(due)));
    look_outside(world);
  }

  void look_outside(simulator::World& world) {
    for (const NodeId slot : taken_) {
      world.happen_to(slot, [](Node& node, AnyContext& context) {
        dynamic_cast<LiveNode&>(node).look(context);
      });
    }
    name_leader(world);
    if (scraped_) scraped_->serve([this] { return metrics_->text(); });
  }

  void name_leader(simulator::World& world) const {
    if (const std::optional<NodeId> leader = deployment_->leader())
      world.roles()["leader"] = *leader;
  }

  const Catalog& catalog_;
  problem::RunRequest request_;
  const RunCallbacks& callbacks_;
  const simulator::Scenario& scenario_;
  EngineSettings settings_;
  net::RunResources resources_;
  std::unique_ptr<Deployment> deployment_;
  std::vector<NodeId> taken_;  // by live nodes
  std::unique_ptr<properties::Summary> metrics_;
  std::optional<MetricsEndpoint> scraped_;
  RunInfo run_info_;
};

}  // namespace

problem::RunOutput run(const Catalog& catalog, problem::RunRequest request,
                       const RunCallbacks& callbacks) {
  catalog.check_played(request.scenario);
  if (request.variant) catalog.check_played(*request.variant);
  return LiveRun(catalog, std::move(request), callbacks).record();
}

}  // namespace dsys::engines
