#include "common/properties/property.hpp"

#include "common/core/assert.hpp"
#include "common/core/text.hpp"

#include <algorithm>
#include <chrono>
#include <map>
#include <tuple>
#include <utility>

namespace dsys::properties {

std::string_view to_string(PropertyKind kind) {
  switch (kind) {
    case PropertyKind::always:
      return "always";
    case PropertyKind::sometimes:
      return "sometimes";
    case PropertyKind::eventually:
      return "eventually";
  }
  return "?";
}

namespace {

// "RF-S10": the kind by its letter, the letter, how many digits, the number.
using Rank = std::tuple<std::size_t, char, std::size_t, std::string_view>;

Rank rank_of(std::string_view id) {
  const std::size_t dash = id.rfind('-');
  DSYS_ASSERT(dash != std::string_view::npos && dash + 1 < id.size());
  const char letter = id[dash + 1];
  const std::string_view number = id.substr(dash + 2);
  constexpr std::string_view first = "SL";
  const std::size_t place = std::min(first.find(letter), first.size());
  return {letter == 'W' ? first.size() + 1 : place, letter, number.size(), number};
}

// What nodes ask of their timers, and what they note, is their own affair.
bool is_seen_outside(EventKind kind) {
  return kind != EventKind::set_timer && kind != EventKind::cancel_timer && kind != EventKind::note;
}

class Lenient final : public Monitor {
 public:
  Lenient(const Property& strict, CheckerFilter filter)
      : Monitor(Interest{}), strict_(strict), filter_(std::move(filter)) {}
  Reason observe(const Event& event, Phase /*phase*/) override { return filter_(event, strict_); }

