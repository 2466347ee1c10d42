// SealedKey: a volume's data key, wrapped by a master key for storage. DataKeys creates and unwraps
// such keys.
//
// The object and block servers share it: volumes and snapshots keep such keys, and the master keys
// that seal them are kept elsewhere.
#pragma once

#include <array>
#include <cstddef>
#include <string>
#include <string_view>

#include "common/base/crypto/secret.h"
#include "common/base/result.h"

namespace strata::crypto {

inline constexpr size_t kMasterNameBytesMax = 256;
inline constexpr size_t kGenerationDigits = 16;
inline constexpr size_t kSealedBytes =
    64;  // salt, encrypted key, tag: docs/internals/volume-format.md

// Nothing in it is secret. Thread rule: plain data.
struct SealedKey {
  std::string master;      // the name of the master key: a-z A-Z 0-9 / _ -
  std::string generation;  // of the master key, 16 hexadecimal digits
  std::array<std::byte, kSealedBytes> sealed{};
  friend bool operator==(const SealedKey&, const SealedKey&) = default;
};

// Whether the fields are well-formed for this version of the format.
[[nodiscard]] bool is_sealed_key(const SealedKey& key) noexcept;

// Thread rule: from any thread; may block.
class DataKeys {
 public:
  virtual ~DataKeys() = default;
  // A new random key, sealed by the newest generation of the master key. An empty name selects the
  // default master key for volumes. kNotFound if there is none of that name.
  [[nodiscard]] virtual Result<SealedKey> make(std::string_view master) = 0;
  // Unwraps the key. kPermissionDenied/volume_key, with advice, if the master key is missing or is
  // not the one that sealed it.
  [[nodiscard]] virtual Result<Secret> open(const SealedKey& key) = 0;
};

inline constexpr std::string_view kVolumeKeyReason = "volume_key";

}  // namespace strata::crypto
