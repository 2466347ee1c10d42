// Reads an export's partition table, and the first sectors of the disk and of each partition.
#include "blockdev/export/host/export_content.h"

#include <fmt/format.h>

#include <algorithm>

#include "blockdev/device/image/image_type.h"
#include "blockdev/device/image/partition_table.h"
#include "blockdev/export/host/device_content.h"

namespace strata::host {
namespace {

class ExportAsImage final : public image::ImageFile {
 public:
  explicit ExportAsImage(const NbdConnection& connection) : connection_(connection) {}
  [[nodiscard]] uint64_t size_bytes() const override { return connection_.size_bytes(); }
  [[nodiscard]] Status read(uint64_t offset, MutableBytes to) override {
    const uint64_t unit = connection_.block_bytes_min();
    const uint64_t first = round_down(offset, unit);
    ByteVector blocks(round_up(offset + to.size(), unit) - first);
    TRY(connection_.send({.command = static_cast<uint16_t>(nbd::Command::kRead),
                          .offset = first,
                          .length = blocks.size()}));
    TRY_ASSIGN(const NbdConnection::Reply reply, connection_.receive_reply());
    if (reply.error != 0) return Error(Code::kIo, fmt::format("a read at byte {} failed", first));
    TRY(connection_.receive(blocks));
    std::ranges::copy(Bytes(blocks).subspan(offset - first, to.size()), to.begin());
    return {};
  }

 private:
  const NbdConnection& connection_;
};

// blkid's name for it; empty unless it is LVM or LUKS.
Result<std::string_view> container_type_at(image::ImageFile& disk, uint64_t offset) {
  constexpr uint64_t kLabelSectors = 4;  // LVM's label is in one of them
  TRY_ASSIGN(const ByteVector head,
             image::read_up_to(disk, offset, kLabelSectors * image::kSectorBytes));
  if (as_text(head).starts_with("LUKS\xba\xbe")) return kLuksType;
  for (size_t at = 0; at < head.size(); at += image::kSectorBytes) {
    if (as_text(head).substr(at).starts_with("LABELONE")) return kLvmType;
  }
  return std::string_view();
}

}  // namespace

Result<std::vector<std::string>> containers_of_export(const NbdConnection& connection,
                                                      uint32_t sector_bytes, bool read_only) {
  ExportAsImage file(connection);
  TRY_ASSIGN(const auto disk, image::open_image(image::Format::kRaw, file));
  TRY_ASSIGN(image::PartitionTable table, image::read_partition_table(*disk, sector_bytes));
  if (table.partitions.empty()) table.partitions.emplace_back();
  std::vector<std::string> out;
  for (const image::Partition& part : table.partitions) {
    if (part.extended) continue;
    TRY_ASSIGN(const std::string_view type, container_type_at(file, part.offset));
    if (type.empty()) continue;
    out.push_back(
        fmt::format("{} {}. To get that DEVICE, detach the image and attach it with sudo",
                    part.number == 0 ? "the disk" : fmt::format("partition {}", part.number),
                    container_advice(type, "DEVICE", read_only)));
  }
  return out;
}

}  // namespace strata::host
