#include "common/net/address.hpp"

#include "common/core/error.hpp"
#include "common/core/numbers.hpp"
#include "common/os/os.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cstring>
#include <optional>
#include <utility>

#include <netdb.h>
#include <netinet/in.h>

namespace dsys::net {
namespace {

// Of a name with both kinds of address the older: servers listen on localhost's by default.
std::optional<Address> resolve(const std::string& host, std::uint16_t port) {
  for (const int family : {AF_INET, AF_INET6}) {
    const addrinfo wanted{.ai_family = family, .ai_socktype = SOCK_STREAM};
    addrinfo* found = nullptr;
    if (getaddrinfo(host.c_str(), std::to_string(port).c_str(), &wanted, &found) != 0) continue;
    Address address{
        .text = fmt::format("{}:{}", host, port), .port = port, .size = found->ai_addrlen};
    std::memcpy(&address.raw, found->ai_addr, found->ai_addrlen);
    freeaddrinfo(found);
    return address;
  }
  return std::nullopt;
}

Address parse_address(std::string_view option, std::string_view word) {
  const std::string named = fmt::format("{} {}", option, in_quotes(word));
  constexpr std::string_view scheme = "http://";
  if (word.starts_with("https://") || word.find('@') != std::string_view::npos) {
    throw UsageError(named + ": dsys has neither TLS nor users; name a plain HOST:PORT");
  }
  while (word.starts_with(' ')) word.remove_prefix(1);
  if (word.starts_with(scheme)) word.remove_prefix(scheme.size());
  if (word.ends_with('/')) word.remove_suffix(1);
  const std::size_t colon = word.rfind(':');
  if (colon == 0 || colon == std::string_view::npos || word.find('/') != std::string_view::npos) {
    throw UsageError(named + ": must be HOST:PORT, such as 127.0.0.1:2379; several with commas");
  }
  const auto port = parse_integer(named + ", port", word.substr(colon + 1), 1, UINT16_MAX);
  std::string_view host = word.substr(0, colon);
  if (host.starts_with('[') && host.ends_with(']')) host = host.substr(1, host.size() - 2);
  auto address = resolve(std::string(host), static_cast<std::uint16_t>(port));
  if (!address) throw UsageError(named + ": no host has this name; give its name or its address");
  address->text = word;
  return *address;
}

}  // namespace

std::vector<Address> parse_addresses(std::string_view option, std::string_view text) {
  std::vector<Address> all;
  while (!text.empty()) {
    const std::size_t comma = std::min(text.find(','), text.size());
    all.push_back(parse_address(option, text.substr(0, comma)));
    text.remove_prefix(std::min(comma + 1, text.size()));
  }
  return all;
}

Port take_port(std::uint16_t number) {
  Descriptor own(os::open_stream_socket(AF_INET));
  const int yes = 1;
  (void)setsockopt(own.number(), SOL_SOCKET, SO_REUSEADDR, &yes, sizeof(yes));
  sockaddr_in place{
      .sin_family = AF_INET, .sin_port = htons(number), .sin_addr = {htonl(INADDR_LOOPBACK)}};
  socklen_t size = sizeof(place);
  auto* const any = reinterpret_cast<sockaddr*>(&place);
  if (bind(own.number(), any, size) != 0 || getsockname(own.number(), any, &size) != 0) return {};
  return {std::move(own), resolve("127.0.0.1", ntohs(place.sin_port)).value()};
}

}  // namespace dsys::net
