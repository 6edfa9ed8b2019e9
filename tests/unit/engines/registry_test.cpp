// Lists, events and compactions are as an etcd 3.4.23 sent them, without ids and term in the
// header.
#include "problems/service/engine/wire.hpp"

#include <doctest/doctest.h>

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace dsys::service {
namespace {

const engines::EtcdSpace registry_space{.prefix = "r/"};

// Nothing if the answer is none, or of another type.
template <typename Wanted>
std::optional<Wanted> answered(auto translate, auto& question, std::string_view said) {
  JsonReader reader(Syntax::json);
  REQUIRE(reader.read(said, false) == JsonReader::Found::whole);
  const std::optional<ServiceProtocol::Message> answer =
      translate(registry_space, question, reader.view());
  if (!answer || !answer->is<Wanted>()) return std::nullopt;
  return *answer->as<Wanted>();
}

TEST_CASE("a part of an old list has the revision that was asked for, not etcd's latest") {
  const Lookup lookup{.service = "s", .revision = 3, .limit = 1};
  const auto part = answered<Instances>(
      lookup_answer, lookup,
      R"({"header":{"revision":"9"},"kvs":[{"key":"ci9zL3AxLjE=","create_revision":"2",)"
      R"("mod_revision":"2","version":"1","value":"cDE="}],"more":true,"count":"2"})");
  CHECK((part == Instances{"s", 3, {{"p1.1", node_id('p', 1)}}, false}));
}

TEST_CASE("an etcd that fails is not taken for an empty list") {
  const Lookup lookup{.service = "s"};
  CHECK(!answered<Instances>(lookup_answer, lookup, R"({"error":"etcdserver: no leader"})"));
  CHECK(!answered<Instances>(lookup_answer, lookup, "{}"));
}

TEST_CASE("who comes and goes, goes and comes, or is put again is no change") {
  Watch watch{"s", 3};
  const auto changes =
      answered<Changes>(watch_answer, watch,
                        R"({"header":{"revision":"9"},"events":[)"
                        R"({"kv":{"key":"ci9zL3AzLjE=","create_revision":"4","mod_revision":"4",)"
                        R"("version":"1","value":"cDM="}},)"
                        R"({"type":"DELETE","kv":{"key":"ci9zL3AzLjE=","mod_revision":"5"}},)"
                        R"({"type":"DELETE","kv":{"key":"ci9zL3AxLjE=","mod_revision":"6"}},)"
                        R"({"kv":{"key":"ci9zL3AxLjE=","create_revision":"7","mod_revision":"7",)"
                        R"("version":"1","value":"cDE="}},)"
                        R"({"kv":{"key":"ci9zL3AxLjE=","create_revision":"7","mod_revision":"8",)"
                        R"("version":"2","value":"cDE="}},)"
                        R"({"type":"DELETE","kv":{"key":"ci9zL3AyLjE=","mod_revision":"9"}}]})");
  CHECK((changes == Changes{.service = "s", .since = 3, .revision = 9, .left = {"p2.1"}}));
}

TEST_CASE("a watch from now on begins at the revision at which etcd has made it") {
  Watch watch{"s", 0};
  CHECK(!answered<Changes>(watch_answer, watch, R"({"header":{"revision":"9"},"created":true})"));
  CHECK(watch.revision == 9);
}

TEST_CASE("a revision that etcd has compacted is refused to a lookup and to a watch") {
  const Lookup lookup{.service = "s", .revision = 3};
  const auto to_lookup = answered<Compacted>(
      lookup_answer, lookup,
      R"({"error":"etcdserver: mvcc: required revision has been compacted",)"
      R"("message":"etcdserver: mvcc: required revision has been compacted","code":11})");
  Watch watch{"s", 3};
  const auto to_watch = answered<Compacted>(
      watch_answer, watch, R"({"header":{},"canceled":true,"compact_revision":"8"})");
  CHECK((to_lookup == Compacted{"s", 3}));
  CHECK((to_watch == Compacted{"s", 3}));
}

TEST_CASE("a watch begins behind its revision, however large that is") {
  CHECK(watch_request(registry_space, Watch{"s", 3}).ends_with(R"("start_revision":"4"}})"));
  CHECK(watch_request(registry_space, Watch{"s", UINT64_MAX})
            .ends_with(std::to_string(INT64_MAX) + R"("}})"));
}

TEST_CASE("no name of a service leads into the list of another") {
  CHECK(!key_of("stock/eu", "p1").starts_with(key_of("stock", "")));
  CHECK(key_of("stock/eu", "p1") != key_of("stock%2Feu", "p1"));
  CHECK(id_in_key(key_of("stock/eu", "p/1")) == "p/1");
}

}  // namespace
}  // namespace dsys::service
