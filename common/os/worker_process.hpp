// A copy of this process for one piece of work, which can be ended at any moment. The programs that
// it has started end with it.
#pragma once

#include <functional>
#include <span>
#include <string>
#include <string_view>

#include <sys/types.h>

namespace dsys::cli {

class Child {
 public:
  using Say = std::function<void(std::string_view text)>;

  // Only for a process that has no threads, and so has started no program itself. Throws NotJudged
  // if the machine has no process left.
  explicit Child(const std::function<void(const Say& say)>& work);
  Child(const Child&) = delete;
  Child& operator=(const Child&) = delete;
  ~Child();  // kills it

  pid_t process() const { return process_; }
  const std::string& said() const { return said_; }
  bool has_ended() const { return pipe_ < 0; }

  // Takes in what they say. Returns when one has said something or has ended, when the time is
  // over, or when a signal comes.
  static void listen(std::span<Child* const> children, int milliseconds);

 private:
  void read_some();

  pid_t process_ = -1;
  int pipe_ = -1;
  std::string said_;
};

// From now on this process is killed when its parent ends.
void end_with_parent();

}  // namespace dsys::cli
