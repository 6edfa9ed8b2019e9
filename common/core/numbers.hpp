// Numbers from the command line. Each throws UsageError that names the argument and its range.
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>

namespace dsys {

// A whole number in [lowest, highest], in decimal digits only.
std::uint64_t parse_integer(std::string_view argument, std::string_view text, std::uint64_t lowest,
                            std::uint64_t highest);

// A number without a sign, such as 12 or 0.5; none if the text is something else.
std::optional<double> decimal_of(std::string_view text);

}  // namespace dsys
