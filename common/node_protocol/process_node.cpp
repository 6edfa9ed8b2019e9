#include "common/node_protocol/process_node.hpp"

#include "common/core/text.hpp"
#include "common/os/launcher.hpp"
#include "common/trace/value_text.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cstdint>
#include <exception>
#include <map>
#include <optional>
#include <span>
#include <utility>
#include <variant>
#include <vector>

namespace dsys::node_protocol {

// --- A talk ---

NodeSession::NodeSession(const NodeProgram& node_program, const ProtocolTypes& protocol,
                         const Introduction& introduction)
    : node_program_(node_program), protocol_(protocol), self_(introduction.self) {
  const std::string line = init_line(introduction);
  const auto hash_seed = static_cast<unsigned>(introduction.incarnation % hash_seeds);
  program_ = node_program.idle->take(hash_seed);
  if (program_ != nullptr && lives_on(line)) return;
  guarded(line, [&] {
    program_ = std::make_unique<Program>(node_program.command, node_program.limits, hash_seed);
    begin(line);
  });
}

NodeSession::~NodeSession() {
  if (!renews_) return;
  try {
    ask_for_nothing(end_line);
    node_program_.idle->put(std::move(program_));
  } catch (const std::exception&) {
    return;  // the next life has a new one
  }
}

// What is printed for a reader is the most frequent slip.
JsonView NodeSession::answer_to(std::string_view line) {
  const std::string_view answer = program_->ask(line);
  try {
    const JsonView whole = answers_.read(answer);
    if (has_only_own_members(whole) || !sift(answer)) return whole;
  } catch (const BadValue& error) {
    if (!sift(answer)) {
      if (answer.starts_with('{')) throw;
      throw BadValue(fmt::format("{}; was this meant for standard error?", error.what()));
    }
  }
  return answers_.read(sifted_);
}

bool NodeSession::sift(std::string_view answer) {
  std::optional<SiftedAnswer> sifted = sifted_answer(answer);
  if (!sifted) return false;
  sifted_ = std::move(sifted->line);
  if (node_program_.on_remark == nullptr) return true;
  for (const std::string& remark : sifted->remarks) node_program_.on_remark(remark);
  return true;
}

JsonView NodeSession::ask(const std::string& line, Effects& effects) {
  std::optional<JsonView> answer;
  guarded(line, [&] {
    answer = answer_to(line);
    read_effects(*answer, protocol_, node_program_.vocabulary, effects);
  });
  for (const Effect& effect : effects) {
    const auto* const sent = std::get_if<Send>(&effect);
    if (sent != nullptr && sent->to == self_) fail("sends to itself", line);
  }
  return *answer;
}

template <typename Exchange>
void NodeSession::guarded(const std::string& line, Exchange&& exchange) {
  try {
    exchange();
  } catch (const ProgramError& error) {
    fail(error.what(), line, dynamic_cast<const TimeExceeded*>(&error) != nullptr);
  } catch (const BadValue& error) {
    fail(std::string("gave a wrong answer: ") + error.what(), line);
  }
}

void NodeSession::fail(const std::string& what, const std::string& line, bool out_of_time) {
  renews_ = false;
  throw NodeFailure(self_, what, line, program_ ? printable(program_->last_words()) : "",
                    out_of_time);
}

void NodeSession::begin(const std::string& line) {
  const auto renews = ask_for_nothing(line).member("renews");
  renews_ = renews && renews->is_true();
}

// Whether a process that was idle could begin; it may have died meanwhile.
bool NodeSession::lives_on(const std::string& line) {
  try {
    begin(line);
  } catch (const std::exception&) {
    return false;
  }
  return true;
}

// An answer without effects.
JsonView NodeSession::ask_for_nothing(std::string_view line) {
  const JsonView answer = answer_to(line);
  if (effects_in(answer).size() > 0) {
    throw BadValue("must have no effects: init and end ask for none");
  }
  return answer;
}

// --- A node ---

namespace {

// Which kind of effect takes the most bytes of some answers.
class Bulk {
 public:
  void add(const JsonView& answer) {
    constexpr std::size_t example_size_max = 160;
    for (const JsonView effect : effects_in(answer)) {
      const auto type = effect[1].member("message").value_or(effect[1]).member("type");
      Share& share = shares_[effect[0].unescaped() + (type ? type->unescaped() : "")];
      share.bytes += effect.source().size();
      if (share.example.empty()) share.example = printable_line(effect.source(), example_size_max);
    }
  }

