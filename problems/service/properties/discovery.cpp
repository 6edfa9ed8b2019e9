// SV-S4 and SV-S12: how old a caller's knowledge may be.
#include "common/core/ordered.hpp"
#include "problems/service/properties/caller_book.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cstdint>
#include <optional>
#include <vector>

namespace dsys::service {
namespace {

// --- SV-S12 ---

Reason judge_questions(const Sight& sight, const Event& event) {
  if (sight.owed == Sight::Question::watch) {
    return fmt::format("{} has heard of revision {}, and does not watch from there", event.node,
                       sight.revision);
  }
  if (sight.owed == Sight::Question::lookup) {
    return fmt::format("{} needs a list, and does not ask for one", event.node);
  }
  const Duration silent = event.time - std::max(sight.asked_at, sight.pace.resumed_at);
  if (!sight.pace.clock_is_true || silent <= sight.config.watch_interval + slack)
    return std::nullopt;
  return fmt::format("{} has asked its registry nothing for {}; it must after {}", event.node,
                     rounded(silent), to_string(sight.config.watch_interval));
}

Reason judge_watch(const Sight& sight, const Event& event, const Watch& watch) {
  if (watch.service != sight.config.service) {
    return fmt::format("{} watches \"{}\", and its service is {}", event.node, watch.service,
                       sight.config.service);
  }
  const bool is_known = watch.revision >= sight.revision && sight.heard.contains(watch.revision);
  if (watch.revision == 0 || is_known) return std::nullopt;
  return fmt::format(
      "{} watches from revision {}, and its list should be that of {}: it may take only a newer "
      "list, or changes since its own revision",
      event.node, watch.revision, sight.revision);
}

Reason judge_lookup(const Sight& sight, const Event& event, const Lookup& lookup) {
  constexpr std::uint32_t polls_most = 3;
  if (lookup != Lookup{.service = sight.config.service}) {
    return fmt::format("{} does not ask for the whole latest list of {}", event.node,
                       sight.config.service);
  }
  if (sight.unwatched.polls < polls_most) return std::nullopt;
  return fmt::format("{} has got the list of revision {} again {} times, and does not watch it",
                     event.node, sight.revision, sight.unwatched.polls);
}

Reason judge_following(const Sight& sight, const Event& event) {
  if (is_input(event)) return judge_questions(sight, event);
  if (const auto* const watch = sent<Watch>(event)) return judge_watch(sight, event, *watch);
  if (const auto* const lookup = sent<Lookup>(event)) return judge_lookup(sight, event, *lookup);
  if (sent<Call>(event) == nullptr || sight.listed.contains(event.peer)) return std::nullopt;
  const auto left = sight.changed_at.find(event.peer);
  if (left == sight.changed_at.end()) {
    return fmt::format("{} calls {}, which never was in its list", event.node, event.peer);
  }
  if (!sight.pace.clock_is_true || sight.doubted(event.time - slack).contains(event.peer)) {
    return std::nullopt;
  }
  return fmt::format(
      "{} calls {} {} after it has heard that it is gone; addresses listed: {}, missed for less "
      "than {}: {}",
      event.node, event.peer, rounded(event.time - left->second), sight.listed.size(),
      to_string(sight.config.grace), sight.missed(event.time).size());
}

struct NoChangeIsMissed {
  Books<Sight> callers;   // not the clerk's: this judge writes into them
  RegistryBook registry;  // theirs, which is not under test

  Reason observe(const Event& event) {
    if (node_letter(event.node) != 'r') return judge_caller(event);
    registry.open(event);
    const auto* const watch = delivered<Watch>(event);
    if (watch == nullptr) registry.hear(event);
    const auto caller = callers.all.find(event.peer);
    const bool is_from_now = watch != nullptr && watch->revision == 0;
    if (!is_from_now || caller == callers.all.end()) return std::nullopt;
    Sight& sight = caller->second;
    registry.config = sight.config;
    const Reason missed =
        difference(registry.list_at(watch->service, event.time), sight.heard[sight.revision]);
    if (!missed) return std::nullopt;
    return fmt::format("{} watches \"from now on\", and will never hear that the list now {}",
                       event.peer, *missed);
  }

  Reason judge_caller(const Event& event) {
    Sight* const sight = callers.open(event);
    if (sight == nullptr) return std::nullopt;
    Reason reason = judge_following(*sight, event);
    sight->enter(event);
    return reason;
  }
};

// --- SV-S4 ---

// One that is registered and fails is tried now and then, and that is all.
Reason judge_hanging(const CallerBook& book, const Event& event) {
  if (!book.pace.is_punctual()) return std::nullopt;
  const Health health = book.health_of(event.peer);
  const bool is_hopeless = health.failures_least >= book.config.open_after &&
                           event.time - health.opened_at > book.config.lease;
  if (!is_hopeless || event.time - health.called_at >= book.config.open_time / 2)
    return std::nullopt;
  return fmt::format("{} goes on calling {}, which has failed every call for more than {}",
                     event.node, event.peer, to_string(book.config.lease));
}

struct TheDeadAreNotCalled {
  const properties::Stability& stability;
  const Books<CallerBook>& callers;
  Map<NodeId, Time> renewed_at;  // by address
  Time news_lost_at{};

  Reason observe_before(const Event& event) {
    if (const auto* const one = delivered<Registration>(event))
      renewed_at[one->instance.address] = event.time;
    const bool is_news = node_letter(event.node) == 'r' || node_letter(event.peer) == 'r';
    if (event.kind == EventKind::lose && is_news) news_lost_at = event.time;
    const CallerBook* const book = callers.current;
    if (book == nullptr || sent<Call>(event) == nullptr) return std::nullopt;
    if (Reason reason = judge_hanging(*book, event)) return reason;
    if (!stability.links_are_whole() || !book->pace.clock_is_true) return std::nullopt;
    const ServiceConfig& config = book->config;
    const Time since = std::max({renewed_at[event.peer], stability.since(), news_lost_at});
    // Two leases: the registry's clock may be slow.
    if (event.time - since <= 2 * config.lease + config.grace + 2 * config.watch_interval)
      return std::nullopt;
    return fmt::format("{} calls {}, which has given no sign of life for {}; a lease lasts {}",
                       event.node, event.peer, rounded(event.time - renewed_at[event.peer]),
                       to_string(config.lease));
  }
};

}  // namespace

std::vector<Property> discovery_properties() {
  return {properties::always<TheDeadAreNotCalled>(
              {"SV-S4", "The dead are left alone",
               "An instance that has died gets no calls once its lease and the grace time are "
               "over; one that hangs and stays registered gets only probes.",
               "etcd, lease API; Envoy, outlier detection"}),
          properties::always<NoChangeIsMissed, properties::Searched::yes>(
              {"SV-S12", "The list is followed",
               "A caller watches from the revision of its list, lists anew when that is not kept, "
               "and calls nobody who has left the list unless most have.",
               "Kubernetes, API concepts: efficient detection of changes"})};
}

}  // namespace dsys::service
