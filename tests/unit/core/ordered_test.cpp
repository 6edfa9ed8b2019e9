// Map and Set, compared with std::map and std::set on random operations from a fixed seed.
#include "common/core/ordered.hpp"

#include "common/core/encode.hpp"
#include "common/core/node_id.hpp"
#include "common/core/rename.hpp"

#include <doctest/doctest.h>

#include <algorithm>
#include <cstddef>
#include <iterator>
#include <map>
#include <memory>
#include <optional>
#include <random>
#include <set>
#include <stdexcept>
#include <string>
#include <string_view>
#include <utility>

namespace dsys {
namespace {

static_assert(std::bidirectional_iterator<Map<int, int>::iterator>);
static_assert(std::bidirectional_iterator<Set<int>::const_iterator>);

using PairKey = std::pair<unsigned, std::string>;

// Runs each operation on a container and on its standard counterpart, the model.
template <typename Container, typename Model>
struct WithModel {
  Container actual;
  Model model;

  static bool is_same(const auto& left, const auto& right) {
    if constexpr (requires { typename Model::mapped_type; }) {
      return left.first == right.first && left.second == right.second;
    } else {
      return left == right;
    }
  }

  bool is_same_position(auto position, auto expected) const {
    if (expected == model.end()) return position == actual.end();
    return position != actual.end() && is_same(*position, *expected);
  }

  bool is_same_insertion(auto result, auto expected) const {
    return result.second == expected.second && is_same_position(result.first, expected.first);
  }

  void check_contents() const {
    const auto same = [](const auto& left, const auto& right) { return is_same(left, right); };
    REQUIRE(actual.size() == model.size());
    REQUIRE(std::equal(actual.begin(), actual.end(), model.begin(), model.end(), same));
    REQUIRE(std::equal(actual.rbegin(), actual.rend(), model.rbegin(), model.rend(), same));
    REQUIRE((encoded(actual) == encoded(model)));
  }

  void check_lookups(const typename Model::key_type& key) const {
    REQUIRE(actual.count(key) == model.count(key));
    REQUIRE(is_same_position(actual.find(key), model.find(key)));
    REQUIRE(is_same_position(actual.lower_bound(key), model.lower_bound(key)));
    REQUIRE(is_same_position(actual.upper_bound(key), model.upper_bound(key)));
  }

  void erase_range(const typename Model::key_type& low, const typename Model::key_type& high) {
    const auto next = actual.erase(actual.lower_bound(low), actual.upper_bound(high));
    REQUIRE(is_same_position(next, model.erase(model.lower_bound(low), model.upper_bound(high))));
  }

  void erase_position(const typename Model::key_type& key) {
    if (model.lower_bound(key) == model.end()) return;
    const auto next = actual.erase(actual.lower_bound(key));
    REQUIRE(is_same_position(next, model.erase(model.lower_bound(key))));
  }

