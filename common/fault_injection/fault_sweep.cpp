#include "common/fault_injection/fault_sweep.hpp"

#include "common/simulator/script.hpp"
#include "common/trace/value_text.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <chrono>
#include <cstddef>

namespace dsys::fault_injection {
namespace {

struct MishapWord {
  Mishap mishap;
  std::string_view word;
};

constexpr std::array<MishapWord, 12> mishap_words{{{Mishap::lost, "lost"},
                                                   {Mishap::repeated, "repeated"},
                                                   {Mishap::late, "late"},
                                                   {Mishap::crash, "crash"},
                                                   {Mishap::power_loss, "power loss"},
                                                   {Mishap::blackout, "blackout"},
                                                   {Mishap::pause, "pause"},
                                                   {Mishap::cut_off, "cut off"},
                                                   {Mishap::broken_off, "broken off"},
                                                   {Mishap::doubled, "doubled"},
                                                   {Mishap::overtaken, "overtaken"},
                                                   {Mishap::unsynced, "unsynced"}}};

Duration overtaken_by(const Patience& patience) {
  return 3 * patience.short_time;
}

std::vector<std::string> faults_of(Mishap mishap, const Place& place, const Patience& patience) {
  const auto strike = [&](std::string_view fault) {
    return fmt::format("event {} {}", place.event, fault);
  };
  const std::string node = dsys::to_string(place.node);
  const auto with_remedy = [&](std::string_view fault, Duration after, std::string_view remedy) {
    return std::vector<std::string>{
        strike(fault), fmt::format("{} {}", dsys::to_string(place.time + after), remedy)};
  };
  switch (mishap) {
    case Mishap::lost:
      return {strike("lose-message")};
    case Mishap::repeated:
      return {strike("repeat-message " + dsys::to_string(patience.long_time))};
    case Mishap::late:
      return {strike("delay-message " + dsys::to_string(patience.long_time))};
    case Mishap::doubled:
      return {strike("repeat-message 1ms")};
    case Mishap::overtaken:
      return {strike("delay-message " + dsys::to_string(overtaken_by(patience)))};
    case Mishap::unsynced:
      return with_remedy("crash " + node, patience.short_time, "restart " + node);
    case Mishap::crash:
      return with_remedy("crash " + node, patience.long_time, "restart " + node);
    case Mishap::power_loss:
      return with_remedy("power-loss " + node, patience.long_time, "restart " + node);
    case Mishap::blackout:
      return with_remedy("power-loss " + node, patience.short_time, "restart " + node);
    case Mishap::pause:
      return with_remedy("pause " + node, patience.long_time, "resume " + node);
    case Mishap::cut_off:
      return with_remedy("isolate " + node, patience.long_time, "heal");
    case Mishap::broken_off: {
      const std::string link = fmt::format("{}<->{}", node, dsys::to_string(place.peer));
      return with_remedy(fmt::format("drop {} 100%", link), patience.long_time,
                         fmt::format("drop {} 0%", link));
    }
  }
  return {};
}

std::string sentence_of(Mishap mishap, const Place& place, const Patience& patience) {
  const std::string node = dsys::to_string(place.node);
  const std::string where =
      fmt::format("event {}, at {}ms", place.event, place.time / std::chrono::milliseconds{1});
  const std::string long_time = dsys::to_string(patience.long_time);
  switch (mishap) {
    case Mishap::lost:
      return fmt::format("the message that {} sends ({}) is lost", node, where);
    case Mishap::repeated:
      return fmt::format("the message that {} sends ({}) arrives once more, {} later", node, where,
                         long_time);
    case Mishap::late:
      return fmt::format("the message that {} sends ({}) arrives {} late", node, where, long_time);
    case Mishap::doubled:
      return fmt::format("the message that {} sends ({}) arrives twice", node, where);
    case Mishap::overtaken:
      return fmt::format("the message that {} sends ({}) arrives {} late", node, where,
                         dsys::to_string(overtaken_by(patience)));
    case Mishap::unsynced:
      return fmt::format("{} crashes between a write ({}) and its sync, and is back {} later", node,
                         where, dsys::to_string(patience.short_time));
    case Mishap::crash:
      return fmt::format("{} crashes before it handles {}, for {}", node, where, long_time);
    case Mishap::power_loss:
      return fmt::format("{} loses power right after {}, for {}", node, where, long_time);
    case Mishap::blackout:
      return fmt::format("{} loses power right after {}, and is back {} later", node, where,
                         dsys::to_string(patience.short_time));
    case Mishap::pause:
      return fmt::format("{} pauses for {} from {} on", node, long_time, where);
    case Mishap::cut_off:
      return fmt::format("{} is cut off for {} from {} on", node, long_time, where);
    case Mishap::broken_off:
      return fmt::format("{} and {} do not hear each other for {} from {} on", node,
                         dsys::to_string(place.peer), long_time, where);
  }
  return {};
}

std::string moment_of(const Place& place) {
  return fmt::format("{} {}s{}{}", place.node, dsys::to_string(place.kind),
                     place.type.empty() ? "" : " ", place.type);
}

// FNV-1a, going on from a hash: the same on every machine.
std::uint64_t hashed_on(std::uint64_t hash, std::string_view text) {
  for (const char letter : text) hash = (hash ^ static_cast<unsigned char>(letter)) * 0x100000001b3;
  return hash;
}

void describe_place(const AnyValue& content, Place& place) {
  place.type = content.type_name();
  for_each_nested_field(content.value(), [&](std::string_view name, const Value& field) {
    const TypeKind kind = field.type->kind;
    const bool is_choice = kind == TypeKind::boolean || kind == TypeKind::enumeration;
    if (!is_choice && kind != TypeKind::integer && kind != TypeKind::text) return;
    std::string text;
    append_text(text, field);
    if (is_choice) {
      place.choices = hashed_on(place.choices, text);
    } else if (!text.empty() && text != "0") {
      place.subjects |= std::uint64_t{1} << (hashed_on(hashed_on(0, name), text) % 61);
    }
  });
}

using Indexes = std::vector<std::size_t>;
// By what happens, and its choices: a refusal is another moment than a consent.
using Moments = std::map<std::pair<std::string_view, std::uint64_t>, Indexes>;

// Shares out so many among the moments: whoever has fewer than its share leaves the rest to others.
void add_shares(const Moments& moments, std::size_t left, Indexes& chosen) {
  std::vector<const Indexes*> by_count;
  by_count.reserve(moments.size());
  for (const auto& [moment, places] : moments) by_count.push_back(&places);
  std::stable_sort(by_count.begin(), by_count.end(), [](const Indexes* one, const Indexes* other) {
    return one->size() < other->size();
  });
  std::size_t waiting = by_count.size();
  for (const Indexes* const places : by_count) {
    const std::size_t share = std::min(places->size(), (left + waiting - 1) / waiting);
    for (std::size_t i = 0; i < share; ++i) chosen.push_back((*places)[i * places->size() / share]);
    left -= share;
    --waiting;
  }
}

bool matters(EventKind kind) {
  switch (kind) {
    case EventKind::deliver:
    case EventKind::timer:
    case EventKind::send:
    case EventKind::write:
    case EventKind::sync:
    case EventKind::emit:
      return true;
    default:
      return false;
  }
}

}  // namespace

void PlaceFinder::observe(const Event& event) {
  if (!matters(event.kind)) return;
  const auto is_tried = [&](NodeId node) {
    return is_under_test(node) && std::count(scripted_.begin(), scripted_.end(), node) == 0;
  };
  if (!is_tried(event.node) && !(event.kind == EventKind::send && is_tried(event.peer))) return;
  if (event.kind == EventKind::write) written_[event.node] = event.record;
  Place place{.event = event.number,
              .time = event.time,
              .kind = event.kind,
              .node = event.node,
              .peer = event.peer,
              .is_scripted = is_under_test(event.node) && !is_tried(event.node)};
  const AnyValue* const content =
      event.kind == EventKind::sync ? written_[event.node].get() : simulator::content_of(event);
  if (content != nullptr) describe_place(*content, place);
  places_.push_back(place);
}

bool can_strike(Mishap mishap, const Place& place, const Patience& patience) {
  const bool is_input = place.kind == EventKind::deliver || place.kind == EventKind::timer;
  const bool is_tried = is_under_test(place.node) && !place.is_scripted;
  switch (mishap) {
    case Mishap::lost:
    case Mishap::repeated:
    case Mishap::late:
    case Mishap::doubled:
    case Mishap::overtaken:
      return place.kind == EventKind::send;
    case Mishap::broken_off:
      return place.kind == EventKind::send && patience.has_connections;
    case Mishap::crash:
    case Mishap::pause:
    case Mishap::cut_off:
      return is_input && is_tried;
    case Mishap::power_loss:
    case Mishap::blackout:
      return !is_input && is_tried;
    case Mishap::unsynced:
      return place.kind == EventKind::write && is_tried;
  }
  return false;
}

Misfortune misfortune_at(const Place& place, Mishap mishap, const Patience& patience) {
  return {.mishap = mishap,
          .faults = faults_of(mishap, place, patience),
          .sentence = sentence_of(mishap, place, patience),
          .moment = moment_of(place),
          .place = place};
}

std::string_view to_string(Mishap mishap) {
  return std::find_if(mishap_words.begin(), mishap_words.end(),
                      [&](const MishapWord& row) { return row.mishap == mishap; })
      ->word;
}

std::vector<Mishap> all_mishaps() {
  std::vector<Mishap> all;
  all.reserve(mishap_words.size());
  for (const MishapWord& row : mishap_words) all.push_back(row.mishap);
  return all;
}

std::vector<Misfortune> misfortunes(std::span<const Place> places, std::span<const Mishap> mishaps,
                                    const Patience& patience) {
  std::vector<Misfortune> all;
  for (const Mishap mishap : mishaps) {
    for (const Place& place : places) {
      if (can_strike(mishap, place, patience))
        all.push_back(misfortune_at(place, mishap, patience));
    }
  }
  return all;
}

std::vector<Misfortune> spread(const std::vector<Misfortune>& all, std::size_t most) {
  std::vector<std::size_t> chosen;
  for (auto first = all.begin(); first != all.end();) {
    const auto end = std::find_if(
        first, all.end(), [&](const Misfortune& one) { return one.mishap != first->mishap; });
    Moments moments;
    for (auto one = first; one != end; ++one) {
      moments[{one->moment, one->place.choices}].push_back(
          static_cast<std::size_t>(one - all.begin()));
    }
    add_shares(moments, most, chosen);
    first = end;
  }
  std::sort(chosen.begin(), chosen.end());
  std::vector<Misfortune> some;
  some.reserve(chosen.size());
  for (const std::size_t one : chosen) some.push_back(all[one]);
  return some;
}

}  // namespace dsys::fault_injection
