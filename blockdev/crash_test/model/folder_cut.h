// A power cut in a folder: where it falls, and what it loses.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "common/base/result.h"

namespace strata::crash_test {

// Which unsynced writes survive.
enum class KeptWrites : uint8_t {
  kNone,
  kLater,   // all but the first that can be lost
  kRandom,  // block by block
};

// A power cut. Its positions count the workload's events: floor <= names <= point.
struct FolderCut {
  uint64_t point = 0;  // the power fails after this many
  uint64_t floor = 0;  // nothing before this is lost
  uint64_t names = 0;  // unsynced changes of names and sizes are lost from here on
  KeptWrites kept = KeptWrites::kNone;
  uint64_t seed = 0;  // of kRandom

  [[nodiscard]] static FolderCut without_loss(uint64_t at) { return {at, at, at}; }
};

// "120:all", "120:none", or in full "120:random:7:100-110", which ends with `floor` and `names`.
[[nodiscard]] std::string cut_name(const FolderCut& cut);
// kInvalidArgument. The caller checks that the point lies within the workload.
[[nodiscard]] Result<FolderCut> parse_cut(std::string_view name);

}  // namespace strata::crash_test