  // The end of a sentence; empty if there were no effects.
  std::string text() const {
    const auto most = std::max_element(
        shares_.begin(), shares_.end(),
        [](const auto& left, const auto& right) { return left.second.bytes < right.second.bytes; });
    if (most == shares_.end()) return "";
    std::string text = ", again and again such as ";
    for (const char letter : most->second.example) {
      if (text.back() == ',' && letter != ' ') text += ' ';  // so it can be broken into lines
      text += letter;
    }
    return text;
  }

 private:
  struct Share {
    std::size_t bytes = 0;
    std::string example;
  };
  std::map<std::string, Share> shares_;
};

// What the programs of one run share.
struct Company {
  std::vector<NodeId> nodes;
  std::optional<std::uint64_t>
      incarnation;             // the latest; the first follows from the seed of the run
  std::uint64_t answered = 0;  // bytes
  Duration waited{};           // for answers
  Bulk bulk;                   // of the answers beyond half of what is allowed
};

class ProcessNode final : public Node {
 public:
  ProcessNode(std::shared_ptr<const NodeProgram> node_program, const ProtocolTypes& protocol,
              std::shared_ptr<Company> company, std::string config)
      : node_program_(std::move(node_program)),
        protocol_(protocol),
        company_(std::move(company)),
        config_(std::move(config)) {}

  void on_start(AnyContext& context, std::span<const SharedValue> disk) override {
    company_->incarnation = company_->incarnation ? *company_->incarnation + 1 : context.seed();
    session_.emplace(*node_program_, protocol_,
                     Introduction{.self = context.self(),
                                  .nodes = company_->nodes,
                                  .role = node_program_->role,
                                  .config = config_,
                                  .seed = context.seed(),
                                  .wall_clock = context.wall_clock(),
                                  .incarnation = *company_->incarnation});
    ask(context, start_line(context, disk));
  }
  void on_message(AnyContext& context, NodeId from, const SharedValue& message) override {
    ask(context, message_line(context, from, *message));
  }
  void on_timer(AnyContext& context, const SharedValue& timer) override {
    ask(context, timer_line(context, *timer));
  }

 private:
  // What is asked for stays in our memory, and each answer may take its time: both have an end.
  void ask(AnyContext& context, const std::string& line) {
    const JsonView answer = session_->ask(line, context.effects());
    const Program::Effort effort = session_->effort();
    company_->answered += effort.size;
    company_->waited += effort.time;
    const Limits& limits = node_program_->limits;
    const auto seconds = static_cast<std::uint64_t>(context.now() / 1s);
    const std::uint64_t allowed = limits.run_size_max + seconds * limits.run_size_growth;
    if (company_->answered > allowed / 2) company_->bulk.add(answer);
    if (company_->answered > allowed) {
      session_->fail(fmt::format("answers too much: {} MB in the first {} of this run{}",
                                 company_->answered / 1'000'000, to_string(context.now()),
                                 company_->bulk.text()),
                     line);
    }
    if (company_->waited > limits.run_time) {
      session_->fail(fmt::format("is too slow: its answers have taken more than {} in this run",
                                 to_string(limits.run_time)),
                     line, true);
    }
  }

  std::shared_ptr<const NodeProgram> node_program_;
  const ProtocolTypes& protocol_;
  std::shared_ptr<Company> company_;
  std::string config_;
  std::optional<NodeSession> session_;
};

}  // namespace

Implementation process_implementation(std::shared_ptr<const NodeProgram> node_program,
                                      const ProtocolTypes& protocol) {
  return Implementation([node_program = std::move(node_program), &protocol,
                         company = std::make_shared<Company>()](
                            NodeId self, const Value& config) -> NodeFactory {
    company->nodes.push_back(self);
    return
        [node_program, &protocol, company, text = fields_json(config)]() -> std::unique_ptr<Node> {
          return std::make_unique<ProcessNode>(node_program, protocol, company, text);
        };
  });
}

}  // namespace dsys::node_protocol
