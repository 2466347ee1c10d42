// SnapshotDevice: a snapshot as a read-only disk. Chunks are fetched when they are read, verified,
// and kept for a while; chunks of zeroes are not fetched.
//
// A read whose chunk cannot be fetched ends with -EIO; the next one asks again.
//
// Thread rule: as every BlockDevice. The fetcher outlives it; the destructor waits for its fetches.
#pragma once

#include <condition_variable>
#include <list>
#include <map>
#include <memory>
#include <vector>

#include "blockdev/device/block_device.h"
#include "blockdev/volume/provision.h"
#include "blockdev/volume/snapshot/chunk_fetcher.h"
#include "blockdev/volume/snapshot/repository/manifest.h"
#include "common/base/mutex.h"
#include "common/base/unique_fd.h"

namespace strata::snapshot {

class SnapshotDevice final : public device::BlockDevice {
 public:
  // Chunks kept in memory: 16 MiB.
  static constexpr size_t kKeptChunks = 32;

  SnapshotDevice(repository::Manifest manifest, ChunkFetcher& fetcher)
      : manifest_(std::move(manifest)), fetcher_(fetcher) {}
  ~SnapshotDevice() override;

  [[nodiscard]] device::Geometry geometry() const noexcept override {
    return {.size_bytes = manifest_.size_bytes,
            .block_bytes_min = volume::alignment_for(manifest_.sector_bytes)};
  }
  [[nodiscard]] device::Capabilities capabilities() const noexcept override {
    return {.read_only = true, .trim = false, .write_zeroes = false, .block_status = true};
  }
  [[nodiscard]] Result<std::unique_ptr<device::BlockQueue>> open_queue(ring::Ring& ring) override;
  [[nodiscard]] const repository::Manifest& manifest() const noexcept { return manifest_; }

 private:
  friend class SnapshotQueue;
  struct QueueState {
    UniqueFd signal;
    // By state.next_queued.
    device::IoRequest* granted GUARDED_BY(&SnapshotDevice::mutex_) = nullptr;
  };
  void report_status(device::IoRequest& request) const;
  // True if the read is complete. Otherwise the request returns through its QueueState.
  [[nodiscard]] bool read(device::IoRequest& request, QueueState& queue_state);
  void fetched(uint64_t chunk, Result<ChunkBuffer> bytes);
  void give(device::IoRequest& request) REQUIRES(mutex_);
  void fill(device::IoRequest& request, uint64_t chunk, Bytes bytes) const;
  void keep(uint64_t chunk, ChunkBuffer bytes) REQUIRES(mutex_);
  [[nodiscard]] const ChunkBuffer* kept(uint64_t chunk) REQUIRES(mutex_);

  const repository::Manifest manifest_;
  ChunkFetcher& fetcher_;
  Mutex mutex_;
  std::condition_variable idle_;
  std::list<std::pair<uint64_t, ChunkBuffer>> kept_ GUARDED_BY(mutex_);  // last used first
  std::map<uint64_t, std::vector<device::IoRequest*>> waiting_ GUARDED_BY(mutex_);  // by chunk
};

}  // namespace strata::snapshot
