#include "problems/hashring/commands/commands.hpp"

#include "common/core/error.hpp"
#include "common/core/numbers.hpp"
#include "common/core/suggestion.hpp"
#include "common/formats/table/reader.hpp"
#include "common/terminal/progress_bar.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <string_view>

namespace dsys::hashring {
namespace {

using problem::all_values;
using problem::last_value;

constexpr std::uint64_t nodes_max = 1'000;
constexpr std::uint64_t virtual_nodes_max = 10'000;
constexpr std::uint64_t points_drawn_max = 200'000;
constexpr std::size_t key_bytes_max = 4'096;
constexpr std::size_t all_key_bytes_max = 64U << 20U;
constexpr std::size_t listed_max = 8;  // of a file's keys; those of --key are all listed

Algorithm read_algorithm(const std::string& word) {
  if (const auto known = algorithm_named(word)) return *known;
  std::vector<std::string_view> names;
  names.reserve(all_algorithms.size());
  for (const Algorithm one : all_algorithms) names.push_back(name_of(one));
  refuse_choice("--algorithm", word, names);
}

// --- Weights ---

void read_weight(const std::string& word, std::vector<Member>& members) {
  const std::string argument = fmt::format("--weight {}", in_quotes(word));
  const std::size_t sign = word.find('=');
  if (sign == std::string::npos) {
    throw UsageError(argument + ": must be a node and a weight, such as server2=3");
  }
  const std::string name = word.substr(0, sign);
  const auto member = std::find_if(members.begin(), members.end(),
                                   [&](const Member& one) { return one.name == name; });
  if (member == members.end()) {
    throw UsageError(fmt::format("{}: there is no such node; the nodes are server1 to server{}",
                                 argument, members.size()));
  }
  member->weight = static_cast<std::uint32_t>(
      parse_integer(fmt::format("--weight {}=", name), word.substr(sign + 1), 1, max_weight));
}

void check_points(const Exhibit& exhibit) {
  std::uint64_t points = 0;
  for (const Member& member : exhibit.members) {
    points += std::uint64_t{exhibit.virtual_nodes} * member.weight;
  }
  if (points <= points_drawn_max) return;
  throw UsageError(fmt::format(
      "--virtual-nodes {}: with these nodes and weights that is {} points; at most {} are drawn",
      exhibit.virtual_nodes, points, points_drawn_max));
}

// --- Keys ---

void check_key(std::string_view argument, std::string_view key) {
  const bool is_fine = !key.empty() && key.size() <= key_bytes_max;
  if (!is_fine) {
    throw UsageError(fmt::format("{} {}: must be a key of 1 to {} bytes", argument, in_quotes(key),
                                 key_bytes_max));
  }
}

void read_files(const problem::CustomValues& values, Exhibit& exhibit) {
  const table::LayoutRequest wish{
      .use = table::Use::keys,
      .columns = table::columns_named(last_value(values, "columns", "")),
      .separator = table::separator_named(last_value(values, "separator", ""))};
  terminal::ProgressBar progress("hashring");
  std::vector<std::string>& keys = exhibit.measured;
  std::size_t bytes = 0;
  table::Layout before;
  for (const std::string& path : all_values(values, "keys")) {
    table::Input input(path, "--keys");
    table::Reader reader(input, wish, &before);
    while (reader.next()) {
      const std::size_t size = keys.emplace_back(reader.key()).size();
      if (size > key_bytes_max) {
        input.refuse_here(
            fmt::format("has {} bytes, more than the {} of a key", size, key_bytes_max));
      }
      bytes += size + 1;
      if (bytes > all_key_bytes_max) {
        input.refuse(fmt::format("has more than {} MB of keys; give a sample of them",
                                 all_key_bytes_max >> 20U));
      }
      if (keys.size() % 4096 == 0) progress.say(fmt::format("{} keys read", keys.size()));
    }
    if (keys.empty()) input.refuse("has no keys; must have one on each line, or in a column");
    before = reader.layout();
    exhibit.accounts.push_back(reader.account());
  }
}

void read_keys(const problem::CustomValues& values, Exhibit& exhibit) {
  exhibit.listed = all_values(values, "key");
  for (const std::string& key : exhibit.listed) check_key("--key", key);
  const std::vector<std::string> paths = all_values(values, "keys");
  if (!paths.empty()) {
    read_files(values, exhibit);
    exhibit.measured_from = paths.size() > 1  ? fmt::format("{} files", paths.size())
                            : paths[0] == "-" ? "standard input"
                                              : paths[0];
    if (!exhibit.listed.empty()) return;
    const std::size_t count = std::min(listed_max, exhibit.measured.size());
    exhibit.listed.assign(exhibit.measured.begin(),
                          exhibit.measured.begin() + static_cast<std::ptrdiff_t>(count));
    return;
  }
  for (const std::string_view option : {"columns", "separator"}) {
    if (all_values(values, option).empty()) continue;
    throw UsageError(fmt::format("--{}: says how a file is read; give one with --keys", option));
  }
  if (exhibit.listed.empty()) exhibit.listed = {"apple", "banana", "cherry", "cart:17", "user:42"};
}

}  // namespace

const std::vector<problem::CustomOption>& exhibit_options() {
  static const std::vector<problem::CustomOption> options{
      {"--virtual-nodes", "N", "points of each node on the ring (160)"},
      {"--weight", "NODE=W", "a node with W times the points, such as server2=3", true},
      {"--key", "KEY", "a key to look up", true},
      {"--keys", "FILE", "count the keys of a list or a table; -: a pipe", true},
      {"--columns", "LIST", "where its key stands, such as -,key"},
      {"--separator", "SIGN", "a sign, tab, blank or none; else it is found"},
      {"--replicas", "R", "copies of each key (3)"},
      {"--algorithm", "NAME", "ring, modulo, rendezvous, jump or maglev"}};
  return options;
}

Exhibit read_exhibit(const problem::CustomValues& values) {
  Exhibit exhibit;
  const auto whole = [&](std::string_view name, std::string_view otherwise, std::uint64_t highest) {
    return static_cast<std::uint32_t>(
        parse_integer(fmt::format("--{}", name), last_value(values, name, otherwise), 1, highest));
  };
  exhibit.algorithm = read_algorithm(last_value(values, "algorithm", "ring"));
  exhibit.virtual_nodes = whole("virtual-nodes", "160", virtual_nodes_max);
  exhibit.replicas = whole("replicas", "3", nodes_max);
  const std::uint32_t nodes = whole("nodes", "5", nodes_max);
  for (std::uint32_t i = 1; i <= nodes; ++i) {
    exhibit.members.push_back({.name = fmt::format("server{}", i), .weight = 1, .address = {}});
  }
  for (const std::string& word : all_values(values, "weight")) {
    read_weight(word, exhibit.members);
  }
  check_points(exhibit);
  read_keys(values, exhibit);
  return exhibit;
}

}  // namespace dsys::hashring
