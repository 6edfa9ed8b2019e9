// Histories of transactions: the checker, and what it finds in words and as JSON.
#include "common/core/exit_status.hpp"
#include "common/formats/json.hpp"
#include "common/history/input/transaction_reader.hpp"
#include "common/history/isolation/isolation.hpp"
#include "common/history/isolation/levels.hpp"
#include "common/history/report/wording.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cstdint>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

namespace dsys::history {
namespace {

constexpr std::size_t findings_shown_max = 5;

std::set<TransactionId> concerned(const Finding& finding) {
  std::set<TransactionId> all(finding.transactions.begin(), finding.transactions.end());
  for (const Dependency& edge : finding.cycle) all.insert({edge.from, edge.to});
  return all;
}

// Also those that only its deductions speak of.
std::set<TransactionId> mentioned(const Finding& finding) {
  std::set<TransactionId> all = concerned(finding);
  for (const InferredOrder& one : finding.deductions) {
    all.insert({one.order.from, one.order.to});
    for (const Dependency& edge : one.other_way_round) all.insert(edge.from);
  }
  return all;
}

NamedLevel level_asked(const CheckerContext& setting) {
  if (!setting.options.level.empty()) return level_named(setting.options.level);
  return {setting.model.name == "long-fork" ? IsolationLevel::snapshot_isolation
                                            : IsolationLevel::serializable};
}

class TransactionChecker final : public HistoryChecker {
 public:
  explicit TransactionChecker(const CheckerContext& setting)
      : setting_(setting),
        is_list_(setting.model.name == "list-append"),
        asked_(level_asked(setting)),
        reader_(is_list_ ? TransactionModel::list_append : TransactionModel::rw_register,
                setting.origins) {
    refuse_initial(setting);
  }

  void begin(const HistoryLine& line) override { reader_.begin(line); }
  void end(std::size_t operation, const HistoryLine& line) override {
    reader_.end(operation, line);
  }
  void decide(std::vector<std::string>& notes) override;
  HistoryReport report(const HistoryCounts& counts, Terminal& terminal) const override;

 private:
  std::vector<std::string> reasons_of(const Finding& finding) const;
  void print_finding(const Finding& finding, Terminal& terminal) const;
  Json json_of(const Finding& finding) const;
  std::string json_text(const HistoryCounts& counts) const;
  HistoryMarks marks_of(std::string headline) const;

