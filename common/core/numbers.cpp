#include "common/core/numbers.hpp"

#include "common/core/error.hpp"

#include <fmt/format.h>

#include <charconv>

namespace dsys {

std::uint64_t parse_integer(std::string_view argument, std::string_view text, std::uint64_t lowest,
                            std::uint64_t highest) {
  std::uint64_t number = 0;
  const char* const end = text.data() + text.size();
  const auto [stop, error] = std::from_chars(text.data(), end, number);
  if (error != std::errc{} || stop != end || number < lowest || number > highest) {
    throw UsageError(fmt::format("{} {}: must be a whole number from {} to {}", argument,
                                 in_quotes(text), lowest, highest));
  }
  return number;
}

std::optional<double> decimal_of(std::string_view text) {
  double number = 0;
  const char* const end = text.data() + text.size();
  const auto [stop, error] = std::from_chars(text.data(), end, number, std::chars_format::fixed);
  const bool is_plain = text.find_first_not_of("0123456789.") == std::string_view::npos;
  return is_plain && error == std::errc{} && stop == end ? std::optional(number) : std::nullopt;
}

}  // namespace dsys
