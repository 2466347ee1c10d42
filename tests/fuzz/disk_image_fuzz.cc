// fuzz-deps: blockdev_device_image common_base_digest common_base_codec common_base
// Whatever a file says of its disk, every part of that can be read or is refused; what was read
// first is read again.
#include <cstddef>
#include <cstdint>

#include "blockdev/device/image/disk_image.h"
#include "blockdev/device/image/qcow2.h"
#include "tests/support/memory_image.h"

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  using namespace strata;
  if (size == 0) return 0;
  // The first byte says which format, and whether the file begins as one that is good: so that the
  // parts behind checksums are reached.
  const auto format = static_cast<image::Format>(data[0] % 3);
  const Bytes input(reinterpret_cast<const std::byte*>(data) + 1, size - 1);
  ByteVector file(input.begin(), input.end());
  if ((data[0] & 128U) != 0) {
    ByteVector disk(2 * image::kPieceBytes);
    std::ranges::copy(input.first(std::min(input.size(), disk.size())), disk.begin());
    testing::MemoryContent content(std::move(disk));
    SeededRandom random(1);
    const auto writer = image::write_image(format, content, random).value();
    file.clear();
    for (Bytes piece = writer->next().value(); !piece.empty(); piece = writer->next().value()) {
      file.insert(file.end(), piece.begin(), piece.end());
    }
    // Every pair of bytes of the input changes one of the file.
    for (size_t i = 0; i + 2 < input.size() && i < 60; i += 3) {
      const size_t at =
          std::to_integer<size_t>(input[i]) * 256 + std::to_integer<size_t>(input[i + 1]);
      file[at % file.size()] ^= input[i + 2];
    }
  }
  testing::MemoryImage source(std::move(file));
  (void)image::detect_format(source, "disk");
  (void)image::check_qcow2_complete(source);
  const auto opened = image::open_image(format, source);
  if (!opened.ok()) return 0;
  ByteVector first(image::kSectorBytes * 8);
  ByteVector again(first.size());
  const uint64_t disk = (*opened)->disk_bytes();
  if (disk < first.size()) return 0;
  for (const uint64_t at : {uint64_t{0}, round_down(disk / 2, image::kSectorBytes) / 2 / 512 * 512,
                            disk - first.size()}) {
    const auto any = (*opened)->read(at, first);
    const auto same = (*opened)->read(at, again);
    CHECK(any.ok() == same.ok(), "it was read before");
    if (any.ok() && *any) CHECK(first == again, "it reads as something else");
    const uint64_t next = (*opened)->next_data(at);
    CHECK(next >= at);
    if (next >= at + first.size()) CHECK(any.ok() && !*any, "data would be skipped");
  }
  return 0;
}
