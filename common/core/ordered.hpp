// Map and Set: replacements for std::map and std::set that are cheap to compile. The property
// checkers and the reports use hundreds of distinct container types, and each std::map type
// instantiates its own red-black tree. These containers share one type-erased AVL tree
// (ordered_tree.hpp).
//
// They follow the standard containers: keys are ordered by `<`, operations take logarithmic time,
// and an iterator or reference stays valid until its element is erased. The differences are:
//   - A map's element is a MapEntry, not a std::pair.
//   - There are no custom comparators. A std::string key can be looked up by std::string_view.
//   - `take` replaces `extract`, and `insert_all` replaces `merge`.
#pragma once

#include "common/core/ordered_tree.hpp"

#include <cstddef>
#include <initializer_list>
#include <iterator>
#include <optional>
#include <string>
#include <string_view>
#include <type_traits>
#include <utility>

namespace dsys {

template <typename Key, typename Mapped>
struct MapEntry {
  const Key first;
  Mapped second;

  // Not defaulted, so that it is compiled only if it is used.
  bool operator==(const MapEntry& other) const {
    return first == other.first && second == other.second;
  }
};

namespace detail {

// The type by which a key is looked up.
template <typename Key>
using LookupKey = std::conditional_t<std::is_same_v<Key, std::string>, std::string_view, Key>;

// Pairs are compared here because their own `<` is slow to compile, and slow to run at -Og.
template <typename Key, typename Lookup = Key>
int compare_keys(const void* lookup, const void* key) {
  const Lookup& left = *static_cast<const Lookup*>(lookup);
  const Key& right = *static_cast<const Key*>(key);
  if constexpr (std::is_same_v<Key, std::string>) {
    return left.compare(right);
  } else if constexpr (requires { typename Key::second_type; }) {
    const int order = compare_keys<typename Key::first_type>(&left.first, &right.first);
    return order != 0 ? order
                      : compare_keys<typename Key::second_type>(&left.second, &right.second);
  } else {
    if (left < right) return -1;
    return right < left ? 1 : 0;
  }
}

template <typename Element>
struct ElementNode : TreeNode {
  static_assert(sizeof(TreeNode) % alignof(Element) == 0, "the key must directly follow the links");

  Element element;

  static TreeNode* clone(const TreeNode* node) {
    return new ElementNode{{}, static_cast<const ElementNode*>(node)->element};
  }
  static void destroy(TreeNode* node) { delete static_cast<ElementNode*>(node); }
};

// The base of all iterators, so that constant and mutable iterators can be compared.
struct TreePosition {
  TreeNode* node = nullptr;

  bool operator==(const TreePosition&) const = default;
};

template <typename Element>
struct TreeIterator : TreePosition {
  using iterator_category = std::bidirectional_iterator_tag;
  using value_type = std::remove_const_t<Element>;
  using difference_type = std::ptrdiff_t;
  using pointer = Element*;
  using reference = Element&;

  Element& operator*() const { return static_cast<ElementNode<value_type>*>(node)->element; }
  Element* operator->() const { return &static_cast<ElementNode<value_type>*>(node)->element; }

  TreeIterator& operator++() {
    node = node->next();
    return *this;
  }
  TreeIterator& operator--() {
    node = node->previous();
    return *this;
  }
  TreeIterator operator++(int) { return {{std::exchange(node, node->next())}}; }
  TreeIterator operator--(int) { return {{std::exchange(node, node->previous())}}; }
};

template <typename Element>
struct InsertResult {
  TreeIterator<Element> first;
  bool second = false;  // whether the element is new
};

// What Map and Set have in common. `Element` is const for a set.
template <typename Key, typename Element>
class OrderedContainer : public OrderedTree {
 public:
  using key_type = Key;
  using value_type = std::remove_const_t<Element>;
  using iterator = TreeIterator<Element>;
  using const_iterator = TreeIterator<const Element>;
  using Lookup = LookupKey<Key>;

  OrderedContainer() : OrderedTree(Node::destroy) {}
  OrderedContainer(const OrderedContainer& other) : OrderedTree(other, Node::clone) {}
  OrderedContainer(OrderedContainer&&) noexcept = default;
  OrderedContainer& operator=(const OrderedContainer& other) {
    assign(other, Node::clone);
    return *this;
  }
  OrderedContainer& operator=(OrderedContainer&&) noexcept = default;

  iterator begin() { return {{first_node()}}; }
  iterator end() { return {{end_node()}}; }
  const_iterator begin() const { return {{first_node()}}; }
  const_iterator end() const { return {{end_node()}}; }
  auto rbegin() const { return std::reverse_iterator<const_iterator>(end()); }
  auto rend() const { return std::reverse_iterator<const_iterator>(begin()); }

