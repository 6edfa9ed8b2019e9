// One request of a trace.
#pragma once

#include "problems/cache/shelf.hpp"

#include <cstdint>

namespace dsys::cache {

struct Request {
  enum class Kind : std::uint8_t {
    read,         // a miss brings the key in
    look,         // a read that found no value: the key comes in with its write
    write,        // sets size and end anew
    addition,     // a write, if the key is not there
    replacement,  // a write, if it is
    change,       // if it is there it grows by `size`, and keeps its end
    removal,
  };

  Key key = 0;             // the hash of what stood there
  std::uint64_t time = 0;  // in the unit of the trace; 0 where nothing has a time to live
  std::uint32_t size = 1;  // in bytes; 0: it is not known
  std::uint32_t ttl = 0;   // in the unit of `time`; 0: none
  Kind kind = Kind::read;

  bool is_read() const { return kind == Kind::read || kind == Kind::look; }
};

}  // namespace dsys::cache
