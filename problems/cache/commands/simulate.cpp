// `dsys cache simulate`: a trace of requests through all policies of eviction, at several sizes.
#include "common/core/error.hpp"
#include "common/core/numbers.hpp"
#include "common/core/suggestion.hpp"
#include "common/formats/json.hpp"
#include "common/terminal/chart.hpp"
#include "common/terminal/progress_bar.hpp"
#include "common/terminal/terminal.hpp"
#include "problems/cache/commands/commands.hpp"
#include "problems/cache/commands/simulation.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>
#include <numeric>
#include <optional>
#include <string>
#include <string_view>
#include <thread>
#include <utility>
#include <vector>

namespace dsys::cache {
namespace {

using problem::CustomValues;
using problem::last_value;
using terminal::Style;
using terminal::Terminal;

// --- What is asked ---

constexpr std::uint64_t capacity_max = 1'000'000'000'000;

[[noreturn]] void refuse_size(std::string_view word) {
  throw UsageError(fmt::format(
      "--size {}: must be entries (1000), a part of the trace's keys (5%, at most 100%) "
      "or bytes (64MiB)",
      in_quotes(word)));
}

SizeWish read_size(std::string_view word) {
  constexpr std::array<std::pair<std::string_view, std::uint64_t>, 8> units{{{"KiB", 1ULL << 10U},
                                                                             {"MiB", 1ULL << 20U},
                                                                             {"GiB", 1ULL << 30U},
                                                                             {"TiB", 1ULL << 40U},
                                                                             {"kB", 1'000},
                                                                             {"MB", 1'000'000},
                                                                             {"GB", 1'000'000'000},
                                                                             {"B", 1}}};
  SizeWish size{.text = std::string(word)};
  if (word.ends_with('%')) {
    const auto percent = decimal_of(word.substr(0, word.size() - 1));
    if (!percent || *percent <= 0 || *percent > 100) refuse_size(word);
    size.part = *percent / 100;
    return size;
  }
  std::string_view number = word;
  std::uint64_t unit = 1;
  for (const auto& [name, bytes] : units) {
    if (!word.ends_with(name)) continue;
    number = word.substr(0, word.size() - name.size());
    unit = bytes;
    size.bound.measure = Measure::bytes;
    break;
  }
  const auto amount = decimal_of(number);
  if (!amount) refuse_size(word);
  const double capacity = *amount * static_cast<double>(unit);
  if (capacity < 1 || capacity > static_cast<double>(capacity_max)) refuse_size(word);
  size.bound.capacity = static_cast<std::uint64_t>(capacity);
  return size;
}

std::vector<SizeWish> read_sizes(const std::string& words) {
  constexpr std::size_t most = 12;
  std::vector<SizeWish> sizes;
  for (std::size_t begin = 0; begin <= words.size();) {
    const std::size_t end = std::min(words.find(',', begin), words.size());
    sizes.push_back(read_size(std::string_view(words).substr(begin, end - begin)));
    begin = end + 1;
  }
  if (sizes.size() <= most) return sizes;
  throw UsageError(fmt::format("--size: names {} sizes; at most {} are shown", sizes.size(), most));
}

std::vector<const PolicyText*> read_policies(const CustomValues& values) {
  std::vector<const PolicyText*> chosen;
  for (const std::string& word : problem::all_values(values, "policy")) {
    const PolicyText* const one = &chosen_row("--policy", word, all_policies(), &PolicyText::name);
    if (std::find(chosen.begin(), chosen.end(), one) == chosen.end()) chosen.push_back(one);
  }
  if (!chosen.empty()) return chosen;
  for (const PolicyText& one : all_policies()) chosen.push_back(&one);
  return chosen;
}

const TraceText& example_trace(const CustomValues& values) {
  for (const std::string_view option : {"format", "columns", "separator", "operations"}) {
    if (problem::all_values(values, option).empty()) continue;
    throw UsageError(fmt::format("--{}: give a trace, too: a file, or - for a pipe", option));
  }
  return chosen_row("cache trace", "mix", all_made_traces(), &TraceText::name);
}

Simulation read_simulation(const CustomValues& values) {
  // One by one: if an initialiser of a nested aggregate throws, g++ 12 destroys a member twice.
  Simulation simulation;
  simulation.source.paths = problem::all_values(values, "FILE");
  simulation.sizes = read_sizes(last_value(values, "size", "1%,2%,5%,10%,20%"));
  simulation.policies = read_policies(values);
  simulation.jobs = std::max(1U, std::thread::hardware_concurrency());
  if (simulation.source.paths.empty()) simulation.source.made = &example_trace(values);
  const std::string format = last_value(values, "format", "");
  if (!format.empty()) simulation.source.format = trace_format_named(format);
  simulation.source.columns = table::columns_named(last_value(values, "columns", ""));
  simulation.source.separator = table::separator_named(last_value(values, "separator", ""));
  simulation.source.operations = operations_named(last_value(values, "operations", ""));
  return simulation;
}

// --- What is shown ---

struct TableRow {
  std::string_view name;
  std::string_view what;
  std::vector<double> misses{};   // their part of the reads, at each size
  std::optional<double> above{};  // the optimum, on the average
  char letter = ' ';
};

double mean(const std::vector<double>& numbers) {
  return std::accumulate(numbers.begin(), numbers.end(), 0.0) / static_cast<double>(numbers.size());
}

// The best first.
std::vector<TableRow> rows_of(const Simulation& simulation, const Measurement& measured) {
  std::vector<TableRow> rows;
  for (std::size_t i = 0; i < simulation.policies.size(); ++i) {
    TableRow row{.name = simulation.policies[i]->name, .what = simulation.policies[i]->what};
    std::vector<double> above;
    for (std::size_t size = 0; size < measured.bounds.size(); ++size) {
      row.misses.push_back(measured.scores[i][size].miss_ratio());
      if (measured.optimum.empty() || !measured.optimum[size]) continue;
      above.push_back(row.misses.back() - measured.optimum[size]->miss_ratio());
    }
    if (!above.empty()) row.above = mean(above);
    rows.push_back(std::move(row));
  }
  std::stable_sort(rows.begin(), rows.end(), [](const TableRow& left, const TableRow& right) {
    return mean(left.misses) < mean(right.misses);
  });
  for (std::size_t i = 0; i < rows.size(); ++i) rows[i].letter = static_cast<char>('a' + i);
  return rows;
}

std::optional<double> best_of(const Measurement& measured, std::size_t size) {
  const bool is_known = !measured.optimum.empty() && measured.optimum[size];
  return is_known ? std::optional(measured.optimum[size]->miss_ratio()) : std::nullopt;
}

std::string head_text(const Simulation& simulation, const Measurement& measured) {
  std::string text = fmt::format(
      "{} request{}, {} of them reads", measured.requests, measured.requests == 1 ? "" : "s",
      measured.reads == measured.requests ? "all" : std::to_string(measured.reads));
  if (measured.keys > 0) {
    text += fmt::format(", for {} key{}", measured.keys, measured.keys == 1 ? "" : "s");
  }
  text += ". How many reads miss, by the size of the cache";
  const bool has_parts = std::any_of(simulation.sizes.begin(), simulation.sizes.end(),
                                     [](const SizeWish& one) { return one.part > 0; });
  return text + (has_parts ? " (1%: it has room for 1% of the keys):" : ":");
}

void show_table(const Simulation& simulation, const Measurement& measured,
                const std::vector<TableRow>& rows, Terminal& terminal) {
  terminal.paragraph(head_text(simulation, measured));
  terminal.line();
  std::string head = fmt::format("     {:<10}", "policy");
  std::string optimum = fmt::format("     {:<10}", "optimum");
  for (std::size_t size = 0; size < simulation.sizes.size(); ++size) {
    const auto best = best_of(measured, size);
    head += fmt::format(" {:>7}", simulation.sizes[size].text);
    optimum += fmt::format(" {:>7}", best ? fmt::format("{:.1f}%", 100 * *best) : "");
  }
  terminal.line(terminal.styled(Style::strong, head + "   above the optimum"));
  if (!measured.optimum.empty()) terminal.line(terminal.styled(Style::good, optimum));
  for (const TableRow& row : rows) {
    std::string line = fmt::format("  {}  {:<10}", row.letter, row.name);
    for (const double misses : row.misses) line += fmt::format(" {:>6.1f}%", 100 * misses);
    if (row.above) line += fmt::format("   {:>6.1f}", 100 * *row.above);
    terminal.line(line);
  }
}

void show_chart(const Simulation& simulation, const Measurement& measured,
                const std::vector<TableRow>& rows, Terminal& terminal) {
  const std::size_t room = terminal.width() > 14 ? terminal.width() - 14 : 1;
  const std::size_t width = std::clamp<std::size_t>(room / simulation.sizes.size(), 8, 16);
  double most = 0;
  for (const TableRow& row : rows)
    most = std::max(most, *std::max_element(row.misses.begin(), row.misses.end()));
  if (most == 0) return;
  std::vector<std::string> labels;
  for (const SizeWish& one : simulation.sizes) labels.push_back(one.text);
  terminal::Chart chart(std::move(labels), width);
  for (std::size_t size = 0; size < simulation.sizes.size(); ++size) {
    if (const auto best = best_of(measured, size)) chart.mark(size, *best / most, '=');
    for (const TableRow& row : rows) chart.mark(size, row.misses[size] / most, row.letter);
  }
  terminal.line();
  terminal.line("The same as a picture: a letter is a policy, and lower is better.");
  chart.show([&](double place) { return fmt::format("{:.0f}%", 100 * most * place); }, terminal);
}

void show_legend(const Measurement& measured, const std::vector<TableRow>& rows,
                 Terminal& terminal) {
  terminal.line();
  for (const TableRow& row : rows) {
    terminal.line(fmt::format("  {}  {:<10} {}", row.letter, row.name, row.what));
  }
  if (!measured.optimum.empty()) {
    terminal.line("  =  optimum    whoever knows the future (Belady)");
  }
}

void show_csv(const Simulation& simulation, const Measurement& measured,
              const std::vector<TableRow>& rows, Terminal& terminal) {
  terminal.line("policy,size,capacity,miss_ratio");
  for (std::size_t size = 0; size < simulation.sizes.size(); ++size) {
    const auto line = [&](std::string_view name, double misses) {
      terminal.line(fmt::format("{},{},{},{:.6f}", name, simulation.sizes[size].text,
                                measured.bounds[size].capacity, misses));
    };
    if (const auto best = best_of(measured, size)) line("optimum", *best);
    for (const TableRow& row : rows) line(row.name, row.misses[size]);
  }
}

void show_json(const Simulation& simulation, const Measurement& measured,
               const std::vector<TableRow>& rows, Terminal& terminal) {
  const auto ratio_json = [](double ratio) { return Json::fixed(ratio, 6); };
  Json sizes = Json::array();
  for (std::size_t size = 0; size < simulation.sizes.size(); ++size) {
    const Bound& bound = measured.bounds[size];
    const auto best = best_of(measured, size);
    sizes.push_back({{"size", simulation.sizes[size].text},
                     {"capacity", bound.capacity},
                     {"unit", bound.measure == Measure::bytes ? "bytes" : "entries"},
                     {"optimum", best ? ratio_json(*best) : Json()}});
  }
  Json policies = Json::array();
  for (const TableRow& row : rows) {
    policies.push_back(
        {{"policy", row.name}, {"miss_ratios", Json::array_of(row.misses, ratio_json)}});
  }
  const Json document = {{"requests", measured.requests},
                         {"reads", measured.reads},
                         {"keys", measured.keys == 0 ? Json() : Json(measured.keys)},
                         {"sizes", sizes},
                         {"policies", policies}};
  terminal.line(document.dump());
}

// The line of progress is gone before anything else is printed.
Measurement measure_with_progress(Simulation simulation) {
  terminal::ProgressBar progress("cache simulate");
  simulation.progress = [&](const std::string& how_far) { progress.say(how_far); };
  return measure(simulation);
}

void tell_of_example(const TraceText& trace, bool is_for_program, Terminal& terminal) {
  const std::string text =
      fmt::format("no trace is named, so this is `dsys cache trace {}`", trace.name);
  if (is_for_program) return table::tell(text);
  terminal.paragraph(fmt::format("An example: {} ({}). For your own, name a file, or - for a pipe.",
                                 text, trace.what));
  terminal.line();
  terminal.flush();
}

void simulate(const CustomValues& values, bool json, Terminal& terminal) {
  const Simulation simulation = read_simulation(values);
  const bool is_csv = !problem::all_values(values, "csv").empty();
  if (simulation.source.made != nullptr)
    tell_of_example(*simulation.source.made, json || is_csv, terminal);
  const Measurement measured = measure_with_progress(simulation);
  for (const std::string& remark : measured.remarks) table::tell(remark);
  const std::vector<TableRow> rows = rows_of(simulation, measured);
  if (json) return show_json(simulation, measured, rows, terminal);
  if (is_csv) return show_csv(simulation, measured, rows, terminal);
  show_table(simulation, measured, rows, terminal);
  if (simulation.sizes.size() > 1) show_chart(simulation, measured, rows, terminal);
  show_legend(measured, rows, terminal);
}

}  // namespace

problem::CustomSubcommand simulate_verb() {
  return {.name = "simulate",
          .summary = "how many requests of a trace miss, by policy of eviction and size",
          .options =
              {{"FILE", "FILE",
                "a trace, or its pieces; none: `cache trace mix`\n"
                "-: a pipe, such as from\n"
                "an access log: awk '{print $7}' FILE\n"
                "ranges: awk '{while ($2--) print $1++}' FILE",
                true},
               {"--size", "LIST", "entries, a part of all keys, or bytes\n(1%,2%,5%,10%,20%)"},
               {"--policy", "NAME", "one to show, such as lru; else all", true},
               {"--format", "NAME", "keys, columns or oracle-general; else it is found"},
               {"--columns", "LIST",
                "what stands where: time, key, size, key-size,\nttl, operation, count; -: nothing"},
               {"--separator", "SIGN", "a sign, tab, blank or none; else it is found"},
               {"--operations", "LIST", "what words mean, such as 0=get,1=set,ping=-"},
               {"--csv", "", "a table for a spreadsheet"}},
          .show = simulate};
}

}  // namespace dsys::cache
