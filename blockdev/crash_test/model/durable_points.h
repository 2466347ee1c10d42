// When each change of a workload became durable.
#pragma once

#include <map>

#include "blockdev/crash_test/model/call_log.h"

namespace strata::crash_test {

inline constexpr uint64_t kNeverDurable = UINT64_MAX;

// A point is a number of events. From its durable point on, no cut can lose an event.
struct DurablePoints {
  std::vector<uint64_t> of_event;            // 0 for what cannot be lost, such as a mark
  std::map<uint64_t, uint64_t> of_old_name;  // of renames whose source folder is synced first
  std::vector<uint64_t> kept_with_file;      // new names that their file's fsync made durable
};

[[nodiscard]] DurablePoints find_durable_points(const CallLog& log);

}  // namespace strata::crash_test
