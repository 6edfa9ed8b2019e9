// Numbers with their highest byte first, in frames that begin with their length: what the wires of
// ZooKeeper and Kafka have in common.
#pragma once

#include "common/os/external_error.hpp"

#include <concepts>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace dsys::net {

template <std::integral Number>
void put_number(std::string& out, Number number) {
  for (std::size_t byte = sizeof(Number); byte-- > 0;) {
    out += static_cast<char>(static_cast<std::uint64_t>(number) >> (8 * byte));
  }
}

// Both take from the front, and throw ExternalError if there is too little.
inline std::string_view take_bytes(std::string_view& in, std::size_t size) {
  if (size > in.size())
    throw ExternalError("the server's answer is shorter than its protocol says");
  const std::string_view front = in.substr(0, size);
  in.remove_prefix(size);
  return front;
}
template <std::integral Number>
Number take_number(std::string_view& in) {
  std::uint64_t number = 0;
  for (const char byte : take_bytes(in, sizeof(Number))) {
    number = number << 8U | static_cast<unsigned char>(byte);
  }
  return static_cast<Number>(number);
}

inline std::string framed(std::string_view content) {
  std::string frame;
  put_number(frame, static_cast<std::uint32_t>(content.size()));
  return frame.append(content);
}

// The content of the first frame, if that has come wholly.
inline std::optional<std::string> take_frame(std::string& received) {
  std::string_view rest = received;
  if (rest.size() < sizeof(std::uint32_t)) return std::nullopt;
  const auto size = take_number<std::uint32_t>(rest);
  if (rest.size() < size) return std::nullopt;
  std::string content(rest.substr(0, size));
  received.erase(0, sizeof(size) + size);
  return content;
}

}  // namespace dsys::net
