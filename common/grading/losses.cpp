#include "common/grading/losses.hpp"

#include "common/grading/scoring.hpp"
#include "common/narration/shrunk_run.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <map>
#include <string>
#include <string_view>
#include <vector>

namespace dsys::grading {

std::string run_key(const Loss& loss) {
  const std::vector<std::string> faults =
      loss.misfortune ? loss.misfortune->faults : std::vector<std::string>{};
  return fmt::format("{} {} {} {} {}", loss.scenario, static_cast<int>(loss.run), loss.seed,
                     fmt::join(faults, "; "),
                     loss.failure ? loss.failure->what : std::string(loss.verdict.text.id));
}

narration::Breakage breakage_of(const Loss& loss) {
  narration::Breakage breakage{
      .scenario = std::string(loss.scenario),
      .options = {.seed = loss.seed},
      .property = loss.kind == Loss::Kind::broken ? loss.verdict.text.id : "",
      .failure = loss.failure};
  if (loss.misfortune) breakage.options.faults = loss.misfortune->faults;
  return breakage;
}

std::string loss_sentence(const Loss& loss) {
  const std::string run =
      loss.run == RunKind::search
          ? fmt::format("{}, searched in every order", loss.scenario)
          : fmt::format("{}, seed {}{}", loss.scenario, loss.seed,
                        loss.misfortune ? fmt::format(" ({})", loss.misfortune->sentence) : "");
  switch (loss.kind) {
    case Loss::Kind::broken:
      return fmt::format("{} {} is broken in {}: {}", loss.verdict.text.id, loss.verdict.text.name,
                         run, loss.verdict.reason);
    case Loss::Kind::failed:
      return fmt::format("in {}, the program of {} {}", run, loss.failure->node,
                         loss.failure->what);
    case Loss::Kind::storm:
      return fmt::format("{}, was ended: it would have gone on with ever more events", run);
    case Loss::Kind::not_seen:
      return fmt::format("in {} what must happen never did: {} ({} {})", loss.scenario,
                         loss.verdict.text.sentence, loss.verdict.text.id, loss.verdict.text.name);
    case Loss::Kind::not_run:
      return fmt::format("{} was not run: the program had failed before", run);
  }
  return {};
}

// One run that costs points in several groups is told once.
std::vector<ToldLoss> told_losses(const Grade& grade) {
  std::map<std::string, std::string_view> told;
  std::vector<ToldLoss> all;
  for (const GroupResult& result : grade.groups) {
    for (const Loss& loss : result.losses) {
      const std::string key = loss.failure ? loss.failure->what : loss_sentence(loss);
      const auto [first, is_new] = told.emplace(key, result.group->id);
      all.push_back({&result, &loss, is_new ? std::string_view{} : first->second});
    }
  }
  return all;
}

}  // namespace dsys::grading
