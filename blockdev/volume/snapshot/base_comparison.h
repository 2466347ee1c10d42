// Finds bit rot: compares the chunks that no client has written since a volume's base snapshot with
// the hashes in that snapshot's manifest. It fetches no chunk, and holds up neither clients nor
// snapshots.
#pragma once

#include <cstdint>
#include <functional>
#include <string_view>
#include <vector>

#include "blockdev/volume/fsck.h"
#include "blockdev/volume/snapshot/repository/manifest.h"
#include "blockdev/volume/snapshot/tracked_device.h"
#include "common/base/result.h"

namespace strata::snapshot {

// Error reason: a newer snapshot has become the volume's base.
inline constexpr std::string_view kBaseReplaced = "snapshot_base_replaced";

// The five counts add up to the volume's size.
struct BaseComparison {
  uint64_t same_bytes = 0;
  uint64_t differing_bytes = 0;
  uint64_t written_bytes = 0;  // marked as changed since the base
  uint64_t absent_bytes = 0;   // not fetched yet
  uint64_t unreadable_bytes = 0;
  std::vector<volume::FsckRange> differing;  // as in FsckReport
};

// Reads only the chunks that have data in the image or in the base. kClosed once give_up() is true.
[[nodiscard]] Result<BaseComparison> compare_with_base(TrackedDevice& device,
                                                       const repository::Manifest& base,
                                                       const std::function<bool()>& give_up);

}  // namespace strata::snapshot
