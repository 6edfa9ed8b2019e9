#include "common/fault_injection/fault_sweep.hpp"

#include "common/core/ordered.hpp"
#include "common/simulator/script.hpp"
#include "common/trace/value_text.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <chrono>
#include <cstddef>

namespace dsys::fault_injection {
namespace {

struct FaultTypeWord {
  FaultType fault_type;
  std::string_view word;
};

constexpr std::array<FaultTypeWord, 12> fault_type_words{{{FaultType::lost, "lost"},
                                                          {FaultType::repeated, "repeated"},
                                                          {FaultType::late, "late"},
                                                          {FaultType::crash, "crash"},
                                                          {FaultType::power_loss, "power loss"},
                                                          {FaultType::blackout, "blackout"},
                                                          {FaultType::pause, "pause"},
                                                          {FaultType::cut_off, "cut off"},
                                                          {FaultType::broken_off, "broken off"},
                                                          {FaultType::doubled, "doubled"},
                                                          {FaultType::overtaken, "overtaken"},
                                                          {FaultType::unsynced, "unsynced"}}};

Duration overtaken_by(const FaultDurations& fault_durations) {
  return 3 * fault_durations.short_time;
}

std::vector<std::string> faults_of(FaultType fault_type, const InjectionPoint& point,
                                   const FaultDurations& fault_durations) {
  const auto strike = [&](std::string_view fault) {
    return fmt::format("event {} {}", point.event, fault);
  };
  const std::string node = dsys::to_string(point.node);
  const auto with_remedy = [&](std::string_view fault, Duration after, std::string_view remedy) {
    return std::vector<std::string>{
        strike(fault), fmt::format("{} {}", dsys::to_string(point.time + after), remedy)};
  };
  switch (fault_type) {
    case FaultType::lost:
      return {strike("lose-message")};
    case FaultType::repeated:
      return {strike("repeat-message " + dsys::to_string(fault_durations.long_time))};
    case FaultType::late:
      return {strike("delay-message " + dsys::to_string(fault_durations.long_time))};
    case FaultType::doubled:
      return {strike("repeat-message 1ms")};
    case FaultType::overtaken:
      return {strike("delay-message " + dsys::to_string(overtaken_by(fault_durations)))};
    case FaultType::unsynced:
      return with_remedy("crash " + node, fault_durations.short_time, "restart " + node);
    case FaultType::crash:
      return with_remedy("crash " + node, fault_durations.long_time, "restart " + node);
    case FaultType::power_loss:
      return with_remedy("power-loss " + node, fault_durations.long_time, "restart " + node);
    case FaultType::blackout:
      return with_remedy("power-loss " + node, fault_durations.short_time, "restart " + node);
    case FaultType::pause:
      return with_remedy("pause " + node, fault_durations.long_time, "resume " + node);
    case FaultType::cut_off:
      return with_remedy("isolate " + node, fault_durations.long_time, "heal");
    case FaultType::broken_off: {
      const std::string link = fmt::format("{}<->{}", node, dsys::to_string(point.peer));
      return with_remedy(fmt::format("drop {} 100%", link), fault_durations.long_time,
                         fmt::format("drop {} 0%", link));
    }
  }
  return {};
}

std::string sentence_of(FaultType fault_type, const InjectionPoint& point,
                        const FaultDurations& fault_durations) {
  const std::string node = dsys::to_string(point.node);
  const std::string where =
      fmt::format("event {}, at {}ms", point.event, point.time / std::chrono::milliseconds{1});
  const std::string long_time = dsys::to_string(fault_durations.long_time);
  switch (fault_type) {
    case FaultType::lost:
      return fmt::format("the message that {} sends ({}) is lost", node, where);
    case FaultType::repeated:
      return fmt::format("the message that {} sends ({}) arrives once more, {} later", node, where,
                         long_time);
    case FaultType::late:
      return fmt::format("the message that {} sends ({}) arrives {} late", node, where, long_time);
    case FaultType::doubled:
      return fmt::format("the message that {} sends ({}) arrives twice", node, where);
    case FaultType::overtaken:
      return fmt::format("the message that {} sends ({}) arrives {} late", node, where,
                         dsys::to_string(overtaken_by(fault_durations)));
    case FaultType::unsynced:
      return fmt::format("{} crashes between a write ({}) and its sync, and is back {} later", node,
                         where, dsys::to_string(fault_durations.short_time));
    case FaultType::crash:
      return fmt::format("{} crashes before it handles {}, for {}", node, where, long_time);
    case FaultType::power_loss:
      return fmt::format("{} loses power right after {}, for {}", node, where, long_time);
    case FaultType::blackout:
      return fmt::format("{} loses power right after {}, and is back {} later", node, where,
                         dsys::to_string(fault_durations.short_time));
    case FaultType::pause:
      return fmt::format("{} pauses for {} from {} on", node, long_time, where);
    case FaultType::cut_off:
      return fmt::format("{} is cut off for {} from {} on", node, long_time, where);
    case FaultType::broken_off:
      return fmt::format("{} and {} do not hear each other for {} from {} on", node,
                         dsys::to_string(point.peer), long_time, where);
  }
  return {};
}

std::string moment_of(const InjectionPoint& point) {
  return fmt::format("{} {}s{}{}", point.node, dsys::to_string(point.kind),
                     point.type.empty() ? "" : " ", point.type);
}

// FNV-1a, going on from a hash: the same on every machine.
std::uint64_t hashed_on(std::uint64_t hash, std::string_view text) {
  for (const char letter : text) hash = (hash ^ static_cast<unsigned char>(letter)) * 0x100000001b3;
  return hash;
}

void describe_place(const AnyValue& content, InjectionPoint& point) {
  point.type = content.type_name();
  for_each_nested_field(content.value(), [&](std::string_view name, const Value& field) {
    const TypeKind kind = field.type->kind;
    const bool is_choice = kind == TypeKind::boolean || kind == TypeKind::enumeration;
    if (!is_choice && kind != TypeKind::integer && kind != TypeKind::text) return;
    std::string text;
    append_text(text, field);
    if (is_choice) {
      point.choices = hashed_on(point.choices, text);
    } else if (!text.empty() && text != "0") {
      point.subjects |= std::uint64_t{1} << (hashed_on(hashed_on(0, name), text) % 61);
    }
  });
}

using Indexes = std::vector<std::size_t>;
// By what happens, and its choices: a refusal is another moment than a consent.
using IndexesByEvent = Map<std::pair<std::string_view, std::uint64_t>, Indexes>;

// Shares out so many among the moments: whoever has fewer than its share leaves the rest to others.
void add_shares(const IndexesByEvent& moments, std::size_t left, Indexes& chosen) {
  std::vector<const Indexes*> by_count;
  by_count.reserve(moments.size());
  for (const auto& [event_text, injection_points] : moments) by_count.push_back(&injection_points);
  std::stable_sort(by_count.begin(), by_count.end(), [](const Indexes* one, const Indexes* other) {
    return one->size() < other->size();
  });
  std::size_t waiting = by_count.size();
  for (const Indexes* const injection_points : by_count) {
    const std::size_t share = std::min(injection_points->size(), (left + waiting - 1) / waiting);
    for (std::size_t i = 0; i < share; ++i)
      chosen.push_back((*injection_points)[i * injection_points->size() / share]);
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

void InjectionPointFinder::observe(const Event& event) {
  if (!matters(event.kind)) return;
  const auto is_tried = [&](NodeId node) {
    return is_under_test(node) && std::count(scripted_.begin(), scripted_.end(), node) == 0;
  };
  if (!is_tried(event.node) && !(event.kind == EventKind::send && is_tried(event.peer))) return;
  if (event.kind == EventKind::write) written_[event.node] = event.record;
  InjectionPoint point{.event = event.number,
                       .time = event.time,
                       .kind = event.kind,
                       .node = event.node,
                       .peer = event.peer,
                       .is_scripted = is_under_test(event.node) && !is_tried(event.node)};
  const AnyValue* const content =
      event.kind == EventKind::sync ? written_[event.node].get() : simulator::content_of(event);
  if (content != nullptr) describe_place(*content, point);
  injection_points_.push_back(point);
}

bool can_inject(FaultType fault_type, const InjectionPoint& point,
                const FaultDurations& fault_durations) {
  const bool is_input = point.kind == EventKind::deliver || point.kind == EventKind::timer;
  const bool is_tried = is_under_test(point.node) && !point.is_scripted;
  switch (fault_type) {
    case FaultType::lost:
    case FaultType::repeated:
    case FaultType::late:
    case FaultType::doubled:
    case FaultType::overtaken:
      return point.kind == EventKind::send;
    case FaultType::broken_off:
      return point.kind == EventKind::send && fault_durations.has_connections;
    case FaultType::crash:
    case FaultType::pause:
    case FaultType::cut_off:
      return is_input && is_tried;
    case FaultType::power_loss:
    case FaultType::blackout:
      return !is_input && is_tried;
    case FaultType::unsynced:
      return point.kind == EventKind::write && is_tried;
  }
  return false;
}

InjectedFault injected_fault_at(const InjectionPoint& point, FaultType fault_type,
                                const FaultDurations& fault_durations) {
  return {.fault_type = fault_type,
          .faults = faults_of(fault_type, point, fault_durations),
          .sentence = sentence_of(fault_type, point, fault_durations),
          .event_text = moment_of(point),
          .point = point};
}

std::string_view to_string(FaultType fault_type) {
  return std::find_if(fault_type_words.begin(), fault_type_words.end(),
                      [&](const FaultTypeWord& row) { return row.fault_type == fault_type; })
      ->word;
}

std::vector<FaultType> all_fault_types() {
  std::vector<FaultType> all;
  all.reserve(fault_type_words.size());
  for (const FaultTypeWord& row : fault_type_words) all.push_back(row.fault_type);
  return all;
}

std::vector<InjectedFault> injected_faults(std::span<const InjectionPoint> injection_points,
                                           std::span<const FaultType> fault_types,
                                           const FaultDurations& fault_durations) {
  std::vector<InjectedFault> all;
  for (const FaultType fault_type : fault_types) {
    for (const InjectionPoint& point : injection_points) {
      if (can_inject(fault_type, point, fault_durations))
        all.push_back(injected_fault_at(point, fault_type, fault_durations));
    }
  }
  return all;
}

std::vector<InjectedFault> spread(const std::vector<InjectedFault>& all, std::size_t most) {
  std::vector<std::size_t> chosen;
  for (auto first = all.begin(); first != all.end();) {
    const auto end = std::find_if(first, all.end(), [&](const InjectedFault& one) {
      return one.fault_type != first->fault_type;
    });
    IndexesByEvent moments;
    for (auto one = first; one != end; ++one) {
      moments[{one->event_text, one->point.choices}].push_back(
          static_cast<std::size_t>(one - all.begin()));
    }
    add_shares(moments, most, chosen);
    first = end;
  }
  std::sort(chosen.begin(), chosen.end());
  std::vector<InjectedFault> some;
  some.reserve(chosen.size());
  for (const std::size_t one : chosen) some.push_back(all[one]);
  return some;
}

}  // namespace dsys::fault_injection
