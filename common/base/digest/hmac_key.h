// HMAC-SHA-256 for a key that signs many texts, and SHA-256, both without an allocation.
//
// Thread rule: values; a const one may be used by any number of threads.
#pragma once

#include <array>
#include <cstdint>

#include "common/base/bytes.h"

namespace strata::digest {

using Sha256Value = std::array<std::byte, 32>;

[[nodiscard]] Sha256Value sha256_value(Bytes bytes) noexcept;

// Holds the precomputed inner and outer hash states. As secret as the key; wiped on destruction.
class HmacKey {
 public:
  explicit HmacKey(Bytes key) noexcept;
  HmacKey(const HmacKey&) = default;
  HmacKey& operator=(const HmacKey&) = default;
  ~HmacKey();

  [[nodiscard]] Sha256Value sign(Bytes message) const noexcept;

 private:
  using State = std::array<uint32_t, 8>;
  State inner_{};
  State outer_{};
};

}  // namespace strata::digest
