// Whether a range of memory holds only zeros.
#pragma once

#include <cstring>

#include "common/base/bytes.h"

namespace strata {

[[nodiscard]] inline bool is_zero(Bytes bytes) noexcept {
  // A range that begins with a zero and equals itself moved by one is all zeros.
  return bytes.empty() || (bytes.front() == std::byte{0} &&
                           std::memcmp(bytes.data(), bytes.data() + 1, bytes.size() - 1) == 0);
}

}  // namespace strata
