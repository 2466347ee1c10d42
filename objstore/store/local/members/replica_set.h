// ReplicaSet: the Store that replicates its data across local drives.
//
// A commit gets its sequence and goes to the committers of all its drives under one lock, so that
// every drive applies a prefix of the changes meant for it. It succeeds when every drive of its
// placement that is in service has flushed it, and a majority has. Reads take one verified copy,
// and wait when what they saw is not yet flushed everywhere.
//
// Thread rule: open, and the destructor, outside event loops and the pool, with no task in flight.
#pragma once

#include <memory>

#include "common/base/random.h"
#include "common/runtime/async/blocking_pool.h"
#include "common/runtime/worker/worker.h"
#include "objstore/store/commit_count.h"
#include "objstore/store/inspector.h"
#include "objstore/store/local/membership.h"
#include "objstore/store/store.h"

namespace strata::store::local {

struct Core;
class DriveMonitor;
class Generations;
class Scrub;
class OrphanSweep;
class Moves;
class Resync;
class ReturnMonitor;

class ReplicaSet final : public Store {
 public:
  // Opens the drives, makes them agree, and is ready to serve. The pool and the random source
  // outlive it; random is used under a lock. Errors name the drive and say what to do.
  [[nodiscard]] static Result<std::unique_ptr<ReplicaSet>> open(ReplicaSetOptions options,
                                                                async::BlockingPool& pool,
                                                                RandomSource& random);
  ~ReplicaSet() override;

  [[nodiscard]] Sequence next_stamp() override;
  [[nodiscard]] async::Task<Result<std::optional<Row>>> get(std::string placement,
                                                            std::string key) override;
  [[nodiscard]] async::Task<Result<std::vector<Row>>> scan(ScanRequest request) override;
  [[nodiscard]] async::Task<Result<std::unique_ptr<BlobWriter>>> create_blob(
      std::string placement, std::optional<uint64_t> expected_bytes) override;
  [[nodiscard]] async::Task<Result<std::unique_ptr<async::ByteSource>>> read_blob(
      std::string placement, BlobRef blob, uint64_t offset, uint64_t length) override;
  [[nodiscard]] async::Task<Result<Sequence>> commit(Mutation mutation) override;
  [[nodiscard]] std::unique_ptr<ReadPin> pin() override;
  [[nodiscard]] StoreStatus status() const override;

  // Returns a key that is equal for placements on the same drives. A commit that only deletes rows
  // and drops blobs may use one such placement for all of them.
  [[nodiscard]] std::string group_of(const std::string& placement) const;

  // The background workers, for the caller to schedule. They live as long as the store.
  [[nodiscard]] std::vector<worker::Job> workers();
  // The store's id, which does not change when drives are added or removed.
  [[nodiscard]] std::string id() const;
  [[nodiscard]] Scrub& scrub() { return *scrub_; }
  [[nodiscard]] Inspector& inspector() { return *inspector_; }
  // Online membership changes (docs/guides/drives.md). Each call begins an operation that the
  // resync worker completes, also across a restart. One runs at a time, and the calls may block.
  // Errors say what to do. `which` is a drive's id, id prefix or path.
  //
  // An empty folder becomes one more drive; kNoSpace and the like say nothing of the others.
  [[nodiscard]] Status add_drive(DriveFolderOption folder);
  // Moves all data off the drive, then removes it. For a drive still being added, cancels that
  // move.
  [[nodiscard]] Status drain_drive(const std::string& which);
  // Replaces the drive with an empty folder, which is filled from all drives in service, including
  // the old one.
  [[nodiscard]] Status replace_drive(const std::string& which, DriveFolderOption folder);
  // Readmits an absent or failed drive. It serves after a comparison with the others, or at once
  // with one replica. For a drive being drained, cancels the drain.
  [[nodiscard]] Status return_drive(const DriveFolderOption& folder);
  // Declares an absent or failed drive permanently lost: nothing waits for it, data that only it
  // held reads as absent, and it is refused if it reappears. Its slot should then be drained or get
  // a new drive. kConflict for a drive in service, unless damage on it blocks a move: the move then
  // proceeds without the unreadable data.
  [[nodiscard]] Status accept_drive_loss(const std::string& which);
  // Fills drives and moves data. Outlived by the store; one thread at a time calls its step().
  [[nodiscard]] worker::Worker& resync();
  // Takes drives back whose folders were gone (return_monitor.h); the same rule.
  [[nodiscard]] worker::Worker& return_monitor();

  // Has the drives note which of their last changes succeeded. A start on an older copy of another
  // drive cannot undo those unnoticed then (protocol/branch.h). Any thread; it does not wait.
  void write_receipt();
  // Call it after the last commit: a copy of a drive that was made while the store served is then
  // known to be older. May block. Nothing is lost without it.
  void note_stop();
  // Leaves note_stop() to the destructor, since the store's users may still commit in theirs.
  void note_stop_at_close() noexcept { notes_stop_ = true; }
  // With relaxed durability, flushes the commits that have ended; fails if a drive fails meanwhile.
  // Not on a loop or the pool.
  [[nodiscard]] Status flush();

  // Waits until repairs and removals that were started have ended. For tests and shutdown; not on a
  // loop or the pool.
  void settle();
  // The same for the merges of the drives' tables, of which every start begins some. For tests.
  void wait_for_merges();
  // Probes the suspect drives now, as is done every few seconds anyway.
  void probe_suspects();
  [[nodiscard]] bool commits_in_flight() const noexcept { return commits_.any(); }
  // Synced batches written by all drives: commits per flush is what group commit gains.
  [[nodiscard]] uint64_t flushes() const;
  // Deleted rows that scans had to walk over since the start.
  [[nodiscard]] uint64_t deleted_passed() const;

 private:
  ReplicaSet(std::unique_ptr<drive::IndexCache> cache, std::unique_ptr<Core> core,
             Generations generations, const WorkerOptions& workers,
             std::vector<DriveFolderOption> folders);
  std::unique_ptr<drive::IndexCache> cache_;  // outlives the drives in core_
  std::unique_ptr<Core> core_;
  std::unique_ptr<io::Clock> own_clock_;  // when the options give none
  std::unique_ptr<Scrub> scrub_;
  std::unique_ptr<OrphanSweep> orphans_;
  std::unique_ptr<Inspector> inspector_;
  std::unique_ptr<Resync> resync_;
  std::unique_ptr<Moves> moves_;
  std::unique_ptr<ReturnMonitor> returns_;
  std::unique_ptr<DriveMonitor> receipts_;  // or null
  CommitCount commits_;
  bool notes_stop_ = false;
};

}  // namespace strata::store::local
