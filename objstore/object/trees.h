// Trees: moves or removes a directory with all that is below it. For every other operation of the
// store, and across a crash, this is one atomic step. docs/internals/directories.md says how.
//
// Thread rule: any event loop. A task's arguments outlive it. Callbacks must not block.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>

#include "common/runtime/async/key_mutex.h"
#include "objstore/object/object_store.h"
#include "objstore/object/records/hierarchy.h"
#include "objstore/object/records/tree_intent.h"

namespace strata::object {

// What exists at a path.
struct TreeState {
  std::optional<ObjectInfo> root{};
  bool has_keys = false;      // below the path
  bool has_children = false;  // the same, not counting the key "PATH/", S3's usual folder marker
};

enum class TreeDepth : uint8_t { kRootOnly, kRecursive };

// The callbacks run while the tree is frozen. An error of theirs cancels the change.
struct RemoveTreeRequest {
  TreeName tree{};
  std::function<Result<TreeDepth>(const TreeState& tree)> decide{};
  std::function<Status(const ObjectInfo& object)> check{};  // for each object to be removed
  std::string owner{};                                      // of delete markers
  const CauseSource* cause = nullptr;
};

struct MoveState {
  TreeState source{};
  TreeState destination{};
  std::optional<TreeState> parent{};  // of the destination; absent at the top of a bucket
};

// The callbacks run as in RemoveTreeRequest.
struct MoveTreeRequest {
  TreeName source{};
  TreeName destination{};
  std::function<Result<TreeDepth>(const MoveState& state)> decide{};
  // For each object, more than once. `moved` has the new key and the old attributes; the callback
  // gives it its extras.
  std::function<Status(const ObjectInfo& object, ObjectInfo& moved)> rewrite{};
  // Objects keep their generation and time, unless they replace one or the bucket keeps a history.
  bool keeps_identity = false;
  std::optional<encryption::Choice> encryption{};  // absent: each object keeps its own
  std::string owner{};                             // of delete markers
  const CauseSource* cause = nullptr;
};

// While it lives, no other task of any server changes a tree.
struct TreeLock {
  async::KeyMutex::Guard guard{};
  std::unique_ptr<store::Lease> lease{};
};

class Trees {
 public:
  // The store outlives this.
  explicit Trees(ObjectStore& store) : impl_(*store.impl_) {}

  [[nodiscard]] async::Task<Result<TreeState>> state(const TreeName& tree);

  // Deletes each object as ObjectStore::remove does. kPermissionDenied/object_locked if one is
  // protected. After an error of the drives, the tree is either whole or gone.
  [[nodiscard]] async::Task<Status> remove(const RemoveTreeRequest& request);

  // Copies the current versions, so it needs their space once more. Returns the new root, if the
  // source had one; it replaces an old one. kConflict if the destination lies in the source, or if
  // a recursive move finds keys below it. Other errors are as in remove().
  [[nodiscard]] async::Task<Result<std::optional<ObjectInfo>>> move(const MoveTreeRequest& request);

  // Stores those of the key's parents that exist only through the keys below them.
  [[nodiscard]] async::Task<Status> store_implied_parents(const TreeName& name,
                                                          const Hierarchy& hierarchy);

  // For several reads of one bucket that must see the same trees. The holder only reads, and only
  // that bucket.
  [[nodiscard]] async::Task<Result<TreeLock>> lock(std::string bucket);

 private:
  ObjectStore::Impl& impl_;
};

}  // namespace strata::object
