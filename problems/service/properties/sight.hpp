// The list that a caller has, as far as it can be known from outside: it must take the answer to
// what it has asked last, and it names what else it has taken by watching from there.
#pragma once

#include "common/core/ordered.hpp"
#include "problems/service/properties/registry_book.hpp"

#include <cstdint>

namespace dsys::service {

struct Sight {
  static constexpr Role role = Role::caller;
  ServiceConfig config;
  Pace pace;

  Map<Revision, Snapshot> heard;  // all lists that it may have taken
  Revision revision = 0;          // the one that it has
  Time taken_at{};
  Set<NodeId> listed;
  Map<NodeId, Time> changed_at;  // the ids at an address; of one that is not listed: it left

  enum class Question : std::uint8_t { none, lookup, watch };
  Question asked{};
  Time asked_at{};
  Question owed{};  // at once

  // What has happened since its last watch.
  struct Unwatched {
    bool is_compacted = false;  // any revision: it may ask for lists from then on
    bool is_polling = false;    // it has asked for a list because the interval was over
    std::uint32_t polls = 0;    // that have brought the list which it had
  };
  Unwatched unwatched;

  void open(const Event& event);
  void enter(const Event& event);

  Set<NodeId> missed(Time now) const;
  // Those that have left the list and are to be called all the same.
  Set<NodeId> doubted(Time now) const;

  void take(Revision newer, Time now);
};

}  // namespace dsys::service
