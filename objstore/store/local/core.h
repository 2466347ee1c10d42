// Core: the state shared by the parts of a ReplicaSet: drives, membership view, commit order and
// buffers. The ReplicaSet owns it and outlives every part.
//
// Thread rule: const after construction, apart from members that have a rule of their own.
#pragma once

#include <array>
#include <atomic>
#include <bitset>
#include <memory>
#include <optional>
#include <set>
#include <vector>

#include "common/base/memory_account.h"
#include "common/base/mutex.h"
#include "common/base/random.h"
#include "common/runtime/async/blocking_pool.h"
#include "common/runtime/async/loop_thread.h"
#include "common/runtime/async/page_pipe.h"
#include "objstore/store/background.h"
#include "objstore/store/local/drive_monitor.h"
#include "objstore/store/local/live_writers.h"
#include "objstore/store/local/membership.h"
#include "objstore/store/local/order.h"
#include "objstore/store/local/pins.h"
#include "objstore/store/local/placement.h"
#include "objstore/store/local/receipt_book.h"
#include "objstore/store/local/recovery.h"
#include "objstore/store/local/run_buffers.h"
#include "objstore/store/local/suspects.h"
#include "objstore/store/local/view.h"
#include "objstore/store/store.h"

namespace strata::store::local {

// Limit on concurrent repairs. A bad copy beyond it is repaired when it is next found.
inline constexpr size_t kHealsMax = 64;
// Drives opened in the life of a store, each return and replacement counted.
inline constexpr size_t kInstancesMax = kSuspectInstancesMax;

// One opening of a drive's folder, or a placeholder for a missing member. It is immutable once a
// view names it and lives as long as the store, so its number is always safe to use. Calls fail
// with kIo or kClosed once the drive is gone.
struct DriveInstance {
  std::string path;
  std::string state;                    // why there is no drive
  std::unique_ptr<drive::Drive> drive;  // or null
  Away away = Away::kFailed;            // if there is no drive
  [[nodiscard]] bool in_service() const noexcept { return drive && drive->in_service(); }
  // Whether the drive has not failed and rejoins automatically: its folder is or was missing, or it
  // had a transient error.
  [[nodiscard]] bool waits() const noexcept {
    return drive ? drive->health().waits() : away != Away::kFailed;
  }
};

struct Core {
  struct Deps {
    async::BlockingPool& pool;
    RandomSource& random;
    std::unique_ptr<async::LoopThread> drive_thread;
    Duration drive_timeout;
    std::function<void(const std::string&)> drive_left;  // or null
    const io::Clock* clock;                              // or null: the system's
    Duration read_wait_max;
    drive::Durability durability;
    std::shared_ptr<io::SpaceLedger> ledger;
    uint64_t reserve_file_bytes_max;
    uint64_t small_blob_bytes_max;
    MemoryAccount* memory;  // or null
  };
  Core(Members opened, const Recovered& recovered, Deps deps);
  // Stops the committers first, because their pending work refers to the other members.
  ~Core();
  Core(const Core&) = delete;
  Core& operator=(const Core&) = delete;

  // The loop on which blob files and small commits are written; it is always running.
  [[nodiscard]] async::EventLoop& drive_loop() const { return drive_thread->loop(); }

  // Any thread. An instance has a drive if its number comes from in_service(), or from an
  // assignment that was ever in service.
  [[nodiscard]] const DriveInstance& instance(size_t number) const { return *instances_[number]; }
  [[nodiscard]] drive::Drive& drive(size_t number) const { return *instances_[number]->drive; }
  // The end of drive_timeout. It begins only when a write has been seen to be late, since the whole
  // process may have been paused until then.
  [[nodiscard]] Duration last_chance() const noexcept { return drive_timeout / 8; }
  // The number of the next instance. Only one thread at a time may add instances.
  [[nodiscard]] size_t next_instance() const { return instance_count_.load(); }
  [[nodiscard]] bool can_add_instance() const { return next_instance() < kInstancesMax; }
  void add_instance(DriveInstance instance);
  [[nodiscard]] size_t instances() const { return instance_count_.load(); }

  // The current view. Old views stay valid as long as the store.
  [[nodiscard]] const View& view() const { return *view_.load(std::memory_order_acquire); }
  // Installs a new view. Requires the order's lock (Order::locked, or `ready` in Order::begin).
  void set_view(std::unique_ptr<const View> view);

