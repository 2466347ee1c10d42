// BlobCopy: copies a blob file from another drive, a few blocks at a time. The copy replaces any
// existing file once it is complete and flushed.
//
// Thread rule: one thread at a time; every call may block. The drive outlives it.
#pragma once

#include <string>
#include <vector>

#include "common/base/bytes.h"
#include "objstore/store/local/drive/blob_file.h"
#include "objstore/store/local/drive/blob_format.h"

namespace strata::drive {

class DriveHealth;

class BlobCopy {
 public:
  BlobCopy(BlobCopy&& other) noexcept;
  BlobCopy& operator=(BlobCopy&&) = delete;
  BlobCopy(const BlobCopy&) = delete;
  // Removes an incomplete copy.
  ~BlobCopy();

  // Copies blocks, verified on the way, until about bytes_max have been moved: true when the blob
  // is there. Another reader of the same blob may supply the rest. An error of the drive itself
  // takes it out of service (DriveHealth::write_failed); any other is the reader's. kBusy: the
  // partial copy was idle for so long that it was removed as garbage; begin again.
  [[nodiscard]] Result<bool> step(BlobFileReader& from, uint64_t bytes_max);
  [[nodiscard]] uint64_t blocks_copied() const noexcept { return next_block_; }

 private:
  friend class BlobDirectory;  // begin_copy
  BlobCopy(io::FileSystem& files, RecordSeed seed, DriveHealth& health, const BlobName& blob,
           std::string target, std::string fresh, BlobFileWriter writer)
      : files_(files),
        seed_(seed),
        health_(&health),
        blob_(blob),
        target_(std::move(target)),
        fresh_(std::move(fresh)),
        writer_(std::move(writer)) {}
  [[nodiscard]] Status finish();

  io::FileSystem& files_;
  RecordSeed seed_;
  DriveHealth* health_;  // null when finished or moved from
  BlobName blob_;
  std::string target_;
  std::string fresh_;
  BlobFileWriter writer_;
  uint64_t next_block_ = 0;
  std::vector<uint64_t> checksums_;
};

}  // namespace strata::drive
