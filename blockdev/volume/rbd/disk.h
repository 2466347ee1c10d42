// RbdDisk: an RBD image as a volume's block device, through librbd's asynchronous calls.
//
// With its cache (on unless ceph.conf or the image disables it) librbd acknowledges a write while
// it is still in flight. So a flush waits for earlier writes, and a FUA write is a write plus a
// flush. Without the cache an acknowledged write is on all its drives, and there is nothing to
// flush. A write that a full pool might refuse is never acknowledged early (object_lengths.h).
//
// Trim and write-zeroes free the objects that they cover, and zero the parts of others. Block
// status comes from the object map, with a granularity of 4 MiB.
//
// Thread rule: as every BlockDevice. The destructor waits for the cluster.
#pragma once

#include <atomic>
#include <memory>

#include "blockdev/volume/cluster_volumes.h"
#include "blockdev/volume/rbd/data_objects.h"
#include "blockdev/volume/rbd/deferred_writes.h"
#include "blockdev/volume/rbd/extent_scanner.h"
#include "blockdev/volume/rbd/image.h"
#include "blockdev/volume/rbd/object_lengths.h"
#include "blockdev/volume/rbd/unconfirmed_writes.h"
#include "blockdev/volume/rbd/writer_lock.h"

namespace strata::rbd {

class RbdDisk final : public volume::ClusterDisk {
 public:
  // Opens a volume; `records` and `peers` are for its lock. kCorrupt if the image is too small.
  [[nodiscard]] static Result<std::unique_ptr<volume::ClusterDisk>> open(
      std::unique_ptr<Image> image, std::shared_ptr<Records> records,
      const volume::Metadata& volume, Peers peers);
  // Opens a snapshot, read-only.
  [[nodiscard]] static Result<std::unique_ptr<device::BlockDevice>> open_snapshot(
      std::unique_ptr<Image> image);

  [[nodiscard]] device::Geometry geometry() const noexcept override {
    return {.size_bytes = size_.load(std::memory_order_relaxed)};
  }
  [[nodiscard]] device::Capabilities capabilities() const noexcept override;
  [[nodiscard]] Result<std::unique_ptr<device::BlockQueue>> open_queue(ring::Ring& ring) override;

  [[nodiscard]] Status begin_writing() override { return lock_->enter(); }
  [[nodiscard]] Status begin_writing_lazily() override { return lock_->enter_or_defer(); }
  void end_writing() noexcept override {
    lengths_.forget();
    lock_->leave();
  }
  void set_size(uint64_t size_bytes) noexcept override;
  [[nodiscard]] bool lost() const noexcept override { return image_->connection().lost(); }

  [[nodiscard]] Image& image() noexcept { return *image_; }
  [[nodiscard]] ExtentScanner& extents() noexcept { return extents_; }
  // Null: a snapshot.
  [[nodiscard]] WriterLock* lock() noexcept { return lock_.get(); }
  [[nodiscard]] bool lock_deferred() const noexcept {
    return lock_ != nullptr && lock_->deferred();
  }
  [[nodiscard]] DeferredWrites& deferred_writes() noexcept { return deferred_writes_; }
  [[nodiscard]] ObjectLengths& lengths() noexcept { return lengths_; }
  // Null: a snapshot, or lengths cannot be asked for.
  [[nodiscard]] DataObjects* data_objects() noexcept { return data_objects_.get(); }
  [[nodiscard]] bool has_cache() const noexcept { return has_cache_; }
  // 0: striped, or a snapshot.
  [[nodiscard]] uint64_t object_bytes() const noexcept { return object_bytes_; }
  // Whether a write that lengths() covers may be acknowledged from the cache.
  [[nodiscard]] bool caches_writes() const noexcept {
    return has_cache_ && object_bytes_ == kObjectBytes;
  }
  [[nodiscard]] UnconfirmedWrites& unconfirmed() noexcept { return unconfirmed_; }
  // librbd reports a cached write that failed to one flush at most. After that every change and
  // flush fails with -EIO until the disk is opened again.
  void record_failed_flush() noexcept { flush_failed_.store(true); }
  [[nodiscard]] bool flush_failed() const noexcept override { return flush_failed_.load(); }

 private:
  RbdDisk(std::unique_ptr<Image> image, uint64_t size_bytes, bool has_cache)
      : image_(std::move(image)),
        has_cache_(has_cache),
        size_(size_bytes),
        lengths_(has_cache ? size_bytes : 0),
        extents_(*this),
        deferred_writes_(*this) {}

  const std::unique_ptr<Image> image_;
  const bool has_cache_;
  uint64_t object_bytes_ = 0;
  std::atomic<uint64_t> size_;
  std::atomic<bool> flush_failed_{false};
  std::unique_ptr<WriterLock> lock_;  // null: a snapshot
  std::unique_ptr<DataObjects> data_objects_;
  ObjectLengths lengths_;
  UnconfirmedWrites unconfirmed_;
  ExtentScanner extents_;
  DeferredWrites deferred_writes_;
};

}  // namespace strata::rbd
