// RunRecorder: collects what one run began with and what it left, for fault_test::Comparison: the
// server's contents, $FAULT_DIR, the copy of the current folder, and standard output.
#pragma once

#include <set>
#include <string>

#include "common/gateway/fault_test/search/run.h"
#include "strata/fault_test/job.h"

namespace strata::app {

// It records nothing unless the job's runs are compared.
class RunRecorder {
 public:
  // The context outlives this.
  explicit RunRecorder(const JobContext& context) : context_(context) {}

  // After the setup.
  [[nodiscard]] Status record_start();
  // The shell command of the workload's copy 1 or 2.
  [[nodiscard]] std::string workload(uint64_t copy) const;
  // After the trial. Also adds the last lines of shown_copy's standard output to the result.
  [[nodiscard]] Status record_end(bool two_copies, uint64_t shown_copy,
                                  fault_test::RunResult& result);

 private:
  [[nodiscard]] Result<fault_test::Contents> server_and_fault_dir() const;
  [[nodiscard]] Status add_copied_folder(fault_test::Contents& after);
  [[nodiscard]] std::string stdout_path(uint64_t copy) const;

  const JobContext& context_;
  fault_test::Contents before_;
  std::set<std::string> set_up_;  // the paths in the copy that the setup changed
};

}  // namespace strata::app
