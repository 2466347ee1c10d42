// ServiceProgress: decides from a service's requests and queues whether it has finished, and which
// wait can be skipped. docs/internals/test-tools.md gives the rules.
//
// Thread rule: one thread.
#pragma once

#include <optional>

#include "common/base/deadline.h"
#include "common/gateway/fault_test/activity_messages.h"

namespace strata::app {

class ServiceProgress {
 public:
  struct Advice {
    std::optional<fault_test::Skip> skip{};
    bool finished = false;
  };

  // usual_pause: longest_pause() of the runs without a fault; none in those.
  ServiceProgress(std::optional<Duration> usual_pause, SteadyTime now);

  // The service may have new work: it was started, or the workload has ended.
  void expect_work(SteadyTime now);
  // The caller carries out the skip.
  [[nodiscard]] Advice observe(const fault_test::ActivityState& state, bool workload_ended,
                               SteadyTime now);

  // The longest time before a request, after the workload's end.
  [[nodiscard]] Duration longest_pause() const { return longest_pause_; }
  [[nodiscard]] Duration quiet_for(SteadyTime now) const { return now - last_step_; }

 private:
  void note(const fault_test::ActivityState& state, bool workload_ended, SteadyTime now);
  [[nodiscard]] Advice bring_back(bool workload_ended, SteadyTime now);

  const Duration quiet_min_;
  const Duration work_max_;  // after this, a message in flight is taken to be abandoned
  fault_test::ActivityState state_;
  SteadyTime last_step_;
  SteadyTime last_request_;
  SteadyTime last_skip_;
  SteadyTime last_pending_;  // when the workload ran, a message was left, or a request was failing
  Duration longest_pause_{};
  uint64_t rounds_ = 0;  // of bringing messages back, since their number last fell
  uint64_t fewest_left_ = UINT64_MAX;
};

}  // namespace strata::app
