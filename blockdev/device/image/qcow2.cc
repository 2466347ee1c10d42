// Walks the L1 and L2 tables of a qcow2 image and checks that every cluster lies within the file.
#include "blockdev/device/image/qcow2.h"

#include <fmt/format.h>

#include <algorithm>
#include <bit>

#include "common/base/zeros.h"

namespace strata::image {
namespace qcow2 {
namespace {

constexpr size_t kHeadBytes = 80;
constexpr size_t kRevisionAt = 4;
constexpr size_t kClusterBitsAt = 20;
constexpr size_t kDiskBytesAt = 24;
constexpr size_t kL1EntriesAt = 36;
constexpr size_t kL1OffsetAt = 40;
constexpr size_t kIncompatibleAt = 72;  // from version 3 on
constexpr uint64_t kDirty = 1;
constexpr uint64_t kMarkedCorrupt = 2;
constexpr uint64_t kHasSubclusters = 16;
constexpr uint32_t kClusterBitsMin = 9;
constexpr uint32_t kClusterBitsMax = 21;
constexpr uint64_t kSubclusters = 32;
// In an entry of a table.
constexpr uint64_t kOffsetMask = 0x00fffffffffffe00;
constexpr uint64_t kCompressed = uint64_t{1} << 62;
constexpr uint64_t kReadsAsZeroes = 1;

struct Shape {
  uint32_t cluster_bits = 0;
  uint64_t disk_bytes = 0;
  bool subclusters = false;

  [[nodiscard]] uint64_t cluster_bytes() const { return uint64_t{1} << cluster_bits; }
  [[nodiscard]] size_t entry_bytes() const { return subclusters ? 16 : 8; }
};

Error bad_qcow2(std::string_view what) {
  return {Code::kCorrupt, fmt::format("the qcow2 image is damaged: {}", what)};
}

Status check_within(const ImageFile& file, uint64_t file_offset, uint64_t length) {
  if (file_offset <= file.size_bytes() && length <= file.size_bytes() - file_offset) return {};
  return bad_qcow2("it is cut short, or its tables point past its end");
}

Result<ByteVector> read_within(ImageFile& file, uint64_t file_offset, uint64_t length) {
  TRY(check_within(file, file_offset, length));
  ByteVector out(length);
  if (length != 0) TRY(file.read(file_offset, out));
  return out;
}

// entry: of an L2 table, for the cluster at `offset` of the disk.
Status check_cluster(const ImageFile& file, const Shape& shape, Bytes entry, uint64_t offset) {
  const auto word = load_big<uint64_t>(entry.data());
  if ((word & kCompressed) != 0) {
    const uint32_t offset_bits = 62 - (shape.cluster_bits - 8);
    const uint64_t file_offset = word & ((uint64_t{1} << offset_bits) - 1);
    const uint64_t sectors = ((word & (kCompressed - 1)) >> offset_bits) + 1;
    return check_within(file, round_down(file_offset, kSectorBytes), sectors * kSectorBytes);
  }
  uint64_t length = (word & kReadsAsZeroes) != 0 ? 0 : shape.cluster_bytes();
  if (shape.subclusters) {
    const auto allocated = load_big<uint32_t>(entry.last(sizeof(uint32_t)).data());
    length =
        shape.cluster_bytes() / kSubclusters * static_cast<uint64_t>(std::bit_width(allocated));
  }
  if ((word & kOffsetMask) == 0 || length == 0) return {};
  return check_within(file, word & kOffsetMask, std::min(length, shape.disk_bytes - offset));
}

// Gets an entry of an L2 table that is not zero, and the offset of its cluster in the disk.
using VisitEntry = std::function<Status(const Shape& shape, Bytes entry, uint64_t offset)>;

Status walk_tables(ImageFile& file, const Shape& shape, Bytes l1, const VisitEntry& visit) {
  const uint64_t entries = shape.cluster_bytes() / shape.entry_bytes();
  uint64_t table_bytes = 0;
  for (size_t i = 0; i < l1.size() / sizeof(uint64_t); ++i) {
    const uint64_t file_offset = load_big<uint64_t>(&l1[i * sizeof(uint64_t)]) & kOffsetMask;
    if (file_offset == 0) continue;
    // Valid tables do not overlap, so the file's size bounds their total size.
    table_bytes += shape.cluster_bytes();
    TRY(check_within(file, 0, table_bytes));
    TRY_ASSIGN(const ByteVector l2, read_within(file, file_offset, shape.cluster_bytes()));
    for (uint64_t k = 0; k < entries; ++k) {
      const uint64_t offset = (i * entries + k) * shape.cluster_bytes();
      if (offset >= shape.disk_bytes) return {};
      const Bytes entry = Bytes(l2).subspan(k * shape.entry_bytes(), shape.entry_bytes());
      if (!is_zero(entry)) TRY(visit(shape, entry, offset));
    }
  }
  return {};
}

Status walk_entries(ImageFile& file, const VisitEntry& visit) {
  TRY_ASSIGN(const ByteVector head, read_within(file, 0, kHeadBytes));
  const bool has_features = load_big<uint32_t>(&head[kRevisionAt]) >= 3;
  const uint64_t features = has_features ? load_big<uint64_t>(&head[kIncompatibleAt]) : 0;
  if ((features & kMarkedCorrupt) != 0) return bad_qcow2("QEMU has marked it as corrupt");
  const Shape shape{load_big<uint32_t>(&head[kClusterBitsAt]),
                    load_big<uint64_t>(&head[kDiskBytesAt]), (features & kHasSubclusters) != 0};
  const uint64_t tables = load_big<uint32_t>(&head[kL1EntriesAt]);
  if (shape.cluster_bits < kClusterBitsMin || shape.cluster_bits > kClusterBitsMax ||
      tables > kTableEntriesMax) {
    return bad_qcow2("its tables have an unknown form");
  }
  TRY_ASSIGN(const ByteVector l1,
             read_within(file, load_big<uint64_t>(&head[kL1OffsetAt]), tables * sizeof(uint64_t)));
  return walk_tables(file, shape, l1, visit);
}

}  // namespace
}  // namespace qcow2

Status check_qcow2_complete(ImageFile& file, const ImageFile* data_file) {
  return qcow2::walk_entries(file, [&](const qcow2::Shape& shape, Bytes entry, uint64_t offset) {
    return qcow2::check_cluster(data_file != nullptr ? *data_file : file, shape, entry, offset);
  });
}

Status visit_qcow2_clusters(ImageFile& file,
                            const std::function<void(uint64_t offset, uint64_t length)>& visit) {
  return qcow2::walk_entries(file,
                             [&](const qcow2::Shape& shape, Bytes /*entry*/, uint64_t offset) {
                               visit(offset, shape.cluster_bytes());
                               return Status();
                             });
}

Result<bool> is_qcow2_dirty(ImageFile& file) {
  using namespace qcow2;
  TRY_ASSIGN(const ByteVector head, read_within(file, 0, kHeadBytes));
  return load_big<uint32_t>(&head[kRevisionAt]) >= 3 &&
         (load_big<uint64_t>(&head[kIncompatibleAt]) & kDirty) != 0;
}

}  // namespace strata::image
