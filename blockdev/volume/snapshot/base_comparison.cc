// compare_with_base(): walks the unchanged chunks, and hashes those that have data.
#include "blockdev/volume/snapshot/base_comparison.h"

#include <algorithm>
#include <array>
#include <utility>

#include "blockdev/volume/snapshot/blocking_io.h"
#include "blockdev/volume/snapshot/slow_path.h"
#include "common/base/zeros.h"

namespace strata::snapshot {
namespace {

class BaseComparer {
 public:
  BaseComparer(TrackedDevice& device, const repository::Manifest& base, BlockingIo& image,
               MutableBytes buffer)
      : slow_path_(device.slow_path()),
        size_bytes_(device.geometry().size_bytes),
        base_(base),
        image_(image),
        buffer_(buffer) {}

  [[nodiscard]] Result<BaseComparison> run(const std::function<bool()>& give_up) {
    TRY_ASSIGN(const auto all, unchanged({0, repository::chunks_of(size_bytes_)}));
    for (const ChunkRange range : all.absent) out_.absent_bytes += bytes_in(range);
    for (ChunkRange rest : all.present) {
      while (rest.first < rest.end) {
        if (give_up()) return Error(Code::kClosed, "the server is stopping");
        const ChunkRange empty = empty_start(rest);
        out_.same_bytes += bytes_in(empty);
        rest.first = empty.end;
        if (empty.count() == 0) TRY(compare(rest.first++));
      }
    }
    out_.written_bytes = size_bytes_ - out_.same_bytes - out_.differing_bytes - out_.absent_bytes -
                         out_.unreadable_bytes;
    return std::move(out_);
  }

 private:
  [[nodiscard]] uint64_t bytes_in(ChunkRange range) const {
    return std::min(range.end * repository::kChunkBytes, size_bytes_) -
           range.first * repository::kChunkBytes;
  }

  [[nodiscard]] Result<SlowPath::Unchanged> unchanged(ChunkRange range) {
    TRY_ASSIGN(SlowPath::Unchanged now, slow_path_.unchanged(range));
    if (now.base_id == base_.id) return now;
    return Error(Code::kConflict, kBaseReplaced, "newer snapshots were taken meanwhile; try again");
  }

  // The chunks at the range's start that are zeroes in the base and a hole in the image.
  [[nodiscard]] ChunkRange empty_start(ChunkRange range) {
    const auto stored =
        std::ranges::lower_bound(base_.chunks, range.first, {}, &repository::ManifestEntry::index);
    if (stored != base_.chunks.end()) range.end = std::min<uint64_t>(range.end, stored->index);
    if (range.count() == 0 || range.first < allocated_end_) return {range.first, range.first};
    std::array<device::Extent, 1> memory;
    const auto found =
        image_.extents(range.first * repository::kChunkBytes, bytes_in(range), memory);
    const uint64_t end =
        found.empty() ? range.end : range.first + found.front().length / repository::kChunkBytes;
    if (!found.empty() && found.front().zero) return {range.first, end};
    allocated_end_ = end;
    return {range.first, range.first};
  }

  [[nodiscard]] Status compare(uint64_t chunk) {
    const uint64_t bytes = repository::bytes_of_chunk(chunk, size_bytes_);
    if (!image_.read_chunk(chunk, size_bytes_, buffer_).ok()) {
      out_.unreadable_bytes += bytes;
      return {};
    }
    const repository::ChunkId* const expected = base_.find(chunk);
    if (expected == nullptr ? is_zero(buffer_) : repository::chunk_id(buffer_) == *expected) {
      out_.same_bytes += bytes;
      return {};
    }
    // A chunk is marked before it is written. So if it has no mark now, the read met no write.
    TRY_ASSIGN(const auto still, unchanged({chunk, chunk + 1}));
    if (!still.present.empty()) add_differing({chunk * repository::kChunkBytes, bytes});
    return {};
  }

  void add_differing(volume::FsckRange range) {
    out_.differing_bytes += range.length;
    std::vector<volume::FsckRange>& all = out_.differing;
    if (!all.empty() && all.back().offset + all.back().length == range.offset) {
      all.back().length += range.length;
    } else if (all.size() < volume::kDifferingMax) {
      all.push_back(range);
    }
  }

  SlowPath& slow_path_;
  const uint64_t size_bytes_;
  const repository::Manifest& base_;
  BlockingIo& image_;
  const MutableBytes buffer_;
  uint64_t allocated_end_ = 0;  // no hole is looked for again before this chunk
  BaseComparison out_;
};

}  // namespace

Result<BaseComparison> compare_with_base(TrackedDevice& device, const repository::Manifest& base,
                                         const std::function<bool()>& give_up) {
  TRY_ASSIGN(const auto image, BlockingIo::open(device.image()));
  TRY_ASSIGN(ChunkBuffer buffer, ChunkBuffer::create());
  return BaseComparer(device, base, *image, buffer.bytes()).run(give_up);
}

}  // namespace strata::snapshot
