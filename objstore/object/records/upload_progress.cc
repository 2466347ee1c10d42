// The binary encoding of UploadProgress.
#include "objstore/object/records/upload_progress.h"

#include "objstore/object/records/types.h"

namespace strata::object {

void write_progress(RecordWriter& out, const UploadProgress& progress) {
  out.varint(progress.parts);
  out.varint(progress.bytes);
  out.varint(progress.md5.bytes / digest::kMd5BlockBytes);
  if (progress.md5.bytes == 0) return;
  for (const uint32_t word : progress.md5.words) out.varint(word);
}

UploadProgress read_progress(RecordReader& in) {
  UploadProgress progress;
  progress.parts = static_cast<uint32_t>(in.varint(kPartNumberMax));
  progress.bytes = in.varint(kObjectBytesMax);
  progress.md5.bytes = in.varint(progress.bytes / digest::kMd5BlockBytes) * digest::kMd5BlockBytes;
  if (progress.md5.bytes == 0) return progress;
  for (uint32_t& word : progress.md5.words) word = static_cast<uint32_t>(in.varint(UINT32_MAX));
  return progress;
}

}  // namespace strata::object
