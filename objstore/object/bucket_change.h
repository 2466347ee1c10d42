// BucketChange: keeps peers out of a bucket while this server changes or deletes it.
//
// A marker row flags the bucket as changing. Peers are notified, finish their operations in the
// bucket and drop it from their caches. Their next lookup finds the marker and waits until the
// change's commit deletes it. A dead server's marker is removed by the next holder of the lease.
// All of this is a no-op in a store without peers.
#pragma once

#include <memory>
#include <string>

#include "common/base/backoff.h"
#include "common/base/deadline.h"
#include "common/base/result.h"
#include "common/runtime/async/task.h"
#include "objstore/store/store.h"

namespace strata::object {

// Broadcast topic for bucket changes. The payload is the bucket's name.
inline constexpr std::string_view kBucketTopic = "bucket";

// Thread rule: any event loop, by one task at a time.
class BucketChange {
 public:
  // kBusy if another process changes buckets for too long. The caller holds no per-bucket lock.
  [[nodiscard]] static async::Task<Result<BucketChange>> begin(store::Store& store,
                                                               std::string bucket);
  // For creating a bucket. Takes only the lease, since no peer can be using the bucket yet.
  [[nodiscard]] static async::Task<Result<BucketChange>> begin_new(store::Store& store);

  // Adds the marker's deletion to the mutation that makes the change.
  void end_with(store::Mutation& mutation) const;
  // Removes the marker so that peers can continue. Do not call after a successful commit.
  [[nodiscard]] async::Task<void> cancel();

 private:
  explicit BucketChange(store::Store& store) : store_(&store) {}
  store::Store* store_;
  std::unique_ptr<store::Lease> lease_;  // null in a store without peers
  std::string bucket_;
  store::Row mark_;
};

// Waits for a peer to finish changing a bucket.
class ChangeWait {
 public:
  ChangeWait(store::Store& store, std::string bucket);
  // Sleeps briefly. kBusy once the total wait has timed out.
  [[nodiscard]] async::Task<Status> next();

 private:
  store::Store& store_;
  std::string bucket_;
  Deadline end_;
  Deadline next_peer_check_;  // when to check that the peer is still alive
  Backoff pauses_;
};

// kReasonBucketChanging if another process changes the bucket now.
inline constexpr std::string_view kReasonBucketChanging = "bucket_changing";
[[nodiscard]] async::Task<Status> check_no_change(store::Store& store, std::string bucket);

}  // namespace strata::object
