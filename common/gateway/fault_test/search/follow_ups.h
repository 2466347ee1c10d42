// FollowUps: plans a second fault for the requests that only a first fault brings about: retries,
// resumed downloads, further pages and clean-up. Such a pair is named "FIRST:then:SECOND".
#pragma once

#include <map>
#include <set>
#include <span>

#include "common/gateway/fault_test/search/key_patterns.h"
#include "common/gateway/fault_test/search/plan.h"

namespace strata::fault_test {

// The selection for the plan, which has single faults: a pair in `only` stands for its first.
[[nodiscard]] Selection of_first_faults(Selection selection);

class FollowUps {
 public:
  FollowUps(std::span<const Baseline> baselines, Selection selection);

  // The selected pairs that begin with `first`, whose run has left `trace`. Leaves out those that
  // resemble a pair of an earlier call.
  [[nodiscard]] std::vector<PlannedFault> after(const PlannedFault& first, const Trace& trace);

  // Whether only pairs are selected, and none can begin with this fault.
  [[nodiscard]] bool is_needless(const PlannedFault& first) const;
  // The pairs in Selection::only that have not come up.
  [[nodiscard]] const std::vector<std::string>& unmatched() const { return unmatched_; }

 private:
  // What a copy sends when it starts first and meets no fault.
  struct Usual {
    KeyPatterns patterns;
    std::map<std::string, uint64_t> operations{};            // as in Trace
    std::set<std::pair<std::string, std::string>> series{};  // operation and pattern
  };

  [[nodiscard]] std::vector<const TraceLine*> new_requests(const Trace& trace, uint64_t copy) const;
  [[nodiscard]] Point point_of(const TraceLine& line, const Trace& trace, uint64_t copy) const;
  [[nodiscard]] bool select(const PlannedFault& first, const SecondFault& second);

  const Selection selection_;
  std::map<uint64_t, Usual> usual_;  // by copy
  std::set<std::string> planned_;    // what makes pairs resemble each other
  std::vector<std::string> unmatched_;
};

}  // namespace strata::fault_test
