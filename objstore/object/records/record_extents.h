// Encodes the extent list of an object built from blocks, appends or page writes.
//
// Unlike the parts of an upload, extents may be any number up to kExtentsMax, need not have bytes
// of their own (a hole reads as zeroes), and may be a run of a blob that other extents, and other
// versions of the key, refer to as well.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "objstore/object/records/record_io.h"
#include "objstore/store/store.h"

namespace strata::object {

// Length limit of a block id, before base64.
inline constexpr size_t kBlockNameBytesMax = 64;

// A contiguous range of an object's bytes. A simple object has at most one segment, a multipart
// object one per part.
struct Segment {
  uint32_t part_number = 0;  // only of a multipart object
  uint64_t size_bytes = 0;
  // Absent for an extent that is a hole. Other segments lack it if and only if size_bytes is 0.
  std::optional<store::BlobRef> blob;
  std::string checksum;  // the part's, raw; empty if the upload asked for none

  // Used only by extents.
  uint64_t first = 0;       // offset within the blob
  uint64_t blob_bytes = 0;  // of the whole blob, before encryption; 0: size_bytes
  std::string name{};       // the block id, for a block

  [[nodiscard]] uint64_t whole_bytes() const noexcept {
    return blob_bytes == 0 ? size_bytes : blob_bytes;
  }
};

// sealed: the blobs are encrypted, each as a part is.
void write_extents(RecordWriter& out, const std::vector<Segment>& extents, bool sealed);
// The reader fails unless the extents make up an object of that size.
[[nodiscard]] std::vector<Segment> read_extents(RecordReader& in, uint64_t size_bytes, bool sealed);

}  // namespace strata::object
