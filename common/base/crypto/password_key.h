// Derives keys from passwords. Slow by design: do not call these on an event loop.
//
// Thread rule: pure.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "common/base/crypto/secret.h"
#include "common/base/result.h"

namespace strata::crypto {

struct Argon2Cost {
  uint32_t passes = 0;
  uint32_t memory_kib = 0;
  uint32_t parallelism = 0;  // changes the key; all work is done on the calling thread
};

// RFC 9106. kBusy if the memory is not available.
[[nodiscard]] Result<Secret> argon2id(std::string password, std::string salt, Argon2Cost cost);

// RFC 8018, with HMAC-SHA-256.
[[nodiscard]] Secret pbkdf2_sha256(std::string_view password, std::string_view salt, int rounds);

}  // namespace strata::crypto
