#include "common/node_protocol/state_node.hpp"

#include "common/formats/json.hpp"
#include "common/node_protocol/state_fields.hpp"
#include "common/trace/value_text.hpp"

#include <fmt/format.h>

#include <span>

namespace dsys::node_protocol {
namespace {

// The same for equal states, in whatever order their members come.
std::string state_text(const JsonView& state) {
  if (state.is_scalar()) return std::string(state.source());
  return Json::parse(state.source()).dump_sorted();
}

}  // namespace

std::uint32_t StatefulProcess::ask(AnyContext& context, const std::string& line,
                                   std::optional<std::uint32_t> state) {
  if (!session_) introduce(context);
  PathEvent* const told = is_told_ ? &tell(line, state) : nullptr;
  std::optional<JsonView> answer;
  try {
    answer = session_->ask(state ? with_state(line, *texts_[*state]) : line, context.effects());
  } catch (const NodeFailure&) {
    session_.reset();  // whoever goes on from another state has a new process
    has_failed_ = true;
    throw;
  }
  if (told != nullptr) told->effects = effects_in(*answer).text();
  const auto next = answer->member("state");
  if (!next) {
    throw Unsearchable(
        context.self(),
        "cannot be explored: its answers carry no \"state\"; a program is explored only if it "
        "can be put back into a state that it was in (the libraries of the kits do this by "
        "themselves)",
        line);
  }
  const std::uint32_t number = number_of(state_text(*next), line);
  if (!has_failed_ && number == origins_.size()) origins_.push_back({.line = line, .state = state});
  return number;
}

// A state may be a place in a table that has ended with its process: a new one fills it again.
void StatefulProcess::renew() {
  session_.emplace(*node_program_, protocol_, introduction_);
  for (const PathEvent& one : origins_) {
    Effects effects;
    (void)session_->ask(one.state ? with_state(one.line, *texts_[*one.state]) : one.line, effects);
  }
}

void StatefulProcess::begin_path() {
  if (has_failed_) renew();
  path_.clear();
  is_told_ = true;
}

void StatefulProcess::confirm_path() const {
  const ReplayResult replayed = replay_path(true);
  const bool has_failed = !path_.empty() && !path_.back().effects;
  if (!replayed.is_same) {
    throw Unsearchable(introduction_.self,
                       "cannot be explored: it keeps something that its \"state\" does not have; "
                       "the search found a way that a program which lives through it does not go");
  }
  if (!has_failed || replay_path(false).failure) return;
  throw Unsearchable(
      introduction_.self,
      "cannot be explored: it fails when it gives its state, or is put back into one",
      replayed.failure->given, replayed.failure->last_words);
}

StatefulProcess::ReplayResult StatefulProcess::replay_path(bool wants_state) const {
  Introduction introduction = introduction_;
  introduction.wants_state = wants_state;
  std::optional<NodeSession> session;
  std::string state;
  ReplayResult replayed;
  for (const PathEvent& one : path_) {
    try {
      if (!one.state) session.emplace(*node_program_, protocol_, introduction);
      Effects effects;
      const bool gives_state = one.state && wants_state;
      const JsonView answer =
          session->ask(gives_state ? with_state(one.line, state) : one.line, effects);
      const auto next = answer.member("state");
      if (one.effects != effects_in(answer).text()) replayed.is_same = false;
      if (next) state = next->source();
    } catch (const NodeFailure& failure) {
      if (one.effects) replayed.is_same = false;
      replayed.failure = failure;
      break;
    }
  }
  return replayed;
}

void StatefulProcess::introduce(const AnyContext& context) {
  introduction_ = {.self = context.self(),
                   .nodes = *nodes_,
                   .role = node_program_->role,
                   .config = config_,
                   .seed = context.seed(),
                   .wall_clock = context.wall_clock(),
                   .incarnation = node_number(context.self()),
                   .wants_state = true};
  session_.emplace(*node_program_, protocol_, introduction_);
}

// Whoever tells a way asks for an event again where it may go in several ways.
StatefulProcess::PathEvent& StatefulProcess::tell(const std::string& line,
                                                  std::optional<std::uint32_t> state) {
  const bool is_again = !path_.empty() && path_.back().state == state && path_.back().line == line;
  return is_again ? path_.back() : path_.emplace_back(PathEvent{.line = line, .state = state});
}

std::uint32_t StatefulProcess::number_of(std::string text, const std::string& line) {
  const auto [known, is_new] =
      numbers_.emplace(std::move(text), static_cast<std::uint32_t>(texts_.size()));
  if (!is_new) return known->second;
  texts_.push_back(&known->first);
  size_ += known->first.size();
  if (size_ > node_program_->limits.memory_max) {
    throw Unsearchable(
        introduction_.self,
        fmt::format("cannot be explored: its {} different states take more than {} bytes",
                    texts_.size(), node_program_->limits.memory_max),
        line);
  }
  return known->second;
}

// --- A node ---

namespace {

class StatefulNode final : public Node {
 public:
  explicit StatefulNode(std::shared_ptr<StatefulProcess> process,
                        std::optional<std::uint32_t> state = {})
      : process_(std::move(process)), state_(state) {}

  void on_start(AnyContext& context, std::span<const SharedValue> disk) override {
    state_ = process_->ask(context, start_line(context, disk), std::nullopt);
  }
  void on_message(AnyContext& context, NodeId from, const SharedValue& message) override {
    state_ = process_->ask(context, message_line(context, from, *message), state_);
  }
  void on_timer(AnyContext& context, const SharedValue& timer) override {
    state_ = process_->ask(context, timer_line(context, *timer), state_);
  }
  std::unique_ptr<Node> clone() const override {
    return std::make_unique<StatefulNode>(process_, state_);
  }
  void inspect(std::vector<Inspected>& out) const override {
    if (state_) inspect_state(process_->text_of(*state_), out);
  }
  void encode_to(std::string& out) const override { encode(out, state_); }

 private:
  std::shared_ptr<StatefulProcess> process_;
  std::optional<std::uint32_t> state_;  // none before the first start
};

}  // namespace

Implementation stateful_implementation(std::shared_ptr<const NodeProgram> node_program,
                                       const ProtocolTypes& protocol,
                                       StatefulProcesses& processes) {
  return Implementation([node_program = std::move(node_program), &protocol,
                         nodes = std::make_shared<std::vector<NodeId>>(),
                         &processes](NodeId self, const Value& config) -> NodeFactory {
    nodes->push_back(self);
    const auto process =
        std::make_shared<StatefulProcess>(node_program, protocol, nodes, fields_json(config));
    processes.push_back(process);
    return [process]() -> std::unique_ptr<Node> { return std::make_unique<StatefulNode>(process); };
  });
}

}  // namespace dsys::node_protocol
