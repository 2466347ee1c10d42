// RbdDisk: an RBD image as a volume's block device, through librbd's asynchronous calls.
//
// librbd's cache is off (settings.h). So a write is acknowledged when it is on all its drives, gets
// its own error otherwise, and leaves nothing to flush. Once the data pool has been deleted, every
// request fails.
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
  void end_writing() noexcept override { lock_->leave(); }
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
  // Null: their pool was gone when the disk was opened.
  [[nodiscard]] DataObjects* data_objects() noexcept { return data_objects_.get(); }
  // Whether the data pool has been deleted. Ask after librbd has answered, since its result does
  // not say so: Ceph 16 gives -EPERM, which to a client means that another server writes.
  [[nodiscard]] bool data_is_gone() const noexcept {
    return data_objects_ == nullptr || data_objects_->pool_is_gone();
  }
  // 0: striped, or a snapshot.
  [[nodiscard]] uint64_t object_bytes() const noexcept { return object_bytes_; }
  void record_failed_flush() noexcept { flush_failed_.store(true); }
  [[nodiscard]] bool flush_failed() const noexcept override { return flush_failed_.load(); }

 private:
  RbdDisk(std::unique_ptr<Image> image, uint64_t size_bytes)
      : image_(std::move(image)),
        size_(size_bytes),
        data_objects_(DataObjects::open(*image_)),
        extents_(*this),
        deferred_writes_(*this) {}

  const std::unique_ptr<Image> image_;
  uint64_t object_bytes_ = 0;
  std::atomic<uint64_t> size_;
  std::atomic<bool> flush_failed_{false};
  std::unique_ptr<WriterLock> lock_;  // null: a snapshot
  const std::unique_ptr<DataObjects> data_objects_;
  ExtentScanner extents_;
  DeferredWrites deferred_writes_;
};

}  // namespace strata::rbd
