// Non-blocking connections. Output is buffered until it can be sent, and input is buffered until it
// is read. All waiting happens in one place, the Poller.
#pragma once

#include "common/core/time.hpp"
#include "common/net/address.hpp"

#include <string>
#include <string_view>
#include <vector>

namespace dsys::net {

class Stream;

// It must outlive its streams.
class Poller {
 public:
  // Sends and receives for all streams. Returns when one had something, at a signal, or after that
  // time.
  void exchange(Duration at_most);

 private:
  friend class Stream;
  std::vector<Stream*> streams_;
};

class Stream {
 public:
  Stream(Poller& poller, const Address& address);  // if nobody is there it is soon closed
  Stream(Poller& poller, Descriptor accepted);
  Stream(const Stream&) = delete;
  Stream& operator=(const Stream&) = delete;
  ~Stream();

  void send(std::string_view bytes);
  bool has_sent_all() const { return unsent_.empty(); }

  // The reader erases what it has read. What came before the end of the connection stays.
  std::string& received() { return received_; }

  bool is_open() const { return socket_.is_open(); }
  void close() { socket_.close(); }

 private:
  friend class Poller;
  void receive();

  Poller& poller_;
  Descriptor socket_;
  std::string unsent_;
  std::string received_;
};

}  // namespace dsys::net
