// fuzz-deps: blockdev_export_registry common_base_digest common_base_codec common_base
// No extent of a saved state lies outside its disk, even if the file's checksum is right.
#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>

#include "blockdev/export/registry/extent_file.h"
#include "common/base/check.h"
#include "common/base/codec/text.h"

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  using namespace strata;
  static constexpr std::array<uint64_t, 2> kDiskBytes{4 * kKiB, kTiB};
  Bytes rest(reinterpret_cast<const std::byte*>(data), size);
  const std::string sum =
      codec::to_hex(digest::checksum(digest::ChecksumAlgorithm::kXxhash128, rest));
  const auto source = [&rest](MutableBytes buffer) -> Status {
    if (buffer.size() > rest.size()) return Error(Code::kCorrupt, "cut");
    std::ranges::copy(rest.first(buffer.size()), buffer.begin());
    rest = rest.subspan(buffer.size());
    return {};
  };
  const auto visit = [](size_t disk, uint64_t offset, Bytes bytes) {
    CHECK(offset < kDiskBytes.at(disk) && bytes.size() <= kDiskBytes.at(disk) - offset);
    return Status();
  };
  const Status read = exports::read_extents(source, kDiskBytes, sum, visit);
  CHECK(read.ok() ? rest.empty() : read.error().code == Code::kCorrupt);
  return 0;
}
