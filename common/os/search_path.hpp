// The programs that this machine has.
#pragma once

#include <optional>
#include <string>
#include <string_view>

namespace dsys {

// Its whole path, by PATH; none if it is not installed.
std::optional<std::string> find_program(std::string_view name);

}  // namespace dsys
