// Batches writes to a new index, and checks the free space.
#include "objstore/services/salvage/index_writer.h"

#include <algorithm>

namespace strata::salvage {

namespace {
constexpr size_t kWriterCacheBytes = 16 * kMiB;
constexpr size_t kWriterTableBytes = 24 * kMiB;
// A batch becomes one segment record, which is the unit that later damage can destroy.
constexpr size_t kWriterBatchBytes = 256 * kKiB;
// Half of what a server keeps free.
constexpr uint64_t kKeptFreeDivisor = 32;
constexpr uint64_t kKeptFreeBytesMax = 512 * kMiB;
}  // namespace

IndexWriter::IndexWriter(io::FileSystem& files, std::string path)
    : files_(files), path_(std::move(path)), cache_(kWriterCacheBytes, kWriterTableBytes) {}

Result<std::unique_ptr<IndexWriter>> IndexWriter::create(io::FileSystem& files,
                                                         const std::string& path) {
  std::unique_ptr<IndexWriter> writer(new IndexWriter(files, path));
  TRY(io::create_directories(files, path));
  // No error handler is needed: a background failure surfaces in the next write.
  TRY_ASSIGN(writer->index_, drive::Index::open(files, path, writer->cache_, [](const Error&) {}));
  writer->batch_ = writer->index_->batch();
  return writer;
}

Status IndexWriter::put(drive::Table table, std::string_view key, std::string_view first,
                        std::string_view second) {
  batch_->put(table, key, first, second);
  return batch_->bytes() < kWriterBatchBytes ? Status() : write_out(false);
}

Status IndexWriter::write_out(bool synced) {
  TRY_ASSIGN(const io::Space space, files_.space(path_));
  const uint64_t kept = std::min(space.capacity_bytes / kKeptFreeDivisor, kKeptFreeBytesMax);
  if (space.available_bytes < kept + batch_->bytes()) {
    return Error(Code::kNoSpace, "the disk of " + path_ + " is full");
  }
  TRY(index_->write(*batch_, synced));
  batch_->clear();
  return {};
}

}  // namespace strata::salvage
