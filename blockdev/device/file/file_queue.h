// FileQueue: the per-ring queue of a FileDevice. Each request runs as a small state machine.
//
// A request is a sequence of steps over [offset, offset + length). After each completion,
// `progress` alone determines the next step:
//
//   read    aligned -> read into the client's buffer;     other -> read blocks, copy out
//   write   aligned -> write from the client's buffer;    part of a block -> read it, change it,
//           write it;    whole blocks in an unaligned buffer -> copy, write
//   zero    part of a block -> as for write;   less than the filesystem's block -> write zeroes;
//           the rest -> deallocate, or write zeroes if the filesystem cannot;   then sync, if FUA
//           (after a write too: in the page cache, and where the filesystem may ignore RWF_DSYNC).
//           A fast zero deallocates first, so that a refusal has changed nothing
//   flush   join a group that shares a sync (SharedSyncs); so does the sync of FUA
//   cache   read blocks and drop them
//   status  ask the device's ExtentScanner
//
// A registered buffer can take only the aligned path.
//
// A short or interrupted step resumes where it stopped.
#pragma once

#include <array>
#include <cstdint>
#include <memory>

#include "blockdev/device/file/file_device.h"
#include "common/base/mutex.h"

namespace strata::device {

class FileQueue final : public BlockQueue {
 public:
  FileQueue(FileDevice& device, ring::Ring& ring);
  ~FileQueue() override;
  FileQueue(const FileQueue&) = delete;
  FileQueue& operator=(const FileQueue&) = delete;

  [[nodiscard]] Status start();
  void submit(IoRequest& request) noexcept override;
  // Takes a request back from the scanner or from SharedSyncs, on any thread.
  static void hand_back(IoRequest& request) noexcept;

 private:
  // Bytes of one buffer for unaligned requests, and how many a queue has.
  static constexpr uint64_t kBounceBytes = 128 * kKiB;
  static constexpr size_t kBounceBuffers = 4;
  // Limit on consecutive steps that transfer no bytes.
  static constexpr uint32_t kAttemptsMax = 32;

  struct FreeAligned {
    void operator()(std::byte* memory) const noexcept;
  };
  struct Wakeup : ring::Operation {
    FileQueue* queue = nullptr;
  };

  [[nodiscard]] bool aligned(const IoRequest& request) const noexcept;
  [[nodiscard]] bool takes_registered(const IoRequest& request) const noexcept;
  [[nodiscard]] bool covers_blocks(const IoRequest& request) const noexcept;
  [[nodiscard]] bool zeroes_fast(const IoRequest& request) const noexcept;
  [[nodiscard]] int write_flags(const IoRequest& request) const noexcept;
  [[nodiscard]] bool has_space_for(const IoRequest& request) const noexcept;
  [[nodiscard]] bool want_bounce(IoRequest& request) noexcept;
  void next_step(IoRequest& request) noexcept;
  void step_read(IoRequest& request) noexcept;
  void step_write(IoRequest& request) noexcept;
  void write_cached(IoRequest& request, uint64_t at) noexcept;
  void step_zero(IoRequest& request) noexcept;
  void read_bounce(IoRequest& request) noexcept;
  void step_part(IoRequest& request, uint64_t at) noexcept;
  void deallocate(IoRequest& request, uint64_t at, uint64_t bytes) noexcept;
  void write_back(IoRequest& request) noexcept;
  [[nodiscard]] int32_t do_blocking(const IoRequest& request) const noexcept;
  void completed(IoRequest& request, int32_t result) noexcept;
  void moved(IoRequest& request, uint64_t bytes) noexcept;
  void copy_out(IoRequest& request) noexcept;
  void finish(IoRequest& request, int32_t error) noexcept;
  void run_granted() noexcept;
  void take_returned() noexcept;
  void arm_wakeup() noexcept;
  void release_bounce(IoRequest& request) noexcept;

  // file_queue_sync.cc
  void join_sync(IoRequest& request) noexcept;
  void released(IoRequest& leader) noexcept;
  void start_sync(IoRequest& request) noexcept;
  void synced(IoRequest& request, int32_t result) noexcept;
  void finish_sync(IoRequest& leader, int32_t error) noexcept;
  [[nodiscard]] bool may_be_sync_error(const IoRequest& request, int32_t error) const noexcept;

  FileDevice& device_;
  ring::Ring& ring_;
  const FileDevice::Limits limits_;
  const int fd_;
  bool registered_ = false;
  RangeGuard::QueueState guard_state_;
  uint32_t parked_ = 0;     // requests that wait for their range
  uint32_t offloaded_ = 0;  // requests at the scanner, or leaders that wait for a sync
  Mutex returned_mutex_;
  IoRequest* returned_ GUARDED_BY(returned_mutex_) = nullptr;  // by state.next_queued
  bool wakeup_armed_ = false;
  Wakeup wakeup_;
  std::array<std::unique_ptr<std::byte, FreeAligned>, kBounceBuffers> bounces_;
  std::array<std::byte*, kBounceBuffers> free_bounces_{};
  size_t free_bounce_count_ = 0;
  size_t bounce_count_ = 0;
  IoRequest* first_waiting_ = nullptr;  // for a bounce buffer, by state.next_queued
  IoRequest* last_waiting_ = nullptr;
};

}  // namespace strata::device
