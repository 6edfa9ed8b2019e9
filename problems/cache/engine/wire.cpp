#include "problems/cache/engine/wire.hpp"

#include "common/core/text.hpp"

#include <fmt/format.h>

#include <charconv>
#include <string_view>

namespace dsys::cache {
namespace {

constexpr std::string_view line_end = "\r\n";
constexpr std::size_t error_size_max = 120;

// Each function gives false if it cannot go on: there is trouble, or more has to come.
struct ReplyReader {
  std::string_view rest;
  RedisReply reply{};

  bool read_reply() {
    std::size_t words = 1;
    std::string_view line;
    if (rest.starts_with('*') && !(read_line(line) && read_size(line, words))) return false;
    while (reply.words.size() < words) {
      if (!read_word()) return false;
    }
    return true;
  }

  bool read_word() {
    if (rest.empty()) return false;
    const char kind = rest.front();
    if (kind != '+' && kind != '-' && kind != ':' && kind != '$') return refuse();
    std::string_view line;
    if (!read_line(line)) return false;
    if (kind == '$') return read_text(line);
    if (kind == '-') reply.trouble = "says: " + printable_line(line, error_size_max);
    reply.words.emplace_back(line);
    return true;
  }

  bool read_text(std::string_view head) {
    if (head == "-1") {
      reply.words.emplace_back();
      return true;
    }
    std::size_t size = 0;
    if (!read_size(head, size)) return false;
    if (rest.size() < size || rest.size() - size < line_end.size()) return false;
    if (!rest.substr(size).starts_with(line_end)) return refuse();
    reply.words.emplace_back(rest.substr(0, size));
    rest.remove_prefix(size + line_end.size());
    return true;
  }

  // Without its first byte, which says its kind.
  bool read_line(std::string_view& line) {
    const std::size_t end = rest.find(line_end);
    if (end == std::string_view::npos) return false;
    line = rest.substr(1, end - 1);
    rest.remove_prefix(end + line_end.size());
    return true;
  }

  bool read_size(std::string_view line, std::size_t& size) {
    const char* const end = line.data() + line.size();
    const auto read = std::from_chars(line.data(), end, size);
    return (read.ec == std::errc{} && read.ptr == end) || refuse();
  }

  bool refuse() {
    reply.trouble = "does not answer as Redis does";
    rest = {};
    return false;
  }
};

}  // namespace

std::string bytes_of(const RedisCommand& command) {
  std::string bytes = fmt::format("*{}\r\n", command.size());
  for (const std::string& word : command) bytes += fmt::format("${}\r\n{}\r\n", word.size(), word);
  return bytes;
}

std::optional<RedisReply> take_reply(std::string& received) {
  ReplyReader reader{received};
  if (!reader.read_reply() && reader.reply.trouble.empty()) return std::nullopt;
  received.erase(0, received.size() - reader.rest.size());
  return std::move(reader.reply);
}

void RedisClient::send(const RedisCommand& command) {
  if (!stream_) stream_.emplace(poller_, address_);
  stream_->send(bytes_of(command));
  ++owed_;
}

std::optional<RedisReply> RedisClient::take() {
  while (owed_ > 0) {
    std::optional<RedisReply> reply = take_reply(stream_->received());
    if (!reply) break;
    --owed_;
    if (unwanted_ == 0) return reply;
    --unwanted_;
  }
  return std::nullopt;
}

void RedisClient::hang_up() {
  stream_.reset();
  owed_ = unwanted_ = 0;
}

}  // namespace dsys::cache
