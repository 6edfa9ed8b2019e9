#include "common/os/machine_lock.hpp"

#include <doctest/doctest.h>

#include <string>

#include <unistd.h>

namespace dsys::bridge {
namespace {

TEST_CASE("a name has one owner at a time, until it is given up") {
  const std::string name = "dsys/test/" + std::to_string(getpid());
  Claim first;
  Claim second;
  CHECK(first.take(name));
  CHECK_FALSE(second.take(name));
  CHECK(second.take(name + "/other"));
  first.give_up();
  CHECK(second.take(name));
  {
    Claim third;
    CHECK_FALSE(third.take(name));
    second.give_up();
    CHECK(third.take(name));
  }
  CHECK(first.take(name));
}

}  // namespace
}  // namespace dsys::bridge
