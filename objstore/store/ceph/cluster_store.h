// ClusterStore: the Store implementation on a Ceph pool, which several servers can share.
//
// See README.md for how it works, and objstore/store/store.h for what it promises.
//
// Thread rule: open, and the destructor, outside event loops and the pool, with no task in
// progress.
#pragma once

#include <atomic>
#include <memory>
#include <string>
#include <vector>

#include "common/base/memory_account.h"
#include "common/runtime/async/blocking_pool.h"
#include "common/runtime/io/clock.h"
#include "common/runtime/worker/worker.h"
#include "objstore/store/absence_hint.h"
#include "objstore/store/commit_count.h"
#include "objstore/store/peer_queries.h"
#include "objstore/store/store.h"

namespace strata::ceph_store {

struct Core;
class Reclaimer;
class ShardSplitter;
class StatusMonitor;

struct ClusterStoreOptions {
  std::string pool;
  // The pool for new large blobs, on all servers. Empty: use the recorded data pool, if any.
  std::string data_pool{};
  std::string volume_pool{};        // is shown in the status too; or empty
  MemoryAccount* memory = nullptr;  // for what requests hold; null: without a limit
  // The placement prefix of the server's own records. A full pool takes their small bodies:
  // deleting a volume, for one, may have to change a record first. Empty: there are none.
  std::string own_placements{};
  // The placement of one such record that a full pool takes whatever its size.
  std::string forced_placement{};
  // A shard with more entries than this is split; sooner where Ceph is set to warn sooner.
  uint64_t shard_entries_max = 60'000;
};

class ClusterStore final : public store::Store, public store::AbsenceHint {
 public:
  // Joins the servers of the pool, or is the first. Connects as ceph::Cluster does. The blocking
  // pool and the clock outlive it.
  [[nodiscard]] static Result<std::unique_ptr<ClusterStore>> open(ClusterStoreOptions options,
                                                                  async::BlockingPool& blocking,
                                                                  const io::Clock& clock);
  ~ClusterStore() override;

  [[nodiscard]] store::Coordinator* coordinator() noexcept override;
  [[nodiscard]] store::Sequence next_stamp() override;
  [[nodiscard]] async::Task<Result<std::optional<store::Row>>> get(std::string placement,
                                                                   std::string key) override;
  [[nodiscard]] async::Task<Result<std::vector<store::Row>>> scan(
      store::ScanRequest request) override;
  [[nodiscard]] async::Task<Result<std::unique_ptr<store::BlobWriter>>> create_blob(
      std::string placement, std::optional<uint64_t> expected_bytes) override;
  [[nodiscard]] async::Task<Result<std::unique_ptr<async::ByteSource>>> read_blob(
      std::string placement, store::BlobRef blob, uint64_t offset, uint64_t length) override;
  [[nodiscard]] async::Task<Result<store::Sequence>> commit(store::Mutation mutation) override;
  [[nodiscard]] std::unique_ptr<store::ReadPin> pin() override;
  [[nodiscard]] store::StoreStatus status() const override;

  [[nodiscard]] bool probably_new() noexcept override;
  void learn(bool was_new) noexcept override;

  [[nodiscard]] store::PeerQueries& peer_queries() noexcept { return *peer_queries_; }
  // Call before checking a request against cached state: see CephCoordinator::admit.
  [[nodiscard]] async::Task<Status> admit();
  [[nodiscard]] bool commits_in_flight() const noexcept { return commits_.any(); }
  // The background jobs, for the caller to schedule. They live as long as this.
  [[nodiscard]] std::vector<worker::Job> workers();

 private:
  ClusterStore(ClusterStoreOptions options, std::unique_ptr<Core> core);
  const ClusterStoreOptions options_;
  std::unique_ptr<Core> core_;
  std::unique_ptr<store::PeerQueries> peer_queries_;
  std::atomic<int> new_keys_{0};  // rises with rows that were new, falls with others
  std::atomic<uint32_t> asked_{0};
  std::unique_ptr<StatusMonitor> status_;
  std::unique_ptr<Reclaimer> reclaimer_;
  std::unique_ptr<ShardSplitter> splitter_;
  store::CommitCount commits_;
};

}  // namespace strata::ceph_store
