#include "common/check/answer.hpp"

#include "common/core/error.hpp"
#include "common/core/statements.hpp"
#include "common/sim/script.hpp"
#include "common/trace/value_text.hpp"

#include <fmt/format.h>

#include <cstddef>
#include <utility>

namespace dsys::check {
namespace {

std::string told_of(const Event& event, std::string_view what) {
  if (what == "time") return to_string(event.time - event.time % 1ms);
  if (what == "node") return to_string(event.node);
  return field_text(sim::content_of(event)->value(), what).value_or("none");
}

}  // namespace

Answer::Answer(std::string_view line) : end_(line) {
  for (std::size_t open = end_.find('{'); open != std::string_view::npos; open = end_.find('{')) {
    const std::size_t close = end_.find('}', open);
    std::string_view words = end_.substr(open + 1, close - open - 1);
    Hole hole{.before = end_.substr(0, open), .kind = take_until(words, ' ')};
    const bool picks = hole.kind == "first" || hole.kind == "last";
    if (picks) hole.what = take_until(words, ' ');
    if (close == std::string_view::npos || (!picks && hole.kind != "count")) {
      throw UsageError(fmt::format(
          "{}: must be {{count EVENT}}, or {{first WHAT EVENT}} or {{last WHAT EVENT}} with time, "
          "node or a field",
          in_quotes(end_.substr(open))));
    }
    hole.event = sim::parse_pattern(words);
    holes_.push_back(std::move(hole));
    end_.remove_prefix(close + 1);
  }
}

void Answer::check_words(sim::Vocabulary vocabulary) const {
  vocabulary.roles.clear();  // only the world knows who plays them
  for (const Hole& hole : holes_) {
    sim::Pattern event = hole.event;
    if (hole.kind != "count" && hole.what != "time" && hole.what != "node") {
      if (event.type.empty()) {
        throw UsageError(fmt::format("{}: must be time or node", in_quotes(hole.what)));
      }
      event.conditions.push_back({.field = std::string(hole.what)});
    }
    sim::check_words(event, vocabulary);
  }
}

void Answer::observe(const Event& event) {
  for (Hole& hole : holes_) {
    if (!sim::is_meant_by(hole.event, event)) continue;
    ++hole.count;
    const bool is_picked = hole.kind == "last" || (hole.kind == "first" && hole.count == 1);
    if (is_picked) hole.found = told_of(event, hole.what);
  }
}

std::string Answer::text() const {
  std::string text;
  for (const Hole& hole : holes_) {
    text.append(hole.before).append(hole.kind == "count" ? std::to_string(hole.count) : hole.found);
  }
  return text.append(end_);
}

}  // namespace dsys::check
