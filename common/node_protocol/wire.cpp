#include "common/node_protocol/wire.hpp"

#include "common/core/error.hpp"
#include "common/core/ordered.hpp"
#include "common/core/text.hpp"
#include "common/trace/value_text.hpp"

#include <fmt/format.h>

#include <cstdint>
#include <optional>
#include <utility>
#include <variant>

namespace dsys::node_protocol {
namespace {

// `{"event":"timer","now_ns":..,"wall_ns":..` : what every event but init and end begins with.
std::string event_head(std::string_view event, const AnyContext& context) {
  return fmt::format(R"({{"event":"{}","now_ns":{},"wall_ns":{})", event, context.now().count(),
                     context.wall_clock().time_since_epoch().count());
}

class EffectWriter {
 public:
  std::string line(const Effects& effects) {
    out_ = R"({"effects":[)";
    for (const Effect& effect : effects) {
      if (out_.back() != '[') out_ += ',';
      std::visit([this](const auto& one) { this->append(one); }, effect);
    }
    return std::move(out_ += "]}");
  }

 private:
  void append(const Send& effect) {
    out_ += R"({"send":{"to":")" + to_string(effect.to) + R"(","message":)";
    append_tagged_json(out_, effect.message->value());
    out_ += "}}";
  }
  void append(const SetTimer& effect) {
    out_ += R"({"set_timer":{"timer":)";
    append_tagged_json(out_, effect.timer->value());
    out_ += fmt::format(R"(,"after_ns":{}}}}})", effect.after.count());
  }
  void append(const CancelTimer& effect) {
    out_ += R"({"cancel_timer":{"timer":)";
    append_tagged_json(out_, effect.timer->value());
    out_ += "}}";
  }
  void append(const Write& effect) {
    out_ += R"({"write":)";
    append_tagged_json(out_, effect.record->value());
    out_ += '}';
  }
  void append(const Sync& /*effect*/) { out_ += R"({"sync":true})"; }
  void append(const Emit& effect) {
    out_ += R"({"emit":)";
    append_tagged_json(out_, effect.output->value());
    out_ += '}';
  }
  void append(const Note& effect) { out_ += R"({"note":)" + json_quoted(effect.text) + '}'; }

