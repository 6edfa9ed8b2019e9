#include "apps/dsys/engine_commands/run_printer.hpp"

#include "apps/dsys/engine_commands/live_story.hpp"
#include "common/engines/systems.hpp"
#include "common/narration/lanes.hpp"
#include "common/narration/run_report.hpp"
#include "common/net/address.hpp"
#include "common/terminal/progress_bar.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <optional>
#include <string>
#include <utility>
#include <vector>

namespace dsys::engines {
namespace {

class Teller final : public Observer {
 public:
  Teller(const RunPrinter& printer, const std::string& scenario, terminal::Terminal& terminal)
      : printer_(printer), terminal_(terminal), story_(lanes_, terminal), bar_(scenario) {}

  void show_start(const System& system) {
    bar_.say_with_time(fmt::format("{} starts", system.title));
  }

  void begin(const RunInfo& run_info) {
    bar_.hide();
    printer_.print_head(run_info);
    terminal_.line();
    lanes_ =
        narration::Lanes::begin(printer_.lanes, printer_.form, run_info.run_start.nodes, terminal_);
    terminal_.flush();
  }

  void observe(const Event& event) override {
    arrows_.see(event);
    if (!trace::belongs_to(narration::detail_of(printer_.form), event.kind)) return;
    const narration::StoryEntry story_entry{trace::entry_of(event), arrows_.take(event)};
    bar_.hide();
    if (printer_.form == narration::TraceForm::story) {
      story_.tell(story_entry);
    } else if (lanes_) {
      lanes_->print(story_entry);
    } else {
      narration::print_trace({&story_entry.entry, 1}, trace::Detail::all, terminal_);
    }
    terminal_.flush();
  }

  // A lease takes seconds to end, in which nothing is told. A pipe may lead to the same screen.
  void show_time(Time now, Duration length) {
    if (!terminal_.height() && !terminal_.is_file()) return;
    bar_.say(fmt::format("{} s of up to {}; Ctrl-C ends it", now / 1s, to_string(length)));
  }

  void end() {
    bar_.hide();
    story_.end();
    if (printer_.form != narration::TraceForm::none) terminal_.line();
  }

 private:
  const RunPrinter& printer_;
  terminal::Terminal& terminal_;
  narration::Arrows arrows_;
  std::optional<narration::Lanes> lanes_;
  LiveStory story_;
  terminal::ProgressBar bar_;
};

}  // namespace

properties::RunResult tell_run(const Catalog& catalog, problem::RunRequest request,
                               const RunPrinter& printer, terminal::Terminal& terminal) {
  const Duration length =
      request.options.length.value_or(find_scenario(catalog.problem, request.scenario)->length);
  Teller teller(printer, request.scenario, terminal);
  request.observer = &teller;
  const RunCallbacks callbacks{.on_unready = [&] { teller.show_start(catalog.system); },
                               .on_ready = [&](const RunInfo& run_info) { teller.begin(run_info); },
                               .on_time = [&](Time now) { teller.show_time(now, length); }};
  properties::RunResult result = run(catalog, std::move(request), callbacks).result;
  teller.end();
  return result;
}

void print_who(const RunInfo& run_info, terminal::Terminal& terminal) {
  if (run_info.servers.empty()) return terminal.paragraph(run_info.who);
  terminal.paragraph(fmt::format("{} A crash of {} is a kill -9.", run_info.who,
                                 fmt::join(run_info.servers, ", ")));
}

Json engine_json(const Catalog& catalog) {
  std::vector<std::string> not_judged;
  for (const properties::Property& property : catalog.problem.properties) {
    const properties::PropertyText& one = property.text;
    if (!catalog.why_not_judged(one.id).empty()) not_judged.emplace_back(one.id);
  }
  std::vector<std::string> endpoints;
  for (const net::Address& one : catalog.settings.endpoints) endpoints.push_back(one.text);
  return {{"name", catalog.system.name},
          {"members", catalog.settings.is_own() ? catalog.settings.members : 0},
          {"endpoints", endpoints},
          {"not_judged", not_judged}};
}

}  // namespace dsys::engines
