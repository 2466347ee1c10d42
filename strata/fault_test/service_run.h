// ServiceRun: the command of --service during one run. It is started, awaited, killed and started
// again. The destructor kills it.
//
// Thread rule: the main thread of a job.
#pragma once

#include <memory>

#include "common/gateway/fault_test/search/run.h"
#include "common/runtime/harness/background_command.h"
#include "strata/fault_test/job.h"
#include "strata/fault_test/service_progress.h"

namespace strata::app {

// An error means that the run cannot go on. What the service does wrong is in has_failed(); after
// that, the calls do nothing.
class ServiceRun {
 public:
  // The context outlives this. The command's watch is polled during all waits.
  ServiceRun(const JobContext& context, const fault_test::RunRequest& request,
             harness::UserCommand command, uint16_t port);

  // Returns when the service is ready.
  [[nodiscard]] Status start();
  // Call it often while the workload runs. It blocks during a restart, and stops the workload for
  // that time.
  [[nodiscard]] Status tend();
  // After the workload: returns when the service has finished its work. It leaves the trial paused,
  // and the service running.
  [[nodiscard]] Status settle();

  [[nodiscard]] bool has_failed() const { return !failure_.empty(); }
  [[nodiscard]] fault_test::ServiceEnd end() const;

 private:
  // Reads state_. True if the service has exited, or the fault is to kill it now.
  [[nodiscard]] Result<bool> must_end();
  // Kills what is left of it, and decides whether it may start again.
  [[nodiscard]] Status take_down(bool was_ready);
  [[nodiscard]] Status await_ready();
  [[nodiscard]] Result<bool> is_ready();
  [[nodiscard]] Result<bool> passes_probe();
  [[nodiscard]] std::string why_not_ready() const;
  // These return whether the service seems to have finished.
  [[nodiscard]] Result<bool> follow_advice(bool workload_ended);
  [[nodiscard]] Result<bool> advance(bool workload_ended);
  [[nodiscard]] Status await_finish();
  // Empty if nothing shows that work is left.
  [[nodiscard]] std::string why_not_finished() const;
  // The time of back-offs and stalls is added to the limit.
  [[nodiscard]] Result<bool> is_overdue(SteadyTime limit) const;
  [[nodiscard]] Status pause_briefly() const;
  [[nodiscard]] bool is_busy() const;
  [[nodiscard]] std::vector<pid_t> processes() const;

  const JobContext& context_;
  const harness::UserCommand command_;
  const uint16_t port_;
  const bool needs_port_;  // a command names $FAULT_PORT
  const Duration ready_timeout_;
  ServiceProgress progress_;
  fault_test::ActivityState state_;
  std::unique_ptr<harness::BackgroundCommand> running_;
  std::unique_ptr<harness::BackgroundCommand> probe_;  // of --ready
  std::optional<harness::CommandResult> last_probe_;
  Deadline next_probe_ = Deadline::after({});
  std::optional<Deadline> start_up_end_;  // set at the first sign that it is ready
  uint64_t restarts_ = 0;
  uint64_t failed_starts_ = 0;  // in a row
  std::string earlier_output_;
  std::string failure_;
};

}  // namespace strata::app