  std::string out_;
};

Duration read_after(const JsonView& set_timer) {
  const JsonView after = member_of(set_timer, "after_ns", "set_timer");
  constexpr std::int64_t longest = Duration(24h * 365).count();
  const std::int64_t nanoseconds = after.integer().value_or(-1);
  if (nanoseconds < 0 || nanoseconds > longest) {
    throw BadValue(
        fmt::format("set_timer.after_ns must be a whole number of nanoseconds from 0 to {}, not {}",
                    longest, shown(after)));
  }
  return Duration(nanoseconds);
}

Effect read_effect(const JsonView& json, const ProtocolTypes& protocol,
                   const Vocabulary& vocabulary) {
  if (json.kind() != JsonKind::map || json.size() != 2) {
    throw BadValue("must be an object with one member, not " + shown(json));
  }
  const std::string kind = json[0].unescaped();
  const JsonView value = json[1];
  ValueReader reader(vocabulary);
  const auto timer = [&] {
    return reader.read_any(member_of(value, "timer", kind), protocol.timers, "a timer");
  };
  if (kind == "send") {
    return Send{node_in(value, "to", kind),
                reader.read_any(member_of(value, "message", kind), protocol.messages, "a message")};
  }
  if (kind == "set_timer") return SetTimer{timer(), read_after(value)};
  if (kind == "cancel_timer") return CancelTimer{timer()};
  if (kind == "write") return Write{reader.read_any(value, protocol.records, "a record")};
  if (kind == "emit") return Emit{reader.read_any(value, protocol.outputs, "an output")};
  if (kind == "sync" && value.is_true()) return Sync{};
  if (kind == "note" && value.kind() == JsonKind::text) {
    return Note{printable_line(value.unescaped(), note_size_max)};
  }
  throw BadValue(
      fmt::format("{} is not an effect; the effects are send, set_timer, cancel_timer, write, "
                  "\"sync\":true, emit, and note with a string",
                  shown(json)));
}

bool is_own_member(const JsonView& name) {
  return name.is_text("effects") || name.is_text("state") || name.is_text("renews");
}

}  // namespace

std::string init_line(const Introduction& introduction) {
  std::string names;
  for (const NodeId node : introduction.nodes) {
    names += fmt::format("{}\"{}\"", names.empty() ? "" : ",", node);
  }
  return fmt::format(
      R"({{"event":"init","self":"{}","nodes":[{}],"role":{},"config":{},"wall_ns":{},"seed":{}{}}})",
      introduction.self, names, json_quoted(introduction.role), introduction.config,
      introduction.wall_clock.time_since_epoch().count(), introduction.seed,
      introduction.wants_state ? R"(,"wants_state":true)" : "");
}

std::string with_state(std::string line, std::string_view state) {
  line.back() = ',';  // instead of the bracket that closes it
  return line.append(R"("state":)").append(state) + '}';
}

std::string start_line(const AnyContext& context, std::span<const SharedValue> disk) {
  std::string line = event_head("start", context) + R"(,"disk":[)";
  for (const SharedValue& record : disk) {
    if (line.back() != '[') line += ',';
    append_tagged_json(line, record->value());
  }
  return line + "]}";
}

std::string message_line(const AnyContext& context, NodeId from, const AnyValue& message) {
  std::string line = event_head("message", context);
  line += R"(,"from":")" + to_string(from) + R"(","message":)";
  append_tagged_json(line, message.value());
  return line + '}';
}

std::string timer_line(const AnyContext& context, const AnyValue& timer) {
  std::string line = event_head("timer", context) + R"(,"timer":)";
  append_tagged_json(line, timer.value());
  return line + '}';
}

std::string answer_line(const Effects& effects) {
  return EffectWriter().line(effects);
}

bool has_only_own_members(const JsonView& answer) {
  if (answer.kind() != JsonKind::map) return true;
  for (auto at = answer.begin(); at != answer.end(); ++at, ++at) {
    if (!is_own_member(*at)) return false;
  }
  return true;
}

std::optional<SiftedAnswer> sifted_answer(std::string_view line) {
  JsonReader reader(Syntax::json);
  const bool is_json = reader.read(line, true) == JsonReader::Found::whole &&
                       line.find_first_not_of(" \t\r", reader.length()) == std::string_view::npos;
  if (!is_json || !reader.view().member("effects")) return std::nullopt;
  const JsonView answer = reader.view();
  SiftedAnswer sifted;
  Map<std::string, std::string_view> kept;
  for (auto at = answer.begin(); at != answer.end(); ++at) {
    const JsonView name = *at;
    ++at;
    if (!is_own_member(name)) {
      sifted.remarks.push_back(
          fmt::format("has a member {}, which is left alone; there are effects, state and renews",
                      in_quotes(name.unescaped())));
    } else if (!kept.insert_or_assign(name.unescaped(), (*at).source()).second) {
      sifted.remarks.push_back(
          fmt::format("has {} twice; the last counts", in_quotes(name.unescaped())));
    }
  }
  if (sifted.remarks.empty()) return std::nullopt;
  for (const auto& [name, value] : kept) {
    sifted.line += fmt::format(R"({}"{}":{})", sifted.line.empty() ? '{' : ',', name, value);
  }
  sifted.line += '}';
  return sifted;
}

JsonView effects_in(const JsonView& answer) {
  const auto effects = answer.member("effects");
  if (!effects || effects->kind() != JsonKind::list) {
    throw BadValue("must be an object with a list \"effects\", not " + shown(answer));
  }
  if (effects->size() > effects_max) {
    throw BadValue(fmt::format("has {} effects; {} is the most", effects->size(), effects_max));
  }
  return *effects;
}

JsonView member_of(const JsonView& object, std::string_view name, std::string_view what) {
  if (const auto member = object.member(name)) return *member;
  throw BadValue(
      fmt::format("{} must be an object with \"{}\", not {}", what, name, shown(object)));
}

NodeId node_in(const JsonView& object, std::string_view name, std::string_view what) {
  const JsonView value = member_of(object, name, what);
  if (const auto node = parse_node_id(value.unescaped())) return *node;
  throw BadValue(fmt::format("{}.{} must be the name of a node, such as \"n1\", not {}", what, name,
                             shown(value)));
}

void read_effects(const JsonView& answer, const ProtocolTypes& protocol,
                  const Vocabulary& vocabulary, Effects& effects) {
  const JsonView list = effects_in(answer);
  effects.reserve(effects.size() + list.size());
  std::size_t number = 0;
  for (const JsonView effect : list) {
    ++number;
    try {
      effects.push_back(read_effect(effect, protocol, vocabulary));
    } catch (const BadValue& error) {
      throw BadValue(fmt::format("effect {}: {}", number, error.what()));
    }
  }
}

}  // namespace dsys::node_protocol
