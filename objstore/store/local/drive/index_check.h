// IndexFileCheck: verifies a table or value file against the whole-file checksum in RocksDB's
// manifest. It reads incrementally, from the medium.
//
// This finds damage that lookups miss: in unread blocks, filters and footers.
//
// Thread rule: one thread at a time. Every call may block.
#pragma once

#include <cstdint>
#include <memory>
#include <string>

#include "common/base/aligned_memory.h"
#include "common/base/bytes.h"
#include "common/runtime/io/file_system.h"
#include "objstore/store/local/drive/index.h"

namespace strata::drive {

class IndexFileCheck {
 public:
  // folder: the index's. kNotFound when the file is not there: merged into others meanwhile, if the
  // index does not list it any more.
  [[nodiscard]] static Result<IndexFileCheck> open(io::FileSystem& files, const std::string& folder,
                                                   const IndexFile& file);

  // Reads the next MiB. True when that was the last and the file is good; kCorrupt with
  // kReasonIndexDamaged when it is not.
  [[nodiscard]] Result<bool> step();
  // Read since open, and the CRC32C of that.
  [[nodiscard]] uint32_t sum() const noexcept { return sum_; }
  [[nodiscard]] uint64_t bytes_read() const noexcept { return bytes_read_; }

 private:
  IndexFileCheck(IndexFile file, std::unique_ptr<io::File> opened);

  IndexFile file_;
  std::unique_ptr<io::File> opened_;
  uint32_t sum_ = 0;
  AlignedMemory buffer_;
  uint64_t bytes_read_ = 0;
};

}  // namespace strata::drive