  bool contains(const Lookup& key) const { return find_node(&key, compare) != end_node(); }
  std::size_t count(const Lookup& key) const { return contains(key) ? 1 : 0; }
  iterator find(const Lookup& key) { return {{find_node(&key, compare)}}; }
  iterator lower_bound(const Lookup& key) { return {{lower_bound_node(&key, compare)}}; }
  iterator upper_bound(const Lookup& key) { return {{upper_bound_node(&key, compare)}}; }
  const_iterator find(const Lookup& key) const { return {{find_node(&key, compare)}}; }
  const_iterator lower_bound(const Lookup& key) const {
    return {{lower_bound_node(&key, compare)}};
  }
  const_iterator upper_bound(const Lookup& key) const {
    return {{upper_bound_node(&key, compare)}};
  }

  std::size_t erase(const Lookup& key) { return erase_key(&key, compare); }
  // A template, so that a braced key is never taken for an iterator.
  template <typename Pointee>
  iterator erase(TreeIterator<Pointee> position) {
    return {{erase_node(position.node)}};
  }
  iterator erase(TreePosition first, TreePosition last) {
    return {{erase_nodes(first.node, last.node)}};
  }

  bool operator==(const OrderedContainer& other) const {
    if (size() != other.size()) return false;
    const_iterator theirs = other.begin();
    for (const Element& element : *this) {
      if (!(element == *theirs)) return false;
      ++theirs;
    }
    return true;
  }

 protected:
  using Node = ElementNode<value_type>;

  static constexpr Compare compare = compare_keys<Key, Lookup>;
};

}  // namespace detail

template <typename Key>
class Set : public detail::OrderedContainer<Key, const Key> {
  using Base = detail::OrderedContainer<Key, const Key>;

 public:
  Set() = default;
  Set(std::initializer_list<Key> keys) {
    for (const Key& key : keys) insert(key);
  }
  template <typename Iterator>
  Set(Iterator first, Iterator last) {
    insert(first, last);
  }

  detail::InsertResult<const Key> insert(const Key& key) {
    const typename Base::Lookup& lookup = key;
    const detail::TreeSlot slot = this->locate(&lookup, Base::compare);
    if (slot.found != nullptr) return {{{slot.found}}, false};
    return {{{this->link(slot, new typename Base::Node{{}, key})}}, true};
  }

  template <typename Iterator>
  void insert(Iterator first, Iterator last) {
    for (; first != last; ++first) insert(*first);
  }

  void insert_all(const Set& other) { insert(other.begin(), other.end()); }
};

template <typename Key, typename Mapped>
class Map : public detail::OrderedContainer<Key, MapEntry<Key, Mapped>> {
  using Base = detail::OrderedContainer<Key, MapEntry<Key, Mapped>>;
  using Node = typename Base::Node;
  using InsertResult = detail::InsertResult<MapEntry<Key, Mapped>>;

 public:
  using mapped_type = Mapped;

  Map() = default;

  // Does not call try_emplace, which would be one more function to compile for most maps.
  Mapped& operator[](const Key& key) {
    const typename Base::Lookup& lookup = key;
    const detail::TreeSlot slot = this->locate(&lookup, Base::compare);
    detail::TreeNode* node = slot.found;
    if (node == nullptr) node = this->link(slot, new Node{{}, {key, Mapped()}});
    return static_cast<Node*>(node)->element.second;
  }

  // Throws std::out_of_range if the key is missing.
  Mapped& at(const typename Base::Lookup& key) {
    return static_cast<Node*>(this->existing_node(&key, Base::compare))->element.second;
  }
  const Mapped& at(const typename Base::Lookup& key) const {
    return static_cast<Node*>(this->existing_node(&key, Base::compare))->element.second;
  }

  template <typename... Arguments>
  InsertResult try_emplace(const Key& key, Arguments&&... arguments) {
    const typename Base::Lookup& lookup = key;
    const detail::TreeSlot slot = this->locate(&lookup, Base::compare);
    if (slot.found != nullptr) return {{{slot.found}}, false};
    auto* const node = new Node{{}, {key, Mapped(std::forward<Arguments>(arguments)...)}};
    return {{{this->link(slot, node)}}, true};
  }

  InsertResult insert_or_assign(const Key& key, Mapped value) {
    const auto known = this->find(key);
    if (known == this->end()) return try_emplace(key, std::move(value));
    known->second = std::move(value);
    return {known, false};
  }

  // Erases the key and returns its value, if it had one.
  std::optional<Mapped> take(const typename Base::Lookup& key) {
    const auto known = this->find(key);
    if (known == this->end()) return std::nullopt;
    std::optional<Mapped> value(std::move(known->second));
    this->erase(known);
    return value;
  }
};

template <typename Key, typename Element, typename Predicate>
std::size_t erase_if(detail::OrderedContainer<Key, Element>& container, Predicate predicate) {
  const std::size_t size_before = container.size();
  for (auto position = container.begin(); position != container.end();) {
    if (predicate(*position)) {
      position = container.erase(position);
    } else {
      ++position;
    }
  }
  return size_before - container.size();
}

}  // namespace dsys
