#include "common/core/ordered_tree.hpp"

#include <algorithm>
#include <stdexcept>
#include <utility>

namespace dsys::detail {
namespace {

// The left or the right child, so that mirrored cases share their code.
using TreeSide = TreeNode* TreeNode::*;

std::ptrdiff_t height_of(const TreeNode* node) {
  return node == nullptr ? 0 : node->height;
}

void update_height(TreeNode* node) {
  node->height = 1 + std::max(height_of(node->left), height_of(node->right));
}

TreeNode* outermost(TreeNode* node, TreeSide side) {
  while (node->*side != nullptr) node = node->*side;
  return node;
}

TreeNode* neighbor(const TreeNode* node, TreeSide side, TreeSide opposite) {
  if (node->*side != nullptr) return outermost(node->*side, opposite);
  while (node->parent->*side == node) node = node->parent;
  return node->parent;
}

void set_child(TreeNode* parent, TreeSide side, TreeNode* child) {
  parent->*side = child;
  if (child != nullptr) child->parent = parent;
}

// Attaches `replacement`, which may be null, to the parent of `node` in its place.
void replace_subtree(const TreeNode* node, TreeNode* replacement) {
  TreeNode* const parent = node->parent;
  set_child(parent, parent->left == node ? &TreeNode::left : &TreeNode::right, replacement);
}

// Lifts the child on `side` above the node, and returns that child.
TreeNode* rotate_up(TreeNode* node, TreeSide side, TreeSide opposite) {
  TreeNode* const child = node->*side;
  replace_subtree(node, child);
  set_child(node, side, child->*opposite);
  set_child(child, opposite, node);
  update_height(node);
  update_height(child);
  return child;
}

// Balances a node whose subtree on `side` is taller by two. Returns the new root of the subtree.
TreeNode* restore_balance(TreeNode* node, TreeSide side, TreeSide opposite) {
  TreeNode* const child = node->*side;
  if (height_of(child->*opposite) > height_of(child->*side)) rotate_up(child, opposite, side);
  return rotate_up(node, side, opposite);
}

// Each copy is attached immediately, so the tree owns it even if a later `clone` throws.
void clone_children(const TreeNode* from, TreeNode* to, TreeNode* (*clone)(const TreeNode*)) {
  to->height = from->height;
  if (from->left != nullptr) {
    set_child(to, &TreeNode::left, clone(from->left));
    clone_children(from->left, to->left, clone);
  }
  if (from->right != nullptr) {
    set_child(to, &TreeNode::right, clone(from->right));
    clone_children(from->right, to->right, clone);
  }
}

void destroy_subtree(TreeNode* node, void (*destroy)(TreeNode*)) {
  if (node == nullptr) return;
  destroy_subtree(node->left, destroy);
  destroy_subtree(node->right, destroy);
  destroy(node);
}

}  // namespace

TreeNode* TreeNode::next() const {
  return neighbor(this, &TreeNode::right, &TreeNode::left);
}

TreeNode* TreeNode::previous() const {
  return neighbor(this, &TreeNode::left, &TreeNode::right);
}

OrderedTree::OrderedTree(Destroy destroy) : destroy_(destroy) {}

OrderedTree::OrderedTree(const OrderedTree& other, Clone clone) : OrderedTree(other.destroy_) {
  clone_children(&other.end_, &end_, clone);
  first_ = outermost(&end_, &TreeNode::left);
  size_ = other.size_;
}

OrderedTree::OrderedTree(OrderedTree&& other) noexcept : destroy_(other.destroy_) {
  take_nodes(other);
}

OrderedTree& OrderedTree::operator=(OrderedTree&& other) noexcept {
  OrderedTree taken(std::move(other));  // `other` may be this tree, or part of one of its elements
  clear();
  take_nodes(taken);
  return *this;
}

OrderedTree::~OrderedTree() {
  destroy_subtree(end_.left, destroy_);
}

void OrderedTree::assign(const OrderedTree& other, Clone clone) {
  if (other.empty()) return clear();  // the common case in a checker's state
  if (this != &other) *this = OrderedTree(other, clone);
}

void OrderedTree::clear() {
  destroy_subtree(std::exchange(end_.left, nullptr), destroy_);
  first_ = &end_;
  size_ = 0;
}

// This tree must be empty.
void OrderedTree::take_nodes(OrderedTree& other) {
  if (other.empty()) return;
  set_child(&end_, &TreeNode::left, std::exchange(other.end_.left, nullptr));
  first_ = std::exchange(other.first_, &other.end_);
  size_ = std::exchange(other.size_, 0);
}

TreeSlot OrderedTree::locate(const void* key, Compare compare) const {
  TreeNode* parent = end_node();
  TreeNode** child = &parent->left;
  while (*child != nullptr) {
    parent = *child;
    const int order = compare(key, parent + 1);
    if (order == 0) return {.found = parent};
    child = order < 0 ? &parent->left : &parent->right;
  }
  return {.parent = parent, .link = child};
}

TreeNode* OrderedTree::find_node(const void* key, Compare compare) const {
  TreeNode* const node = locate(key, compare).found;
  return node == nullptr ? end_node() : node;
}

TreeNode* OrderedTree::existing_node(const void* key, Compare compare) const {
  TreeNode* const node = locate(key, compare).found;
  if (node == nullptr) throw std::out_of_range("map::at");
  return node;
}

TreeNode* OrderedTree::lower_bound_node(const void* key, Compare compare) const {
  const TreeSlot slot = locate(key, compare);
  if (slot.found != nullptr) return slot.found;
  return slot.link == &slot.parent->left ? slot.parent : slot.parent->next();
}

TreeNode* OrderedTree::upper_bound_node(const void* key, Compare compare) const {
  const TreeSlot slot = locate(key, compare);
  if (slot.found != nullptr) return slot.found->next();
  return slot.link == &slot.parent->left ? slot.parent : slot.parent->next();
}

TreeNode* OrderedTree::link(const TreeSlot& slot, TreeNode* node) {
  node->parent = slot.parent;
  *slot.link = node;
  if (first_->left == node) first_ = node;
  ++size_;
  rebalance_from(slot.parent);
  return node;
}

TreeNode* OrderedTree::erase_node(TreeNode* node) {
  TreeNode* const successor = node->next();
  TreeNode* lowest_changed = node->parent;
  if (node->left == nullptr || node->right == nullptr) {
    replace_subtree(node, node->left != nullptr ? node->left : node->right);
  } else {
    // The successor has no left child. It is unlinked, and then it takes the place of the node.
    lowest_changed = successor->parent == node ? successor : successor->parent;
    replace_subtree(successor, successor->right);
    replace_subtree(node, successor);
    set_child(successor, &TreeNode::left, node->left);
    set_child(successor, &TreeNode::right, node->right);
    successor->height = node->height;
  }
  rebalance_from(lowest_changed);
  if (first_ == node) first_ = successor;
  --size_;
  destroy_(node);
  return successor;
}

TreeNode* OrderedTree::erase_nodes(TreeNode* first, TreeNode* last) {
  while (first != last) first = erase_node(first);
  return last;
}

std::size_t OrderedTree::erase_key(const void* key, Compare compare) {
  TreeNode* const node = locate(key, compare).found;
  if (node == nullptr) return 0;
  erase_node(node);
  return 1;
}

// Restores the AVL invariant (sibling heights differ by at most one) on the path to the root.
void OrderedTree::rebalance_from(TreeNode* node) {
  for (; node != &end_; node = node->parent) {
    const std::ptrdiff_t height_before = node->height;
    const std::ptrdiff_t balance = height_of(node->left) - height_of(node->right);
    if (balance > 1) {
      node = restore_balance(node, &TreeNode::left, &TreeNode::right);
    } else if (balance < -1) {
      node = restore_balance(node, &TreeNode::right, &TreeNode::left);
    } else {
      update_height(node);
    }
    if (node->height == height_before) return;
  }
}

}  // namespace dsys::detail
