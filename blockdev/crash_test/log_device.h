// LogDevice: a disk that appends every write and flush to a recording, and reads from there.
//
// A request is recorded and applied in one step before it completes, so the recording has the
// completion order across all connections. Nothing is synced: a flush is only recorded.
//
// Thread rule: any thread.
#pragma once

#include <optional>

#include "blockdev/crash_test/disk_map.h"
#include "blockdev/crash_test/recording.h"
#include "blockdev/device/block_device.h"
#include "common/base/mutex.h"
#include "common/runtime/harness/mark_pipe.h"

namespace strata::crash_test {

class LogDevice final : public device::BlockDevice {
 public:
  LogDevice(uint64_t size_bytes, RecordingWriter writer, DiskMap content = {})
      : size_bytes_(size_bytes), writer_(std::move(writer)), content_(std::move(content)) {}

  [[nodiscard]] device::Geometry geometry() const noexcept override {
    return {.size_bytes = size_bytes_};
  }
  [[nodiscard]] device::Capabilities capabilities() const noexcept override {
    return {.fast_zero = true};
  }
  [[nodiscard]] Result<std::unique_ptr<device::BlockQueue>> open_queue(ring::Ring& ring) override;
  // 0 or -errno. After the first failure every request fails.
  [[nodiscard]] int32_t serve(const device::IoRequest& request);

  // The workload begins: what was written so far counts as durable, and the lines of the pipes
  // are recorded as marks and steps.
  [[nodiscard]] Status begin(harness::MarkPipe marks,
                             std::optional<harness::MarkPipe> steps = std::nullopt);
  // Records pending marks. Returns the first failure, such as a full recording.
  [[nodiscard]] Status catch_up();
  // Ends the recording; no request follows.
  [[nodiscard]] Status finish();

 private:
  [[nodiscard]] Status record_marks() REQUIRES(mutex_);
  [[nodiscard]] Status record_lines(std::optional<harness::MarkPipe>& pipe, EntryKind kind)
      REQUIRES(mutex_);
  [[nodiscard]] Status record(const device::IoRequest& request) REQUIRES(mutex_);

  const uint64_t size_bytes_;
  Mutex mutex_;
  RecordingWriter writer_ GUARDED_BY(mutex_);
  DiskMap content_ GUARDED_BY(mutex_);
  std::optional<harness::MarkPipe> marks_ GUARDED_BY(mutex_);
  std::optional<harness::MarkPipe> steps_ GUARDED_BY(mutex_);
  Status health_ GUARDED_BY(mutex_);
};

}  // namespace strata::crash_test
