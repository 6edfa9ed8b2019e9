#include "common/terminal/paging.hpp"

#include "common/terminal/pager.hpp"
#include "common/terminal/terminal.hpp"

#include <unistd.h>

#include <algorithm>
#include <cstddef>
#include <cstdio>
#include <cstdlib>
#include <exception>

namespace dsys::terminal {
namespace {

constexpr std::size_t held_max = 1U << 22U;

// There is one standard output.
Paging* holder = nullptr;

// A pager moves about the screen, and reads keys, which a job in the background may not.
bool can_page() {
  const char* const kind = std::getenv("TERM");
  return kind != nullptr && std::string_view(kind) != "dumb" &&
         tcgetpgrp(STDOUT_FILENO) == getpgrp();
}

}  // namespace

Paging::Paging(const Terminal& terminal, bool is_wanted)
    : height_(terminal.height().value_or(0)), exceptions_(std::uncaught_exceptions()) {
  if (is_wanted && height_ > 0 && holder == nullptr && can_page()) holder = this;
}

Paging::~Paging() {
  if (holder != this) return;
  // The prompt needs a line, too. An error is not kept waiting.
  const bool is_long = std::count(held_.begin(), held_.end(), '\n') >= height_;
  if (is_long && std::uncaught_exceptions() == exceptions_ && shown_in_pager(held_)) held_.clear();
  let_through();
}

bool Paging::holds(std::string_view text) {
  if (holder == nullptr) return false;
  if (holder->held_.size() + text.size() > held_max) {
    holder->let_through();
    return false;
  }
  holder->held_ += text;
  return true;
}

void Paging::let_through() {
  holder = nullptr;
  (void)std::fwrite(held_.data(), 1, held_.size(), stdout);
  (void)std::fflush(stdout);
}

}  // namespace dsys::terminal
