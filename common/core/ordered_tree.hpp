// The type-erased AVL tree behind Map and Set (ordered.hpp). It is compiled once, and it reaches
// the elements only through function pointers. Nodes never move in memory.
#pragma once

#include <cstddef>

namespace dsys::detail {

// The links of a node. Its element, which starts with the key, directly follows them in memory.
struct TreeNode {
  TreeNode* left = nullptr;
  TreeNode* right = nullptr;
  TreeNode* parent = nullptr;
  std::ptrdiff_t height = 1;  // as wide as a pointer, so that the struct has no padding

  // The neighbors in key order.
  TreeNode* next() const;
  TreeNode* previous() const;
};

// The result of a search: the node with the key, or the empty link where that node belongs.
struct TreeSlot {
  TreeNode* found = nullptr;
  TreeNode* parent = nullptr;
  TreeNode** link = nullptr;
};

class OrderedTree {
 public:
  OrderedTree(const OrderedTree&) = delete;
  OrderedTree& operator=(const OrderedTree&) = delete;

  std::size_t size() const { return size_; }
  bool empty() const { return size_ == 0; }
  void clear();

 protected:
  // Returns a negative number, zero, or a positive number, like strcmp.
  using Compare = int (*)(const void* lookup, const void* key);
  using Clone = TreeNode* (*)(const TreeNode* node);
  using Destroy = void (*)(TreeNode* node);

  // Only `destroy` is stored. The other functions are arguments, so they are instantiated only for
  // the container types that need them.
  explicit OrderedTree(Destroy destroy);
  OrderedTree(const OrderedTree& other, Clone clone);
  OrderedTree(OrderedTree&& other) noexcept;
  OrderedTree& operator=(OrderedTree&& other) noexcept;
  ~OrderedTree();

  void assign(const OrderedTree& other, Clone clone);

  TreeNode* first_node() const { return first_; }
  TreeNode* end_node() const { return const_cast<TreeNode*>(&end_); }

  // These return end_node() if there is no such node.
  TreeNode* find_node(const void* key, Compare compare) const;
  TreeNode* lower_bound_node(const void* key, Compare compare) const;
  TreeNode* upper_bound_node(const void* key, Compare compare) const;
  // Throws std::out_of_range if the key is missing.
  TreeNode* existing_node(const void* key, Compare compare) const;

  TreeSlot locate(const void* key, Compare compare) const;
  // Takes ownership of the node and returns it. The tree must be unchanged since `locate`.
  TreeNode* link(const TreeSlot& slot, TreeNode* node);

  // These return the node that follows the erased ones.
  TreeNode* erase_node(TreeNode* node);
  TreeNode* erase_nodes(TreeNode* first, TreeNode* last);
  // Returns the number of erased nodes.
  std::size_t erase_key(const void* key, Compare compare);

 private:
  void take_nodes(OrderedTree& other);
  void rebalance_from(TreeNode* node);

  TreeNode end_;  // a sentinel that follows all keys; its left child is the root
  TreeNode* first_ = &end_;
  std::size_t size_ = 0;
  Destroy destroy_;
};

}  // namespace dsys::detail
