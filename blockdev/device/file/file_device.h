// FileDevice: a BlockDevice on a raw image file or a host block device, using the queue's io_uring.
//
// Direct I/O where the file was opened for it: requests whose offset, length and buffer are
// multiples of the block go straight to the disk. Others pass through a buffer, and writes of parts
// of blocks are read-modify-write under a RangeGuard. Without direct I/O the page cache does that.
//
// Flush is one fdatasync shared by all waiters (SharedSyncs), skipped if this device has changed
// nothing since the last. FUA is RWF_DSYNC with direct I/O, else a write and a flush.
// Trim and write zeroes deallocate whole filesystem blocks and write zeroes to what is left at the
// edges, so that both read back as zeroes.
//
// Block status queries the filesystem on a background thread (ExtentScanner). Op::kCache reads the
// range, which leaves it in the page cache or, with direct I/O, in the disk's cache.
//
// A failed flush may have lost acknowledged writes, and a later flush might not report that again.
// So every later write and flush fails with -EIO until the device is reopened.
#pragma once

#include <atomic>
#include <cstdint>
#include <memory>
#include <string>

#include "blockdev/device/block_device.h"
#include "blockdev/device/file/extent_scanner.h"
#include "blockdev/device/file/range_guard.h"
#include "blockdev/device/file/shared_syncs.h"
#include "common/runtime/io/file_system.h"
#include "common/runtime/io/space_ledger.h"

namespace strata::device {

class FileDevice final : public BlockDevice {
 public:
  // file: open read-only or read-write; kUnsupported if it has no descriptor for io_uring. The size
  // is read now, capped at size_bytes_max, and changes only through refresh_size(). space: the
  // space accounting of the file's filesystem, or null; outlives the device. While it forbids
  // allocation, writes that need new blocks fail with -ENOSPC and overwrites still succeed.
  [[nodiscard]] static Result<std::unique_ptr<FileDevice>> open(
      std::unique_ptr<io::File> file, std::string name, uint64_t size_bytes_max = UINT64_MAX,
      io::SpaceShare* space = nullptr);
  ~FileDevice() override;

  [[nodiscard]] Geometry geometry() const noexcept override;
  [[nodiscard]] Capabilities capabilities() const noexcept override;
  // The queue must be destroyed before the device.
  [[nodiscard]] Result<std::unique_ptr<BlockQueue>> open_queue(ring::Ring& ring) override;

  // Rereads the size after the file has grown, capped at size_bytes_max. kInvalidArgument if the
  // file shrank or its size is not a multiple of the block. Any thread; connected clients can use
  // the new range at once.
  [[nodiscard]] Status refresh_size(uint64_t size_bytes_max = UINT64_MAX);

  // Whether writes and flushes are refused. Any thread.
  [[nodiscard]] bool failed() const noexcept { return failed_.load(); }
  // An error if somebody has deleted, replaced or shortened the file. Writes and flushes are then
  // refused, because they would not last. Any thread; may block.
  [[nodiscard]] Status check_file();

  // Whether requests bypass the page cache, and the block that they must be aligned to for it.
  [[nodiscard]] bool direct() const noexcept { return limits_.block > 1; }
  [[nodiscard]] uint32_t block_bytes() const noexcept { return limits_.block; }

  // Constraints of the file and its filesystem. Alignments are powers of two, in bytes.
  struct Limits {
    uint64_t size = 0;
    uint32_t block = 1;          // offsets and lengths of direct I/O; 1 through the page cache
    uint32_t memory = 1;         // buffers of direct I/O
    uint32_t deallocate = 4096;  // the smallest unit worth deallocating
    bool read_only = false;
    bool can_deallocate = true;
    bool has_links = false;    // a linked regular file, on a filesystem with link counts
    bool has_extents = false;  // a regular file: its filesystem knows what is allocated
    // A write with RWF_DSYNC is durable; else it is followed by a flush.
    bool flushes_flagged_writes = true;
  };

 private:
  friend class FileQueue;
  FileDevice(std::unique_ptr<io::File> file, std::string name, Limits limits,
             io::SpaceShare* space);
  void fail(int32_t error) noexcept;

  std::unique_ptr<io::File> file_;
  std::string name_;
  const Limits limits_;
  io::SpaceShare* const space_;  // null: allocation is unrestricted
  std::atomic<uint64_t> size_;
  RangeGuard guard_;
  SharedSyncs syncs_;
  ExtentScanner scanner_;
  std::atomic<bool> failed_{false};
};

}  // namespace strata::device
