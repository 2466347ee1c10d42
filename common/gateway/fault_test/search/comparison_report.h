// What a report says about the comparison with the runs without a fault.
#pragma once

#include <map>
#include <set>
#include <string>

#include "common/gateway/fault_test/search/run.h"

namespace strata::fault_test {

struct ComparisonReport {
  uint64_t compared = 0;  // the results of a good run that are the same each time
  std::map<std::string, std::string> left_out{};  // what, and why
  std::set<std::string> notes{};                  // differences that are no failure
  JSON_FIELDS(ComparisonReport, compared, left_out, notes)
};

// Lines for the summary.
[[nodiscard]] std::string comparison_text(const ComparisonReport& report);
// Why a run with differences has failed.
[[nodiscard]] std::string why_different(const RunResult& run);
// Lines that name them; empty without any.
[[nodiscard]] std::string differences_text(const RunResult& run);

}  // namespace strata::fault_test
