// Reclaimer: the garbage collector. Removes dropped blobs once no server can be reading them, and
// the orphans of dead servers.
//
// One server at a time does it. It goes through the shards, some dropped bodies at a time. For
// these it asks all servers to mark a moment, and removes those that no read from before its moment
// needs (read_tracker.h). The others are left for the next pass.
#pragma once

#include <atomic>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "common/runtime/worker/worker.h"
#include "objstore/store/ceph/core.h"

namespace strata::ceph_store {

class Reclaimer final : public worker::Worker {
 public:
  explicit Reclaimer(Core& core);
  [[nodiscard]] std::string_view name() const noexcept override { return "reclaim"; }
  [[nodiscard]] std::string_view purpose() const noexcept override {
    return "remove the data of deleted objects from the Ceph cluster, and what servers that died "
           "left "
           "behind";
  }
  [[nodiscard]] Result<worker::Step> step() override;
  void begin() override { woken_ = true; }
  [[nodiscard]] worker::Progress progress() const override;

 private:
  struct Dropped {
    uint64_t placement = 0;
    store::BlobId blob;
    uint64_t size_bytes = 0;  // 0: beside its row
  };
  [[nodiscard]] async::Task<Status> work();
  [[nodiscard]] async::Task<Status> find_dropped();
  // Removes the blobs still being read from dropped_. False if it is unknown which those are.
  [[nodiscard]] async::Task<Result<bool>> exclude_pinned();
  [[nodiscard]] async::Task<Status> remove_dropped();
  [[nodiscard]] async::Task<Status> remove_one(const Dropped& dropped);
  [[nodiscard]] async::Task<Status> find_dead();
  [[nodiscard]] async::Task<Status> clean_after(uint64_t peer, Registration left);

  Core& core_;
  std::unique_ptr<store::Lease> lease_;
  std::vector<Dropped> dropped_;
  // Where the pass resumes: in the shard of this hash, after this name. nullopt: start a new pass.
  std::optional<uint64_t> next_hash_;
  std::string after_;
  std::map<uint64_t, std::string> moments_;
  SteadyTime looked_for_dead_{};
  worker::Step next_;
  std::atomic<bool> woken_{false};
  std::atomic<uint64_t> removed_{0};
  std::atomic<bool> elsewhere_{false};
  std::atomic<int64_t> finished_ms_{0};
};

}  // namespace strata::ceph_store
