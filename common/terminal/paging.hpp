// What is longer than the screen goes through the pager.
#pragma once

#include <string>
#include <string_view>

namespace dsys::terminal {

class Terminal;

// While it lives, what is said to a screen is held back; then it is shown, by the pager if it does
// not fit. It is not for what asks something or takes long. What grows huge is let through.
class Paging {
 public:
  explicit Paging(const Terminal& terminal, bool is_wanted = true);
  Paging(const Paging&) = delete;
  Paging& operator=(const Paging&) = delete;
  ~Paging();

  // For the terminal: whether the text is held back, and so is not to be written.
  static bool holds(std::string_view text);

 private:
  void let_through();

  unsigned height_ = 0;
  int exceptions_ = 0;  // under way when it began
  std::string held_;
};

}  // namespace dsys::terminal
