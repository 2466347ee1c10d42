// LiveRows: reads the store's present rows, and changes them into those of a state.
//
// Thread rule: one task at a time, while the store is paused. Arguments outlive the task.
#pragma once

#include "objstore/object/wipe.h"
#include "objstore/services/states/tracking_store.h"

namespace strata::states {

// Whether a wipe of this scope, or one of IAM or the queues, removes the row.
[[nodiscard]] bool belongs_to_state(const object::WipeRequest& scope, std::string_view key);

// Adds the keys of the rows in which the two differ.
void add_differences(const Manifest& one, const Manifest& other, TrackingStore::Keys& keys);

class LiveRows {
 public:
  // Both outlive this.
  LiveRows(TrackingStore& store, const object::WipeRequest& scope) : store_(store), scope_(scope) {}

  // The rows that belong to a state. kTooLarge past kMemoryBytesMax.
  [[nodiscard]] async::Task<Result<std::vector<SavedRow>>> read();
  // Writes the rows that differ from the manifest's. The first compares only these keys.
  [[nodiscard]] async::Task<Status> restore_keys(const Manifest& manifest,
                                                 const TrackingStore::Keys& keys);
  [[nodiscard]] async::Task<Status> restore_all(const Manifest& manifest);
  // Drops those of the blobs that no row refers to, and none if a row does not decode.
  [[nodiscard]] async::Task<Status> drop_unused(std::map<store::BlobId, PlacedBlob> blobs);

  // Whether rows of IAM may have been changed.
  [[nodiscard]] bool changed_directory() const noexcept { return changed_directory_; }

 private:
  // Empty at the end.
  [[nodiscard]] async::Task<Result<std::vector<store::Row>>> next_page(std::string& from);
  // Null stands for no row.
  void plan(const std::string& key, const std::string* present, const std::string* wanted);
  [[nodiscard]] store::Mutation& removal_in(const std::string& placement);
  [[nodiscard]] bool has_planned_enough() const noexcept;
  [[nodiscard]] async::Task<Status> commit_planned();

  TrackingStore& store_;
  const object::WipeRequest& scope_;
  std::map<std::string, store::Mutation> removals_;  // by group of drives
  std::map<std::string, store::Mutation> puts_;      // by placement
  size_t planned_names_ = 0;
  size_t planned_bytes_ = 0;
  std::set<store::BlobId> dropped_;  // the versions of a key may share a blob
  bool changed_directory_ = false;
};

}  // namespace strata::states
