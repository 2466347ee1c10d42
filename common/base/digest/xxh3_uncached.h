// XXH3 of bytes that are not in the processor's cache, such as mapped pages of a file.
#pragma once

#include <cstdint>

#include "common/base/bytes.h"

namespace strata::digest {

// The value of xxh3(): up to twice as fast for such bytes, and slower for those that were just
// used. What follows them in memory is fetched too, for the next call.
[[nodiscard]] uint64_t xxh3_uncached(Bytes bytes, uint64_t seed) noexcept;

}  // namespace strata::digest
