// What all caches are asked: a million keys by Zipf's law, eight million times.
#pragma once

#include "common/core/hash.hpp"
#include "common/core/random.hpp"
#include "problems/cache/commands/made_trace.hpp"
#include "problems/cache/commands/request.hpp"

#include <cstddef>
#include <cstdint>
#include <vector>

namespace dsys::cache {

inline constexpr std::uint64_t room = 100'000;  // in entries

inline const std::vector<Request>& some_requests() {
  static const std::vector<Request> requests = [] {
    constexpr std::size_t count = 8'000'000;
    const Zipf keys(1'000'000, 0.99);
    Random random(1);
    std::vector<Request> made(count);
    for (Request& one : made) one.key = mix(keys.draw(random));
    return made;
  }();
  return requests;
}

}  // namespace dsys::cache
