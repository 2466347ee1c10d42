// fuzz-deps: blockdev_device_image common_base_digest common_base_codec common_base
// Whatever an archive says, each member lies within it and can be read, also one joined of chunks.
#include <fmt/format.h>

#include <cstddef>
#include <cstdint>

#include "blockdev/device/image/ova_chunks.h"
#include "tests/support/memory_image.h"

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  using namespace strata;
  const Bytes input(reinterpret_cast<const std::byte*>(data), size);
  ByteVector bytes(input.begin(), input.end());
  // Every header gets its right checksum, so that the fields behind that are reached.
  for (size_t at = 0; at + 512 <= size; at += 512) {
    const MutableBytes block = MutableBytes(bytes).subspan(at, 512);
    if (!as_text(block).substr(257).starts_with("ustar")) continue;
    std::ranges::fill(block.subspan(148, 8), std::byte{' '});
    unsigned sum = 0;
    for (const std::byte one : block) sum += std::to_integer<unsigned>(one);
    std::ranges::copy(as_bytes(fmt::format("{:06o}", sum)), &block[148]);
  }
  testing::MemoryImage archive(std::move(bytes));
  const auto members = image::list_tar(archive);
  if (!members.ok()) return 0;
  image::TarMembers named;
  for (const image::TarMember& member : *members) named[member.name] = member;
  (void)image::join_chunks(archive, named);
  for (const auto& [name, member] : named) {
    image::TarMemberFile file(archive, member);
    uint64_t end = 0;
    for (const image::TarRun& run : member.runs) {
      CHECK(run.offset >= end && run.archive_offset + run.length <= size);
      end = run.offset + run.length;
      CHECK(end <= member.size_bytes);
      ByteVector stored(run.length);
      ByteVector read(run.length);
      CHECK(archive.read(run.archive_offset, stored).ok() && file.read(run.offset, read).ok());
      CHECK(stored == read);
    }
  }
  return 0;
}
