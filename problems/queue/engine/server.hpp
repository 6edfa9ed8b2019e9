// A Kafka of our own: one process that is broker and controller (KRaft).
#pragma once

#include "common/engines/engine.hpp"
#include "problems/queue/engine/wire.hpp"

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

namespace dsys::queue {

inline constexpr NodeId kafka_broker = node_id('b', 1);
inline constexpr std::string_view kafka_topic = "records";
// Kafka's own is 45 s. With much less than this a busy machine expels the living.
inline constexpr Duration kafka_session_timeout = 2s;

// The machine's date, by which Kafka tells the age of a record.
Duration time_since_1970();

class KafkaServer {
 public:
  // Throws UsageError if the installation is too old.
  KafkaServer(net::RunResources& resources, const engines::Installation& installation);

  // Starts it with the topic, of whose partitions so many records each are deleted already.
  void open(std::uint32_t partitions, Offset deleted);

  const net::Address& address() const { return address_; }
  std::unique_ptr<net::Stream> connect() const;

 private:
  std::vector<std::string> java_with(const std::vector<std::string>& words) const;
  void create(std::string_view topic, std::uint32_t partitions);
  void rehearse();
  template <typename Answer>
  Answer insist(const wire::Call<Answer>& call);

  net::RunResources& resources_;
  const engines::Installation& installation_;
  net::Address address_;
};

}  // namespace dsys::queue
