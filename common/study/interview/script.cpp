// A candidate whose answers are written down, with the time that each took.
#include "common/core/error.hpp"
#include "common/core/suggestion.hpp"
#include "common/core/text.hpp"
#include "common/formats/statements.hpp"
#include "common/study/interview/candidate.hpp"
#include "common/study/interview/guide.hpp"
#include "common/study/quiz.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cstddef>
#include <deque>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <utility>

namespace dsys::interview {
namespace {

struct CueForm {
  std::string_view word;
  Cue cue = Cue::say;
  std::string_view takes;
};

constexpr std::array<CueForm, 7> cue_forms{{{"say", Cue::say, "a time such as 2:30, and any text"},
                                            {"add", Cue::add, "a time such as 0:30, and any text"},
                                            {"opinion", Cue::opinion, "y or n"},
                                            {"step", Cue::step, "the number of a step"},
                                            {"said", Cue::said, "numbers such as 134, or all"},
                                            {"wrong", Cue::wrong, "numbers such as 2"},
                                            {"had", Cue::had, "y or n"}}};

struct ScriptLine {
  Seconds time{};
  std::string text{};
};

bool is_made_of(std::string_view text, std::string_view letters) {
  return text.find_first_not_of(letters) == std::string_view::npos;
}

// Takes "5:30" off its beginning. False if that looks like a time, and is none.
bool take_time(std::string_view& text, Seconds& time) {
  std::string_view rest = text;
  const std::string word(take_until(rest, ' '));
  const std::size_t colon = word.find(':');
  if (colon == std::string::npos || !is_made_of(word, "-0123456789:")) return true;
  const std::string minutes = word.substr(0, colon);
  const std::string seconds = word.substr(colon + 1);
  const bool has_form = colon >= 1 && colon <= 3 && seconds.size() == 2 && seconds < "60";
  if (!has_form || !is_made_of(minutes + seconds, "0123456789")) return false;
  time = Seconds(std::stoi(minutes) * 60 + std::stoi(seconds));
  text = rest;
  return true;
}

bool can_answer(Cue cue, std::string_view text) {
  if (text == word_to_end || study::says_unknown(text)) return true;
  if (cue == Cue::opinion || cue == Cue::had) return text == "y" || text == "n";
  if (cue == Cue::step) return !text.empty() && text.size() <= 2 && is_made_of(text, "0123456789");
  return (cue == Cue::said && text == "all") || is_made_of(text, "123456789, ");
}

class Script : public Candidate {
 public:
  Script(std::string_view name, std::string_view text, Voice voice) : voice_(voice) {
    const PartForm* part = nullptr;
    for (std::size_t number = 1; !text.empty(); ++number) {
      std::string_view line = take_until(text, '\n');
      line = take_until(line, '\r');
      if (line.empty() || line.starts_with('#')) continue;
      const std::string place = fmt::format("{}, line {}:", name, number);
      const std::string_view word = take_until(line, ' ');
      if (word == "==") {
        part = &part_named(place + " part", take_until(line, ','));
      } else {
        add(part, chosen_row(place, word, cue_forms, &CueForm::word), line, place);
      }
    }
  }

  Speech speak(const Request& request) override {
    const ScriptLine line = next(request);
    voice_.item(fmt::format("  {} ", request.prompt), line.text.empty() ? "..." : line.text);
    const Seconds patience = patience_for(request.time);
    if (line.time > request.time) voice_.say(time_is_over, Style::fault);
    if (line.time > patience) voice_.say(interruption, Style::fault);
    Speech speech{.notes = {},
                  .time = std::min(line.time, patience),
                  .passes = study::says_unknown(line.text),
                  .ends = line.text == word_to_end};
    if (!speech.passes && !speech.ends) speech.notes = line.text;
    return speech;
  }

  // Numbers beyond the list are left out, so that one script fits each question of a part.
  std::string reply(const Request& request) override {
    std::string text = next(request).text;
    if (request.cue == Cue::said || request.cue == Cue::wrong) {
      std::erase_if(text, [&](char letter) {
        return is_digit(letter) && static_cast<std::size_t>(letter - '0') > request.most;
      });
    }
    const bool needs_word = request.cue == Cue::opinion || request.cue == Cue::step;
    const bool is_no_step = request.cue == Cue::step && !text.empty() && is_digit(text[0]) &&
                            (std::stoul(text) == 0 || std::stoul(text) > request.most);
    if ((text.empty() && needs_word) || is_no_step) text = word_to_pass;
    voice_.say(fmt::format("{} {}", request.prompt, text));
    return text;
  }

 private:
  void add(const PartForm* part, const CueForm& form, std::string_view text,
           const std::string& place) {
    ScriptLine line;
    const bool is_spoken = form.cue == Cue::say || form.cue == Cue::add;
    if (!(is_spoken ? take_time(text, line.time) : can_answer(form.cue, text))) {
      throw UsageError(
          fmt::format("{} `{}` takes {}, not {}", place, form.word, form.takes, in_quotes(text)));
    }
    line.text = printable(text);
    if (part == nullptr) {
      otherwise_[form.cue] = line;
    } else {
      lines_[{part->name, form.cue}].push_back(line);
    }
  }

  ScriptLine next(const Request& request) {
    std::deque<ScriptLine>& lines = lines_[{request.part->name, request.cue}];
    if (lines.empty()) return otherwise_[request.cue];
    ScriptLine line = std::move(lines.front());
    lines.pop_front();
    return line;
  }

  Voice voice_;
  std::map<std::pair<std::string_view, Cue>, std::deque<ScriptLine>> lines_;  // by part
  std::map<Cue, ScriptLine> otherwise_;  // what stands before the first part
};

}  // namespace

std::unique_ptr<Candidate> candidate_of_script(std::string_view name, std::string_view text,
                                               Voice voice) {
  return std::make_unique<Script>(name, text, voice);
}

}  // namespace dsys::interview