  const CheckerContext& setting_;
  bool is_list_;
  NamedLevel asked_;
  TransactionReader reader_;
  IsolationVerdict found_;
};

void TransactionChecker::decide(std::vector<std::string>& notes) {
  found_ = (is_list_ ? check_list_append : check_rw_register)(reader_.take_history(asked_.level),
                                                              asked_.level);
  if (!asked_.note.empty()) notes.push_back(asked_.note);
  const auto has_finding = [this](auto is_meant) {
    return std::any_of(found_.findings.begin(), found_.findings.end(), is_meant);
  };
  if (has_finding([](const auto& one) { return one.anomaly == Anomaly::g2; })) {
    notes.emplace_back("Every read is of a key, so that G2 is what Elle calls G2-item.");
  }
  if (has_finding([](const auto& one) {
        return !one.deductions.empty() || one.anomaly == Anomaly::no_order;
      })) {
    notes.emplace_back(
        "Here dsys may be stricter than Elle: it also tries the orders of writes that nobody "
        "read.");
  }
  if (!found_.is_decided && found_.findings.empty()) {
    notes.emplace_back(
        "Nothing was found that rules it out, and no order that explains all: there are too many. "
        "A shorter history, or one with more reads, can be decided.");
  }
}

// The edges of its cycle come first.
std::vector<std::string> TransactionChecker::reasons_of(const Finding& finding) const {
  const TransactionNames names = reader_.names();
  std::vector<std::string> reasons = describe(finding, names);
  for (const InferredOrder& one : finding.deductions) {
    reasons.push_back(describe(one, finding.model, names));
  }
  return reasons;
}

void TransactionChecker::print_finding(const Finding& finding, Terminal& terminal) const {
  const auto level = rules_out(finding);
  terminal.line();
  terminal.line(terminal.styled(Style::strong, name(finding)) +
                (level ? fmt::format(": no {}", name(*level)) : std::string()));
  const std::vector<std::string> reasons = reasons_of(finding);
  for (std::size_t i = 0; i < reasons.size(); ++i) {
    const bool is_deduction = i + finding.deductions.size() >= reasons.size();
    is_deduction ? terminal.labeled("  - ", reasons[i]) : terminal.paragraph(reasons[i], 2);
  }
  if (finding.anomaly == Anomaly::g1a) {
    terminal.paragraph(
        "(What may have happened, such as all that timed out, must end as info, not as fail.)", 2);
  }
  for (const TransactionId id : mentioned(finding)) {
    std::string origin =
        fmt::format("    T{} is {}", id + 1, setting_.origins.text(reader_.records(id)));
    if (reader_.process(id) != no_process) {
      origin += ", process " + setting_.origins.process_text(reader_.process(id));
    }
    terminal.line(terminal.styled(Style::faint, origin));
  }
}

Json TransactionChecker::json_of(const Finding& finding) const {
  const auto level = rules_out(finding);
  Json json = {{"anomaly", name(finding)}, {"reasons", reasons_of(finding)}};
  json["rules_out"] = level ? Json(name(*level)) : Json();
  json["transactions"] = Json::array();
  for (const TransactionId id : mentioned(finding)) {
    Json one = {{"name", fmt::format("T{}", id + 1)}};
    add_origin(one, setting_.origins, reader_.process(id), reader_.records(id));
    json["transactions"].push_back(std::move(one));
  }
  return json;
}

std::string TransactionChecker::json_text(const HistoryCounts& counts) const {
  const auto weakest = found_.weakest_violated();
  Json document = {{"model", setting_.model.name},
                   {"level", word_of(asked_.level)},
                   {"violated", found_.is_ruled_out(asked_.level)},
                   {"decided", found_.is_decided},
                   {"weakest_violated", weakest ? Json(name(*weakest)) : Json()}};
  add_counts(document, "transactions", counts);
  document["dependencies"] = found_.dependencies;
  return with_list(document, "findings", found_.findings.size(),
                   [this](std::size_t i) { return json_of(found_.findings[i]); });
}

// Of the worst finding.
HistoryMarks TransactionChecker::marks_of(std::string headline) const {
  HistoryMarks marks{.headline = std::move(headline)};
  if (found_.findings.empty()) return marks;
  const Finding& worst = found_.findings.front();
  const auto record = [&](TransactionId id) { return reader_.records(id).first; };
  for (const TransactionId id : concerned(worst)) marks.wrong.push_back(record(id));
  marks.reasons.push_back(name(worst));
  const std::vector<std::string> reasons = reasons_of(worst);
  auto reason = reasons.begin();
  for (const Dependency& edge : worst.cycle) {
    marks.cycle.push_back({record(edge.from), record(edge.to), *reason++});
  }
  marks.reasons.insert(marks.reasons.end(), reason, reasons.end());
  return marks;
}

HistoryReport TransactionChecker::report(const HistoryCounts& counts, Terminal& terminal) const {
  const auto [status, style, words] =
      found_.is_ruled_out(asked_.level) ? std::tuple(exit_violation, Style::bad, "NOT")
      : found_.is_decided               ? std::tuple(exit_fine, Style::good, "Nothing rules out")
                                        : std::tuple(exit_usage, Style::strong, "Not decided:");
  const std::string headline = fmt::format("{} {}", words, name(asked_.level));
  HistoryReport report{.status = status, .marks = marks_of(headline)};
  if (setting_.options.json) {
    terminal.line(json_text(counts));
    return report;
  }
  terminal.line(terminal.styled(style, headline) + fmt::format(" (model {})", setting_.model.name));
  terminal.paragraph(fmt::format("{}: {}; {} {} between them.", effort_text(counts, "transaction"),
                                 outcomes_text(counts), found_.dependencies,
                                 found_.dependencies == 1 ? "dependency" : "dependencies"));
  print_notes(counts, terminal);
  const std::size_t shown = std::min(found_.findings.size(), findings_shown_max);
  for (std::size_t i = 0; i < shown; ++i) print_finding(found_.findings[i], terminal);
  if (shown < found_.findings.size()) {
    terminal.line();
    terminal.line(
        fmt::format("{} more findings; --json has them all.", found_.findings.size() - shown));
  }
  return report;
}

}  // namespace

std::unique_ptr<HistoryChecker> transaction_checker(const CheckerContext& setting) {
  return std::make_unique<TransactionChecker>(setting);
}

}  // namespace dsys::history
