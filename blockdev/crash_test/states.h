// Builds the disk states that a power cut could leave during a recording, and picks which to test.
// Both depend only on the recording and the seed.
#pragma once

#include <optional>
#include <set>
#include <string>
#include <vector>

#include "blockdev/crash_test/disk_map.h"
#include "blockdev/crash_test/recording.h"
#include "blockdev/crash_test/steps.h"
#include "blockdev/device/layers/survivors.h"

namespace strata::crash_test {

struct CrashState {
  uint64_t point = 0;  // the number of workload entries before the power fails
  layers::Keep keep = layers::Keep::kNone;
  uint64_t seed = 0;  // of Keep::kRandom
};

// "120:none", "120:all" or "120:random:7".
[[nodiscard]] std::string state_name(const CrashState& state);
[[nodiscard]] Result<CrashState> parse_state(std::string_view name);

struct LostWrite {
  uint64_t entry = 0;  // its number in the workload, from 1
  uint64_t offset = 0;
  uint64_t length = 0;
  uint64_t kept_bytes = 0;  // more than 0: it is torn
};

struct CrashedDisk {
  DiskMap content;       // points into the recording
  size_t marks = 0;      // marks recorded before the cut
  size_t unflushed = 0;  // writes that the cut could lose
  std::vector<LostWrite> lost;
};

// kOutOfRange if the recording ends before the state's point.
[[nodiscard]] Result<CrashedDisk> build_state(const Recording& recording, const CrashState& state);

// The step that is the last entry before `point`, which lies within the recording.
[[nodiscard]] std::optional<Step> step_at(const Recording& recording, uint64_t point);

// Rotates through the kinds of crash states that expose common bugs; see the .cc file. Of a
// recording with steps it picks only those, the rarest first.
class StatePicker {
 public:
  // The recording outlives it.
  StatePicker(const Recording& recording, uint64_t seed);
  // Returns a state that differs from all earlier ones in its surviving writes or its marks;
  // nullopt when it finds no more.
  [[nodiscard]] std::optional<CrashState> next();

 private:
  void order_marks();
  void order_steps();
  [[nodiscard]] CrashState propose();
  [[nodiscard]] uint64_t draw() noexcept;
  [[nodiscard]] uint64_t next_mark();
  [[nodiscard]] uint64_t one_of(const std::vector<uint64_t>& points);

  const Recording& recording_;
  uint64_t random_;
  uint64_t turn_ = 0;
  std::vector<uint64_t> after_marks_;
  std::vector<uint64_t> rare_marks_;  // those points again; still to be tried, from the back
  std::vector<uint64_t> before_flushes_;
  std::vector<uint64_t> at_commit_;    // still to be tried, from the back
  std::vector<uint64_t> after_steps_;  // in the order in which they are tried
  std::set<uint64_t> seen_;
};

}  // namespace strata::crash_test
