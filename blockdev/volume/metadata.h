// The metadata file of a volume. The format is docs/internals/volume-format.md.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "blockdev/volume/host_device.h"
#include "blockdev/volume/provision.h"
#include "common/base/bytes.h"
#include "common/base/crypto/sealed_key.h"
#include "common/base/result.h"

namespace strata::volume {

inline constexpr uint64_t kMetadataVersion = 9;
// Larger than any valid file; larger files are not read.
inline constexpr uint64_t kMetadataBytesMax = 4096;
inline constexpr size_t kIdBytes = 32;  // hexadecimal digits

struct Metadata {
  std::string name;
  std::string id;
  uint64_t size_bytes = 0;
  int64_t created_ms = 0;
  Provision provision = {};
  std::optional<DeviceReference> device = {};      // external storage; absent: its own image
  std::optional<crypto::SealedKey> data_key = {};  // of an encrypted volume
  // The change in progress, so that recovery can complete it after a crash. At most one is set. A
  // volume on a device grows in one step.
  uint64_t growing_to = 0;       // 0: none
  std::string renaming_to = {};  // empty: none
};

// Uses the oldest format version that can express it, so older releases can read most volumes.
[[nodiscard]] std::string encode_metadata(const Metadata& metadata);

// Reads every version up to kMetadataVersion. kUnsupported for a newer one; kCorrupt, with what is
// wrong, for anything else that an encode_metadata would not have written.
[[nodiscard]] Result<Metadata> decode_metadata(Bytes file);

[[nodiscard]] bool is_volume_id(std::string_view text) noexcept;

// The rules for values, shared with the catalogue: see catalog.h.
[[nodiscard]] Status check_volume_size(uint64_t size_bytes);

}  // namespace strata::volume
