// The page that is the same for all problems: order.md, which `dsys read interview` shows.
#pragma once

#include "common/core/embedded.hpp"

#include <span>

namespace dsys::interview {

extern const std::span<const EmbeddedFile> embedded_files;

}  // namespace dsys::interview
