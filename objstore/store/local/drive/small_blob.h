// The record format and verified reads of small blobs, which are stored in the index's table kData.
//
// The record is a header of checksums and then the blob. Up to kWholeBlobBytesMax one checksum
// covers all of it. A longer blob has one for each block, so that a range is read alone.
#pragma once

#include <array>
#include <memory>
#include <string>

#include "objstore/store/local/drive/blob_format.h"
#include "objstore/store/local/drive/index.h"

namespace strata::drive {

inline constexpr uint64_t kWholeBlobBytesMax = 128 * kKiB;

[[nodiscard]] std::string encode_small_header(RecordSeed seed, const Id128& id, Bytes bytes);
// The header and the bytes.
[[nodiscard]] std::string encode_small(RecordSeed seed, const Id128& id, Bytes bytes);
// The length of the blob whose record has this length.
[[nodiscard]] uint64_t small_bytes_of_record(uint64_t record_bytes) noexcept;
// The blob's bytes, within the record.
[[nodiscard]] Result<Bytes> decode_small(RecordSeed seed, const BlobName& blob,
                                         std::string_view record);

// decode_small for whoever has only a key and a value of kData.
[[nodiscard]] Index::ValueCheck small_record_check(RecordSeed seed);

// One read of a small blob: all of it, or some of its blocks. By one thread at a time.
class SmallRead {
 public:
  // A read of at most `blocks` blocks that includes the byte at `offset`.
  SmallRead(const BlobName& blob, uint64_t offset, uint64_t blocks);
  // Where its bytes begin in the blob, and how many they are.
  [[nodiscard]] uint64_t offset() const noexcept { return offset_; }
  [[nodiscard]] uint64_t bytes() const noexcept { return bytes_; }

  // Reads into `buffer`, which outlives this. Uses its own memory if `buffer` is empty or the blob
  // has a single checksum. False with Tier::kMemory: it needs disk I/O. kCorrupt: the copy is bad.
  [[nodiscard]] Result<bool> run(const Index& index, RecordSeed seed, Tier tier,
                                 MutableBytes buffer = {});
  // After run() returned false: the disk read still needed, if known. Do it, then call check().
  [[nodiscard]] const Index::Value::Rest& lacking() const noexcept { return lacking_; }
  [[nodiscard]] Status check(RecordSeed seed) const;
  // After a success.
  [[nodiscard]] Bytes data() const noexcept { return data_; }

 private:
  BlobName blob_;
  uint64_t offset_ = 0;
  uint64_t bytes_ = 0;
  std::unique_ptr<std::byte[]> own_;
  MutableBytes header_;  // in own_
  MutableBytes data_;
  Index::Value::Rest lacking_;
};

}  // namespace strata::drive
