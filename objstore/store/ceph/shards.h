// Shards: the shard map, which assigns each placement to the RADOS object that holds its rows.
//
// A shard has the placements whose hashes lie in one range. The list of shards is an object of its
// own; a copy of it is out of date only when a shard that it names is gone.
//
//   "strata shards " (1 | 2) NL "edition " N NL (line NL)*
//   line := "shard " id " " first-hash [" " lower-half-id " " upper-half-id]
//
// Thread rule: any thread; tasks on any event loop.
#pragma once

#include <atomic>
#include <memory>
#include <string>
#include <vector>

#include "common/base/deadline.h"
#include "common/base/mutex.h"
#include "common/base/result.h"
#include "common/net/ceph/cluster.h"
#include "common/runtime/async/task.h"

namespace strata::ceph_store {

inline constexpr size_t kShardsAtFirst = 16;
inline constexpr size_t kShardsMax = 65536;

// The attribute with a shard's state: "open", or a state prefix and the ids of the two new shards.
// Each split uses new ids, so an abandoned split that resumes finds a different state and changes
// nothing.
inline constexpr const char* kStateAttribute = "state";
inline constexpr std::string_view kOpen = "open";
inline constexpr std::string_view kSplitting = "dividing ";  // commits also log what they change
inline constexpr std::string_view kClosed = "closed ";       // for the moment before it is removed

struct Shard {
  uint64_t id = 0;
  uint64_t first = 0;  // hash
  uint64_t lower = 0;  // the shards that have its entries once it is gone; 0: it is not split
  uint64_t upper = 0;
  std::string state = std::string(kOpen);  // as it was when it was last looked at
  // Entries that this process has written to it since it was last counted.
  std::shared_ptr<std::atomic<uint64_t>> written = std::make_shared<std::atomic<uint64_t>>(0);

  [[nodiscard]] std::string object() const;
};
[[nodiscard]] std::string shard_object(uint64_t id);

// The list at one moment. Never changed once it is published.
struct ShardList {
  uint64_t edition = 0;
  bool with_data_pool = false;  // version 2, which servers that know no data pools refuse
  std::vector<Shard> shards;    // by first hash; the first begins at 0
  [[nodiscard]] const Shard& of(uint64_t hash) const noexcept;
};
// The exclusive end of the shard's hash range; 0 for the last shard.
[[nodiscard]] uint64_t end_of(const ShardList& list, const Shard& shard) noexcept;
// Where its upper half begins.
[[nodiscard]] uint64_t middle_of(const ShardList& list, const Shard& shard) noexcept;
// The list with the shard replaced by its halves.
[[nodiscard]] ShardList with_halves(const ShardList& list, uint64_t id);
[[nodiscard]] std::string render_shards(const ShardList& list);
[[nodiscard]] Result<ShardList> parse_shards(std::string_view text);

class Shards {
 public:
  explicit Shards(const ceph::Pool& pool) : pool_(pool) {}

  // Reads the list, or makes the first one.
  [[nodiscard]] async::Task<Status> open();
  [[nodiscard]] std::shared_ptr<const ShardList> list() const {
    const MutexLock lock(mutex_);
    return now_;
  }
  // Call when a shard of the list `then` is missing or in an unexpected state. Reloads the list,
  // waits briefly for a split in progress, and ends a dead server's split. False if nothing
  // changed.
  [[nodiscard]] async::Task<Result<bool>> refresh(std::shared_ptr<const ShardList> then,
                                                  const Shard& shard);
  // Replaces the stored list if it is still the previous edition; kConflict otherwise.
  [[nodiscard]] async::Task<Status> publish(ShardList next);

 private:
  [[nodiscard]] async::Task<Result<ShardList>> read() const;
  [[nodiscard]] async::Task<Status> wait_for_split(ShardList list, uint64_t id, std::string state);
  void show(ShardList list);
  const ceph::Pool& pool_;
  mutable Mutex mutex_;
  std::shared_ptr<const ShardList> now_ GUARDED_BY(mutex_);
  // The last shard that was found closed, and since when.
  std::string closed_ GUARDED_BY(mutex_);
  SteadyTime closed_since_ GUARDED_BY(mutex_){};
};

}  // namespace strata::ceph_store