 private:
  Checker strict_;
  CheckerFilter filter_;
};

}  // namespace

Property detail::property(PropertyKind kind, const PropertyDescription& words,
                          void (*enter)(MonitorRegistry&)) {
  return {{words.id, words.name, kind, words.sentence, words.source}, enter};
}

Property& allow(std::vector<Property>& properties, std::string_view id,
                const CheckerFilter& filter) {
  const auto found = std::find_if(properties.begin(), properties.end(),
                                  [id](const Property& one) { return one.text.id == id; });
  DSYS_ASSERT(found != properties.end());
  found->enter = [strict = *found, filter](MonitorRegistry& registry) {
    registry.adopt(new Lenient(strict, filter));
  };
  return *found;
}

std::vector<std::string_view> ids_of(const std::vector<Property>& properties, PropertyKind kind,
                                     const std::vector<std::string_view>& others) {
  std::vector<std::string_view> ids;
  for (const Property& one : properties) {
    if (one.text.kind == kind) ids.push_back(one.text.id);
  }
  ids.insert(ids.end(), others.begin(), others.end());
  return ids;
}

std::vector<Property> in_order(const std::vector<std::vector<Property>>& lists) {
  std::multimap<Rank, const Property*> ranked;
  for (const auto& list : lists) {
    for (const Property& one : list) ranked.emplace(rank_of(one.text.id), &one);
  }
  std::vector<Property> all;
  all.reserve(ranked.size());
  for (const auto& [rank, property] : ranked) all.push_back(*property);
  return all;
}

// --- Judge ---

Reason Checker::observe(const Event& event) {
  Reason first;
  for (const Phase phase : {Phase::before, Phase::after}) {
    for (const MonitorRegistry::Entry& one : registry_.entries()) {
      if (!one.monitor->observes(event.kind, phase)) continue;
      Reason reason = one.monitor->observe(event, phase);
      if (!first) first = std::move(reason);
    }
  }
  return first;
}

Reason Checker::finish(const RunEnd& run_end) {
  return registry_.entries().back().monitor->finish(run_end);
}

std::unique_ptr<Checker> Checker::clone() const {
  auto copy = std::make_unique<Checker>();
  for (const MonitorRegistry::Entry& one : registry_.entries()) {
    if (!one.monitor->copy_to(copy->registry_)) return nullptr;
  }
  return copy;
}

void Checker::encode_to(std::string& out) const {
  for (const MonitorRegistry::Entry& one : registry_.entries()) one.monitor->encode_to(out);
}

std::unique_ptr<Checker> Checker::renamed(const Renaming& names) const {
  std::unique_ptr<Checker> copy = clone();
  if (copy == nullptr) return nullptr;
  for (const MonitorRegistry::Entry& one : copy->registry_.entries()) {
    if (!one.monitor->rename(names)) return nullptr;
  }
  return copy;
}

// --- Monitor ---

RunChecker::RunChecker(const std::vector<Property>& properties) {
  for (const Property& one : properties) {
    one.enter(registry_);
    checkers_.push_back(registry_.entries().back().monitor.get());
    verdicts_.push_back({.text = one.text,
                         .outcome = one.text.kind == PropertyKind::sometimes
                                        ? Verdict::Outcome::not_seen
                                        : Verdict::Outcome::holds,
                         .reason = {}});
  }
  for (std::size_t place = 0; place < turns_.size(); ++place) {
    const auto kind = static_cast<EventKind>(place);
    if (!is_seen_outside(kind)) continue;
    for (const Phase phase : {Phase::before, Phase::after}) {
      for (const MonitorRegistry::Entry& one : registry_.entries()) {
        if (one.monitor->observes(kind, phase)) turns_[place].push_back({one.monitor.get(), phase});
      }
    }
  }
}

void RunChecker::observe(const Event& event) {
  if (event.kind == EventKind::fault) last_fault_ = event.time;
  for (const Turn& turn : turns_.at(static_cast<std::size_t>(event.kind))) {
    if (turn.monitor == nullptr) continue;
    const Reason reason = turn.monitor->observe(event, turn.phase);
    if (reason) decide(turn.monitor, *reason, event.number, event.time);
  }
}

void RunChecker::finish(const RunEnd& run_end) {
  if (run_end.exhausted) break_off();
  for (std::size_t i = 0; i < checkers_.size(); ++i) {
    Monitor* const checker = checkers_[i];
    if (checker == nullptr) continue;
    if (const Reason reason = checker->finish(run_end)) {
      decide(checker, *reason, 0, run_end.time);
    } else if (const Time needed = last_fault_ + checker->waits_for(); needed > run_end.time) {
      verdicts_[i].outcome = Verdict::Outcome::not_judged;
      verdicts_[i].reason =
          "needs " + dsys::to_string(std::chrono::ceil<std::chrono::milliseconds>(needed));
    }
  }
}

void RunChecker::break_off() {
  for (Verdict& one : verdicts_) {
    if (one.text.kind != PropertyKind::eventually || one.is_broken()) continue;
    one.outcome = Verdict::Outcome::not_judged;
    one.reason = "needs a whole run";
  }
}

void RunChecker::decide(const Monitor* checker, std::string_view reason, std::uint64_t event,
                        Time time) {
  const auto place = std::find(checkers_.begin(), checkers_.end(), checker);
  DSYS_ASSERT(place != checkers_.end());  // a fact gives no reasons
  *place = nullptr;
  for (std::vector<Turn>& turns : turns_) {
    for (Turn& turn : turns) {
      if (turn.monitor == checker) turn.monitor = nullptr;
    }
  }
  Verdict& verdict = verdicts_[static_cast<std::size_t>(place - checkers_.begin())];
  const bool is_sometimes = verdict.text.kind == PropertyKind::sometimes;
  verdict.outcome = is_sometimes ? Verdict::Outcome::seen : Verdict::Outcome::broken;
  verdict.reason = printable_line(reason, reason.size());  // with what a program has said
  verdict.event = event;
  verdict.time = time;
  broken_ = broken_ || !is_sometimes;
}

}  // namespace dsys::properties
