#include "common/engines/systems.hpp"

#include "common/core/error.hpp"
#include "common/core/suggestion.hpp"
#include "common/core/text.hpp"
#include "common/os/search_path.hpp"

#include <fmt/format.h>

#include <cstdlib>
#include <filesystem>
#include <utility>

namespace dsys::engines {
namespace {

namespace files = std::filesystem;

std::string variable(const char* name) {
  const char* const value = std::getenv(name);
  return value == nullptr ? "" : value;
}

std::optional<Installation> program_named(std::string_view name) {
  const auto path = find_program(name);
  if (!path) return std::nullopt;
  return Installation{*path, {*path}};
}

// Whether the other jars of its folder belong to a jar, or it names what it needs by itself.
enum class Neighbors : bool { left_out, taken };

// Finds NAME1.2.3.jar. The virtual machine starts quickly, and writes only into its own folder.
std::optional<Installation> jar_named(std::string_view name, const files::path& folder,
                                      Neighbors neighbors) {
  const auto java = find_program("java");
  if (!java) return std::nullopt;
  std::error_code ignored;
  for (const auto& entry : files::directory_iterator(files::absolute(folder, ignored), ignored)) {
    const files::path& jar = entry.path();
    const std::string stem = jar.stem();
    if (jar.extension() != ".jar" || !stem.starts_with(name) || !is_digit(stem[name.size()]))
      continue;
    return Installation{
        .place = jar,
        .words = {*java, "-Xmx256m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1",
                  "-XX:-UsePerfData", "-Djava.io.tmpdir=.", "-Djava.net.preferIPv4Stack=true",
                  "-cp", neighbors == Neighbors::taken ? jar.parent_path() / "*" : jar},
        .version = stem.substr(name.size())};
  }
  return std::nullopt;
}

std::optional<Installation> find_zookeeper() {
  const std::string home = variable("ZOOKEEPER_HOME");
  if (!home.empty()) return jar_named("zookeeper-", home + "/lib", Neighbors::taken);
  return jar_named("zookeeper-", "/usr/share/java", Neighbors::left_out);
}

std::optional<Installation> find_kafka() {
  std::string home = variable("KAFKA_HOME");
  if (home.empty()) {  // where scripts/setup puts it
    const std::string shared = variable("XDG_DATA_HOME");
    home = (shared.empty() ? variable("HOME") + "/.local/share" : shared) + "/dsys/kafka";
  }
  return jar_named("kafka_2.13-", home + "/libs", Neighbors::taken);
}

}  // namespace

std::span<const System> systems() {
  static const std::vector<System> all{
      {"etcd",
       "etcd",
       "scripts/setup etcd",
       {"lock demo --engine etcd", "service demo --engine etcd"},
       [] { return program_named("etcd"); }},
      {"zookeeper",
       "ZooKeeper",
       "scripts/setup zookeeper",
       {"zklock demo --engine zookeeper"},
       find_zookeeper},
      {"redis",
       "Redis",
       "scripts/setup redis",
       {"cache demo --engine redis"},
       [] { return program_named("redis-server"); }},
      {"kafka", "Kafka", "scripts/setup kafka", {"queue demo --engine kafka"}, find_kafka},
      {"prometheus",
       "Prometheus",
       "scripts/setup prometheus",
       {"cache demo --metrics 9464", "service demo --metrics 9465"},
       [] { return program_named("prometheus"); }}};
  return all;
}

const System& system_named(std::string_view name) {
  return chosen_row("--engine", name, systems(), &System::name);
}

Installation installation_of(const System& system) {
  if (auto found = system.find()) return std::move(*found);
  throw UsageError(fmt::format("{} is not installed; `{}` in the sources of dsys gets it",
                               system.title, system.install));
}

}  // namespace dsys::engines
