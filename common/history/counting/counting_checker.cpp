#include "common/history/counting/counting_checker.hpp"

#include "common/core/error.hpp"
#include "common/core/exit_status.hpp"
#include "common/core/text.hpp"
#include "common/formats/json.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <utility>

namespace dsys::history {
namespace {

class TallyChecker final : public HistoryChecker {
 public:
  TallyChecker(const CheckerContext& setting, MakeAggregator make)
      : setting_(setting), make_(std::move(make)) {}

  void begin(const HistoryLine& line) override {
    const bool awaits_key = setting_.model.reads_sets && !line.key && line.f == "read";
    open_[begun_++] = awaits_key ? Open{.invoked = line.record} : opened(line, line.record);
  }

  void end(std::size_t operation, const HistoryLine& line) override {
    Open open = open_.extract(operation).mapped();
    if (open.aggregator == nullptr) {
      if (line.type != LineType::ok) return;
      open = opened(line, open.invoked);
    }
    open.aggregator->end(open.ticket, {open.invoked, line.record}, line);
  }

  void decide(std::vector<std::string>& notes) override;
  HistoryReport report(const HistoryCounts& counts, Terminal& terminal) const override;

 private:
  struct Open {
    Aggregator* aggregator = nullptr;  // none while the key is not known
    std::size_t ticket = 0;
    std::uint64_t invoked = 0;
  };

  Open opened(const HistoryLine& line, std::uint64_t invoked);
  std::string json_text(const HistoryCounts& counts) const;

  const CheckerContext& setting_;
  MakeAggregator make_;
  Names names_;
  ByName<std::unique_ptr<Aggregator>> talliers_;  // by key
  std::map<std::size_t, Open> open_;
  std::size_t begun_ = 0;
  std::uint64_t with_key_ = 0;  // the latest such record, as the next; 0: there is none
  std::uint64_t without_key_ = 0;
  std::vector<TallyFault> faults_;
};

TallyChecker::Open TallyChecker::opened(const HistoryLine& line, std::uint64_t invoked) {
  // A bank is judged by its reads alone.
  if (line.f != "transfer") (line.key ? with_key_ : without_key_) = line.record;
  if (with_key_ != 0 && without_key_ != 0) {
    line.refuse(
        fmt::format("has {} \"key\", and {} has {}; each key is an object of its own, so all "
                    "operations must have one, or none",
                    line.key ? "a" : "no", setting_.origins.text(std::min(with_key_, without_key_)),
                    line.key ? "none" : "one"));
  }
  std::unique_ptr<Aggregator>& aggregator = talliers_[line.key ? names_.number_of(*line.key) : 0];
  if (!aggregator) aggregator = make_(names_);
  return {.aggregator = aggregator.get(), .ticket = aggregator->begin(line), .invoked = invoked};
}

void TallyChecker::decide(std::vector<std::string>& notes) {
  std::string_view lack = "no read has come back";  // if there is no tallier
  bool has_judged = false;
  for (const auto& [key, aggregator] : talliers_) {
    Tally tally = aggregator->tally();
    const std::string about = key == 0 ? "" : fmt::format("Key {}: ", short_text(names_.text(key)));
    if (!tally.lack.empty()) {
      lack = tally.lack;
      notes.push_back(fmt::format("{}not judged: {}.", key == 0 ? "Without a key: " : about, lack));
      continue;
    }
    has_judged = true;
    for (const std::string& note : tally.notes) notes.push_back(about + note);
    for (TallyFault& fault : tally.faults) {
      fault.reason.insert(0, about);
      faults_.push_back(std::move(fault));
    }
  }
  if (has_judged) return;
  throw UsageError(fmt::format("history check: {}, so that model {} can say nothing", lack,
                               setting_.model.name));
}

std::string TallyChecker::json_text(const HistoryCounts& counts) const {
  Json document = {{"model", setting_.model.name}, {"violated", !faults_.empty()}};
  add_counts(document, "operations", counts);
  return with_list(document, "findings", faults_.size(), [&](std::size_t i) {
    return Json{{"anomaly", faults_[i].name}, {"reasons", Json::array({faults_[i].reason})}};
  });
}

HistoryReport TallyChecker::report(const HistoryCounts& counts, Terminal& terminal) const {
  constexpr std::size_t shown_max = 5;
  const bool is_good = faults_.empty();
  const std::size_t shown = std::min(faults_.size(), shown_max);
  const std::string_view verdict = is_good ? "Nothing is wrong" : "NOT right";
  const std::string detail = fmt::format(" (model {}){}", setting_.model.name,
                                         is_good ? "" : ": " + counted(faults_.size(), "fault"));
  HistoryReport report{.status = is_good ? exit_fine : exit_violation,
                       .marks = {.headline = fmt::format("{}{}", verdict, detail)}};
  for (std::size_t i = 0; i < shown; ++i) {
    report.marks.reasons.push_back(faults_[i].reason);
    report.marks.wrong.push_back(faults_[i].record);
  }
  if (setting_.options.json) {
    terminal.line(json_text(counts));
    return report;
  }
  terminal.line(terminal.styled(is_good ? Style::good : Style::bad, verdict) + detail);
  terminal.paragraph(
      fmt::format("{}: {}.", effort_text(counts, "operation"), outcomes_text(counts)));
  print_notes(counts, terminal);
  for (std::size_t i = 0; i < shown; ++i) {
    terminal.line();
    terminal.line(terminal.styled(Style::strong, faults_[i].name));
    terminal.paragraph(faults_[i].reason, 2);
  }
  if (shown < faults_.size()) {
    terminal.line();
    terminal.line(fmt::format("{} more; --json has them all.", faults_.size() - shown));
  }
  return report;
}

}  // namespace

std::string Aggregator::unexpected(const RecordRange& failed, std::string_view thing,
                                   std::string_view done) const {
  return failed.first == 0
             ? fmt::format(", which nobody {}.", done)
             : fmt::format(". Its {} in {} {}", thing, where(failed), failed_yet_seen);
}

std::unique_ptr<HistoryChecker> tally_checker(const CheckerContext& setting, MakeAggregator make) {
  return std::make_unique<TallyChecker>(setting, std::move(make));
}

}  // namespace dsys::history
