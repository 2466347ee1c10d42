// fuzz-deps: blockdev_volume_snapshot_s3_backend blockdev_volume_snapshot_repository
// fuzz-deps: common_base_codec common_base
// Whatever another endpoint answers, an accepted listing is sorted and within the prefix.
#include <cstddef>
#include <cstdint>

#include "blockdev/volume/snapshot/s3_backend/s3_listing.h"
#include "common/base/check.h"

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  using namespace strata;
  const auto listing =
      s3_backend::parse_s3_listing({reinterpret_cast<const char*>(data), size}, "a/");
  if (!listing.ok()) return 0;
  std::string before;
  for (const repository::BackendObject& one : listing->objects) {
    CHECK(one.key.starts_with("a/") && one.key > before);
    before = one.key;
  }
  return 0;
}
