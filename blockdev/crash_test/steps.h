// A step is a point between two system calls of the workload at which the filesystem was synced.
// This file has a step's text in the recording, and chooses among the steps of a long workload.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <string_view>

namespace strata::crash_test {

// Calls are written like "rename(new, counter)", on one line and without tabs.
struct Step {
  std::string previous_call;  // empty: none was seen
  std::string next_call;      // empty: the workload has ended
};

[[nodiscard]] std::string step_text(const Step& step);
[[nodiscard]] Step step_from_text(std::string_view text);

// Counts how often a step like this one has come up. Bugs hide in the rare ones, such as the one
// save of a settings file among a thousand writes to a log.
class StepCounter {
 public:
  // Both count from 1.
  struct Counts {
    uint64_t same_files = 0;  // the same calls on the same files, numbers in their names aside
    uint64_t same_calls = 0;  // the same calls on any files
    auto operator<=>(const Counts&) const = default;
  };
  [[nodiscard]] Counts count(const Step& step);

 private:
  std::map<std::string, uint64_t> by_files_;
  std::map<std::string, uint64_t> by_calls_;
};

// Decides where to sync: between all calls at first, and later ever more seldom between calls that
// repeat. So the number of syncs grows with the logarithm of a workload's length.
class StepSampler {
 public:
  // states: how many of the steps will be checked.
  explicit StepSampler(uint64_t states);
  [[nodiscard]] bool wants(const Step& step);

 private:
  const uint64_t unconditional_;
  uint64_t taken_ = 0;
  StepCounter counter_;
};

}  // namespace strata::crash_test
