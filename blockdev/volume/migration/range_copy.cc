// Finds allocated ranges, then compares, writes and verifies them in batches.
#include "blockdev/volume/migration/range_copy.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cstring>
#include <vector>

#include "blockdev/volume/snapshot/blocking_io.h"
#include "common/base/aligned_memory.h"

namespace strata::migration {
namespace {

using snapshot::BlockingIo;

constexpr uint64_t kPieceBytes = 256 * kKiB;
// The pieces of a batch are in flight together.
constexpr size_t kBatchPieces = 32;
constexpr uint64_t kBatchBytes = 4 * kMiB;
// Batches per copy_some(), which opens and flushes both disks once.
constexpr int kBatchesOfACall = 16;
constexpr uint64_t kSurveyBytes = 64 * kGiB;
constexpr size_t kExtentsAtOnce = 256;

// Adds the allocated ranges from `offset` on to `into`. Returns the bytes scanned, never 0.
uint64_t add_data(BlockingIo& disk, uint64_t offset, uint64_t length, volume::RangeSet& into) {
  std::array<device::Extent, kExtentsAtOnce> buffer;
  const std::span<const device::Extent> extents = disk.extents(offset, length, buffer);
  if (extents.empty()) {
    into.add(volume::ByteRange{offset, length});
    return length;
  }
  uint64_t seen = 0;
  for (const device::Extent& extent : extents) {
    if (!extent.zero) into.add(volume::ByteRange{offset + seen, extent.length});
    seen += extent.length;
  }
  return seen;
}

bool same_bytes(const BlockingIo::Piece& one, const BlockingIo::Piece& other) {
  return std::memcmp(one.into.data(), other.into.data(), one.into.size()) == 0;
}

class RangeCopy {
 public:
  RangeCopy(BlockingIo& from, BlockingIo& to, uint64_t size_bytes)
      : from_(from), to_(to), size_bytes_(size_bytes) {}

  void survey(Differences& left) {
    const uint64_t at = left.unknown_from;
    const uint64_t seen =
        add_data(from_, at, std::min(kSurveyBytes, size_bytes_ - at), left.ranges);
    left.unknown_from += add_data(to_, at, seen, left.ranges);
  }

  [[nodiscard]] Status copy_batch(volume::RangeSet& ranges) {
    std::vector<BlockingIo::Piece> wanted;
    std::vector<BlockingIo::Piece> there;
    uint64_t used = 0;
    while (!ranges.empty() && wanted.size() < kBatchPieces && used + kPieceBytes <= kBatchBytes) {
      const volume::ByteRange range = ranges.take(kPieceBytes);
      // The volume has grown since the pass began: the next pass covers the new part.
      if (range.offset >= size_bytes_) {
        ranges = {};
        break;
      }
      const uint64_t length = std::min(range.length, size_bytes_ - range.offset);
      wanted.push_back({range.offset, {wanted_.get() + used, length}});
      there.push_back({range.offset, {there_.get() + used, length}});
      used += length;
    }
    TRY(from_.read(wanted));
    TRY(to_.read(there));
    copied.read_bytes += used;
    size_t different = 0;
    for (size_t at = 0; at < wanted.size(); ++at) {
      if (same_bytes(wanted[at], there[at])) continue;
      wanted[different] = wanted[at];
      there[different++] = there[at];
    }
    wanted.resize(different);
    there.resize(different);
    TRY(to_.write(wanted));
    TRY(to_.read(there));
    for (size_t at = 0; at < different; ++at) {
      copied.written_bytes += wanted[at].into.size();
      if (same_bytes(wanted[at], there[at])) continue;
      return Error(Code::kCorrupt, fmt::format("what was copied to byte {} reads back as something "
                                               "else",
                                               wanted[at].offset));
    }
    return {};
  }

  Copied copied;

 private:
  BlockingIo& from_;
  BlockingIo& to_;
  const uint64_t size_bytes_;
  const AlignedMemory wanted_ = allocate_aligned(kBatchBytes);
  const AlignedMemory there_ = allocate_aligned(kBatchBytes);
};

}  // namespace

Result<Copied> copy_some(device::BlockDevice& from, device::BlockDevice& to, uint64_t size_bytes,
                         Differences& left) {
  TRY_ASSIGN(const auto source, BlockingIo::open(from));
  TRY_ASSIGN(const auto target, BlockingIo::open(to));
  RangeCopy copy(*source, *target, size_bytes);
  Differences rest = left;
  for (int batch = 0; batch < kBatchesOfACall && rest.any(size_bytes); ++batch) {
    if (rest.ranges.empty()) copy.survey(rest);
    TRY(copy.copy_batch(rest.ranges));
  }
  // Flush even without a write: matching data may be from an attempt that ended before its flush.
  TRY(target->flush());
  left = std::move(rest);
  return copy.copied;
}

}  // namespace strata::migration
