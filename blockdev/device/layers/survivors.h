// Chooses which acknowledged but unflushed writes survive a simulated power cut.
//
// Each sector ends up with what it held at the last flush, or with what one of the writes since put
// there. Pieces are applied in the order of their writes: a disk that reorders shows as a later
// write that survives without an earlier one.
#pragma once

#include <cstdint>
#include <span>
#include <string_view>
#include <vector>

#include "common/base/codec/json_codec.h"
#include "common/base/result.h"

namespace strata::layers {

enum class Keep : uint8_t { kNone, kAll, kRandom };
JSON_NAMES(Keep, "none", "all", "random")

struct SurvivalRule {
  Keep keep = Keep::kNone;
  uint64_t seed = 1;
  uint32_t sector_bytes = 4096;  // writes tear at multiples of this, counted from the disk's start
  bool operator==(const SurvivalRule&) const = default;
};

// A write, trim or write-zeroes; never empty.
struct UnflushedWrite {
  uint64_t offset = 0;
  uint64_t length = 0;
  bool durable = false;  // it had FUA: it survives whole under every rule
};

// A part of the disk that one write did reach.
struct Survivor {
  size_t write = 0;  // index in the list
  uint64_t offset = 0;
  uint64_t length = 0;
  bool operator==(const Survivor&) const = default;
};

inline constexpr size_t kSurvivorsPerWriteMax = 8;

// `writes` are in the order in which they were acknowledged. The result is sorted by write, then by
// offset, and follows from the arguments alone. With Keep::kRandom the seed also decides whether
// few, half or most writes survive, and how many of them are torn.
[[nodiscard]] std::vector<Survivor> choose_survivors(std::span<const UnflushedWrite> writes,
                                                     const SurvivalRule& rule);

// kInvalidArgument unless it is 512 or 4096.
[[nodiscard]] Status check_sector_bytes(uint64_t bytes);

}  // namespace strata::layers
