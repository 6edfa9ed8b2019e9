#include "common/net/stream.hpp"

#include "common/os/os.hpp"

#include <algorithm>
#include <array>
#include <cerrno>
#include <utility>

#include <netinet/in.h>
#include <netinet/tcp.h>
#include <poll.h>

namespace dsys::net {

// Whoever sends more than this, unread, is not the server that was meant.
constexpr std::size_t received_max = 16U << 20U;

void Poller::exchange(Duration at_most) {
  std::vector<pollfd> all;
  for (const Stream* const one : streams_) {
    const auto events = static_cast<short>(one->has_sent_all() ? POLLIN : POLLIN | POLLOUT);
    all.push_back({one->socket_.number(), events, 0});
  }
  if (os::wait_for(all, std::max(at_most, Duration{})) <= 0) return;
  for (std::size_t i = 0; i < all.size(); ++i) {
    if (all[i].revents == 0) continue;
    streams_[i]->receive();
    streams_[i]->send({});
  }
}

Stream::Stream(Poller& poller, Descriptor accepted)
    : poller_(poller), socket_(std::move(accepted)) {
  poller_.streams_.push_back(this);
  const int yes = 1;  // else each call takes 40 ms
  (void)setsockopt(socket_.number(), IPPROTO_TCP, TCP_NODELAY, &yes, sizeof(yes));
}

Stream::Stream(Poller& poller, const Address& address)
    : Stream(poller, Descriptor(os::open_stream_socket(address.raw.ss_family))) {
  const auto* const raw = reinterpret_cast<const sockaddr*>(&address.raw);
  if (connect(socket_.number(), raw, address.size) != 0 && errno != EINPROGRESS) close();
}

Stream::~Stream() {
  std::erase(poller_.streams_, this);
}

void Stream::send(std::string_view bytes) {
  if (!is_open()) return;
  unsent_ += bytes;
  if (unsent_.empty()) return;
  const ssize_t size = ::send(socket_.number(), unsent_.data(), unsent_.size(), MSG_NOSIGNAL);
  if (size >= 0) {
    unsent_.erase(0, static_cast<std::size_t>(size));
  } else if (errno != EAGAIN) {
    close();
  }
}

void Stream::receive() {
  std::array<char, 16'384> part{};
  while (received_.size() < received_max) {
    const ssize_t size = recv(socket_.number(), part.data(), part.size(), 0);
    if (size < 0 && errno == EAGAIN) return;
    if (size <= 0) break;
    received_.append(part.data(), static_cast<std::size_t>(size));
  }
  close();
}

}  // namespace dsys::net
