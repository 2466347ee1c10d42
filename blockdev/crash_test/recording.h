// Writes and reads a crash test's recording: the log of every write, flush and mark, in disk order.
// The format is in docs/internals/recording-format.md.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "blockdev/crash_test/trace/recording_io.h"
#include "common/base/bytes.h"
#include "common/base/result.h"
#include "common/base/unique_fd.h"

namespace strata::crash_test {

inline constexpr uint64_t kEntriesMax = uint64_t{1} << 24;
inline constexpr uint64_t kAllMarksBytesMax = 256 * kMiB;
inline constexpr uint32_t kUntornBytesMax = 16 * kKiB;  // what EBS promises

struct VolumeSpec {
  uint64_t size_bytes = kGiB;
  uint32_t sector_bytes = 4096;  // writes tear at multiples of this
  std::string filesystem = {};   // one of filesystems.h, or "none"
  std::string mount_options = {};
  bool has_steps = false;  // the workload is recorded with steps (steps.h)
  [[nodiscard]] bool has_filesystem() const { return filesystem != "none"; }
};
// kInvalidArgument, saying what is wrong.
[[nodiscard]] Status check_volume(const VolumeSpec& volume);

enum class EntryKind : uint16_t { kVolume = 1, kWrite, kZero, kFlush, kMark, kBegin, kEnd, kStep };

struct Entry {
  EntryKind kind = EntryKind::kFlush;
  bool fua = false;
  uint64_t offset = 0;
  uint64_t length = 0;
  uint64_t position = 0;  // of its data in the file
  [[nodiscard]] bool changes_disk() const noexcept {
    return kind == EntryKind::kWrite || kind == EntryKind::kZero;
  }
};

// Thread rule: one thread at a time.
class RecordingWriter {
 public:
  // file: empty, and open for reading and writing.
  [[nodiscard]] static Result<RecordingWriter> create(UniqueFd file, const VolumeSpec& volume,
                                                      uint64_t limit_bytes);
  // The same in a new file; an existing one is refused.
  [[nodiscard]] static Result<RecordingWriter> create_file(const std::string& path,
                                                           const VolumeSpec& volume,
                                                           uint64_t limit_bytes);
  // Returns the position of the data. kNoSpace when the recording is full.
  [[nodiscard]] Result<uint64_t> append(const Entry& entry, Bytes data = {});
  [[nodiscard]] int descriptor() const noexcept { return file_.get(); }

 private:
  RecordingWriter(UniqueFd file, uint64_t limit_bytes)
      : file_(std::move(file)), limit_bytes_(limit_bytes) {}
  UniqueFd file_;
  uint64_t limit_bytes_;
  uint64_t bytes_ = 0;
  uint64_t entries_ = 0;
  uint64_t mark_bytes_ = 0;
  uint32_t checksum_ = 0;
};

struct Recording {
  // Reads and verifies the whole file. kCorrupt if it is damaged, unfinished or not a recording.
  [[nodiscard]] static Result<Recording> open(const std::string& path);

  UniqueFd file;
  uint64_t bytes = 0;
  VolumeSpec volume;
  std::vector<Entry> setup;     // before the workload began; all of it is durable
  std::vector<Entry> workload;  // writes, zeroes, flushes, marks and steps
  std::vector<std::string> marks;
  std::vector<std::string> steps;  // their texts
};

}  // namespace strata::crash_test
