// Finds the bytes of blobs on the old drive, and verifies them.
//
// Thread rule: one thread at a time. Every call may block.
#pragma once

#include <optional>
#include <string>

#include "objstore/services/salvage/damaged_file.h"
#include "objstore/services/salvage/traces.h"
#include "objstore/store/local/drive/record_format.h"

namespace strata::salvage {

struct DrivePath {
  io::FileSystem& files;
  std::string path;
};

class BlobBytes {
 public:
  BlobBytes(DrivePath from, DrivePath to, drive::RecordSeed seed)
      : from_(std::move(from)), to_(std::move(to)), seed_(seed) {}

  // The record of a small blob, from the newest copy that is good.
  [[nodiscard]] Result<std::optional<std::string>> read_small(
      const drive::BlobName& blob, const std::vector<WithText<Copy>>& copies);
  // Copies the blob's file to the new drive and flushes it. Bad blocks still fail their checksums
  // there, and the others stay readable; a file without a good block is skipped. False if any block
  // is bad.
  [[nodiscard]] Result<bool> copy_file(const drive::BlobName& blob);

 private:
  const DrivePath from_;
  const DrivePath to_;
  const drive::RecordSeed seed_;
  std::string open_name_;
  DamagedFile open_;  // the segment or value file that was read last
};

}  // namespace strata::salvage
