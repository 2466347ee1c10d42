// SegmentCleaner: frees space by moving the live small blobs out of files with enough garbage.
//
// What a segment holds beside its live values is garbage. How much that is, is found by a walk over
// the locations of all values, so nothing has to be counted across a crash. The walk is made when
// as much may have died since the last one as pays for it.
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
  uint64_t divisor;    // something is rewritten when one part in so many is garbage
  uint64_t bytes_min;  // and when all garbage of its kind is this much
};

struct CleanerDeps {
  const Index& index;                      // outlives this
  uint64_t capacity_bytes = 0;             // of the drive's filesystem
  std::function<uint64_t()> usable_bytes;  // bytes that a rewrite may take meanwhile
  std::function<Status()> usable;          // asked before anything is written
  Index::AsWriter as_writer;
  Index::ValueCheck check_value{};
  // Is told of damage that does not end a step.
  std::function<void(const Error&)> damaged = [](const Error&) {};
};

class SegmentCleaner {
 public:
  // deps: outlives this.
  explicit SegmentCleaner(const CleanerDeps& deps) : deps_(deps) {}

  // Small blobs of so many bytes were removed. Without this they count as of the mean size.
  void dropped(uint64_t bytes) noexcept { dropped_bytes_ += bytes; }
  // The garbage that it has freed: 0 when nothing was worth doing. kNoSpace when something was, and
  // there is no space for it.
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
