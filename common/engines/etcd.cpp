#include "common/engines/etcd.hpp"

#include "common/core/text.hpp"
#include "common/os/external_error.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <charconv>
#include <random>
#include <utility>

namespace dsys::engines {
namespace {

constexpr std::string_view base64_digits =
    "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/";
constexpr std::string_view zero_byte{"\0", 1};
constexpr std::int64_t leases_max = 1 << 24;
constexpr std::uintmax_t member_megabytes = 140;  // it lays out two files of its log at once
constexpr Duration probe_interval = 250ms;
constexpr Duration probe_timeout = 1s;
constexpr Duration answer_timeout = 5s;

std::string end_of_prefix(std::string prefix) {
  ++prefix.back();
  return prefix;
}

}  // namespace

// --- The gateway's JSON ---

std::string base64(std::string_view bytes) {
  std::string text;
  unsigned bits = 0;
  unsigned count = 0;
  for (const char byte : bytes) {
    bits = bits << 8U | static_cast<unsigned char>(byte);
    for (count += 8; count >= 6; count -= 6) text += base64_digits[bits >> (count - 6) & 63U];
  }
  if (count > 0) text += base64_digits[bits << (6 - count) & 63U];
  return text.append((4 - text.size() % 4) % 4, '=');
}

std::string bytes_in(const JsonView& map, std::string_view name) {
  const auto member = map.member(name);
  std::string bytes;
  std::size_t bits = 0;
  unsigned count = 0;
  for (const char digit : member ? member->unescaped() : "") {
    if (digit == '=') break;
    bits = bits << 6U | base64_digits.find(digit);
    count += 6;
    if (count >= 8) bytes += static_cast<char>(bits >> (count -= 8));
  }
  return bytes;
}

std::int64_t number_in(const JsonView& map, std::string_view name) {
  const auto member = map.member(name);
  if (!member) return 0;
  std::int64_t number = member->integer().value_or(0);
  std::from_chars(member->word().begin(), member->word().end(), number);
  return number;
}

bool is_set_in(const JsonView& map, std::string_view name) {
  const auto member = map.member(name);
  return member && member->is_true();
}

std::vector<JsonView> list_in(const JsonView& map, std::string_view name) {
  std::vector<JsonView> all;
  if (const auto list = map.member(name)) {
    for (const JsonView one : *list) all.push_back(one);
  }
  return all;
}

std::int64_t revision_in(const JsonView& answer) {
  return number_in(answer.member("header").value_or(answer), "revision");
}

// That of a stream is a map of its own.
std::string error_in(const JsonView& answer) {
  auto said = answer.member("message");
  if (const auto error = answer.member("error"); error && !said)
    said = error->member("message").value_or(*error);
  if (!said) return {};
  constexpr std::string_view sender = "etcdserver: ";
  const std::string text = said->unescaped();
  return text.starts_with(sender) ? text.substr(sender.size()) : text;
}

// --- The space of a run ---

Json EtcdSpace::keys(std::string_view key, std::string_view range_end) const {
  Json json = {{"key", base64(prefix + std::string(key.empty() ? zero_byte : key))}};
  if (range_end.empty()) return json;
  json["range_end"] =
      base64(range_end == zero_byte ? end_of_prefix(prefix) : prefix + std::string(range_end));
  return json;
}

Json EtcdSpace::all_keys() const {
  return {{"key", base64(prefix)}, {"range_end", base64(end_of_prefix(prefix))}};
}

std::string EtcdSpace::key_in(const JsonView& key_value) const {
  return bytes_in(key_value, "key").erase(0, prefix.size());
}

// The base itself is never granted.
std::int64_t EtcdSpace::lease(std::int64_t number) const {
  if (number == 0) return 0;
  return number > 0 && number < leases_max ? lease_base + number : lease_base;
}

std::int64_t EtcdSpace::lease_in(const JsonView& key_value) const {
  return number_in(key_value, "lease") % leases_max;
}

// --- Calls ---

void EtcdCall::take(const std::function<void(const JsonView& answer)>& visit) {
  std::string& body = http_.answer().body;
  JsonReader reader(Syntax::json);
  while (!body.empty() && reader.read(body, false) == JsonReader::Found::whole) {
    visit(reader.view().member("result").value_or(reader.view()));
    body.erase(0, body.find_first_not_of('\n', reader.length()));
  }
}

std::unique_ptr<EtcdCall> Etcd::call(std::string_view path, std::string_view json) {
  auto made = std::make_unique<EtcdCall>(resources_.poller(), members_[asked_].address);
  made->http_.post(fmt::format("/v3/{}", path), json);
  return made;
}

// Waits for the answer. Gives what went wrong, as a predicate; nothing if all is well.
std::optional<std::string> Etcd::ask(std::string_view path, std::string_view json,
                                     const std::function<void(const JsonView&)>& visit) {
  const auto asked = call(path, json);
  resources_.wait_until([&] { return asked->is_over(); }, answer_timeout);
  if (asked->http_.answer().status == 0) return "does not answer as etcd does";
  std::optional<std::string> trouble = "answers, but not as etcd 3.4 or later does";
  asked->take([&](const JsonView& answer) {
    if (const std::string error = error_in(answer); !error.empty())
      trouble = "says: " + printable_line(error, 200);
    if (revision_in(answer) == 0) return;
    trouble.reset();
    if (visit) visit(answer);
  });
  return trouble;
}

// --- Its life ---

Etcd::Etcd(net::RunResources& resources, const EngineSettings& settings, NodeId slot)
    : resources_(resources),
      settings_(settings),
      slot_(slot),
      space_{settings.prefix + "/", (std::int64_t{std::random_device()()} + 1) * leases_max} {
  for (const net::Address& one : settings.endpoints) members_.push_back({one});
  if (settings.is_own()) add_servers();
}

void Etcd::add_servers() {
  resources_.need_room(member_megabytes * settings_.members);
  std::vector<std::string> peers;
  std::vector<std::string> cluster;
  for (unsigned i = 1; i <= settings_.members; ++i) {
    members_.push_back(
        {resources_.take_address(), settings_.members == 1 ? slot_ : node_id('e', i)});
    peers.push_back("http://" + resources_.take_address().text);
    cluster.push_back(fmt::format("{}={}", members_.back().slot, peers.back()));
  }
  for (std::size_t i = 0; i < members_.size(); ++i) {
    const std::string name = to_string(members_[i].slot);
    const std::string url = "http://" + members_[i].address.text;
    resources_.add_server(
        members_[i].slot,
        {settings_.installation.place, "--name=" + name, "--data-dir=" + name,
         "--listen-client-urls=" + url, "--advertise-client-urls=" + url,
         "--listen-peer-urls=" + peers[i], "--initial-advertise-peer-urls=" + peers[i],
         fmt::format("--initial-cluster={}", fmt::join(cluster, ",")),
         "--initial-cluster-token=" + settings_.prefix});
  }
}

std::optional<std::string> Etcd::greet() {
  const auto take_revision = [&](const JsonView& answer) { first_revision_ = revision_in(answer); };
  if (auto trouble = ask("kv/range", space_.all_keys().dump(), take_revision)) return trouble;
  return ask("maintenance/status", "{}",
             [&](const JsonView& status) { take_status(members_[asked_], status); });
}

void Etcd::open() {
  if (settings_.is_own()) {
    resources_.start_servers();
    for (std::size_t i = members_.size(); i-- > 0;) {
      asked_ = i;
      resources_.wait_until_ready([&] { return !greet(); });
    }
    return;
  }
  for (; const auto trouble = greet(); ++asked_) {
    if (asked_ + 1 < members_.size()) continue;
    throw ExternalError(
        fmt::format("--endpoints: {} {}; name the client port of an etcd without TLS and users, or "
                    "let --engine etcd start one",
                    members_[asked_].address.text, *trouble));
  }
}

std::string Etcd::who() const {
  if (!settings_.is_own()) {
    return fmt::format(
        "{} is the way to your etcd {}: its crash only ends connections. All keys lie below {} and "
        "are removed afterwards.",
        slot_, version_, space_.prefix);
  }
  if (members_.size() == 1)
    return fmt::format("{} is etcd {} at {}.", slot_, version_, members_[0].address.text);
  return fmt::format("e1 to e{} are etcd {} (e1 at {}), and {} is the way to them.",
                     members_.size(), version_, members_[0].address.text, slot_);
}

// Leases first: a put that is still under way fails without its lease.
void Etcd::tidy_up() {
  std::vector<std::int64_t> own;
  ask("lease/leases", "{}", [&](const JsonView& answer) {
    for (const JsonView& lease : list_in(answer, "leases")) {
      const std::int64_t id = number_in(lease, "ID");
      if (id > space_.lease_base && id <= space_.lease_base + leases_) own.push_back(id);
    }
  });
  for (const std::int64_t id : own) ask("lease/revoke", Json{{"ID", std::to_string(id)}}.dump());
  const auto trouble = ask("kv/deleterange", space_.all_keys().dump());
  if (!trouble) return;
  throw ExternalError(
      fmt::format("the etcd at {0} {1}; what may be left there goes by `etcdctl --endpoints {0} "
                  "del --prefix {2}`",
                  members_[asked_].address.text, *trouble, space_.prefix));
}

// --- Its members ---

bool Etcd::look(AnyContext& context) {
  if (settings_.is_own() && members_.size() == 1) return false;
  for (Member& member : members_) probe(member);
  if (leader_ && std::exchange(told_term_, term_) != term_)
    context.note("{} leads etcd in term {}", *leader_, term_);
  if (members_[asked_].answers) return false;
  const auto other =
      std::find_if(members_.begin(), members_.end(), [](const Member& one) { return one.answers; });
  if (other == members_.end()) {
    if (settings_.is_own() || net::real_now() - heard_at_ < answer_timeout) return false;
    throw ExternalError(fmt::format("the etcd at {} has not answered for {}",
                                    members_[asked_].address.text, to_string(answer_timeout)));
  }
  const auto name = [&](const Member& one) {
    return settings_.is_own() ? to_string(one.slot) : one.address.text;
  };
  context.note("{} does not answer: asks {} from now on", name(members_[asked_]), name(*other));
  asked_ = static_cast<std::size_t>(other - members_.begin());
  return true;
}

void Etcd::probe(Member& member) {
  const Duration waited = net::real_now() - member.probed_at;
  if (member.probe == nullptr) {
    if (waited < probe_interval) return;
    member.probe = std::make_unique<EtcdCall>(resources_.poller(), member.address);
    member.probe->http_.post("/v3/maintenance/status", "{}");
    member.probed_at = net::real_now();
  } else if (member.probe->is_over() || waited > probe_timeout) {
    member.answers = false;
    member.probe->take([&](const JsonView& status) { take_status(member, status); });
    member.probe.reset();
  }
}

void Etcd::take_status(Member& member, const JsonView& status) {
  const auto id = status.member("header").value_or(status).member("member_id");
  if (!id) return;
  member.answers = true;
  heard_at_ = net::real_now();
  version_ = printable_line(status.member("version").value_or(status).word(), 20);
  const bool leads = status.member("leader").value_or(status).word() == id->word();
  if (!leads || settings_.members == 1 || number_in(status, "raftTerm") < term_) return;
  leader_ = member.slot;
  term_ = number_in(status, "raftTerm");
}

}  // namespace dsys::engines
