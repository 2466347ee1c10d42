// Comparison: takes the place of a checker. It sees each result before the search does, learns from
// the runs without a fault, and sets the `differences` of the others.
//
// Thread rule: one thread.
#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

#include "common/gateway/fault_test/search/comparison_report.h"
#include "common/gateway/fault_test/search/differences.h"
#include "common/gateway/fault_test/search/run.h"

namespace strata::fault_test {

struct ComparisonSettings {
  std::vector<std::string> ignore{};  // globs for the names of items
  bool must_succeed = false;
};

class Comparison {
 public:
  explicit Comparison(ComparisonSettings settings) : settings_(std::move(settings)) {}

  // Does nothing to a result without contents. The runs that it returns have no fault, and must
  // confirm the differences: the same runner makes them now, each is added, and then confirm()
  // gets this result again. A time in seconds, or a job's port, shows only then that it varies.
  [[nodiscard]] std::vector<RunRequest> review(const RunRequest& request, RunResult& result);
  void add_confirming_run(const RunRequest& request, RunResult& result);
  [[nodiscard]] uint64_t confirming_runs() const { return confirming_runs_; }
  void confirm(const RunRequest& request, RunResult& result);

  // Nothing if no result had contents.
  [[nodiscard]] std::optional<ComparisonReport> report() const;

 private:
  void remove_ignored(Contents& contents);
  void learn(uint64_t first_copy, RunResult& result);
  [[nodiscard]] std::vector<std::string> compare(const RunRequest& request,
                                                 const RunResult& result);

  const ComparisonSettings settings_;
  std::map<uint64_t, std::vector<Changes>> good_;  // by the copy that ran first
  std::map<uint64_t, RunRequest> good_requests_;   // likewise
  uint64_t confirming_runs_ = 0;
  std::set<std::string> confirmed_;
  std::map<std::string, std::string> left_out_;
  std::set<std::string> notes_;
};

}  // namespace strata::fault_test
