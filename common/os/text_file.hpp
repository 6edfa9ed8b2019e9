// A file as one text.
#pragma once

#include <cstddef>
#include <optional>
#include <string>

namespace dsys {

// In UTF-8 and without a byte-order mark, also if it was saved as UTF-16. Nothing if it cannot be
// read. No more than one byte beyond `size_max` is read: a longer text is a file that is too large,
// or has no end.
std::optional<std::string> read_text_file(const std::string& path, std::size_t size_max);

}  // namespace dsys
