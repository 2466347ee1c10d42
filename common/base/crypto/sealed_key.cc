// Validates the fields of a stored SealedKey.
#include "common/base/crypto/sealed_key.h"

#include <algorithm>

namespace strata::crypto {

bool is_sealed_key(const SealedKey& key) noexcept {
  const auto is_digit = [](char c) { return c >= '0' && c <= '9'; };
  const auto is_small = [](char c) { return c >= 'a' && c <= 'z'; };
  const bool name = !key.master.empty() && key.master.size() <= kMasterNameBytesMax &&
                    std::ranges::all_of(key.master, [&](char c) {
                      return is_digit(c) || is_small(c) || (c >= 'A' && c <= 'Z') || c == '/' ||
                             c == '_' || c == '-';
                    });
  return name && key.generation.size() == kGenerationDigits &&
         std::ranges::all_of(key.generation,
                             [&](char c) { return is_digit(c) || (c >= 'a' && c <= 'f'); });
}

}  // namespace strata::crypto
