// MergedRows: a range scan that merges the rows of all shards in key order.
#pragma once

#include <vector>

#include "objstore/store/ceph/core.h"
#include "objstore/store/ceph/rados_ops.h"

namespace strata::ceph_store {

// Used by one task, once. The arguments outlive it.
class MergedRows {
 public:
  MergedRows(Core& core, const ShardList& list, const store::ScanRequest& request);

  [[nodiscard]] async::Task<Result<std::vector<store::Row>>> read();
  // A shard that no longer exists, or null. If set, the result of read() is invalid.
  [[nodiscard]] const Shard* gone() const noexcept { return gone_; }

 private:
  // One shard's rows that have been fetched but not yet returned.
  struct ShardCursor {
    const Shard* shard = nullptr;
    std::vector<Entry> entries;
    size_t at = 0;
    std::string after;  // where the next read begins
    bool more = true;
    int rc = 0;
    [[nodiscard]] bool empty() const noexcept { return at == entries.size(); }
  };
  [[nodiscard]] async::Task<int> fill(ShardCursor& cursor);
  // Refills the empty cursors, without which the next row is unknown.
  [[nodiscard]] async::Task<Status> fill_empty();

  Core& core_;
  const size_t rows_max_;
  const std::string from_;   // names
  const std::string to_;     // empty: no end
  const std::string start_;  // what all wanted names begin with
  size_t rows_at_once_;
  std::vector<ShardCursor> cursors_;
  std::vector<ShardCursor*> empty_;
  std::vector<ShardCursor*> ready_;  // a heap, the cursor with the least name first
  const Shard* gone_ = nullptr;
};

}  // namespace strata::ceph_store
