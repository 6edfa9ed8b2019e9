// Kafka's wire, without a server. The answers here are those of a Kafka 4.1.1, and the requests are
// ones that it took.
#include "common/net/bytes.hpp"
#include "common/os/external_error.hpp"
#include "problems/queue/engine/fields.hpp"
#include "problems/queue/engine/wire.hpp"

#include <doctest/doctest.h>

#include <map>
#include <set>
#include <string>
#include <string_view>

namespace dsys::queue {
namespace {

constexpr std::string_view captured_topic = "records";
constexpr std::string_view two_batches =
    "000000d500000000000000000000000000000000000100077265636f72647300"
    "0000010000000000000000000000000011000000000000001100000000000000"
    "0affffffffffffffff0000008c000000000000000f0000003a00000000020de1"
    "20a0000000000000000001a2abc12e2d000001a2abc12e2d0000000000000001"
    "0000000000060000000110000000026b02360000000000000000100000003a00"
    "000000028a96d8b7000000000000000001a2abc12e55000001a2abc12e550000"
    "0000000000010001000000000000000110000000026b023000";

std::string from_hex(std::string_view digits) {
  std::string bytes;
  for (; !digits.empty(); digits.remove_prefix(2)) {
    bytes += static_cast<char>(std::stoi(std::string(digits.substr(0, 2)), nullptr, 16));
  }
  return bytes;
}

// The frame comes byte by byte; half of its content is not enough.
template <typename Answer>
Answer heard(const wire::Call<Answer>& call, std::string_view digits) {
  std::string received;
  for (const char byte : from_hex(digits)) {
    REQUIRE_FALSE(net::take_frame(received));
    received += byte;
  }
  const std::string content = net::take_frame(received).value();
  CHECK_THROWS_AS(call.read(content.substr(0, content.size() / 2)), ExternalError);
  return call.read(content);
}

TEST_CASE("a record goes to Kafka in a batch with its origin and a checksum") {
  const Produce message{
      .origin = {.producer = 2, .sequence = 6}, .record = {"k", 6}, .acks = Acks::all};
  const auto call = wire::produce(captured_topic, message, 0x1a2abc12e2d * 1ms);
  CHECK(call.request == from_hex("000000750000000800000000000464737973ffffffff00007530000000010007"
                                 "7265636f72647300000001000000000000004600000000000000000000003aff"
                                 "ffffff020de120a0000000000000000001a2abc12e2d000001a2abc12e2d0000"
                                 "0000000000010000000000060000000110000000026b023600"));
  const auto stored = heard(call,
                            "0000003d000000000000000100077265636f7264730000000100000000000000"
                            "0000000000000fffffffffffffffff000000000000000a00000000ffff000000"
                            "00");
  CHECK(wire::status_of(stored.error) == Status::ok);
  CHECK(stored.offset == 15);
}

TEST_CASE("Kafka's refusal of a record becomes a status, and its offset -1 reaches no program") {
  const auto call = wire::produce(captured_topic, {}, {});
  const auto early = heard(call,
                           "0000003d000000000000000100077265636f7264730000000100000000002dff"
                           "ffffffffffffffffffffffffffffff000000000000000a00000000ffff000000"
                           "00");
  CHECK(wire::status_of(early.error) == Status::out_of_order);
  CHECK(early.offset == 0);
  const auto old = heard(call,
                         "0000003d000000000000000100077265636f7264730000000100000000002fff"
                         "ffffffffffffffffffffffffffffff000000000000000a00000000ffff000000"
                         "00");
  CHECK(wire::status_of(old.error) == Status::fenced);
}

TEST_CASE("a producer's id is one higher than Kafka's") {
  const auto given =
      heard(wire::init_producer_id("probe"), "000000140000000000000000000000000000000000010001");
  CHECK(given.producer == 2);
  CHECK(given.epoch == 1);
  const auto refused =
      heard(wire::init_producer_id(""), "000000140000000000000000002affffffffffffffffffff");
  CHECK_FALSE(wire::status_of(refused.error));
  CHECK_FALSE(wire::is_passing(refused.error));
}

TEST_CASE("a fetch from Kafka brings records by their offsets, and the bounds of the log") {
  const auto fetched = heard(wire::fetch(captured_topic, 0, 15), two_batches);
  CHECK(fetched.records == std::map<Offset, LogRecord>{{15, {"k", 6}}, {16, {"k", 0}}});
  CHECK(fetched.log_start == 10);
  CHECK(fetched.high_watermark == 17);
}

TEST_CASE("a batch that Kafka has cut off is left for the next fetch") {
  constexpr std::size_t batch_size = 70;
  const std::string content = from_hex(two_batches).substr(4);
  const std::size_t first_batch = content.size() - 2 * batch_size;
  for (std::size_t size = 0; size <= 2 * batch_size; ++size) {
    const std::string cut =
        content.substr(0, first_batch - 4) + net::framed(content.substr(first_batch, size));
    CHECK(wire::fetch(captured_topic, 0, 15).read(cut).records.size() == size / batch_size);
  }
}

TEST_CASE("Kafka refuses a deleted offset, and says where the log begins when it is asked") {
  const auto gone = heard(wire::fetch(captured_topic, 0, 0),
                          "0000004900000000000000000000000000000000000100077265636f72647300"
                          "000001000000000001ffffffffffffffffffffffffffffffffffffffffffffff"
                          "ffffffffffffffffff00000000");
  CHECK(wire::status_of(gone.error) == Status::out_of_range);
  const auto start = heard(wire::list_offsets(captured_topic, 0, wire::Bound::earliest),
                           "0000002f00000000000000000000000100077265636f72647300000001000000"
                           "000000ffffffffffffffff000000000000000a");
  CHECK(start.offset == 10);
}

TEST_CASE("Kafka's metadata names the partitions in any order") {
  const auto leaders = heard(wire::metadata(captured_topic),
                             "000000850000000000000000000000010000000100093132372e302e302e3100"
                             "008c95ffff00165a484e3563793178645756315a53317259575a725951000000"
                             "0100000001000000077265636f72647300000000020000000000010000000100"
                             "0000010000000100000001000000010000000000000000000100000001000000"
                             "010000000100000001");
  CHECK(leaders.has_leader == std::map<Partition, bool>{{0, true}, {1, true}});
}

TEST_CASE("who joins a group of Kafka gets an epoch, and partitions if some are free") {
  const auto call = wire::group_heartbeat(captured_topic, {"n1-1"}, {});
  CHECK(call.request == from_hex("00000033004400010000000000046473797300087265636f726473056e312d31"
                                 "0000000000000000753002087265636f72647300000100"));
  const auto first = heard(call,
                           "00000037000000000000000000000000056e312d3100000001000000fa01026f"
                           "723478dc4b43dab9d504f84243ecd8030000000000000001000000");
  CHECK(first.epoch == 1);
  CHECK(first.assignment.value().partitions == std::set<Partition>{0, 1});
  CHECK(first.assignment.value().topic_id == from_hex("6f723478dc4b43dab9d504f84243ecd8"));
  const auto second =
      heard(call, "0000001d000000000000000000000000056e312d3200000002000000fa01010000");
  CHECK(second.epoch == 2);
  CHECK(second.assignment.value().partitions.empty());
}

TEST_CASE("a commit names its member and epoch, and Kafka refuses that of a stranger") {
  const auto call = wire::offset_commit(captured_topic, {"n1-1", 1}, {.offset = 12});
  CHECK(call.request == from_hex("0000003f000800090000000000046473797300087265636f7264730000000105"
                                 "6e312d310002087265636f7264730200000000000000000000000cffffffff00"
                                 "000000"));
  const auto taken =
      heard(call, "0000001c00000000000000000002087265636f72647302000000000000000000");
  CHECK(wire::status_of(taken.error) == Status::ok);
  const auto refused =
      heard(call, "0000001c00000000000000000002087265636f72647302000000000019000000");
  CHECK(wire::status_of(refused.error) == Status::fenced);
}

TEST_CASE("Kafka has an offset only for a partition of which one was committed") {
  const auto call = wire::offset_fetch(captured_topic);
  CHECK(heard(call, "0000000e0000000000000000000000000000").offsets.empty());
  const auto later = heard(call,
                           "0000002f00000000000000000000000100077265636f72647300000001000000"
                           "00000000000000000cffffffff000000000000");
  CHECK(later.offsets == std::map<Partition, Offset>{{0, 12}});
}

TEST_CASE("a varint has seven bits a byte, the lowest first, and an end") {
  CHECK(wire::Out{}.varint(300).bytes == from_hex("ac02"));
  CHECK(wire::In{from_hex("ac02")}.varint() == 300);
  CHECK_THROWS_AS(wire::In{from_hex("ffffffffffffffffffff01")}.varint(), ExternalError);
}

TEST_CASE("a number that is too wide for Kafka is not cut down to another") {
  CHECK(wire::fits(Produce{.origin = {.epoch = 32'767}}));
  CHECK_FALSE(wire::fits(Produce{.origin = {.epoch = 65'536}}));
  CHECK_FALSE(wire::fits(Produce{.origin = {.sequence = 1U << 31U}}));
  CHECK_FALSE(wire::fits(OffsetCommit{.offset = ~Offset{0}}));
}

}  // namespace
}  // namespace dsys::queue
