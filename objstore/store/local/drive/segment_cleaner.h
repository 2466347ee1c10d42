// SegmentCleaner: frees space by moving the live small blobs out of files with enough garbage.
//
// Everything in a segment except its live values is garbage. A scan of all value locations (a
// survey) measures it, so no counter has to survive a crash. The scan runs once enough data may
// have been deleted to justify its cost.
//
// Thread rule: one thread at a time, except dropped(). Every other call may block.
#pragma once

#include <atomic>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "objstore/store/local/drive/index.h"

namespace strata::drive {

// The state of the drive. From the first to the last, less garbage is tolerated.
enum class Urgency : uint8_t { kBusy, kIdle, kShortOfSpace };

struct Tolerance {
  Urgency urgency;
  uint64_t divisor;    // rewrite when at least 1/divisor is garbage
  uint64_t bytes_min;  // and the total garbage of that kind reaches this
};

struct CleanerDeps {
  const Index& index;                      // outlives this
  uint64_t capacity_bytes = 0;             // of the drive's filesystem
  std::function<uint64_t()> usable_bytes;  // bytes that a rewrite may take meanwhile
  std::function<Status()> usable;          // asked before anything is written
  Index::AsWriter as_writer;
  Index::ValueCheck check_value{};
  // Called for damage that does not abort a step.
  std::function<void(const Error&)> damaged = [](const Error&) {};
};

class SegmentCleaner {
 public:
  // deps: outlives this.
  explicit SegmentCleaner(const CleanerDeps& deps) : deps_(deps) {}

  // Reports the total size of removed small blobs. Unreported ones are assumed to be of mean size.
  void dropped(uint64_t bytes) noexcept { dropped_bytes_ += bytes; }
  // Returns the bytes of garbage freed; 0 if nothing was worth cleaning. kNoSpace if cleaning is
  // worthwhile but there is no space for it.
  [[nodiscard]] Result<uint64_t> step(Tolerance tolerated);

 private:
  // A segment, or a value file of format 1.
  struct Candidate {
    std::string name;
    uint64_t live_bytes = 0;
    uint64_t garbage_bytes = 0;
    std::optional<SegmentUsage> segment{};
  };
  [[nodiscard]] Result<bool> is_survey_due(Tolerance tolerated) const;
  [[nodiscard]] Status survey();
  [[nodiscard]] std::vector<Candidate> candidates(Tolerance tolerated) const;
  [[nodiscard]] Status empty(const Candidate& file);
  // False: there is no space for it.
  [[nodiscard]] Result<bool> empty_newest(uint32_t number, Tolerance tolerated);

  const CleanerDeps& deps_;
  std::atomic<uint64_t> dropped_bytes_{0};  // since the survey
  std::optional<Index::Activity> surveyed_at_;
  std::vector<SegmentUsage> segments_;   // as surveyed: no more than that is live in complete ones
  std::map<std::string, int> attempts_;  // at files that are still there
  std::set<uint32_t> reported_;          // segments that have lost values
};

}  // namespace strata::drive
