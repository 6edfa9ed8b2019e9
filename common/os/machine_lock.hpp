// A name that one process of a machine can have at a time. The kernel takes it back when the
// process ends, in whatever way.
#pragma once

#include <string_view>

namespace dsys::bridge {

class Claim {
 public:
  Claim() = default;
  Claim(const Claim&) = delete;
  Claim& operator=(const Claim&) = delete;
  ~Claim() { give_up(); }

  // False if somebody has it. The name has at most 100 bytes. Where the system has no such names,
  // everybody gets them.
  bool take(std::string_view name);
  void give_up();

 private:
  int socket_ = -1;  // bound to the name
};

}  // namespace dsys::bridge