  void copy_and_move() {
    Container copy = actual;
    REQUIRE((copy == actual));
    Container moved = std::move(copy);
    actual.clear();
    REQUIRE((moved == actual) == model.empty());
    copy = moved;
    actual = std::move(copy);
  }
};

using MapWithModel = WithModel<Map<PairKey, std::string>, std::map<PairKey, std::string>>;

void change_map(MapWithModel& maps, const PairKey& key, std::mt19937& random) {
  auto& [actual, model] = maps;
  const std::string value(random() % 40, 'v');
  const auto choice = random() % 100;
  if (choice < 25) {
    REQUIRE(((actual[key] += value) == (model[key] += value)));
  } else if (choice < 50) {
    REQUIRE(maps.is_same_insertion(actual.try_emplace(key, value), model.try_emplace(key, value)));
  } else if (choice < 65) {
    REQUIRE(maps.is_same_insertion(actual.insert_or_assign(key, value),
                                   model.insert_or_assign(key, value)));
  } else if (choice < 75) {
    REQUIRE(actual.erase(key) == model.erase(key));
  } else if (choice < 85) {
    const auto node = model.extract(key);
    REQUIRE((actual.take(key) == (node ? std::optional(node.mapped()) : std::nullopt)));
  } else if (choice < 95) {
    maps.erase_position(key);
  } else if (choice < 98) {
    maps.erase_range(key, {key.first + 3, ""});
  } else if (choice < 99) {
    const auto matches = [&](const auto& entry) { return entry.second == value; };
    REQUIRE(erase_if(actual, matches) == std::erase_if(model, matches));
  } else {
    maps.copy_and_move();
  }
}

TEST_CASE("a Map behaves like std::map under random operations") {
  std::mt19937 random(1);
  for (const unsigned range : {1U, 8U, 300U}) {
    MapWithModel maps;
    for (unsigned step = 0; step < 6000; ++step) {
      const PairKey key{random() % range, std::string(random() % 3, 'k')};
      maps.check_lookups(key);
      change_map(maps, key, random);
      if (step % range == 0) maps.check_contents();
    }
    maps.check_contents();
  }
}

TEST_CASE("a Set behaves like std::set under random operations") {
  std::mt19937 random(2);
  for (const unsigned range : {2U, 20U, 1000U}) {
    WithModel<Set<std::string>, std::set<std::string>> sets;
    for (unsigned step = 0; step < 6000; ++step) {
      const std::string key = std::to_string(random() % range) + (step % 2 == 0 ? "" : "\xC3\xA9");
      sets.check_lookups(key);
      const auto choice = random() % 100;
      if (choice < 60) {
        REQUIRE(sets.is_same_insertion(sets.actual.insert(key), sets.model.insert(key)));
      } else if (choice < 80) {
        REQUIRE(sets.actual.erase(std::string_view(key)) == sets.model.erase(key));
      } else if (choice < 95) {
        sets.erase_position(key);
      } else if (choice < 99) {
        sets.erase_range(key, key + "5");
      } else {
        sets.copy_and_move();
      }
      if (step % range == 0) sets.check_contents();
    }
    sets.check_contents();
  }
}

// Returns the height of the subtree, or a negative number if it is not a valid AVL tree.
std::ptrdiff_t checked_height(const detail::TreeNode* node) {
  if (node == nullptr) return 0;
  const std::ptrdiff_t left = checked_height(node->left);
  const std::ptrdiff_t right = checked_height(node->right);
  const std::ptrdiff_t taller = std::max(left, right);
  const std::ptrdiff_t shorter = std::min(left, right);
  return shorter >= 0 && taller - shorter <= 1 && node->height == taller + 1 ? node->height : -1;
}

TEST_CASE("the tree stays balanced under sorted and random changes") {
  Set<std::size_t> keys;
  for (std::size_t key = 0; key < 1023; ++key) keys.insert(key);
  CHECK(checked_height(keys.end().node->left) == 10);
  std::mt19937 random(3);
  for (int step = 0; step < 3000; ++step) {
    keys.insert(random() % 1500);
    keys.erase(random() % 1500);
    REQUIRE(checked_height(keys.end().node->left) > 0);
  }
}

TEST_CASE("references and iterators survive other insertions, erasures, and a move") {
  Map<int, std::unique_ptr<int>> map;
  const auto position = map.try_emplace(50, std::make_unique<int>(7)).first;
  const std::unique_ptr<int>* const address = &position->second;
  for (int key = 0; key < 100; ++key) map[key];
  erase_if(map, [](const auto& entry) { return entry.first != 50; });
  const Map<int, std::unique_ptr<int>> moved = std::move(map);
  CHECK((position == moved.begin()));
  CHECK(&moved.at(50) == address);
  CHECK(**address == 7);
  CHECK_THROWS_AS(moved.at(51), std::out_of_range);
}

TEST_CASE("containers encode to the same bytes exactly when they are equal") {
  Map<int, Set<int>> left;
  Map<int, Set<int>> right;
  left[1] = {2, 3};
  left[4] = {};
  right[4] = {};
  right[1] = {3};
  CHECK((left != right));
  CHECK((encoded(left) != encoded(right)));
  right[1].insert_all({2, 3});
  CHECK((left == right));
  CHECK((encoded(left) == encoded(right)));
}

TEST_CASE("renaming nodes changes keys and values, and restores the key order") {
  const NodeId n1 = node_id('n', 1);
  const NodeId n2 = node_id('n', 2);
  const NodeId n3 = node_id('n', 3);
  Map<NodeId, Set<NodeId>> before;
  before[n1] = {n1, n2};
  before[n2] = {n3};
  Map<NodeId, Set<NodeId>> after;
  after[n3] = {n3, n2};
  after[n2] = {n1};
  CHECK((renamed(before, Renaming({n1, n3}, {n3, n1})) == after));
  static_assert(!is_renameable<Map<NodeId, std::unique_ptr<NodeId>>>());
}

}  // namespace
}  // namespace dsys
