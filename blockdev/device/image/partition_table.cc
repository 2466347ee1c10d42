// Parses the MBR, its chain of extended boot records, and the GPT.
#include "blockdev/device/image/partition_table.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <optional>
#include <set>

#include "common/base/digest/checksum.h"
#include "common/base/parse.h"
#include "common/base/zeros.h"

namespace strata::image {
namespace partition {
namespace {

constexpr uint8_t kProtective = 0xee;  // the type of the MBR's entry that covers a GPT disk
constexpr uint32_t kFirstLogical = 5;
constexpr uint64_t kGptEntriesBytesMax = kMiB;

struct MbrEntry {
  uint8_t type = 0;
  uint64_t first = 0;  // sectors
  uint64_t sectors = 0;

  [[nodiscard]] bool extended() const {
    return sectors != 0 && (type == 0x05 || type == 0x0f || type == 0x85);
  }
};
using BootRecord = std::array<MbrEntry, 4>;

// Zeroes for a range that does not lie within the disk. Both numbers are whole sectors.
Result<ByteVector> read_sectors(DiskImage& disk, uint64_t offset, uint64_t length) {
  ByteVector out(length);
  if (length != 0 && offset <= disk.disk_bytes() && length <= disk.disk_bytes() - offset) {
    TRY(disk.read(offset, out));
  }
  return out;
}

Result<std::optional<BootRecord>> read_boot_record(DiskImage& disk, uint64_t offset) {
  constexpr size_t kEntriesAt = 446;
  TRY_ASSIGN(const ByteVector sector, read_sectors(disk, offset, kSectorBytes));
  std::optional<BootRecord> out;
  if (load_little<uint16_t>(&sector[510]) != 0xaa55) return out;
  out.emplace();
  for (size_t i = 0; i < out->size(); ++i) {
    const std::byte* const entry = &sector[kEntriesAt + 16 * i];
    // The boot sectors of FAT and NTFS end in the same signature, and have code or text here.
    if (offset == 0 && (std::to_integer<uint8_t>(entry[0]) & 0x7f) != 0) {
      return std::optional<BootRecord>();
    }
    out->at(i) = {std::to_integer<uint8_t>(entry[4]), load_little<uint32_t>(entry + 8),
                  load_little<uint32_t>(entry + 12)};
  }
  return out;
}

// Each record describes a partition from its own sector on, and the next record from the start of
// the extended partition.
Status add_logical(DiskImage& disk, uint64_t unit, uint64_t start, uint32_t& number,
                   PartitionTable& into) {
  std::set<uint64_t> seen;
  for (std::optional<uint64_t> at = start; at;) {
    if (!seen.insert(*at).second || seen.size() > kPartitionNumberMax) {
      return Error(Code::kCorrupt, "its chain of logical partitions does not end");
    }
    const uint64_t here = *at;
    at.reset();
    TRY_ASSIGN(const auto record, read_boot_record(disk, here * unit));
    for (const MbrEntry& entry : record.value_or(BootRecord{})) {
      if (entry.extended()) {
        if (!at) at = start + entry.first;
      } else if (entry.sectors != 0 && number <= kPartitionNumberMax) {
        into.partitions.push_back(
            {number++, (here + entry.first) * unit, entry.sectors * unit, false, {}});
      }
    }
  }
  return {};
}

uint32_t gpt_checksum(Bytes bytes) {
  return load_big<uint32_t>(
      as_bytes(digest::checksum(digest::ChecksumAlgorithm::kCrc32, bytes)).data());
}

// UTF-16; what is not printable ASCII becomes '?'.
std::string gpt_label(Bytes name) {
  std::string out;
  for (size_t at = 0; at < name.size(); at += 2) {
    const auto unit = load_little<uint16_t>(&name[at]);
    if (unit == 0) break;
    out += unit >= ' ' && unit <= '~' ? static_cast<char>(unit) : '?';
  }
  return out;
}

// Adds the partitions of the GPT whose header is in that sector. False if there is no valid one.
// Source: the UEFI specification, section 5.3.
Result<bool> add_gpt(DiskImage& disk, uint64_t unit, uint64_t sector, PartitionTable& into) {
  constexpr size_t kHeaderBytesMin = 92;
  constexpr size_t kEntryBytesMin = 128;
  constexpr uint64_t kSectorsMax = kDiskBytesMax / kSectorBytes;
  TRY_ASSIGN(ByteVector header, read_sectors(disk, sector * unit, unit));
  const auto header_bytes = load_little<uint32_t>(&header[12]);
  const auto header_sum = load_little<uint32_t>(&header[16]);
  store_little<uint32_t>(&header[16], 0);
  if (!as_text(header).starts_with("EFI PART") || header_bytes < kHeaderBytesMin ||
      header_bytes > unit || gpt_checksum(Bytes(header).first(header_bytes)) != header_sum ||
      load_little<uint64_t>(&header[24]) != sector) {
    return false;
  }
  const auto entries_at = load_little<uint64_t>(&header[72]);
  const uint64_t count = load_little<uint32_t>(&header[80]);
  const uint64_t entry_bytes = load_little<uint32_t>(&header[84]);
  const uint64_t length = count * entry_bytes;
  if (entry_bytes < kEntryBytesMin || length > kGptEntriesBytesMax || entries_at > kSectorsMax) {
    return false;
  }
  TRY_ASSIGN(const ByteVector entries,
             read_sectors(disk, entries_at * unit, round_up(length, unit)));
  if (gpt_checksum(Bytes(entries).first(length)) != load_little<uint32_t>(&header[88]))
    return false;
  for (uint32_t i = 0; i < std::min<uint64_t>(count, kPartitionNumberMax); ++i) {
    const Bytes entry = Bytes(entries).subspan(i * entry_bytes, kEntryBytesMin);
    const auto first = load_little<uint64_t>(&entry[32]);
    const auto last = load_little<uint64_t>(&entry[40]);
    if (is_zero(entry.first(16)) || last < first || last > kSectorsMax) continue;
    into.partitions.push_back(
        {i + 1, first * unit, (last - first + 1) * unit, false, gpt_label(entry.subspan(56))});
  }
  return true;
}

Result<PartitionTable> read_gpt(DiskImage& disk) {
  PartitionTable out{"GPT", {}, disk.disk_bytes()};
  for (const bool backup : {false, true}) {
    for (const uint64_t unit : {kSectorBytes, 4 * kKiB}) {
      if (out.disk_bytes < unit) continue;
      TRY_ASSIGN(const bool found,
                 add_gpt(disk, unit, backup ? out.disk_bytes / unit - 1 : 1, out));
      if (found) return out;
    }
  }
  return Error(Code::kCorrupt, "its GPT is damaged, and so is the backup of that");
}

// "its MBR has 1 (8 MiB), 2 (extended), 5 (4 MiB)"
std::string describe(const PartitionTable& table) {
  std::string list;
  for (const Partition& one : table.partitions) {
    list += fmt::format("{}{} ({}{})", list.empty() ? "" : ", ", one.number,
                        one.extended ? "extended" : format_size(one.size_bytes),
                        one.label.empty() ? "" : ", '" + one.label + "'");
  }
  return fmt::format("its {} has {}", table.kind, list.empty() ? "none" : list);
}

}  // namespace
}  // namespace partition

uint64_t PartitionTable::end() const {
  uint64_t out = 0;
  for (const Partition& one : partitions) out = std::max(out, one.offset + one.size_bytes);
  return out;
}

Result<PartitionTable> read_partition_table(DiskImage& disk, uint64_t mbr_sector_bytes) {
  using namespace partition;
  PartitionTable out{"", {}, disk.disk_bytes()};
  TRY_ASSIGN(const auto mbr, read_boot_record(disk, 0));
  if (!mbr) return out;
  if (std::ranges::count(*mbr, kProtective, &MbrEntry::type) != 0) return read_gpt(disk);
  out.kind = "MBR";
  out.mbr_sector_bytes = mbr_sector_bytes;
  for (uint32_t i = 0; i < mbr->size(); ++i) {
    const MbrEntry& entry = mbr->at(i);
    if (entry.sectors == 0) continue;
    out.partitions.push_back({i + 1,
                              entry.first * mbr_sector_bytes,
                              entry.sectors * mbr_sector_bytes,
                              entry.extended(),
                              {}});
  }
  uint32_t number = kFirstLogical;
  for (const MbrEntry& entry : *mbr) {
    if (entry.extended()) TRY(add_logical(disk, mbr_sector_bytes, entry.first, number, out));
  }
  return out;
}

Result<Partition> find_partition(const PartitionTable& table, uint32_t number) {
  if (table.kind.empty()) {
    return Error(Code::kInvalidArgument,
                 "the disk has no partition table (MBR or GPT); leave out --partition");
  }
  if (table.end() > table.disk_bytes &&
      table.end() / table.mbr_sector_bytes * kSectorBytes <= table.disk_bytes) {
    return Error(Code::kInvalidArgument,
                 fmt::format("with sectors of {} bytes, the partitions of its MBR reach past the "
                             "disk's end; they fit with --sector-size 512",
                             table.mbr_sector_bytes));
  }
  const auto found = std::ranges::find(table.partitions, number, &Partition::number);
  std::string why;
  if (found == table.partitions.end()) {
    why = fmt::format("the disk has no partition {}", number);
  } else if (found->extended) {
    why = fmt::format("partition {} only holds the logical partitions, from 5 on", number);
  } else if (found->offset + found->size_bytes > table.disk_bytes) {
    why = fmt::format("partition {} ends at byte {}, and the disk at byte {}: is it cut short?",
                      number, found->offset + found->size_bytes, table.disk_bytes);
  } else {
    return *found;
  }
  return Error(Code::kInvalidArgument, fmt::format("{}; {}", why, partition::describe(table)));
}

}  // namespace strata::image
