// Durability modes: whether a drive flushes a change before it acknowledges it.
#pragma once

#include <cstddef>
#include <cstdint>

#include "common/base/bytes.h"
#include "common/base/deadline.h"

namespace strata::drive {

// kStrict: flushed before it is acknowledged. kRelaxed: written to the drive's log and flushed soon
// after, so a power cut may lose a suffix of the changes, each as a whole. In both modes a large
// blob's file is flushed before the change that adopts it.
enum class Durability : uint8_t { kStrict, kRelaxed };

// Relaxed: limits on the age, bytes and number of unflushed changes before a flush begins. If the
// drive flushes in half a second, a power cut loses at most the last second of changes.
inline constexpr Duration kRelaxedFlushEvery = std::chrono::milliseconds(500);
inline constexpr size_t kRelaxedBytesMax = 16 * kMiB;
inline constexpr size_t kRelaxedChangesMax = 8192;

}  // namespace strata::drive