  // The placement's readable drives: the preferred one first, suspects last.
  [[nodiscard]] std::vector<size_t> in_service(uint64_t hash) const;
  // All readable drives, in ascending order.
  [[nodiscard]] std::vector<size_t> serving() const;
  // Whether data may be distributed differently from the current member list.
  [[nodiscard]] bool is_moving() const { return view().next.has_value() || view().strays; }
  // The placement's drives that receive changes: the readable ones and those being filled.
  [[nodiscard]] std::vector<size_t> writers(uint64_t hash) const;
  // Whether callers should fall back to small buffers.
  [[nodiscard]] bool memory_is_tight() const { return memory != nullptr && memory->is_tight(); }
  [[nodiscard]] size_t quorum() const { return view().current.placement.quorum(); }
  [[nodiscard]] bool all_in_service(const View& view) const;
  [[nodiscard]] drive::RecordSeed seed() const { return record_seed; }
  // Random bits.
  [[nodiscard]] drive::Id128 new_id();
  // A stamp followed by random bits. Ids increase, so the index appends small blobs in key order,
  // with no search and no merging.
  [[nodiscard]] drive::Id128 new_blob_id();
  // Whether a blob of that size fits on all of these drives: those on one filesystem share it.
  [[nodiscard]] Status check_fits(const std::vector<size_t>& instances, uint64_t bytes) const;
  // Probes the suspect drives in the background.
  void probe_suspects();
  // "too few drives are in service for this: ...", with kReasonTooFewDrives.
  [[nodiscard]] Error too_few_drives(uint64_t hash) const;
  // The same error for an operation that spans all placements. `what` begins the message.
  [[nodiscard]] Error too_few_drives_for_all(std::string_view what) const;

  const drive::Id128 cluster;
  const size_t replicas;
  const drive::Durability durability;
  const std::shared_ptr<io::SpaceLedger> ledger;
  const uint64_t reserve_file_bytes_max;
  const uint64_t small_blob_bytes_max;
  const drive::RecordSeed record_seed;
  const std::vector<LeftOut> left_out;
  async::BlockingPool& pool;
  MemoryAccount* const memory;  // for what requests hold; null: without a limit
  RunBuffers buffers;
  async::PagePipePool pipes;
  const std::unique_ptr<async::LoopThread> drive_thread;
  const Duration drive_timeout;
  const std::function<void(const std::string&)> drive_left;  // or null
  Order order;
  ReceiptBook receipts;
  Suspects suspects;
  std::atomic<uint64_t> corrupt_found{0};
  std::atomic<uint64_t> corrupt_healed{0};

  Mutex random_mutex;
  RandomSource& random GUARDED_BY(random_mutex);

  Mutex heal_mutex;
  std::set<std::string> healing GUARDED_BY(heal_mutex);  // drive and name of what is being repaired

  // An upload was refused for lack of space, and its files are not removed yet.
  std::atomic<bool> upload_yields{false};
  LiveWriters live_writers;
  Background background;
  PinTracker pins;

 private:
  // Drives on one filesystem share a disk, so nothing is won by reading from all of them. Read from
  // the same one always, and memory has to hold one index instead of one for each drive.
  void prefer_one_of_a_filesystem(std::vector<size_t>& instances) const;
  // Frees dropped blobs that are no longer pinned. Any thread; does not block.
  void free_dropped(std::vector<DroppedBlobs> free);
  std::array<std::unique_ptr<DriveInstance>, kInstancesMax> instances_;
  std::atomic<size_t> instance_count_{0};
  std::vector<std::unique_ptr<const View>> views_;  // guarded by the order's lock
  std::atomic<const View*> view_{nullptr};
  // Takes unresponsive drives out of service, and fails the operations that wait for them.
  void poll_drives();
  void probe(size_t instance);
  // Why the member is not readable; empty if it is.
  [[nodiscard]] std::string why_not(const Assignment& assignment) const;
  // Adds why_not() to the message, and variant::kDriveWaits if it applies.
  [[nodiscard]] Error with_why_not(Error error, const Assignment& assignment) const;
  std::bitset<kInstancesMax> late_;  // as the last poll_drives() saw them; on the drives' loop only
  std::optional<DriveMonitor> monitor_;
};

}  // namespace strata::store::local
