// Where a server is. Ours are on the loopback interface; any other address comes from the user.
#pragma once

#include "common/os/descriptor.hpp"

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include <sys/socket.h>

namespace dsys::net {

struct Address {
  std::string text;  // 127.0.0.1:2379
  std::uint16_t port = 0;
  sockaddr_storage raw{};
  socklen_t size = 0;
};

// HOST:PORT, several with commas; http:// may stand in front. Throws UsageError with the option.
std::vector<Address> parse_addresses(std::string_view option, std::string_view text);

// A port of 127.0.0.1 that the kernel gives to nobody who asks for just any, not even while our
// server is down. A server that names it, and reuses addresses as all do, may listen on it.
struct Port {
  Descriptor socket;  // not open: the port could not be had, and errno says why
  Address address;
};
Port take_port(std::uint16_t number = 0);

}  // namespace dsys::net
