// To whom the judges of the lock are told to put a change in a real etcd down.
#include "problems/lock/engine/witness.hpp"
#include "common/properties/flaw.hpp"
#include "tests/support/names.hpp"

#include <doctest/doctest.h>

#include <optional>

namespace dsys::lock {
namespace {

// The key of n1 has been put at revision 2.
struct WitnessFixture {
  Witness witness{1};

  WitnessFixture() {
    answer(witness.attempt(n1, PutRequest{1, "a", "", 7}), PutResponse{}, 2);
    witness.see({WatchEventType::put, {"a", "", 2, 2, 1, 7}});
    REQUIRE(told<KeyCreated>().value().client == n1);
  }

  static void answer(Attempt& attempt, const LockProtocol::Message& message, Revision revision) {
    attempt.state = Attempt::State::answered;
    attempt.answer = message;
    attempt.answered_at = revision;
  }

  void see_removal() { witness.see({WatchEventType::remove, {.key = "a", .mod_revision = 3}}); }

  template <typename Output>
  std::optional<Output> told(Time now = {}) {
    const HandlerEnvironment environment{.now = now};
    Random random{1};
    Effects effects;
    LockContext context(environment, random, effects);
    witness.tell_grant(context, n1, {.id = 7, .ttl = 5});
    witness.tell(context);
    for (const Effect& effect : effects) {
      if (const auto* const output = properties::emitted<Output>(effect)) return *output;
    }
    return std::nullopt;
  }
};

}  // namespace

TEST_CASE_FIXTURE(WitnessFixture, "a removal that overtakes its answer waits for it") {
  Attempt& in_vain = witness.attempt(n1, DeleteRangeRequest{2, "a", ""});
  Attempt& foreign = witness.attempt(n2, DeleteRangeRequest{2, "a", "b"});
  see_removal();
  answer(in_vain, DeleteRangeResponse{.deleted = 0}, 3);
  CHECK_FALSE(told<KeyRemoved>().has_value());
  CHECK(witness.told() == 2);
  answer(foreign, DeleteRangeResponse{.deleted = 1}, 3);
  CHECK(told<KeyRemoved>().value().client == n2);
  CHECK(witness.told() == 3);
}

TEST_CASE_FIXTURE(WitnessFixture,
                  "nobody is accused of a removal by a request that had no answer") {
  witness.attempt(n2, DeleteRangeRequest{2, "a", ""}).state = Attempt::State::in_doubt;
  see_removal();
  CHECK(told<KeyRemoved>().value().cause == Cause::expired);
}

TEST_CASE_FIXTURE(WitnessFixture, "a revocation whose answer died with a member is no expiry") {
  witness.attempt(n1, LeaseRevokeRequest{2, 7}).state = Attempt::State::in_doubt;
  see_removal();
  CHECK(told<KeyRemoved>().value().cause == Cause::revoked);
}

TEST_CASE_FIXTURE(WitnessFixture,
                  "a lease that ends before its promised time is put down to etcd") {
  witness.see_promise(7, 5, 2s);
  witness.see_promise(7, 5, 1s);
  see_removal();
  SUBCASE("early") {
    CHECK(told<LeaseEnded>(6500ms).value().cause == broken_promise);
  }
  SUBCASE("in time") {
    CHECK(told<LeaseEnded>(7s).value().cause == Cause::expired);
  }
}

}  // namespace dsys::lock
