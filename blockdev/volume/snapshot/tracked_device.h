// TrackedDevice: the layer over a volume's image that does changed-block tracking,
// copy-before-write and lazy restore.
//
// Each chunk is either open for writing or closed. A write to an open chunk costs two atomic
// operations on a per-queue counter and one bit test. A write to a closed chunk is held until the
// volume's slow-path thread (slow_path.h) opens the chunk:
//
//   absent      not yet fetched from the origin snapshot: fetch it, write it to the image, flush,
//               and durably record that it is present
//   unmarked    durably mark it as changed, before it changes
//   preserved   a snapshot in progress needs its data: keep a copy
//
// A small write to an already marked chunk that a snapshot needs bypasses that thread: its queue
// reads and keeps the affected blocks (copy_set.h), then writes. The chunk stays closed until it is
// copied.
//
// A volume that never had a snapshot has all chunks open, and no slow-path thread.
//
// At the instant (the snapshot's point in time) new writes are paused, writes in flight drain, all
// chunks are closed, and writes resume. So the snapshot has every write acknowledged before the
// instant, and none submitted after it. The snapshot writes nothing to disk during the pause.
//
// Invariants
//   1. A writer increments its queue's count before it reads writes_paused_; the slow-path thread
//      sets that flag before it reads the counts (both sequentially consistent). So at least one
//      sees the other.
//   2. A chunk is opened by the slow-path thread, or by a write that is counted as in flight. It is
//      closed only while no write is in flight.
//   3. A chunk counts as marked from when the mark is durable until the next instant. A marked
//      chunk is present in the image.
//   4. A held request has posted exactly one demand, and returns through its QueueState.
//
// Thread rule: as every BlockDevice. Snapshot and hydration methods block, so they must not run on
// a queue's thread.
#pragma once

#include <atomic>
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "blockdev/device/block_device.h"
#include "blockdev/volume/snapshot/bitmap.h"
#include "blockdev/volume/snapshot/chunk_fetcher.h"
#include "blockdev/volume/snapshot/pacer.h"
#include "blockdev/volume/snapshot/reencryptor.h"
#include "blockdev/volume/snapshot/volume_state.h"
#include "common/base/memory_account.h"
#include "common/base/mutex.h"
#include "common/base/unique_fd.h"

namespace strata::snapshot {

class SlowPath;

// The state that one queue shares with the slow path.
struct alignas(64) QueueState {
  std::atomic<uint32_t> writing{0};      // writes in flight in the image
  std::atomic<uint64_t> passed{0};       // requests so far; only the owner adds
  std::atomic<uint64_t> held{0};         // writes that found their chunk closed; as passed
  UniqueFd signal;                       // readable when `granted` may hold requests
  device::IoRequest* granted = nullptr;  // by state.next_queued; under SlowPath::mutex_
};

class TrackedDevice final : public device::BlockDevice {
 public:
  struct Parts {
    std::unique_ptr<device::BlockDevice> image;
    std::unique_ptr<VolumeState> state;
    ChunkFetcher* fetcher = nullptr;  // outlives the device; needed while the state has an origin
    // Applied to fetched chunks before they go to the image; null: they are written unchanged.
    std::unique_ptr<Reencryptor> reencryptor = {};
    std::string name;                 // for the log
    std::string preserved_path;       // a scratch file for preserved chunks; none there now
    io::FileSystem* files = nullptr;  // outlives the device
    std::function<void()> on_close;   // called first by the destructor; may be empty
    MemoryAccount* memory =
        nullptr;  // for what snapshots keep; outlives the device; null: no limit
  };
  [[nodiscard]] static Result<std::unique_ptr<TrackedDevice>> open(Parts parts);
  ~TrackedDevice() override;

  [[nodiscard]] device::Geometry geometry() const noexcept override { return image_->geometry(); }
  [[nodiscard]] device::Capabilities capabilities() const noexcept override {
    return image_->capabilities();
  }
  [[nodiscard]] Result<std::unique_ptr<device::BlockQueue>> open_queue(ring::Ring& ring) override;

  // The snapshot and hydration operations; see slow_path.h.
  [[nodiscard]] SlowPath& slow_path() noexcept { return *slow_path_; }
  // The underlying image, bypassing this layer, for copying.
  [[nodiscard]] device::BlockDevice& image() noexcept { return *image_; }
  // Samples client activity, for background work that yields to it.
  [[nodiscard]] ClientActivity use();
  // Whether some chunks have not been fetched yet.
  [[nodiscard]] bool hydrating() const noexcept {
    return hydrating_.load(std::memory_order_acquire);
  }

 private:
  friend class TrackedQueue;
  friend class SlowPath;
  explicit TrackedDevice(std::unique_ptr<device::BlockDevice> image);

  enum class WritePath : uint8_t { kOpen, kMarked, kSlowPath };
  // A writer calls this after incrementing its queue's count and before starting.
  [[nodiscard]] WritePath write_path(ChunkRange range) const noexcept {
    if (writes_paused_.load(std::memory_order_seq_cst)) return WritePath::kSlowPath;
    if (all_open_.load(std::memory_order_acquire) || open_->all(range)) return WritePath::kOpen;
    return marked_->all(range) ? WritePath::kMarked : WritePath::kSlowPath;
  }
  [[nodiscard]] bool may_read(ChunkRange range) const noexcept {
    return !hydrating() || present_->all(range);
  }

  const std::unique_ptr<device::BlockDevice> image_;
  std::atomic<bool> writes_paused_{false};
  std::atomic<bool> all_open_{true};
  std::atomic<bool> hydrating_{false};
  std::unique_ptr<Bitmap> open_;
  std::unique_ptr<Bitmap> marked_;   // since the last instant
  std::unique_ptr<Bitmap> present_;  // in the image, for reading; used while hydrating
  Mutex queue_states_mutex_;
  std::vector<QueueState*> queue_states_ GUARDED_BY(queue_states_mutex_);
  std::unique_ptr<SlowPath> slow_path_;
  std::function<void()> on_close_;
};

// The chunks that bytes [offset, offset + length) touch.
[[nodiscard]] inline ChunkRange chunks_touched(uint64_t offset, uint64_t length) noexcept {
  if (length == 0) return {};
  return {offset / repository::kChunkBytes, (offset + length - 1) / repository::kChunkBytes + 1};
}

}  // namespace strata::snapshot
