// ShardSplitter: the background worker that splits an oversized index shard in two, online.
//
// The shard list records the split and the two new shards. Entries are copied while commits log the
// names that they change, and those are copied again. When few are left, the shard is closed for
// the last round, removed, and replaced in the list. An interrupted split starts over, or is
// finished by the server that finds the shard gone.
#pragma once

#include <atomic>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "common/runtime/worker/worker.h"
#include "objstore/store/ceph/core.h"

namespace strata::ceph_store {

class ShardSplitter final : public worker::Worker {
 public:
  ShardSplitter(Core& core, uint64_t entries_max);
  [[nodiscard]] std::string_view name() const noexcept override { return "shards"; }
  [[nodiscard]] std::string_view purpose() const noexcept override {
    return "divide parts of the index in the Ceph cluster before they grow too large";
  }
  [[nodiscard]] Result<worker::Step> step() override;
  void begin() override { next_counted_ = 0; }
  [[nodiscard]] worker::Progress progress() const override;

 private:
  struct Split {
    Shard shard;
    uint64_t middle = 0;    // the first hash of the upper half
    std::string splitting;  // the state of the shard while its entries are copied
    std::string closed;     // and at the end
    std::string abandoned;  // that of a split which was interrupted
  };
  [[nodiscard]] async::Task<Status> work();
  [[nodiscard]] bool due(const Shard& shard) const;
  [[nodiscard]] async::Task<Result<uint64_t>> count(const Shard& shard);
  [[nodiscard]] async::Task<Status> split_shard(uint64_t id);
  // Names new halves, in the shard and in the list. Absent: there is nothing to split any more.
  [[nodiscard]] async::Task<Result<std::optional<Split>>> announce(uint64_t id);
  [[nodiscard]] async::Task<Status> copy(const Split& split);
  [[nodiscard]] async::Task<Status> copy_all(const Split& split);
  // Copies the entries that commits have logged since the last round. Returns the number of
  // commits.
  [[nodiscard]] async::Task<Result<size_t>> copy_changes(const Split& split, std::string state);
  [[nodiscard]] async::Task<Status> copy_named(const Split& split, std::vector<std::string> names);

  Core& core_;
  uint64_t entries_max_;
  // Every shard is counted once, a step each, and then again after many new entries.
  std::atomic<uint64_t> next_counted_{0};  // the first hash of the shard; kAllCounted: none is left
  bool more_ = false;
  uint64_t last_half_ = 0;
  std::atomic<uint64_t> splits_{0};
  std::atomic<uint64_t> shards_{0};
};

}  // namespace strata::ceph_store
