// fuzz-deps: blockdev_device_image common_base_digest common_base_codec common_base
// Whatever a disk holds, reading its table ends, and a partition that can be chosen lies within it.
#include <cstddef>
#include <cstdint>

#include "blockdev/device/image/partition_table.h"
#include "common/base/digest/checksum.h"
#include "tests/support/memory_image.h"

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  using namespace strata;
  const Bytes input(reinterpret_cast<const std::byte*>(data), size);
  ByteVector bytes(input.begin(), input.end());
  bytes.resize(32 * kKiB);
  // A GPT's header gets its right checksums, if its entries follow it.
  const MutableBytes header = MutableBytes(bytes).subspan(512, 92);
  const auto put_checksum = [&](size_t at, Bytes of) {
    std::ranges::reverse_copy(as_bytes(digest::checksum(digest::ChecksumAlgorithm::kCrc32, of)),
                              &header[at]);
  };
  if (as_text(header).starts_with("EFI PART")) {
    const uint64_t length =
        uint64_t{load_little<uint32_t>(&header[80])} * load_little<uint32_t>(&header[84]);
    put_checksum(88, Bytes(bytes).subspan(1024, std::min(length, 16 * kKiB)));
    store_little<uint32_t>(&header[16], 0);
    put_checksum(16, header);
  }
  testing::MemoryImage file(std::move(bytes));
  const auto disk = image::open_image(image::Format::kRaw, file).value();
  const auto table = image::read_partition_table(*disk, size % 2 == 0 ? 512 : 4096);
  if (!table.ok()) return 0;
  uint32_t before = 0;
  for (const image::Partition& one : table->partitions) {
    CHECK(one.number > before && one.number <= image::kPartitionNumberMax);
    before = one.number;
    if (!image::find_partition(*table, one.number).ok()) continue;
    CHECK(one.size_bytes != 0 && (one.offset | one.size_bytes) % image::kSectorBytes == 0);
    CHECK(one.offset < disk->disk_bytes() && one.size_bytes <= disk->disk_bytes() - one.offset);
  }
  return 0;
}
