// Shows a long text through the user's pager.
#pragma once

#include <cstddef>
#include <optional>
#include <string>

namespace dsys::terminal {

// Runs $PAGER, or `less -FRX` if it is not set, on the text and waits for it. Whoever leaves the
// pager early has read enough: that is no error. Gives about how far that was, in bytes of the
// text; nothing if there is no pager, or if it cannot be run, and so nothing was shown.
std::optional<std::size_t> shown_in_pager(const std::string& text);

}  // namespace dsys::terminal
