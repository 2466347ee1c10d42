// TreeChange: keeps the intent of one move or removal, and brings it to an end. The request that
// began it and the recovery after a crash run the same code.
//
// Thread rule: by the holder of the TreeLock. It takes no key's lock, since the tasks that wait for
// it hold those. A task's arguments outlive it.
#pragma once

#include <string>
#include <vector>

#include "objstore/object/store_impl.h"
#include "objstore/object/trees.h"

namespace strata::object {

// Takes the lock, and ends any change that an earlier holder left in these buckets.
[[nodiscard]] async::Task<Result<TreeLock>> lock_trees(ObjectStore::Impl& impl,
                                                       std::vector<std::string> buckets);

class TreeChange {
 public:
  TreeChange(ObjectStore::Impl& impl, TreeIntent intent, const CauseSource* cause);

  [[nodiscard]] TreeIntent& intent() noexcept { return intent_; }

  // Freezes both trees on all servers.
  [[nodiscard]] async::Task<Status> begin();
  [[nodiscard]] async::Task<Status> advance(TreeIntent::Stage stage);
  // For a commit in a frozen tree. kBusy if the intent is gone or has another holder.
  [[nodiscard]] async::Task<Result<Buckets::LockedBucket>> lock_bucket(const std::string& bucket);
  // Removes the source's objects, after the change was committed.
  [[nodiscard]] async::Task<Status> remove_source();
  // Removes the intent.
  [[nodiscard]] async::Task<Status> end();

  // Completes the bucket's change if it was committed, and else undoes it.
  [[nodiscard]] static async::Task<Status> recover(ObjectStore::Impl& impl, std::string bucket,
                                                   const CauseSource* cause = nullptr);

 private:
  enum class Step : uint8_t { kBegin, kTakeOver, kUpdate, kEnd };

  [[nodiscard]] bool spans_buckets() const noexcept;
  [[nodiscard]] Status check_holder(const BucketSettings& settings, Step step) const;
  [[nodiscard]] async::Task<Status> store_intent(const std::string& bucket, Step step);
  // False if the bucket does not have this change's intent.
  [[nodiscard]] async::Task<Result<bool>> take_over(const std::string& bucket);
  [[nodiscard]] async::Task<Status> finish_or_undo();
  [[nodiscard]] async::Task<Result<bool>> has_new_root();
  [[nodiscard]] async::Task<Status> remove_original(std::string key);
  [[nodiscard]] async::Task<Status> remove_copy(std::string key);

  ObjectStore::Impl& impl_;
  TreeIntent intent_;
  const CauseSource* cause_;
};

}  // namespace strata::object
