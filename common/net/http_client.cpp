#include "common/net/http_client.hpp"

#include "common/core/text.hpp"

#include <fmt/format.h>

#include <charconv>
#include <cstdint>

namespace dsys::net {
namespace {

constexpr std::string_view line_end = "\r\n";
constexpr std::string_view empty_line = "\r\n\r\n";

std::uint32_t leading_number(std::string_view text, int base) {
  while (text.starts_with(' ')) text.remove_prefix(1);
  std::uint32_t number = 0;
  std::from_chars(text.data(), text.data() + text.size(), number, base);
  return number;
}

void take_head(HttpAnswer& answer, std::string& received) {
  constexpr std::string_view version = "HTTP/1.";
  if (!received.starts_with(version.substr(0, received.size()))) {
    answer = {.status = -1, .is_whole = true};
    return;
  }
  const std::size_t end = received.find(empty_line);
  if (end == std::string::npos) return;
  const std::string head = to_lower(received.substr(0, end + line_end.size()));
  received.erase(0, end + empty_line.size());
  answer.status = static_cast<int>(leading_number(head.substr(version.size() + 1), 10));
  if (head.find("\r\ntransfer-encoding: chunked") != std::string::npos) return;
  constexpr std::string_view length = "\r\ncontent-length:";
  const std::size_t at = head.find(length);
  answer.length = at == std::string::npos ? 0 : leading_number(head.substr(at + length.size()), 10);
}

// Behind the last chunk there may be trailers, up to an empty line.
bool take_chunk(HttpAnswer& answer, std::string& received) {
  const std::size_t size = leading_number(received, 16);
  const std::size_t end = received.find(size == 0 ? empty_line : line_end);
  if (end == std::string::npos || received.size() < end + size + empty_line.size()) return false;
  answer.body.append(received, end + line_end.size(), size);
  received.erase(0, end + size + empty_line.size());
  answer.is_whole = size == 0;
  return true;
}

}  // namespace

void HttpAnswer::take(std::string& received) {
  if (status == 0) take_head(*this, received);
  if (status == 0 || is_whole) return;
  if (!length) {
    while (!is_whole && take_chunk(*this, received)) {
    }
  } else if (received.size() >= *length) {
    body = received.substr(0, *length);
    received.erase(0, *length);
    is_whole = true;
  }
}

void HttpClient::post(std::string_view path, std::string_view json) {
  answer_ = {};
  stream_.send(
      fmt::format("POST {} HTTP/1.1\r\nHost: {}\r\nContent-Type: application/json\r\n"
                  "Content-Length: {}\r\n\r\n{}",
                  path, host_, json.size(), json));
}

HttpAnswer& HttpClient::answer() {
  answer_.take(stream_.received());
  return answer_;
}

}  // namespace dsys::net
