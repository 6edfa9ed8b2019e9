// SV-S1 to SV-S3, SV-S13 and SV-S14: what a registry says.
#include "problems/service/properties/registry_book.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <string>
#include <vector>

namespace dsys::service {
namespace {

bool is_plain(const Lookup& lookup) {
  return lookup.revision == 0 && lookup.after.empty() && lookup.limit == 0;
}

// A whole list as it is now, which is being sent; null if the event is another.
const Instances* whole_list(const RegistryBook& book, const Event& event) {
  const auto* const list = sent<Instances>(event);
  const Lookup* const lookup = list == nullptr ? nullptr : book.lookup_of(event, list->service);
  return lookup != nullptr && is_plain(*lookup) ? list : nullptr;
}

int times_in(const Instances& list, const InstanceId& id) {
  int times = 0;
  for (const Instance& one : list.instances) times += one.id == id ? 1 : 0;
  return times;
}

// --- SV-S1 ---

Reason everybody_is_told_who_is_there(const RegistryBook& book, const Event& event) {
  if (is_input(event) && book.question) {
    const auto* const lookup = book.question->as<Lookup>();
    if (lookup != nullptr && !is_plain(*lookup)) return std::nullopt;  // SV-S2
    return fmt::format("{} has not answered the {} of {}", event.node, book.question->type_name(),
                       book.asker);
  }
  const Instances* const list = whole_list(book, event);
  if (list == nullptr) return std::nullopt;
  for (const Instance& one : list->instances) {
    const auto found = book.entries.find(one.id);
    const bool is_known = found != book.entries.end();
    if (is_known && found->second.has_left) continue;  // SV-S3
    if (is_known && found->second.service == list->service && found->second.address == one.address)
      continue;
    return fmt::format("{} at {} is in the list of {}, and has not registered so", one.id,
                       one.address, list->service);
  }
  return std::nullopt;
}

// --- SV-S3 and SV-S13 ---

bool is_missing(const RegistryBook& book, const Event& event, const Instances& list,
                const InstanceId& id) {
  const RegistryBook::Entry& entry = book.entries.at(id);
  return entry.service == list.service && !entry.has_left && !book.may_be_over(entry, event.time) &&
         times_in(list, id) == 0;
}

// So new that no mistake with leases explains its absence.
bool is_newcomer(const RegistryBook& book, const RegistryBook::Entry& entry, Time now) {
  return now - entry.first < book.config.lease / 100;
}

Reason everybody_is_there_once(const RegistryBook& book, const Event& event) {
  const Instances* const list = whole_list(book, event);
  if (list == nullptr) return std::nullopt;
  for (const auto& [id, entry] : book.entries) {
    const int times = times_in(*list, id);
    if (times > 1) return fmt::format("{} is in the list {} times", id, times);
    if (times == 1 && entry.has_left) return id + " is in the list, and has deregistered";
    if (is_missing(book, event, *list, id) && is_newcomer(book, entry, event.time)) {
      return id + " is not in the list: it has registered, and never deregistered";
    }
  }
  return std::nullopt;
}

Reason leases_end_in_time(const RegistryBook& book, const Event& event) {
  const Instances* const list = whole_list(book, event);
  if (list == nullptr) return std::nullopt;
  for (const auto& [id, entry] : book.entries) {
    const bool stays = book.is_over(entry, event.time) && times_in(*list, id) > 0;
    const bool lacks = is_missing(book, event, *list, id) && !is_newcomer(book, entry, event.time);
    if (!stays && !lacks) continue;
    return fmt::format("{} is {} in the list {} after it has registered last; a lease lasts {}", id,
                       stays ? "still" : "not", rounded(event.time - entry.renewed),
                       to_string(book.config.lease));
  }
  return std::nullopt;
}

// --- SV-S2 ---

// Of a revision that is said to be the latest.
Reason judge_latest(const RegistryBook& book, const Event& event, const std::string& service,
                    Revision revision) {
  const Revision before = book.latest(service);
  if (revision == 0) return "the list has revision 0, and revisions begin above it";
  if (revision < before) {
    return fmt::format(
        "revision {} follows revision {}{}", revision, before,
        book.find(service, before)->changes ? "" : ", which was used before the restart");
  }
  if (revision == before && !book.find(service, before)->changes) {
    return fmt::format("revision {} is the latest, and was used before the restart", revision);
  }
  if (revision == before || book.changes_since(book.find(service, before), event.time) != 0U) {
    return std::nullopt;
  }
  return fmt::format("revision {} follows {}, and nobody has joined or left", revision, before);
}

Reason judge_compaction(const RegistryBook& book, const Event& event, const Compacted& compacted) {
  const auto since =
      book.changes_since(book.find(compacted.service, compacted.revision), event.time);
  if (!since || *since >= book.config.revisions_kept) return std::nullopt;
  return fmt::format("revision {} is not kept after at most {} changes; the latest {} must be",
                     compacted.revision, *since, book.config.revisions_kept);
}

Reason judge_form(const Lookup& lookup, const Instances& part) {
  const InstanceId* last = &lookup.after;
  for (const Instance& one : part.instances) {
    if (one.id <= *last) return fmt::format("{} is given as coming after {}", one.id, *last);
    last = &one.id;
  }
  const auto size = part.instances.size();
  const bool fits = part.is_last ? lookup.limit == 0 || size <= lookup.limit
                                 : lookup.limit != 0 && size == lookup.limit;
  if (fits) return std::nullopt;
  return fmt::format("a part with is_last={} has {} instances, and the limit is {}", part.is_last,
                     size, lookup.limit);
}

Reason judge_part(const RegistryBook& book, const Event& event, const Lookup& lookup,
                  const Instances& part) {
  const RegistryBook::Told* const told = book.find(part.service, part.revision);
  if (lookup.revision == 0) {
    if (Reason reason = judge_latest(book, event, part.service, part.revision)) return reason;
  } else if (book.find(part.service, lookup.revision) == nullptr) {
    return fmt::format("{} asks for revision {}, which never was, and does not get Compacted",
                       event.peer, lookup.revision);
  } else if (part.revision != lookup.revision) {
    return fmt::format("{} is reading the list of revision {}, and gets a part of revision {}",
                       event.peer, lookup.revision, part.revision);
  }
  if (Reason reason = judge_form(lookup, part)) return reason;
  if (told == nullptr && is_plain(lookup)) return std::nullopt;  // the other properties judge it
  const Snapshot list = told != nullptr ? told->list : book.list_at(part.service, event.time);
  if (const Reason differs = difference(with_part(list, lookup, part), list)) {
    return fmt::format(
        "what {} gets of revision {} {}: that does not fit who had a lease then, or what was said "
        "of it before",
        event.peer, part.revision, *differs);
  }
  if (part.is_last || list.upper_bound(part.instances.back().id) != list.end()) return std::nullopt;
  return fmt::format("nobody follows {}, and is_last is false", part.instances.back().id);
}

Reason a_list_stays_what_it_was(const RegistryBook& book, const Event& event) {
  const auto* const lookup = book.question ? book.question->as<Lookup>() : nullptr;
  if (lookup == nullptr) return std::nullopt;
  if (is_input(event) && !is_plain(*lookup)) {
    return fmt::format("{} has not answered {}'s lookup of revision {}", event.node, book.asker,
                       lookup->revision);
  }
  if (const auto* const gone = sent<Compacted>(event)) return judge_compaction(book, event, *gone);
  const auto* const part = sent<Instances>(event);
  if (part == nullptr || book.lookup_of(event, part->service) == nullptr) return std::nullopt;
  return judge_part(book, event, *lookup, *part);
}

// --- SV-S14 ---

Reason judge_silence(const RegistryBook& book, const Event& event) {
  for (const auto& [watcher, watch, is_latest] : book.watches) {
    const RegistryBook::Told* const told = book.find(watch.service, watch.revision);
    if (told == nullptr) {
      return fmt::format("{} watches from revision {}, which never was, and is not told so",
                         watcher, watch.revision);
    }
    if (const Reason news = difference(book.list_at(watch.service, event.time), told->list)) {
      return fmt::format("{} watches {} from revision {}, and is not told that the list now {}",
                         watcher, watch.service, watch.revision, *news);
    }
  }
  return std::nullopt;
}

Reason find_named_twice(const Event& event, const Changes& news) {
  std::vector<InstanceId> ids = news.left;
  for (const Instance& one : news.joined) ids.push_back(one.id);
  std::sort(ids.begin(), ids.end());
  const auto twice = std::adjacent_find(ids.begin(), ids.end());
  if (twice == ids.end()) return std::nullopt;
  return fmt::format("the changes that {} hears name {} twice", event.peer, *twice);
}

Reason judge_news(const RegistryBook& book, const Event& event, const Changes& news) {
  const RegistryBook::Told* const before = book.find(news.service, news.since);
  if (before == nullptr || book.watch_of(event, {news.service, news.since}) == nullptr) {
    return fmt::format("{} hears of changes since revision {}, {}", event.peer, news.since,
                       before == nullptr ? "which never was" : "and has no such watch open");
  }
  if (news.revision <= news.since) {
    return fmt::format("changes since revision {} lead to revision {}", news.since, news.revision);
  }
  if (Reason reason = judge_latest(book, event, news.service, news.revision)) return reason;
  for (const Instance& one : news.joined) {
    const auto old = before->list.find(one.id);
    const bool was_there = old != before->list.end() && old->second.is_sure;
    if (was_there)
      return fmt::format("{} has joined since revision {}, and was in it", one.id, news.since);
  }
  for (const InstanceId& id : news.left) {
    if (before->list.contains(id)) continue;
    return fmt::format("{} has left since revision {}, and was not in it", id, news.since);
  }
  if (Reason reason = find_named_twice(event, news)) return reason;
  const Snapshot list = changed(before->list, news);
  const RegistryBook::Told* const after = book.find(news.service, news.revision);
  Reason differs = difference(list, book.list_at(news.service, event.time));
  if (!differs && after != nullptr) differs = difference(list, after->list);
  if (differs) {
    return fmt::format("after the changes since revision {}, the list of {} {}, unlike that of {}",
                       news.since, event.peer, *differs, news.revision);
  }
  if (!news.joined.empty() || !news.left.empty()) return std::nullopt;
  return fmt::format("the watch of {} is answered, and its list is as it was", event.peer);
}

Reason watchers_hear_everything(const RegistryBook& book, const Event& event) {
  if (is_input(event)) return judge_silence(book, event);
  if (const auto* const news = sent<Changes>(event)) return judge_news(book, event, *news);
  const auto* const gone = sent<Compacted>(event);
  if (gone == nullptr || book.lookup_of(event, gone->service) != nullptr) return std::nullopt;
  if (book.watch_of(event, {gone->service, gone->revision}) == nullptr) {
    return fmt::format("{} hears that revision {} is not kept, and has no such question open",
                       event.peer, gone->revision);
  }
  return judge_compaction(book, event, *gone);
}

// --- Sometimes ---

struct SomebodyIsFound {
  static Reason observe(const Event& event) {
    const auto* const list = sent<Instances>(event);
    if (list == nullptr || list->instances.empty()) return std::nullopt;
    return fmt::format("{} tells {} of {}", event.node, event.peer, names_of(list->instances));
  }
};

struct ChangesAreTold {
  static Reason observe(const Event& event) {
    if (sent<Changes>(event) == nullptr) return std::nullopt;
    return fmt::format("{} tells {}", event.node, event.peer);
  }
};

}  // namespace

std::vector<Property> list_properties() {
  using properties::Searched;
  return {
      properties::always<ByThe<RegistryBook, everybody_is_told_who_is_there>>(
          {"SV-S1", "Discovery",
           "A registry answers at once, and its list of a service has only those who have "
           "registered for it: nobody, if there are none.",
           "the exercise"}),
      properties::always<ByThe<RegistryBook, a_list_stays_what_it_was>, Searched::yes>(
          {"SV-S2", "A list is a snapshot",
           "A revision names one list for ever: whoever reads it in parts finds each of its "
           "instances once, whatever changes meanwhile.",
           "Kubernetes, API concepts: retrieving large result sets in chunks"}),
      properties::always<ByThe<RegistryBook, everybody_is_there_once>, Searched::yes>(
          {"SV-S3", "Registered once, removed once",
           "An instance that registers again is in the list once; one that deregisters is gone for "
           "good, and takes nobody else with it.",
           "the exercise"}),
      properties::always<ByThe<RegistryBook, leases_end_in_time>>(
          {"SV-S13", "Leases",
           "An instance is in the list for a lease after it has registered last, and no longer.",
           "etcd, lease API"}),
      properties::always<ByThe<RegistryBook, watchers_hear_everything>, Searched::yes>(
          {"SV-S14", "Watches without a gap",
           "Whoever watches from a revision hears of all that has changed since, as soon as "
           "something has; or that this revision is not kept.",
           "etcd, API guarantees: watch"}),
      properties::sometimes<SomebodyIsFound>("SV-W1", "somebody is found",
                                             "A list with an instance in it."),
      properties::sometimes<ChangesAreTold>("SV-W2", "changes are told",
                                            "A watcher hears that something has changed.")};
}

}  // namespace dsys::service
