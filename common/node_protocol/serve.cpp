#include "common/node_protocol/serve.hpp"

#include "common/core/error.hpp"
#include "common/core/text.hpp"
#include "common/node_protocol/wire.hpp"

#include <fmt/format.h>

#include <cerrno>
#include <cstdint>
#include <cstring>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <unordered_map>
#include <utility>
#include <vector>

namespace dsys::node_protocol {
namespace {

// Whoever explores is given states as numbers: a node of ours can be copied and compared, so each
// different one is kept here.
class Servant {
 public:
  Servant(Implementation implementation, const ProtocolTypes& protocol)
      : implementation_(std::move(implementation)), protocol_(protocol) {}

  // The answer to one event. Throws BadValue.
  std::string answer(const std::string& line) {
    const JsonView event = lines_.read(line);
    const std::string kind = string_of(event, "event");
    Effects effects;
    if (kind == "init") {
      begin(event);
      return std::string(renewing_line);
    }
    if (kind == "end") {
      node_.reset();
      return answer_line(effects);
    }
    if (!node_) {
      throw BadValue("the first event must be init, not " + kind);
    }
    if (wants_state_) restore(event, kind);
    handle(event, kind, effects);
    std::string reply = answer_line(effects);
    if (!wants_state_) return reply;
    const auto number = saved();
    return number ? with_state(std::move(reply), std::to_string(*number)) : reply;
  }

 private:
  static std::string string_of(const JsonView& event, std::string_view name) {
    const JsonView value = member_of(event, name, "an event");
    if (value.kind() == JsonKind::text) return value.unescaped();
    throw BadValue(fmt::format("{} must be a string", name));
  }
  static std::int64_t number_of(const JsonView& event, std::string_view name) {
    if (const auto number = member_of(event, name, "an event").integer()) return *number;
    throw BadValue(fmt::format("{} must be a whole number", name));
  }

  void begin(const JsonView& event) {
    const SharedValue config =
        ValueReader().read_only(member_of(event, "config", "init"), protocol_.config);
    self_ = node_in(event, "self", "init");
    seed_ = static_cast<std::uint64_t>(number_of(event, "seed"));
    random_ = Random(seed_);
    factory_ = implementation_.make(self_, config->value());
    node_ = factory_();
    states_.clear();
    numbers_.clear();
    const auto wants_state = event.member("wants_state");
    wants_state_ = wants_state && wants_state->is_true();
  }

  // The same state and event must give the same answer, so chance begins anew with each event.
  void restore(const JsonView& event, const std::string& kind) {
    random_ = Random(seed_);
    if (kind == "start") {
      node_ = factory_();
      return;
    }
    const std::int64_t number = number_of(event, "state");
    if (number < 0 || std::cmp_greater_equal(number, states_.size())) {
      throw BadValue(fmt::format("there was no state {}", number));
    }
    node_ = states_[static_cast<std::size_t>(number)]->clone();
  }

  // The number of the state that the node is in; none if it cannot be copied.
  std::optional<std::size_t> saved() {
    auto copy = node_->clone();
    if (copy == nullptr) return std::nullopt;
    std::string bytes;
    node_->encode_to(bytes);
    const auto [known, is_new] = numbers_.emplace(std::move(bytes), states_.size());
    if (is_new) states_.push_back(std::move(copy));
    return known->second;
  }

  void handle(const JsonView& event, const std::string& kind, Effects& effects) {
    const HandlerEnvironment environment{
        .self = self_,
        .now = Time(number_of(event, "now_ns")),
        .wall_clock = WallTime(Duration(number_of(event, "wall_ns"))),
        .seed = seed_};
    AnyContext context(environment, random_, effects);
    ValueReader reader;
    if (kind == "start") {
      std::vector<SharedValue> disk;
      for (const JsonView record : member_of(event, "disk", "start")) {
        disk.push_back(reader.read_any(record, protocol_.records, "a record"));
      }
      node_->on_start(context, disk);
    } else if (kind == "message") {
      node_->on_message(
          context, node_in(event, "from", kind),
          reader.read_any(member_of(event, "message", kind), protocol_.messages, "a message"));
    } else if (kind == "timer") {
      node_->on_timer(
          context, reader.read_any(member_of(event, "timer", kind), protocol_.timers, "a timer"));
    } else {
      throw BadValue(
          fmt::format("there is no event {}; the events are init, start, message, timer, end",
                      in_quotes(kind)));
    }
  }

  Implementation implementation_;
  const ProtocolTypes& protocol_;
  LineReader lines_;
  NodeFactory factory_;
  bool wants_state_ = false;
  std::unordered_map<std::string, std::size_t> numbers_;
  std::vector<std::unique_ptr<Node>> states_;
  std::unique_ptr<Node> node_;
  NodeId self_{};
  std::uint64_t seed_ = 0;
  Random random_{0};
};

}  // namespace

void serve(const Implementation& implementation, const ProtocolTypes& protocol, std::istream& input,
           std::ostream& output) {
  Servant servant(implementation, protocol);
  constexpr std::size_t size_max = 16'777'216;
  std::string line;
  for (std::uint64_t number = 1; read_line(input, line, size_max); ++number) {
    try {
      if (line.size() == size_max) throw BadValue("has more than 16 MiB");
      output << servant.answer(line) << '\n' << std::flush;
    } catch (const BadValue& error) {
      throw UsageError(fmt::format("line {} of the input: {}", number, error.what()));
    } catch (const NodeFailure& failure) {
      throw UsageError(
          fmt::format("line {} of the input: with it the node {}", number, failure.what()));
    }
    if (output) continue;
    if (errno == EPIPE) return;  // nobody listens any more
    throw UsageError(fmt::format("standard output: cannot be written ({})", std::strerror(errno)));
  }
}

}  // namespace dsys::node_protocol
