// `dsys plan`, and the cards of `dsys quiz --anki`: what a learner takes away from the screen.
#include "common/study/interview/plan.hpp"
#include "apps/dsys/commands/interview.hpp"
#include "common/core/error.hpp"
#include "common/core/exit_status.hpp"
#include "common/core/text.hpp"
#include "common/formats/json.hpp"
#include "common/os/text_file.hpp"
#include "common/problem/problem.hpp"
#include "common/study/interview/anki_cards.hpp"
#include "common/study/interview/voice.hpp"
#include "common/study/progress_tracking.hpp"
#include "common/terminal/terminal.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <cstddef>
#include <filesystem>
#include <optional>
#include <string>
#include <system_error>
#include <vector>

namespace dsys::cli {
namespace {

OrderedJson plan_json(const interview::Plan& plan) {
  OrderedJson evenings = OrderedJson::array();
  for (const interview::Evening& evening : plan.evenings) {
    OrderedJson tasks = OrderedJson::array();
    for (const interview::Task& task : evening.tasks) {
      tasks.push_back(
          {{"kind", task.kind},
           {"problem", task.problem.empty() ? OrderedJson() : OrderedJson(task.problem)},
           {"command", task.command},
           {"minutes", task.minutes}});
    }
    evenings.push_back({{"minutes", evening.minutes()}, {"tasks", tasks}});
  }
  return {{"evenings", evenings}, {"left_out", plan.left_out}};
}

void print_evenings(const interview::Plan& plan, screen::Terminal& terminal) {
  const interview::Voice voice(terminal);
  for (std::size_t i = 0; i < plan.evenings.size(); ++i) {
    const interview::Evening& evening = plan.evenings[i];
    voice.head(i == 0 ? "Tonight" : fmt::format("Evening {}", i + 1),
               fmt::format("{} minutes", evening.minutes()));
    for (const interview::Task& task : evening.tasks) {
      voice.command(fmt::format("  {:<5} {:>3} min  ", task.kind, task.minutes), task.command);
    }
  }
  voice.head("The day itself");
  voice.say("Nothing new. Look at `dsys read interview` once more.");
}

// A device or a pipe has nothing to lose.
void check_replaceable(const std::string& file) {
  std::error_code ignored;
  if (!std::filesystem::is_regular_file(file, ignored)) return;
  const std::string head = interview::anki_text({});
  const std::optional<std::string> text = study::text_of_file(file, head.size());
  if (text && (text->empty() || text->starts_with(head))) return;
  throw UsageError(fmt::format(
      "--anki {}: is no deck of dsys, and is not overwritten; name a new file", in_quotes(file)));
}

}  // namespace

int show_plan(const std::vector<const problem::Problem*>& problems, interview::TimeLeft time,
              bool json, screen::Terminal& terminal) {
  const interview::Plan plan = plan_for(problems, study::known_progress(), time);
  if (json) {
    terminal.line(plan_json(plan).dump());
    return exit_fine;
  }
  terminal.line(terminal.styled(
      screen::Style::strong,
      fmt::format("A plan for {} of {} minutes", counted(time.evenings, "evening"), time.minutes)));
  const interview::Voice voice(terminal);
  voice.item("", "What you have done is left out, so ask again each evening.");
  if (!plan.left_out.empty()) {
    voice.item("", fmt::format("There is no time for {}. If you expect some of them, name those: "
                               "`dsys plan {} {}`.",
                               fmt::join(plan.left_out, ", "), time.evenings, plan.left_out[0]));
  }
  print_evenings(plan, terminal);
  return exit_fine;
}

int write_cards(const std::vector<const problem::Problem*>& problems, const std::string& file,
                screen::Terminal& terminal) {
  std::vector<interview::FlashCard> cards;
  for (const problem::Problem* const problem : problems) {
    const std::vector<interview::FlashCard> more = interview::cards_of(*problem);
    cards.insert(cards.end(), more.begin(), more.end());
  }
  if (cards.empty()) throw UsageError("--anki: there is neither a quiz nor a follow-up yet");
  if (file.ends_with(".apkg") || file.ends_with(".colpkg")) {
    throw UsageError(fmt::format(
        "--anki {}: the deck is a text, and Anki goes by the name; give one such as dsys.txt",
        in_quotes(file)));
  }
  if (file == "-") {
    terminal.part(anki_text(cards));
    return exit_fine;
  }
  check_replaceable(file);
  screen::Terminal deck("--anki", file);
  deck.part(anki_text(cards));
  deck.finish();
  terminal.paragraph(fmt::format("Wrote {} to {}. In Anki: File, Import.",
                                 counted(cards.size(), "card"), in_quotes(file)));
  return exit_fine;
}

}  // namespace dsys::cli
