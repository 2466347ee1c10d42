// The progress of a resumable upload, stored in its record with the commit of each part.
#pragma once

#include <cstdint>

#include "common/base/digest/md5.h"
#include "objstore/object/records/record_io.h"

namespace strata::object {

struct UploadProgress {
  uint32_t parts = 0;  // the number of the last one
  uint64_t bytes = 0;
  digest::Md5::Midstate md5{};  // MD5 state after a prefix of those bytes
};

void write_progress(RecordWriter& out, const UploadProgress& progress);
[[nodiscard]] UploadProgress read_progress(RecordReader& in);

}  // namespace strata::object
