// Search: hands out the runs of a fault test and judges their results. First come runs without a
// fault, one at a time. Then the faults of the plan may run side by side.
//
// Thread rule: one thread.
#pragma once

#include <chrono>
#include <optional>
#include <set>

#include "common/gateway/fault_test/search/agenda.h"
#include "common/gateway/fault_test/search/service_search.h"

namespace strata::fault_test {

struct SearchSettings {
  Selection selection{};
  bool two_copies = false;
  bool has_service = false;
  bool must_succeed = false;
  bool keep_going = false;
  bool only_plan = false;
  // The workload is its own checker, so an exception that is not the fault's own is a failure.
  bool is_pytest = false;
  uint64_t faults_max = UINT64_MAX;
  std::optional<std::chrono::milliseconds> timeout{};  // none: from the runs without a fault
  std::optional<std::chrono::milliseconds> outage{};   // none: until the client gives up
  std::string again{};                                 // see Report
};

class Search {
 public:
  struct Run {
    std::optional<size_t> fault;  // its index in the agenda
    RunRequest request;
  };

  explicit Search(SearchSettings settings);
  Search(const Search&) = delete;
  Search& operator=(const Search&) = delete;

  // Nothing if the search is done, or waits for results.
  [[nodiscard]] std::optional<Run> next();
  // An error ends the search: the test cannot be made, or would mean nothing.
  [[nodiscard]] Status record(const Run& run, RunResult result, double seconds);
  // No further fault is begun, and only the repeats of failures are awaited. why: for the report.
  void stop(std::string why);
  // Runs that are still going on are of no interest then.
  [[nodiscard]] bool is_done() const;
  [[nodiscard]] std::string progress() const;
  // What a run that takes long is waiting for; empty if its fault is not the reason.
  [[nodiscard]] static std::string awaited_by(const Run& run);
  // The longest run without a fault.
  [[nodiscard]] std::chrono::milliseconds usual_time() const {
    return std::chrono::milliseconds(run_ms_);
  }

  [[nodiscard]] Report report() const;
  // Fails if the search has given no fault, although it was meant to.
  [[nodiscard]] Status check_tried() const;

 private:
  [[nodiscard]] Run run_of(std::optional<size_t> fault) const;
  [[nodiscard]] Status record_baseline(RunResult result);
  [[nodiscard]] Status adopt_plan();
  [[nodiscard]] Status record_fault(size_t index, RunResult result, double seconds);
  // Sets the outcome by `run` and `why`.
  void conclude(FaultOutcome& one) const;
  void repeat_failures();
  // Empty if the run has passed.
  [[nodiscard]] std::string why_failed(const RunResult& result, const PlannedFault& fault) const;
  [[nodiscard]] Error failed_without_fault(const RunResult& result, std::string_view when) const;
  [[nodiscard]] size_t baseline_runs() const { return baselines_.size() * 2; }

  const SearchSettings settings_;
  std::vector<Baseline> baselines_;
  size_t baselines_begun_ = 0;
  size_t baselines_done_ = 0;
  uint64_t workload_ms_ = 0;  // the longest without a fault
  uint64_t run_ms_ = 0;       // the same, with setup and checker
  ServiceSearch service_{settings_.has_service};
  Report report_;                 // without the faults
  std::optional<Agenda> agenda_;  // after the runs without a fault
  std::set<size_t> adjusted_;     // faults whose trial was changed after a run
  std::set<size_t> to_repeat_;
  std::set<size_t> repeating_;
  std::string stopped_;  // why
};

}  // namespace strata::fault_test
