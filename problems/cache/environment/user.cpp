#include "problems/cache/environment/user.hpp"

#include <fmt/format.h>

#include <utility>

namespace dsys::cache {

void User::on_start(CacheContext& context, std::span<const Record> /*disk*/) {
  for (const Given& one : given) context.emit(one);
  wait_for_next(context);
}

void User::wait_for_next(CacheContext& context) {
  if (done < wishes.size()) {
    context.set_timer(NextRequest{}, wishes[done].after);
  } else if (habit.requests > 0) {
    context.set_timer(NextRequest{}, context.random().exponential(habit.pause));
  }
}

void User::handle(CacheContext& context, const NextRequest& /*timer*/) {
  if (done < wishes.size()) {
    const Wish& wish = wishes[done++];
    ask(context, wish.key, wish.kind);
    return wait_for_next(context);
  }
  --habit.requests;
  Random& random = context.random();
  const bool is_hot = random.below(100) < habit.hot_percent;
  const std::uint64_t rank = is_hot ? 1 : 1 + random.below(1 + random.below(habit.keys));
  const bool writes = random.below(100) < habit.write_percent;
  ask(context, fmt::format("k{}", rank), writes ? Wish::Kind::write : Wish::Kind::read);
  wait_for_next(context);
}

void User::ask(CacheContext& context, const std::string& key, Wish::Kind kind) {
  asked[number] = key;
  if (kind == Wish::Kind::read) {
    context.send(application, ReadRequest{number, key});
  } else {
    context.send(application, WriteRequest{number, key, kind == Wish::Kind::write});
  }
  number += stride;
}

void User::handle(CacheContext& context, NodeId /*from*/, const ReadReply& message) {
  const auto key = asked.extract(message.request);
  if (key.empty()) return;
  if (message.status == Status::busy) {
    if (++turned_away == 1) context.note("is turned away: the database is busy");
    return;
  }
  const std::uint32_t before = std::exchange(turned_away, 0);
  if (before > 0) {
    context.note("is served again, after {} refusal{}", before, before == 1 ? "" : "s");
  }
  if (!tells) return;
  if (message.row.exists) {
    context.note(R"(reads row "{}": version {})", key.mapped(), message.row.version);
  } else {
    context.note(R"(reads row "{}": there is none)", key.mapped());
  }
}

void User::handle(CacheContext& context, NodeId /*from*/, const WriteReply& message) {
  const auto key = asked.extract(message.request);
  if (tells && !key.empty()) {
    context.note(R"(has written version {} of row "{}")", message.version, key.mapped());
  }
}

}  // namespace dsys::cache
