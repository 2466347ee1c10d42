// Read access to an index's segment files: through the page cache for requests, from the medium for
// checks.
#pragma once

#include <list>
#include <memory>
#include <string>
#include <unordered_map>
#include <vector>

#include "common/base/aligned_memory.h"
#include "common/base/mutex.h"
#include "common/runtime/io/file_system.h"
#include "objstore/store/local/drive/segment_format.h"

namespace strata::drive {

// The segments in an index's folder. Those that were read last stay open.
//
// Thread rule: any thread. Every call but opened() may block.
class SegmentFiles {
 public:
  SegmentFiles(io::FileSystem& files, std::string folder, size_t open_max)
      : files_(files), folder_(std::move(folder)), open_max_(open_max) {}

  [[nodiscard]] io::FileSystem& files() const noexcept { return files_; }
  [[nodiscard]] const std::string& folder() const noexcept { return folder_; }
  [[nodiscard]] std::string path(uint32_t number) const;
  // Ascending.
  [[nodiscard]] Result<std::vector<uint32_t>> numbers() const;

  // Null if it is not open.
  [[nodiscard]] std::shared_ptr<io::File> opened(uint32_t number);
  [[nodiscard]] Result<std::shared_ptr<io::File>> open(uint32_t number);
  // Has the kernel read the range into the page cache, and does not wait for that.
  void prefetch(uint32_t number, uint64_t from, uint64_t to);
  // This one is being written, and those before it are complete.
  void set_newest(uint32_t number);
  // Readers that have the file open can still read it.
  [[nodiscard]] Status remove(uint32_t number);
  void close_all();

 private:
  using Open = std::list<std::pair<uint32_t, std::shared_ptr<io::File>>>;
  void close(uint32_t number);

  io::FileSystem& files_;
  const std::string folder_;
  const size_t open_max_;
  Mutex mutex_;
  Open open_ GUARDED_BY(mutex_);  // the one that was used last is first
  std::unordered_map<uint32_t, Open::iterator> by_number_ GUARDED_BY(mutex_);
  uint32_t newest_ GUARDED_BY(mutex_) = 0;
  uint64_t removals_ GUARDED_BY(mutex_) = 0;
};

// Reads segments bypassing the page cache, a window at a time: for walks from front to back.
//
// Thread rule: one thread at a time. Every call may block.
class MediumReader {
 public:
  explicit MediumReader(const SegmentFiles& segments) : segments_(segments) {}
  // Valid until the next call; shorter than asked only at the end of the file.
  [[nodiscard]] Result<Bytes> read(SegmentPoint at, uint64_t bytes);
  // Discards the buffered window, so that the next read goes to the medium.
  void forget() noexcept { window_ = {}; }

 private:
  const SegmentFiles& segments_;
  std::unique_ptr<io::File> file_;
  uint32_t segment_ = 0;  // of file_
  AlignedMemory memory_;
  uint64_t memory_bytes_ = 0;
  Bytes window_;
  uint64_t window_at_ = 0;
};

}  // namespace strata::drive
