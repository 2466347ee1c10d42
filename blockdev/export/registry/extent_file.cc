// An extent is its offset, its length and its bytes. One of length 0 ends a disk.
#include "blockdev/export/registry/extent_file.h"

#include <algorithm>
#include <array>

#include "blockdev/volume/snapshot/blocking_io.h"
#include "common/base/aligned_memory.h"
#include "common/base/codec/text.h"
#include "common/runtime/io/sparse.h"

namespace strata::exports {
namespace {

using ExtentHead = std::array<std::byte, 2 * sizeof(uint64_t)>;
constexpr uint64_t kSavedExtentBytesMax = 512 * kKiB;
constexpr uint64_t kHoleSearchBytes = 64 * kGiB;
constexpr auto kExtentChecksum = digest::ChecksumAlgorithm::kXxhash128;

}  // namespace

ExtentWriter::ExtentWriter(io::File& file)
    : file_(file), hasher_(digest::make_hasher(kExtentChecksum)) {}

Status ExtentWriter::add_extent(uint64_t offset, Bytes data) {
  ExtentHead head{};
  store_little<uint64_t>(head.data(), offset);
  store_little<uint64_t>(head.data() + sizeof(uint64_t), data.size());
  for (const Bytes part : {Bytes(head), data}) {
    if (part.empty()) continue;
    TRY(file_.write_at(end_, part));
    hasher_->update(part);
    end_ += part.size();
  }
  return {};
}

Status ExtentWriter::add_disk(device::BlockDevice& disk) {
  TRY_ASSIGN(const auto reader, snapshot::BlockingIo::open(disk));
  const AlignedMemory buffer = allocate_aligned(kSavedExtentBytesMax);
  const uint64_t size = disk.geometry().size_bytes;
  uint64_t data_end = 0;
  for (uint64_t at = 0; at < size;) {
    if (at >= data_end) {
      std::array<device::Extent, 1> first{};
      const bool known = !reader->extents(at, std::min(kHoleSearchBytes, size - at), first).empty();
      if (known && first[0].zero && first[0].length >= io::kHoleBytes) {
        at += round_down(first[0].length, io::kHoleBytes);
        continue;
      }
      data_end = known ? at + first[0].length : size;
    }
    const MutableBytes bytes(buffer.get(), std::min(kSavedExtentBytesMax, size - at));
    const snapshot::BlockingIo::Piece piece{at, bytes};
    TRY(reader->read({&piece, 1}));
    for (auto run = io::next_nonzero_run(bytes, 0, at); run;
         run = io::next_nonzero_run(bytes, run.end, at)) {
      TRY(add_extent(at + run.begin, bytes.subspan(run.begin, run.size())));
    }
    at += bytes.size();
  }
  return add_extent(size, {});
}

Result<std::string> ExtentWriter::finish() {
  TRY(file_.sync());
  return codec::to_hex(hasher_->finish());
}

Status read_extents(const ExtentSource& source, std::span<const uint64_t> disk_bytes,
                    const std::string& checksum, const VisitExtent& visit) {
  const auto damaged = [] { return Error(Code::kCorrupt, "the data of its volumes is damaged"); };
  const std::unique_ptr<digest::Hasher> hasher = digest::make_hasher(kExtentChecksum);
  const AlignedMemory buffer = allocate_aligned(kSavedExtentBytesMax);
  for (size_t disk = 0; disk < disk_bytes.size();) {
    ExtentHead head{};
    TRY(source(head));
    hasher->update(head);
    const auto offset = load_little<uint64_t>(head.data());
    const auto length = load_little<uint64_t>(head.data() + sizeof(uint64_t));
    const uint64_t size = disk_bytes[disk];
    if (offset > size || length > std::min(kSavedExtentBytesMax, size - offset)) return damaged();
    if (length == 0) {
      ++disk;
      continue;
    }
    const MutableBytes data(buffer.get(), length);
    TRY(source(data));
    hasher->update(data);
    TRY(visit(disk, offset, data));
  }
  return codec::to_hex(hasher->finish()) == checksum ? Status() : damaged();
}

}  // namespace strata::exports
