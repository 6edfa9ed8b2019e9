// The fields of which Kafka's requests and answers are made. Older versions put a length of fixed
// size before a text or a list. Newer ones are compact: a varint of the length plus one, 0 for
// null. Within a record each number is a varint with its sign in the lowest bit.
#pragma once

#include "common/net/bytes.hpp"
#include "common/os/external_error.hpp"

#include <algorithm>
#include <concepts>
#include <cstdint>
#include <string>
#include <string_view>

namespace dsys::queue::wire {

inline constexpr unsigned varint_bits = 7;
inline constexpr unsigned varint_goes_on = 1U << varint_bits;

struct Out {
  std::string bytes{};

  Out& int8(std::integral auto value) { return number(static_cast<std::int8_t>(value)); }
  Out& int16(std::integral auto value) { return number(static_cast<std::int16_t>(value)); }
  Out& int32(std::integral auto value) { return number(static_cast<std::int32_t>(value)); }
  Out& int64(std::integral auto value) { return number(static_cast<std::int64_t>(value)); }
  Out& number(std::integral auto value) {
    net::put_number(bytes, value);
    return *this;
  }
  Out& raw(std::string_view value) {
    bytes += value;
    return *this;
  }
  Out& varint(std::uint64_t value) {
    for (; value >= varint_goes_on; value >>= varint_bits) int8(value | varint_goes_on);
    return int8(value);
  }
  Out& text(std::string_view value) { return int16(value.size()).raw(value); }
  Out& block(std::string_view value) { return int32(value.size()).raw(value); }
  Out& compact_count(std::size_t count) { return varint(count + 1); }
  Out& compact_text(std::string_view value) { return compact_count(value.size()).raw(value); }
  Out& compact_null() { return varint(0); }
  Out& no_tags() { return varint(0); }  // the end of each compact struct
  Out& record_text(std::string_view value) { return varint(value.size() * 2).raw(value); }
};

// All throw ExternalError if there is too little. Null is read as empty.
struct In {
  std::string_view rest;

  std::int8_t int8() { return net::take_number<std::int8_t>(rest); }
  std::int16_t int16() { return net::take_number<std::int16_t>(rest); }
  std::int32_t int32() { return net::take_number<std::int32_t>(rest); }
  std::int64_t int64() { return net::take_number<std::int64_t>(rest); }
  std::string_view raw(std::size_t size) { return net::take_bytes(rest, size); }
  std::uint64_t varint() {
    std::uint64_t value = 0;
    for (unsigned shift = 0; shift < 64; shift += varint_bits) {
      const auto byte = net::take_number<std::uint8_t>(rest);
      value |= std::uint64_t{byte % varint_goes_on} << shift;
      if (byte < varint_goes_on) return value;
    }
    throw ExternalError("Kafka's answer has a number without an end");
  }
  std::size_t count() { return static_cast<std::size_t>(std::max(int32(), 0)); }
  std::string_view text() { return raw(static_cast<std::size_t>(std::max<int>(int16(), 0))); }
  std::string_view block() { return raw(count()); }
  std::size_t compact_count() { return std::max<std::size_t>(varint(), 1) - 1; }
  std::string_view compact_text() { return raw(compact_count()); }
  void skip_tags() {
    for (auto left = varint(); left > 0; --left) {
      varint();
      raw(varint());
    }
  }
  std::string_view record_text() { return raw(varint() / 2); }
};

}  // namespace dsys::queue::wire
