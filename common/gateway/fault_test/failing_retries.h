// FailingRetries: decides how many tries of one request a lasting fault hits.
//
// Thread rule: none; its Trial locks.
#pragma once

#include "common/base/deadline.h"
#include "common/gateway/fault_test/messages.h"

namespace strata::fault_test {

class FailingRetries {
 public:
  // The first try has failed at `now`. The spec outlives this.
  FailingRetries(FaultKind kind, const TrialSpec& spec, SteadyTime now)
      : kind_(kind), spec_(spec), first_(now), last_(now) {}

  // Whether this retry fails too. Once one has passed, all do. attempt: its number by the client's
  // own count, from 1; 0 if the client does not say.
  [[nodiscard]] bool fails_again(SteadyTime now, uint64_t attempt);

  [[nodiscard]] uint64_t failures() const { return failures_; }
  // Whether the fault was meant to last until the client gives up, and ended first.
  [[nodiscard]] bool was_outlasted() const { return over_ && forces_giving_up(kind_); }
  // The time that the client has spent on retries, and may still spend in its current back-off.
  [[nodiscard]] Duration back_off() const;

 private:
  [[nodiscard]] bool lasts_until(Duration age, uint64_t attempt) const;

  const FaultKind kind_;
  const TrialSpec& spec_;
  const SteadyTime first_;
  SteadyTime last_;
  Duration longest_pause_{};
  uint64_t failures_ = 1;
  uint64_t last_attempt_ = 0;
  bool over_ = false;
};

}  // namespace strata::fault_test
