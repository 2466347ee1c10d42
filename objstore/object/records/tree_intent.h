// TreeIntent: the record of a move or removal of a tree that has begun. It is a setting of each
// bucket that takes part. docs/internals/directories.md has the protocol and the grammar.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "common/base/result.h"
#include "objstore/object/records/bucket_settings.h"

namespace strata::object {

// A tree is the key `path`, called its root, and all keys that begin with `path` and a slash.
struct TreeName {
  std::string bucket{};
  std::string path{};

  [[nodiscard]] std::string prefix() const { return path + '/'; }
  [[nodiscard]] bool contains(const TreeName& other) const {
    return bucket == other.bucket && other.prefix().starts_with(prefix());
  }
};

// The keys that an operation touches: one, or all with a prefix.
struct KeyRange {
  std::string_view key{};
  bool is_prefix = false;
};

struct TreeIntent {
  // Numbers on disk.
  enum class Stage : uint8_t {
    kFrozen = 0,    // there is nothing to finish or undo
    kCopying = 1,   // committed once the destination has a new root
    kRemoving = 2,  // committed; the source remains to be removed
    kUndoing = 3,   // abandoned; the copies remain to be removed
  };

  uint64_t id = 0;
  uint64_t holder = 0;  // a fencing token; recovery replaces it
  Stage stage = Stage::kFrozen;
  bool recursive = false;  // else only the roots change
  TreeName source{};
  TreeName destination{};  // empty for a removal
  // Of a move: that of the destination's old root, or 0. Of a removal: the greatest in the tree.
  uint64_t generation = 0;
  std::string owner{};  // of delete markers

  [[nodiscard]] bool is_move() const noexcept { return !destination.bucket.empty(); }
  [[nodiscard]] bool overlaps(std::string_view bucket, KeyRange keys) const;
};

[[nodiscard]] std::string encode(const TreeIntent& intent);
// Absent if the bucket has none. kCorrupt if it does not decode.
[[nodiscard]] Result<std::optional<TreeIntent>> tree_intent_of(const BucketSettings& settings);

}  // namespace strata::object
