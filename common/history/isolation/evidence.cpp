#include "common/history/isolation/evidence.hpp"

#include "common/history/isolation/time_order.hpp"
#include "common/history/isolation/version_order.hpp"

#include <algorithm>
#include <limits>
#include <tuple>
#include <utility>

namespace dsys::history {
namespace {

constexpr TransactionId nobody = std::numeric_limits<TransactionId>::max();

// What was reported of a version.
constexpr std::uint8_t read_though_aborted = 1;
constexpr std::uint8_t read_though_replaced = 2;
constexpr std::uint8_t updated_twice = 4;

bool is_first_report(std::uint8_t& reported, std::uint8_t what) {
  const bool is_first = (reported & what) == 0;
  reported = static_cast<std::uint8_t>(reported | what);
  return is_first;
}

}  // namespace

Evidence::Evidence(TransactionModel model, const TransactionHistory& history, IsolationLevel level)
    : history_(history),
      model_(model),
      level_(level),
      versions_(history),
      dependencies_(history),
      facts_{.happened = std::vector<std::uint8_t>(history.size(), 0)},
      reported_(versions_.state_count(), 0),
      updaters_(versions_.state_count(), nobody) {
  for (TransactionId id = 0; id < history.size(); ++id) {
    facts_.happened[id] = history.transaction(id).outcome == TransactionOutcome::committed ? 1 : 0;
  }
}

bool Evidence::is_installed(VersionId id) const {
  return id != no_version && versions_[id].is_traceable &&
         facts_.happened[versions_[id].writer] != 0;
}

VersionId Evidence::observe(TransactionId reader, const MicroOperation& read,
                            TransactionValue value) {
  const VersionId id = versions_.find(read.key, value);
  if (id == no_version) {
    if (garbage_.insert({read.key, value}).second) {
      report_first(Anomaly::garbage_read, {reader}, read, value);
    }
    return id;
  }
  const Version& version = versions_[id];
  if (!version.is_traceable) return id;
  switch (history_.transaction(version.writer).outcome) {
    case TransactionOutcome::aborted:
      if (is_first_report(reported_[id], read_though_aborted)) {
        report_first(Anomaly::g1a, {reader, version.writer}, read, value);
      }
      break;
    case TransactionOutcome::unknown:
      facts_.happened[version.writer] = 1;
      break;
    case TransactionOutcome::committed:
      break;
  }
  return id;
}

void Evidence::judge_newest(TransactionId reader, const MicroOperation& read, VersionId newest) {
  if (!is_installed(newest)) return;
  const Version& version = versions_[newest];
  if (version.is_final || version.writer == reader) return;
  if (is_first_report(reported_[newest], read_though_replaced)) {
    report(Anomaly::g1b, {reader, version.writer}, read, version.value);
  }
}

void Evidence::judge_update(TransactionId writer, const MicroOperation& read, VersionId seen) {
  const std::size_t place = seen == no_version ? std::size_t{versions_.size()} + read.key : seen;
  TransactionId& updater = updaters_[place];
  if (updater == nobody) {
    updater = writer;
  } else if (is_first_report(reported_[place], updated_twice)) {
    report(Anomaly::lost_update, {updater, writer}, read, std::nullopt);
  }
}

void Evidence::report(Anomaly anomaly, const std::vector<TransactionId>& transactions,
                      const MicroOperation& read, std::optional<TransactionValue> value,
                      std::span<const TransactionValue> other) {
  const auto seen = history_.seen(read);
  report({.anomaly = anomaly,
          .model = model_,
          .transactions = transactions,
          .key = read.key,
          .value = value,
          .seen = {seen.begin(), seen.end()},
          .other = {other.begin(), other.end()}});
}

void Evidence::report(Finding finding) {
  // By itself, what needs real time speaks against strict serializability alone.
  const bool breaks_strong_snapshots =
      level_ == IsolationLevel::strong_snapshot_isolation && finding.order == ExtraOrder::realtime;
  if (breaks_strong_snapshots) finding.premise = level_;
  findings_.push_back(std::move(finding));
}

void Evidence::report_first(Anomaly anomaly, const std::vector<TransactionId>& transactions,
                            const MicroOperation& read, std::optional<TransactionValue> value,
                            std::span<const TransactionValue> other) {
  if (std::exchange(reported_of_[anomaly], &read) != &read) {
    report(anomaly, transactions, read, value, other);
  }
}

IsolationVerdict Evidence::verdict() {
  for (const auto& [first, again] : versions_.repeated()) {
    report({.anomaly = Anomaly::duplicate_write,
            .model = model_,
            .transactions = {first.writer, again.writer},
            .key = first.key,
            .value = first.value});
  }
  if (has_sessions(level_)) dependencies_.add_process_order(facts_.happened);
  if (has_real_time(level_)) {
    dependencies_.add_realtime_order(facts_.happened);
  }
  seek_cycles();
  const std::size_t edges_read = dependencies_.size();
  const std::size_t order_read = facts_.order.size();
  const bool is_decided = is_ruled_out() || (versions_.repeated().empty() && find_order());
  std::stable_sort(findings_.begin(), findings_.end(), [](const Finding& a, const Finding& b) {
    return std::tuple(rules_out(a), a.anomaly) < std::tuple(rules_out(b), b.anomaly);
  });
  if (facts_.order.size() > order_read && is_ruled_out()) {
    ReverseOrder other_way(dependencies_.graph_of_first(edges_read), versions_, facts_, order_read,
                           level_);
    for (Finding& one : findings_) {
      if (one.premise) add_deductions(one, other_way);
    }
  }
  return {.findings = std::move(findings_),
          .dependencies = dependencies_.size(),
          .is_decided = is_decided};
}

bool Evidence::is_ruled_out(const Finding& finding) const {
  const auto level = rules_out(finding);
  return level && includes(level_, *level);
}

bool Evidence::is_ruled_out() const {
  return std::any_of(findings_.begin(), findings_.end(),
                     [this](const Finding& one) { return is_ruled_out(one); });
}

void Evidence::seek_cycles() {
  const bool allows_g2 = has_sessions(level_) && !includes(level_, IsolationLevel::serializable);
  for (const FoundCycle& found :
       find_cycles(dependencies_.graph(), allows_g2 ? CycleRange::without_g2 : CycleRange::all)) {
    report(finding_of(found));
  }
}

// --- The order of versions ---

void Evidence::add_dependencies(std::vector<Succession> order) {
  std::sort(order.begin(), order.end());
  order.erase(std::unique(order.begin(), order.end()), order.end());
  std::sort(facts_.reads.begin(), facts_.reads.end());
  auto read = facts_.reads.begin();
  const auto writer = [this](State state) { return versions_[state].writer; };
  for (auto next = order.begin(); next != order.end();) {
    const State earlier = next->earlier;
    const bool is_initial = versions_.is_initial(earlier);
    std::vector<Overwrite> writes;
    for (; next != order.end() && next->earlier == earlier; ++next) {
      if (versions_.is_initial(next->later)) continue;  // its reader shows that it cannot be
      writes.push_back({writer(next->later), next->later});
      if (is_initial) continue;
      dependencies_.add(
          {writer(earlier), writer(next->later), earlier, next->later, DependencyKind::ww});
    }
    while (read != facts_.reads.end() && read->state < earlier) ++read;
    std::vector<TransactionId> readers;
    for (; read != facts_.reads.end() && read->state == earlier; ++read) {
      readers.push_back(read->reader);
    }
    dependencies_.add_anti_dependencies(is_initial ? no_version : earlier, readers, writes);
  }
}

// Where nothing speaks against the level: whether an order of all versions speaks for it. False: it
// is not known.
bool Evidence::find_order() {
  if (is_order_known_ || !includes(level_, IsolationLevel::snapshot_isolation)) return true;
  if (has_sessions(level_)) order_by_time(ExtraOrder::process);
  if (has_real_time(level_)) order_by_time(ExtraOrder::realtime);
  if (is_ruled_out()) return true;
  const OrderAnswer answer = history::find_order(history_, versions_, facts_, level_);
  if (answer.explains == false) {
    deduce(answer.deduced);
    if (!is_ruled_out()) {
      report({.anomaly = Anomaly::no_order,
              .model = model_,
              .premise = level_,
              .transactions = answer.core});
    }
  }
  return answer.explains.has_value();
}

// A key whose states come round is reported; of others the order is one more fact.
void Evidence::order_by_time(ExtraOrder time) {
  if (is_ruled_out()) return;
  const std::vector<Succession> found = succession_in_time(history_, versions_, facts_, time);
  std::vector<DependencyEdge> edges;
  edges.reserve(facts_.order.size() + found.size());
  for (const std::vector<Succession>* order : {&std::as_const(facts_.order), &found}) {
    for (const Succession& one : *order) edges.push_back({one.earlier, one.later});
  }
  const DependencyGraph graph(versions_.state_count(), edges);
  const KindSet kinds = kind_bit(DependencyKind::ww);
  for (const Component& component : strong_components(graph, kinds)) {
    constexpr std::uint64_t effort = 1'000'000;
    Finding finding{.anomaly = Anomaly::cyclic_versions,
                    .model = model_,
                    .order = time,
                    .key = versions_.key_of(component.front())};
    for (const DependencyEdge& edge : shortest_cycle(part_of(graph, component), kinds, effort)) {
      const State state = component[edge.from];
      const bool has_value = !versions_.is_initial(state);
      finding.versions.push_back(has_value ? std::optional(versions_[state].value) : std::nullopt);
    }
    report(std::move(finding));
  }
  if (!is_ruled_out()) deduce(found);
}

// An order that follows from the level speaks against that level alone.
void Evidence::deduce(const std::vector<Succession>& order) {
  facts_.order.insert(facts_.order.end(), order.begin(), order.end());
  add_dependencies(order);
  std::vector<Finding> before = std::exchange(findings_, {});
  seek_cycles();
  std::erase_if(findings_, [this](const Finding& one) { return !is_ruled_out(one); });
  for (Finding& one : findings_) one.premise = level_;
  findings_.insert(findings_.begin(), before.begin(), before.end());
}

// --- In words ---

void Evidence::add_deductions(Finding& finding, ReverseOrder& other_way) const {
  constexpr std::size_t proofs_max = 30;  // nobody follows more
  std::vector<Succession> needed;
  const auto need = [&](const Succession& one) {
    const bool is_new = std::find(needed.begin(), needed.end(), one) == needed.end();
    if (is_new && other_way.is_deduced(one)) needed.push_back(one);
  };
  for (const Dependency& edge : finding.cycle) {
    if (!edge.earlier || !edge.later) continue;
    need({versions_.find(edge.key, *edge.earlier), versions_.find(edge.key, *edge.later)});
  }
  for (std::size_t i = 0; i < needed.size(); ++i) {
    const Succession one = needed[i];
    InferredOrder deduction{
        .order = dependency_of(
            {versions_[one.earlier].writer, versions_[one.later].writer, one.earlier, one.later})};
    for (const DependencyEdge& edge : i < proofs_max ? other_way.cycle_without(one) : Cycle()) {
      const bool is_supposed = deduction.other_way_round.empty();
      if (!is_supposed) need({edge.earlier, edge.later});
      deduction.other_way_round.push_back(dependency_of(edge));
    }
    finding.deductions.push_back(std::move(deduction));
  }
}

Finding Evidence::finding_of(const FoundCycle& found) const {
  Finding finding{.anomaly = found.anomaly, .model = model_, .order = found.order};
  finding.cycle.reserve(found.edges.size());
  for (const DependencyEdge& edge : found.edges) finding.cycle.push_back(dependency_of(edge));
  return finding;
}

Dependency Evidence::dependency_of(const DependencyEdge& edge) const {
  Dependency dependency{.from = edge.from, .to = edge.to, .kind = edge.kind};
  if (edge.earlier != no_version) {
    dependency.earlier = versions_[edge.earlier].value;
    dependency.key = versions_[edge.earlier].key;
  }
  if (edge.later != no_version) {
    dependency.later = versions_[edge.later].value;
    dependency.key = versions_[edge.later].key;
  }
  if (edge.kind == DependencyKind::wr) {
    dependency.seen = model_ == TransactionModel::rw_register ? std::vector{*dependency.earlier}
                                                              : seen_by(edge.to, dependency.key);
  }
  if (edge.kind == DependencyKind::rw) dependency.seen = seen_by(edge.from, dependency.key);
  if (edge.kind == DependencyKind::process) {
    dependency.process = history_.transaction(edge.from).process;
  }
  return dependency;
}

// Dependencies come of external reads, and such a read is its transaction's first of the key.
std::vector<TransactionValue> Evidence::seen_by(TransactionId reader, Key key) const {
  for (auto i = history_.first_operation(reader); i < history_.end_of_operations(reader); ++i) {
    const MicroOperation& operation = history_.operations()[i];
    if (operation.key != key || !operation.is_read()) continue;
    const auto seen = history_.seen(operation);
    return {seen.begin(), seen.end()};
  }
  return {};
}

}  // namespace dsys::history
