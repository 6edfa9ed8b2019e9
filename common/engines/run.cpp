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

Setting setting_of(const Offer& offer) {
  Setting setting = offer.setting;
  if (setting.is_own()) setting.installation = installation_of(offer.system);
  std::random_device chance;
  setting.prefix = fmt::format("dsys-{:08x}{:04x}", chance(), chance() & 0xFFFFU);
  return setting;
}

class LiveRun final : public properties::RunDriver, public Observer {
 public:
  LiveRun(const Offer& offer, problem::RunRequest request, const Audience& audience)
      : offer_(offer),
        request_(std::move(request)),
        audience_(audience),
        scenario_(problem::scenario_named(offer.problem, request_.scenario)),
        setting_(setting_of(offer)),
        site_(std::string(offer.system.title), audience.on_unready),
        venue_(offer.engine.make_venue(site_, setting_, scenario_)) {}

  problem::RunOutput record() {
    std::vector<std::string_view> judged = judged_by(offer_.problem, scenario_, request_);
    std::erase_if(judged, [&](std::string_view id) { return !offer_.why_not_judged(id).empty(); });
    trace::Recorder recorder(request_.record);
    std::vector<Observer*> observers{this, &recorder};
    if (request_.observer != nullptr) observers.push_back(request_.observer);
    if (offer_.problem.make_metrics != nullptr) {
      metrics_ = offer_.problem.make_metrics();
      observers.push_back(metrics_.get());
    }
    if (offer_.metrics_port) {
      const net::Address address = scraped_.emplace(*offer_.metrics_port).address();
      opening_.metrics_url = fmt::format("http://{}/metrics", address.text);
    }
    request_.options.driver = this;
    request_.options.on_run_start = [this](const properties::RunStart& run_start) {
      opening_.run_start = run_start;
    };
    const Implementation given = implementation_of(offer_.problem, request_);
    const Implementation nodes(
        [&](NodeId self, const Value& config) { return venue_->configure(self, config, given); });
    return {.result = offer_.problem.run(
                scenario_, nodes, problem::properties_named(offer_.problem.properties, judged),
                request_.options, observers),
            .metrics = metrics_ == nullptr ? "" : metrics_->text(),
            .entries = recorder.take()};
  }

  void replace_nodes(std::vector<simulator::Participant>& topology) override {
    Reach reach{offer_.system.title};
    if (setting_.members > 1) reach.members.emplace_back("leader");
    bool has_players = false;
    for (simulator::Participant& one : topology) {
      if (NodeFactory taken = venue_->take(one.id)) {
        one.factory = std::move(taken);
        taken_.push_back(one.id);
        reach.seats.push_back(to_string(one.id));
      } else if (is_under_test(one.id)) {
        has_players = true;
      }
    }
    if (request_.program && !has_players) {
      throw UsageError(
          fmt::format("{}: here your program would have no part beside {}; it has one in {}",
                      scenario_.name, offer_.system.title, offer_.engine.default_scenario));
    }
    for (const auto& [seat, server] : site_.servers()) {
      opening_.servers.push_back(seat);
      if (setting_.members > 1) reach.peers.push_back(to_string(seat));
      if (std::count(taken_.begin(), taken_.end(), seat) > 0) continue;
      reach.members.push_back(to_string(seat));
      topology.push_back({seat, [] { return std::make_unique<IdleNode>(); }});
    }
    reach.fit(request_.options, scenario_);
  }

  void drive(simulator::World& world, Duration length) override {
    venue_->open();
    try {
      opening_.who = venue_->who();
      if (audience_.on_opening) audience_.on_opening(opening_);
      play_in_real_time(world, length);
    } catch (...) {
      tidy_up();
      throw;
    }
    tidy_up();
  }

  void observe(const Event& event) override {
    const auto server = site_.servers().find(event.node);
    if (server == site_.servers().end()) return;
    if (event.kind == EventKind::crash || event.kind == EventKind::power_loss)
      server->second.kill();
    if (event.kind == EventKind::restart) server->second.start();
  }

 private:
  void tidy_up() {
    if (setting_.is_own()) return;
    try {
      venue_->tidy_up();
    } catch (const net::Interrupted&) {
      throw ExternalError(
          fmt::format("interrupted while tidying up: what begins with {} may be left in {}",
                      setting_.prefix, offer_.text()));
    }
  }

  void play_in_real_time(simulator::World& world, Duration length) {
    name_leader(world);
    world.start();  // programs may take seconds to start, which are not the run's
    const Time begin = net::real_now();
    const auto now = [begin] { return net::real_now() - begin; };
    Time busy_at{};
    while (goes_on(world) && now() < length) {
      site_.wait(std::min(world.next().value_or(length) - now(), look_interval));
      offer_.engine.is_punctual ? catch_up(world, now) : go_on_late(world, now);
      for (auto& [seat, server] : site_.servers()) server.pause(world.is_paused(seat));
      if (audience_.on_time) audience_.on_time(now());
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
    for (const NodeId seat : taken_) {
      world.happen_to(seat, [](Node& node, AnyContext& context) {
        dynamic_cast<LiveNode&>(node).look(context);
      });
    }
    name_leader(world);
    if (scraped_) scraped_->serve([this] { return metrics_->text(); });
  }

  void name_leader(simulator::World& world) const {
    if (const std::optional<NodeId> leader = venue_->leader()) world.roles()["leader"] = *leader;
  }

  const Offer& offer_;
  problem::RunRequest request_;
  const Audience& audience_;
  const simulator::Scenario& scenario_;
  Setting setting_;
  net::Site site_;
  std::unique_ptr<Venue> venue_;
  std::vector<NodeId> taken_;  // by live nodes
  std::unique_ptr<properties::Summary> metrics_;
  std::optional<MetricsEndpoint> scraped_;
  Opening opening_;
};

}  // namespace

problem::RunOutput run(const Offer& offer, problem::RunRequest request, const Audience& audience) {
  offer.check_played(request.scenario);
  if (request.variant) offer.check_played(*request.variant);
  return LiveRun(offer, std::move(request), audience).record();
}

}  // namespace dsys::engines
