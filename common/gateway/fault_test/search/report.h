// The result of a fault test, and its forms for people and programs.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "common/gateway/fault_test/search/comparison_report.h"
#include "common/gateway/fault_test/search/plan.h"
#include "common/gateway/fault_test/search/run.h"

namespace strata::fault_test {

// kGaveUp: the workload failed, and the checker passed.
// kUnpreventable: the result is wrong, but no client could have prevented that.
enum class Outcome : uint8_t { kNotTried, kNotReached, kPassed, kGaveUp, kFailed, kUnpreventable };
JSON_NAMES(Outcome, "not_tried", "not_reached", "passed", "gave_up", "failed", "unpreventable")

struct FaultOutcome {
  PlannedFault fault;
  Outcome outcome = Outcome::kNotTried;
  std::string why{};  // it failed, or was not tried
  double seconds = 0;
  RunResult run{};                 // of a failure
  std::optional<bool> repeated{};  // whether a second run failed too, if one has ended
  bool outlasted = false;          // as in Trace
};

struct Report {
  std::vector<FaultOutcome> faults;  // in the order of the agenda
  std::map<std::string, uint64_t> left_out;
  uint64_t requests = 0;
  uint64_t unrecorded = 0;
  uint64_t runs = 0;  // with those that had no fault, and repeats
  double seconds = 0;
  bool is_pytest = false;
  bool service_is_idle = false;  // it sent no request
  std::string again;             // a command, to be followed by a fault's name
  // What follows that name.
  std::string again_end;
  std::optional<ComparisonReport> comparison;
  bool only_status = false;  // there was neither a checker nor a comparison

  [[nodiscard]] size_t count(Outcome outcome) const;
  // Faults that were given.
  [[nodiscard]] size_t tried() const;
};

[[nodiscard]] std::string report_text(const Report& report);
[[nodiscard]] std::string report_json(const Report& report);
// error: why the test could not be finished, if so.
[[nodiscard]] std::string report_junit(const Report& report, std::string_view error);
// The paragraph about one failure, also an unpreventable one.
[[nodiscard]] std::string failure_text(const Report& report, const FaultOutcome& failed);

}  // namespace strata::fault_test
