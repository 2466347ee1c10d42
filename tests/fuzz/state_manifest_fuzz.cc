// fuzz-deps: objstore_services_states common_base_digest common_base
// A manifest that is accepted has one encoding, and stays valid when its blobs are replaced.
#include <cstddef>
#include <cstdint>

#include "common/base/digest/checksum.h"
#include "objstore/services/states/manifest.h"

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  using namespace strata;
  const Bytes input(reinterpret_cast<const std::byte*>(data), size);
  (void)states::read_manifest(states::read_from(input));

  // Both frames get their right checksums, and the second reaches to the end, so that the fields
  // behind these are reached.
  constexpr size_t kFrameBytes = 2 * sizeof(uint64_t);
  ByteVector bytes(input.begin(), input.end());
  size_t at = states::encode_blob_list({}).size() - kFrameBytes;
  for (const bool last : {false, true}) {
    if (at + kFrameBytes > size) return 0;
    const uint64_t left = size - at - kFrameBytes;
    const uint64_t length = last ? left : std::min(left, load_little<uint64_t>(&bytes[at]));
    store_little(&bytes[at], length);
    at += sizeof length;
    store_little(&bytes[at + length], digest::xxh3(Bytes(bytes).subspan(at, length)));
    at += length + sizeof(uint64_t);
  }
  Result<states::Manifest> manifest = states::read_manifest(states::read_from(bytes));
  if (!manifest.ok()) return 0;
  CHECK(states::encode_manifest(*manifest) == as_text(bytes));
  std::vector<states::PlacedBlob> copies = manifest->blobs;
  for (states::PlacedBlob& copy : copies) {
    for (std::byte& byte : copy.ref.id.bytes) byte = ~byte;
  }
  manifest->replace_blobs(std::move(copies));
  const std::string replaced = states::encode_manifest(*manifest);
  CHECK(states::read_manifest(states::read_from(as_bytes(replaced))).ok());
  return 0;
}
