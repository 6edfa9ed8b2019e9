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

class Lenient final : public Listener {
 public:
  Lenient(const Property& strict, Allowance allowance)
      : Listener(Interest{}), strict_(strict), allowance_(std::move(allowance)) {}
  Reason hear(const Event& event, Phase /*phase*/) override { return allowance_(event, strict_); }

 private:
  Judge strict_;
  Allowance allowance_;
};

}  // namespace

Property detail::property(PropertyKind kind, const Wording& words, void (*enter)(Clerk&)) {
  return {{words.id, words.name, kind, words.sentence, words.source}, enter};
}

Property& allow(std::vector<Property>& properties, std::string_view id,
                const Allowance& allowance) {
  const auto found = std::find_if(properties.begin(), properties.end(),
                                  [id](const Property& one) { return one.text.id == id; });
  DSYS_ASSERT(found != properties.end());
  found->enter = [strict = *found, allowance](Clerk& clerk) {
    clerk.adopt(new Lenient(strict, allowance));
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

Reason Judge::observe(const Event& event) {
  Reason first;
  for (const Phase phase : {Phase::before, Phase::after}) {
    for (const Clerk::Entry& one : clerk_.entries()) {
      if (!one.listener->heeds(event.kind, phase)) continue;
      Reason reason = one.listener->hear(event, phase);
      if (!first) first = std::move(reason);
    }
  }
  return first;
}

Reason Judge::finish(const Ending& ending) {
  return clerk_.entries().back().listener->finish(ending);
}

std::unique_ptr<Judge> Judge::clone() const {
  auto copy = std::make_unique<Judge>();
  for (const Clerk::Entry& one : clerk_.entries()) {
    if (!one.listener->copy_to(copy->clerk_)) return nullptr;
  }
  return copy;
}

void Judge::encode_to(std::string& out) const {
  for (const Clerk::Entry& one : clerk_.entries()) one.listener->encode_to(out);
}

std::unique_ptr<Judge> Judge::renamed(const Renaming& names) const {
  std::unique_ptr<Judge> copy = clone();
  if (copy == nullptr) return nullptr;
  for (const Clerk::Entry& one : copy->clerk_.entries()) {
    if (!one.listener->rename(names)) return nullptr;
  }
  return copy;
}

// --- Monitor ---

Monitor::Monitor(const std::vector<Property>& properties) {
  for (const Property& one : properties) {
    one.enter(clerk_);
    judges_.push_back(clerk_.entries().back().listener.get());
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
      for (const Clerk::Entry& one : clerk_.entries()) {
        if (one.listener->heeds(kind, phase)) turns_[place].push_back({one.listener.get(), phase});
      }
    }
  }
}

void Monitor::observe(const Event& event) {
  if (event.kind == EventKind::fault) last_fault_ = event.time;
  for (const Turn& turn : turns_.at(static_cast<std::size_t>(event.kind))) {
    if (turn.listener == nullptr) continue;
    const Reason reason = turn.listener->hear(event, turn.phase);
    if (reason) decide(turn.listener, *reason, event.number, event.time);
  }
}

void Monitor::finish(const Ending& ending) {
  if (ending.exhausted) break_off();
  for (std::size_t i = 0; i < judges_.size(); ++i) {
    Listener* const judge = judges_[i];
    if (judge == nullptr) continue;
    if (const Reason reason = judge->finish(ending)) {
      decide(judge, *reason, 0, ending.time);
    } else if (const Time needed = last_fault_ + judge->waits_for(); needed > ending.time) {
      verdicts_[i].outcome = Verdict::Outcome::not_judged;
      verdicts_[i].reason =
          "needs " + dsys::to_string(std::chrono::ceil<std::chrono::milliseconds>(needed));
    }
  }
}

void Monitor::break_off() {
  for (Verdict& one : verdicts_) {
    if (one.text.kind != PropertyKind::eventually || one.is_broken()) continue;
    one.outcome = Verdict::Outcome::not_judged;
    one.reason = "needs a whole run";
  }
}

void Monitor::decide(const Listener* judge, std::string_view reason, std::uint64_t event,
                     Time time) {
  const auto place = std::find(judges_.begin(), judges_.end(), judge);
  DSYS_ASSERT(place != judges_.end());  // a fact gives no reasons
  *place = nullptr;
  for (std::vector<Turn>& turns : turns_) {
    for (Turn& turn : turns) {
      if (turn.listener == judge) turn.listener = nullptr;
    }
  }
  Verdict& verdict = verdicts_[static_cast<std::size_t>(place - judges_.begin())];
  const bool is_sometimes = verdict.text.kind == PropertyKind::sometimes;
  verdict.outcome = is_sometimes ? Verdict::Outcome::seen : Verdict::Outcome::broken;
  verdict.reason = printable_line(reason, reason.size());  // with what a program has said
  verdict.event = event;
  verdict.time = time;
  broken_ = broken_ || !is_sometimes;
}

}  // namespace dsys::properties
