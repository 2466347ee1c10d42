// The plan of a fault test: which faults are tried at which requests, and in which order.
#pragma once

#include <chrono>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "common/gateway/fault_test/messages.h"

namespace strata::fault_test {

// Of a longer series of equal requests, only the first two and the last two are tried.
inline constexpr size_t kWholeSeriesMax = 10;

// Each pattern is a kind of fault, the name of one fault, or a glob for names.
struct Selection {
  std::vector<std::string> only{};  // empty: the default kinds
  std::vector<std::string> skip{};
  bool all_requests = false;
  bool can_kill = true;
  std::optional<std::chrono::milliseconds> time{};  // for the whole search; see order_faults()
};

// Two runs without a fault, in which the same copy started.
struct Baseline {
  uint64_t copy = 0;  // 0: there is only one
  Trace first{};
  Trace second{};
};

struct PlannedFault {
  std::string name;     // "lost-answer:PutObject+if:shop/accounts/ann:1"
  std::string request;  // "PutObject shop/accounts/ann (if-match)"
  FaultKind kind = FaultKind::kReset;
  TrialSpec trial;
  bool writes = false;
};

struct Plan {
  std::vector<PlannedFault> faults;
  uint64_t requests = 0;
  uint64_t unrecorded = 0;                   // of those, beyond kTraceLinesMax
  std::map<std::string, uint64_t> left_out;  // the number of faults, by reason
  std::vector<std::string> unmatched;  // the names and globs of Selection::only that fit no fault
};

[[nodiscard]] Plan make_plan(std::span<const Baseline> baselines, const Selection& selection);

[[nodiscard]] std::string describe_request(const TraceLine& line);

}  // namespace strata::fault_test
