// SegmentWriter: appends records to the newest segment of an index, bypassing the page cache.
//
// It writes whole blocks from memory of its own. The block that the segment ends in is written
// again with the next record, with the same bytes in front, so a torn write leaves what had been
// flushed. What is still in that memory is read from there.
//
// The first write to a block changes the filesystem's metadata, which each flush must then write
// too. For small records that costs more than the record, so for them the space ahead is filled
// with zeros first. For others it is only allocated.
//
// Thread rule: only the thread that holds it may write, which a CHECK proves; it may block unless a
// method says otherwise. flush(), flushed(), newest() and read_end() from any thread. After a write
// or flush that failed nothing is written.
#pragma once

#include <atomic>
#include <memory>
#include <span>
#include <thread>

#include "common/base/aligned_memory.h"
#include "common/base/mutex.h"
#include "objstore/store/local/drive/reserve_file.h"
#include "objstore/store/local/drive/segment_files.h"

namespace strata::drive {

class SegmentWriter {
 public:
  // segment_bytes: from this length on a segment is full. reserve: for when the disk is full; null:
  // a write fails then. All outlives this.
  SegmentWriter(SegmentFiles& segments, uint64_t segment_bytes, ReserveFile* reserve);

  // Transfer the writer role, which begins with the constructing thread. Release it before a take.
  void take();
  void release();
  [[nodiscard]] bool is_held_here() const noexcept;

  // Resumes at `end`, after the last complete record, and truncates the rest. Creates the segment
  // if it is missing.
  [[nodiscard]] Status start(SegmentPoint end);
  void close();

  struct Record {
    std::string_view operations;
    std::span<const std::string_view> values{};
    bool prefetch = false;  // the values are to be in the page cache
  };
  // Returns where the record begins. Call write_out() next.
  [[nodiscard]] Result<SegmentPoint> append(const Record& record);
  // Writes the appended records to the file. stable: also makes them durable.
  [[nodiscard]] Status write_out(bool stable);
  // Completes the segment and begins the next. If no file can be created, keeps using this one.
  [[nodiscard]] Status end_segment();

  // For a writer that must not block. Whether a record of this length can be appended without a
  // call to the disk, and is durable after one stable write of unwritten(). wrote() follows that.
  // Another thread may ask too, if it makes sure that no thread is the writer meanwhile.
  [[nodiscard]] bool takes_at_once(uint64_t bytes) const;
  struct Blocks {
    io::File* file = nullptr;
    uint64_t offset = 0;
    Bytes bytes;
  };
  [[nodiscard]] Blocks unwritten();
  // False: there was no space, and write_out has to do it.
  [[nodiscard]] Result<bool> wrote(const Status& outcome);

  // Makes everything that was written out durable.
  [[nodiscard]] Status flush();
  // The end of the last record that is on stable media.
  [[nodiscard]] SegmentPoint flushed() const;
  // The end of the last record.
  [[nodiscard]] SegmentPoint newest() const;
  // Copies the tail of the range that is still buffered. Returns the length of the part before it.
  [[nodiscard]] size_t read_end(SegmentPoint at, MutableBytes out) const;

 private:
  // The thread that may write.
  struct CAPABILITY("thread") Holder {
    // Read and written relaxed: it only checks, and must not hide a missing lock from a sanitizer.
    std::atomic<std::thread::id> id{std::this_thread::get_id()};
  };

  void check_thread() const ASSERT_CAPABILITY(holder_);
  [[nodiscard]] Result<std::shared_ptr<io::File>> open(uint32_t number);
  void begin(uint32_t number, std::shared_ptr<io::File> file, uint64_t end) REQUIRES(holder_);
  [[nodiscard]] Status add(const Record& record, bool last) REQUIRES(holder_);
  [[nodiscard]] Status copy(Bytes bytes) REQUIRES(holder_);
  [[nodiscard]] Status prepare(uint64_t bytes) REQUIRES(holder_);
  void make_buffer_space() REQUIRES(holder_);
  [[nodiscard]] Status write_blocks(bool stable) REQUIRES(holder_);
  void note_written(bool stable) REQUIRES(holder_);
  [[nodiscard]] Status checked(Status outcome);

  // Only the writer changes these, so it reads them without mutex_. close() resets file_ too, but
  // comes after the last write.
  [[nodiscard]] io::File* own_file() const REQUIRES(holder_) NO_THREAD_SAFETY_ANALYSIS {
    return file_.get();
  }
  [[nodiscard]] uint32_t own_number() const REQUIRES(holder_) NO_THREAD_SAFETY_ANALYSIS {
    return number_;
  }
  [[nodiscard]] uint64_t own_base() const REQUIRES(holder_) NO_THREAD_SAFETY_ANALYSIS {
    return base_;
  }
  [[nodiscard]] uint64_t own_end() const REQUIRES(holder_) NO_THREAD_SAFETY_ANALYSIS {
    return end_;
  }
  [[nodiscard]] uint64_t own_written() const REQUIRES(holder_) NO_THREAD_SAFETY_ANALYSIS {
    return written_;
  }
  // For takes_at_once, whose caller is the writer or keeps every thread from becoming it.
  [[nodiscard]] bool is_ready_up_to(uint64_t end) const NO_THREAD_SAFETY_ANALYSIS {
    return flag_flushes_ && end <= prepared_;
  }

  SegmentFiles& segments_;
  const uint64_t segment_bytes_;
  const uint64_t buffer_bytes_;
  ReserveFile* const reserve_;
  const AlignedMemory buffer_;  // the segment's bytes from base_ to end_
  Holder holder_;

  // Serialises flushes, because a failure is reported to only one of them.
  Mutex flush_mutex_ ACQUIRED_BEFORE(mutex_);
  mutable Mutex mutex_;
  std::shared_ptr<io::File> file_ GUARDED_BY(mutex_);
  uint32_t number_ GUARDED_BY(mutex_) = 0;
  uint64_t base_ GUARDED_BY(mutex_) = 0;  // a multiple of kSegmentBlockBytes
  uint64_t end_ GUARDED_BY(mutex_) = 0;
  uint64_t written_ GUARDED_BY(mutex_) = 0;  // this and the next are ends of records
  uint64_t flushed_ GUARDED_BY(mutex_) = 0;
  Status failure_ GUARDED_BY(mutex_);

  // A write with RWF_DSYNC is durable on this filesystem.
  bool flag_flushes_ GUARDED_BY(holder_) = false;
  bool busy_ GUARDED_BY(holder_) = false;        // the segment before this one got full
  bool prefetch_ GUARDED_BY(holder_) = false;    // for what is in the buffer
  uint64_t started_at_ GUARDED_BY(holder_) = 0;  // where this run began to write in the segment
  // The offset written to the kernel so far; it may be inside a record.
  uint64_t handed_ GUARDED_BY(holder_) = 0;
  uint64_t allocated_ GUARDED_BY(holder_) = 0;
  // Records up to this offset need no further preallocation or zero-filling.
  uint64_t prepared_ GUARDED_BY(holder_) = 0;
  uint64_t recent_bytes_ GUARDED_BY(holder_) = 0;  // of the records since the last preparation
  uint64_t recent_records_ GUARDED_BY(holder_) = 0;
};

}  // namespace strata::drive
