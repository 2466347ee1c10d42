// PersistentMap: an ordered map from strings whose copies share their nodes. A copy takes constant
// time, and every other operation logarithmic time. It is a weight-balanced tree.
//
// Thread rule: as a standard container; different copies are independent.
#pragma once

#include <memory>
#include <string>
#include <string_view>
#include <utility>

namespace strata {

template <typename Value>
class PersistentMap {
  using Entry = std::pair<std::string, Value>;
  using SharedEntry = std::shared_ptr<const Entry>;
  struct Node;
  using Tree = std::shared_ptr<const Node>;
  struct Node {
    Tree left;
    SharedEntry entry;
    Tree right;
    size_t size = 0;
  };

 public:
  // Iterates over the map as it was, so a loop may change the map.
  struct Iterator {
    Tree tree;
    size_t index = 0;
    const Entry& operator*() const { return *entry_at(tree, index); }
    void operator++() { ++index; }
    bool operator==(const Iterator& other) const { return index == other.index; }
  };
  struct Range {
    Iterator first;
    Iterator last;
    [[nodiscard]] Iterator begin() const { return first; }
    [[nodiscard]] Iterator end() const { return last; }
    [[nodiscard]] size_t size() const { return last.index - first.index; }
  };

  [[nodiscard]] size_t size() const { return size_of(root_); }
  [[nodiscard]] Iterator begin() const { return {root_, 0}; }
  [[nodiscard]] Iterator end() const { return {root_, size()}; }
  [[nodiscard]] Range with_prefix(std::string_view prefix) const {
    return {bound(prefix, false), bound(prefix, true)};
  }
  // Null if absent. Valid while any copy holds the entry.
  [[nodiscard]] const Value* find(std::string_view key) const {
    const Node* node = root_.get();
    while (node != nullptr && node->entry->first != key) {
      node = (key < node->entry->first ? node->left : node->right).get();
    }
    return node == nullptr ? nullptr : &node->entry->second;
  }

  void put(std::string_view key, Value value) {
    root_ = changed(root_, key, std::make_shared<const Entry>(key, std::move(value)));
  }
  void erase(std::string_view key) { root_ = changed(root_, key, nullptr); }

 private:
  static size_t size_of(const Tree& tree) { return tree ? tree->size : 0; }
  static size_t weight(const Tree& tree) { return size_of(tree) + 1; }

  static const SharedEntry& entry_at(const Tree& tree, size_t index) {
    const size_t before = size_of(tree->left);
    if (index == before) return tree->entry;
    return index < before ? entry_at(tree->left, index) : entry_at(tree->right, index - before - 1);
  }

  // The position before, or after, all keys with the prefix.
  [[nodiscard]] Iterator bound(std::string_view prefix, bool after) const {
    size_t index = 0;
    for (const Node* node = root_.get(); node != nullptr;) {
      const std::string& key = node->entry->first;
      const bool passed = key < prefix || (after && key.starts_with(prefix));
      if (passed) index += weight(node->left);
      node = (passed ? node->right : node->left).get();
    }
    return {root_, index};
  }

  static Tree join(const Tree& left, const SharedEntry& entry, const Tree& right) {
    return std::make_shared<const Node>(Node{left, entry, right, weight(left) + size_of(right)});
  }

  // Joins them with a single or double rotation if one side weighs over three times the other.
  static Tree balance(const Tree& left, const SharedEntry& entry, const Tree& right) {
    if (weight(right) > 3 * weight(left)) {
      const Tree& inner = right->left;
      if (weight(inner) < 2 * weight(right->right)) {
        return join(join(left, entry, inner), right->entry, right->right);
      }
      return join(join(left, entry, inner->left), inner->entry,
                  join(inner->right, right->entry, right->right));
    }
    if (weight(left) > 3 * weight(right)) {
      const Tree& inner = left->right;
      if (weight(inner) < 2 * weight(left->left)) {
        return join(left->left, left->entry, join(inner, entry, right));
      }
      return join(join(left->left, left->entry, inner->left), inner->entry,
                  join(inner->right, entry, right));
    }
    return join(left, entry, right);
  }

  // The tree with `entry` under the key; null: without the key.
  static Tree changed(const Tree& tree, std::string_view key, const SharedEntry& entry) {
    if (!tree) return entry ? join(nullptr, entry, nullptr) : nullptr;
    const int order = key.compare(tree->entry->first);
    if (order < 0) return balance(changed(tree->left, key, entry), tree->entry, tree->right);
    if (order > 0) return balance(tree->left, tree->entry, changed(tree->right, key, entry));
    if (entry) return join(tree->left, entry, tree->right);
    if (!tree->right) return tree->left;
    const SharedEntry& next = entry_at(tree->right, 0);
    return balance(tree->left, next, changed(tree->right, next->first, nullptr));
  }

  Tree root_;
};

}  // namespace strata
