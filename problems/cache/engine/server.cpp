#include "problems/cache/engine/server.hpp"

#include "common/core/text.hpp"
#include "common/os/external_error.hpp"

#include <fmt/format.h>

#include <utility>

namespace dsys::cache {
namespace {

net::Address address_for(net::RunResources& resources, const engines::EngineSettings& settings,
                         NodeId slot) {
  if (settings.is_own()) return resources.take_address();
  return settings.endpoints[(node_number(slot) - 1) % settings.endpoints.size()];
}

// Out of the reply to INFO.
std::string version_in(const RedisReply& reply) {
  constexpr std::string_view label = "redis_version:";
  constexpr std::size_t size_max = 20;
  for (std::string_view text : reply.words) {
    if (text.find(label) == std::string_view::npos) continue;
    text.remove_prefix(text.find(label) + label.size());
    return printable_line(text.substr(0, text.find('\r')), size_max);
  }
  return "of an unknown version";
}

}  // namespace

RedisServer::RedisServer(net::RunResources& resources, const engines::EngineSettings& settings,
                         NodeId slot)
    : resources_(resources),
      settings_(settings),
      slot_(slot),
      client_(resources.poller(), address_for(resources, settings, slot)) {
  if (!is_own()) return;
  // No snapshots: a cache that came back with one would have missed what became invalid.
  resources.add_server(slot, {settings.installation.place, "--bind", "127.0.0.1", "--port",
                              std::to_string(client_.address().port), "--save", ""});
}

void RedisServer::open() {
  RedisReply reply;
  const auto serves = [&] {
    reply = ask({"INFO", "server"});
    return reply.trouble.empty();
  };
  if (is_own()) {
    resources_.wait_until_ready(serves);
  } else if (!serves()) {
    throw ExternalError(
        fmt::format("--endpoints: {} {}; name a Redis without TLS and password, or let --engine "
                    "redis start one",
                    address(), reply.trouble));
  }
  version_ = version_in(reply);
}

void RedisServer::begin_life() {
  ++lives_;
  is_own() ? client_.hang_up() : client_.disown();
}

RedisKeys RedisServer::use_keys(std::string_view key) {
  if (is_own()) return redis_keys("cache", key);
  RedisKeys keys = redis_keys(fmt::format("{}:{}.{}", settings_.prefix, slot_, lives_), key);
  used_.insert(keys.begin(), keys.end());
  return keys;
}

// Over the seat's own connection, so that no script that is still on its way comes later.
std::optional<std::string> RedisServer::tidy_up() {
  constexpr std::size_t keys_at_once = 500;
  while (!used_.empty()) {
    RedisCommand command{"DEL"};
    while (!used_.empty() && command.size() <= keys_at_once) {
      command.push_back(std::move(used_.extract(used_.begin()).value()));
    }
    if (const RedisReply reply = ask(command); !reply.trouble.empty()) return reply.trouble;
  }
  return std::nullopt;
}

RedisReply RedisServer::ask(const RedisCommand& command) {
  client_.is_cut_off() ? client_.hang_up() : client_.disown();
  client_.send(command);
  std::optional<RedisReply> reply;
  resources_.wait_until([&] { return (reply = client_.take()) || client_.is_cut_off(); }, patience);
  if (reply) return *reply;
  return {.trouble =
              client_.is_cut_off() ? "cannot be reached, or is no Redis" : "does not answer"};
}

}  // namespace dsys::cache
