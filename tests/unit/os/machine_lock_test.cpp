#include "common/os/machine_lock.hpp"

#include <doctest/doctest.h>

#include <string>

#include <unistd.h>

namespace dsys {
namespace {

TEST_CASE("a name has one owner at a time, until it is given up") {
  const std::string name = "dsys/test/" + std::to_string(getpid());
  MachineLock first;
  MachineLock second;
  CHECK(first.try_lock(name));
  CHECK_FALSE(second.try_lock(name));
  CHECK(second.try_lock(name + "/other"));
  first.unlock();
  CHECK(second.try_lock(name));
  {
    MachineLock third;
    CHECK_FALSE(third.try_lock(name));
    second.unlock();
    CHECK(third.try_lock(name));
  }
  CHECK(first.try_lock(name));
}

}  // namespace
}  // namespace dsys
