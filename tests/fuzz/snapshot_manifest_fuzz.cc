// fuzz-deps: blockdev_volume_snapshot_repository common_runtime_io common_base_digest
// fuzz-deps: common_base_codec common_base
// Whatever the file holds, decoding it ends; what it accepts is what encoding gives again.
#include <algorithm>
#include <cstddef>
#include <cstdint>

#include "blockdev/volume/snapshot/repository/manifest.h"
#include "common/base/check.h"
#include "common/base/digest/checksum.h"

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  using namespace strata;
  const Bytes file(reinterpret_cast<const std::byte*>(data), size);
  (void)repository::decode_manifest(file);
  // The same with the checksum that fits, so that the fields behind it are reached.
  ByteVector sealed(file.begin(), file.end());
  const std::string checksum = digest::sha256(sealed);
  const Bytes raw = as_bytes(checksum);
  sealed.insert(sealed.end(), raw.begin(), raw.end());
  const auto decoded = repository::decode_manifest(sealed);
  if (decoded.ok()) CHECK(repository::encode_manifest(*decoded) == sealed);
  return 0;
}
