#include "problems/loadbalancer/properties/checkers.hpp"

#include "common/core/ordered.hpp"

namespace dsys::loadbalancer {

void note_needless(Map<CallId, OpenCall>& calls, const Response& response,
                   const BalancerConfig& config, Time now) {
  if (response.status != Status::ok) return;
  auto one = calls.lower_bound({response.request, 0});
  for (; one != calls.end() && one->first.first == response.request; ++one) {
    if (now - one->second.since < config.call_timeout) one->second.is_needless = true;
  }
}

// --- One balancer ---

bool Seen::is_in_list(NodeId backend) const {
  return value_at(weights, backend) > 0;
}

std::size_t Seen::with_weight() const {
  return static_cast<std::size_t>(std::count_if(weights.begin(), weights.end(),
                                                [](const auto& one) { return one.second > 0; }));
}

std::size_t Seen::ejected() const {
  return static_cast<std::size_t>(std::count_if(
      out.begin(), out.end(), [](const auto& one) { return one.second == State::ejected; }));
}

std::size_t Seen::cap_among(std::size_t backends) const {
  return std::max<std::size_t>(1, (config.ejected_percent * backends + 99) / 100);
}

// The same list once more changes nothing.
void Seen::take(const std::vector<Backend>& next, Time now) {
  if (changes > 0 && next == list) return;
  list = next;
  const auto before = std::exchange(weights, {});
  for (const Backend& one : list) {
    weights[one.name] = one.weight;
    if (value_at(before, one.name) == 0) joined[one.name] = now;
    if (!before.contains(one.name) && value_at(left, one.name)) doubted[one.name] = now;
  }
  for (const auto& one : before) {
    if (weights.contains(one.first)) continue;
    left[one.first] = out.erase(one.first) + doubted.erase(one.first) > 0;
  }
  note_change();
}

void Seen::note_mark(const Marked& marked, Time now) {
  marked_at = now;
  if (!weights.contains(marked.backend)) return;
  const bool was_doubted = doubted.erase(marked.backend) > 0;
  if (!was_doubted && value_at(out, marked.backend) == marked.state) return;
  out[marked.backend] = marked.state;
  if (marked.state == State::available) out.erase(marked.backend);
  note_change();
}

// A backend of weight 0 may count as available, as one of the list only, or not at all.
void Seen::note_change() {
  ++changes;
  usable.clear();
  for (const auto& [name, weight] : weights) {
    if (weight > 0 && !out.contains(name) && !doubted.contains(name)) usable[name] = weight;
  }
  const auto are_too_few = [&](std::size_t some, std::size_t all) {
    return 100 * some < config.panic_percent * all;
  };
  is_panic = are_too_few(weights.size() - out.size(), weights.size()) &&
             are_too_few(usable.size() + doubted.size(), with_weight());
  may_panic = are_too_few(usable.size(), weights.size());
  is_clear = doubted.empty() && (is_panic || !may_panic || usable.size() == with_weight());
  for (const auto& [name, weight] : weights) {
    if (weight > 0 && is_panic) usable[name] = weight;
  }
}

// --- All of them ---

void Balancers::observe(const Event& event) {
  if (const auto* const given = output_of<Given>(event)) {
    const auto [place, is_new] = all.try_emplace(given->balancer);
    if (!is_new) return;
    place->second.config = given->config;
    return place->second.take(given->config.backends, event.time);
  }
  const auto found = all.find(event.node);
  if (found == all.end()) return;
  Seen& seen = found->second;
  if (event.kind == EventKind::restart) {  // it knows what it knew at its first start
    Seen anew;
    anew.config = seen.config;
    anew.take(anew.config.backends, event.time);
    anew.changes += seen.changes;
    seen = std::move(anew);
  } else if (const auto* const list = delivered<SetBackends>(event)) {
    if (list->version > seen.version) seen.offered[list->version] = list->backends;
  } else if (const auto* const set = sent<BackendsSet>(event)) {
    const auto offer = seen.offered.find(set->version);
    if (offer == seen.offered.end()) return;
    seen.version = set->version;
    seen.take(offer->second, event.time);
    seen.offered.erase(seen.offered.begin(), std::next(offer));
  } else if (const auto* const marked = output_of<Marked>(event)) {
    seen.note_mark(*marked, event.time);
  } else if (sent<Call>(event) != nullptr && !seen.may_panic) {
    if (seen.doubted.erase(event.peer) > 0) seen.note_change();
  }
}

std::vector<Property> properties() {
  return properties::in_order({rotation_properties(), answer_properties(), health_properties(),
                               mark_properties(), load_properties()});
}

}  // namespace dsys::loadbalancer
