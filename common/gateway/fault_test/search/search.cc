// The order of runs, the budget, and what counts as a failure.
#include "common/gateway/fault_test/search/search.h"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <utility>

#include "common/base/parse.h"
#include "common/base/plural.h"
#include "common/base/strings.h"
#include "common/runtime/harness/output.h"

namespace strata::fault_test {
namespace {

constexpr uint64_t kBaselineTimeoutMs = 600'000;
// A run with a fault may take this many times as long as one without, and a minute more.
constexpr uint64_t kTimeoutFactor = 10;
constexpr uint64_t kTimeoutExtraMs = 60'000;
constexpr uint64_t kOtherCopyExtraMs = 1000;
// With the minute above, a client's time-out of two minutes passes.
constexpr uint64_t kStallExtraMs = 70'000;
// A failure is not repeated if its fault made the run so much longer.
constexpr uint64_t kRepeatedWaitMsMax = 45'000;

std::string ms_text(uint64_t ms) {
  return format_duration(std::round(static_cast<double>(ms) / 100) / 10);
}

Excuse excuse_of(const PlannedFault& fault) {
  const Excuse first = traits_of(fault.kind).excuse;
  if (!fault.trial.then) return first;
  const Excuse second = traits_of(fault.trial.then->kind).excuse;
  // Only a single failure must be overcome.
  return std::min(first, second) == Excuse::kNone ? std::max(first, second) : Excuse::kFull;
}

// Some faults can be aimed only after a run with them. False if that run was what its kind means.
bool adjust_trial(TrialSpec& trial, const Trace& trace, bool was_adjusted) {
  if (trial.fault == FaultKind::kLateWrite && trace.late.was_early) {
    const uint64_t later = was_adjusted ? UINT64_MAX : trace.late.later_writes;
    return std::exchange(trial.later_writes, later) != later;
  }
  if (!is_burst(*trial.fault) || trace.retried || was_adjusted) return false;
  // The client gave up, so let its last try succeed. One failure before the body is `throttle`.
  if (trace.failed_tries <= (trial.fault == FaultKind::kBurst ? 2U : 1U)) return false;
  trial.burst_failures = trace.failed_tries - 1;
  return true;
}

}  // namespace

Search::Search(SearchSettings settings) : settings_(std::move(settings)) {
  if (settings_.two_copies) {
    baselines_.push_back({.copy = 1});
    baselines_.push_back({.copy = 2});
  } else {
    baselines_.emplace_back();
  }
  report_.is_pytest = settings_.is_pytest;
  report_.again = settings_.again;
}

Search::Run Search::run_of(std::optional<size_t> fault) const {
  RunRequest request{.timeout_ms = kBaselineTimeoutMs};
  if (fault) {
    request.trial = agenda_->at(*fault).fault.trial;
    request.timeout_ms = kTimeoutFactor * run_ms_ + kTimeoutExtraMs;
    if (stalls(*request.trial.fault)) request.timeout_ms += kStallExtraMs;
  } else {
    request.trial.copy = baselines_.at(baselines_done_ / 2).copy;
  }
  service_.prepare(request);
  if (settings_.timeout) request.timeout_ms = static_cast<uint64_t>(settings_.timeout->count());
  if (settings_.outage) request.trial.outage_ms = static_cast<uint64_t>(settings_.outage->count());
  // The time that we make the workload wait is not its own. The trial adds that of back-offs.
  if (request.trial.fault == FaultKind::kOutage) {
    request.timeout_ms += request.trial.outage_ms;
  } else if (request.trial.interleaves()) {
    request.other_copy_ms = 2 * workload_ms_ + kOtherCopyExtraMs;
    request.timeout_ms += request.other_copy_ms;
  }
  return {fault, std::move(request)};
}

std::optional<Search::Run> Search::next() {
  if (baselines_done_ < baseline_runs()) {
    if (baselines_begun_ > baselines_done_) return std::nullopt;
    ++baselines_begun_;
    return run_of(std::nullopt);
  }
  if (!to_repeat_.empty()) {
    const size_t failed = to_repeat_.extract(to_repeat_.begin()).value();
    repeating_.insert(failed);
    return run_of(failed);
  }
  const std::optional<size_t> fault = agenda_->begin();
  if (!fault) return std::nullopt;
  return run_of(fault);
}

Error Search::failed_without_fault(const RunResult& result, std::string_view when) const {
  if (const std::string why = service_failure(result); !why.empty()) {
    return {Code::kInvalidArgument, fmt::format("even without a fault, {}{}\n{}", when, why,
                                                harness::indented(result.service->output))};
  }
  const bool of_workload = !result.workload.failure.empty();
  const CommandEnd& end = of_workload ? result.workload : result.checker;
  const std::string_view command = of_workload ? "workload" : "checker";
  return {Code::kInvalidArgument,
          fmt::format("even without a fault, {}the {} {}\n{}", when,
                      settings_.is_pytest ? "test" : command, end.failure,
                      harness::indented(end.output) + service_hints(result))};
}

Status Search::record_baseline(RunResult result) {
  Baseline& baseline = baselines_.at(baselines_done_ / 2);
  if (!result.workload.failure.empty() || !result.checker.failure.empty() ||
      !service_failure(result).empty()) {
    if (baselines_done_ == 0) return failed_without_fault(result, "");
    return failed_without_fault(result,
                                baselines_done_ == 2
                                    ? "with copy 2 before copy 1, "
                                    : "in a second run (does the first leave something behind?), ");
  }
  if (!service_.learn(result)) {
    report_.service_is_idle = true;
    baselines_begun_ = baselines_done_ = 0;
    return {};
  }
  if (result.trace.requests == 0 && !service_hints(result).empty()) {
    return Error(Code::kInvalidArgument, "no request reached the server\n" + service_hints(result));
  }
  if (result.trace.requests == 0) {
    return Error(
        Code::kInvalidArgument,
        settings_.is_pytest
            ? "the test sent no request to Strata"
            : "the workload sent no request to the server. Give its client the endpoint in "
              "$AWS_ENDPOINT_URL, $STORAGE_EMULATOR_HOST or "
              "$AZURE_STORAGE_CONNECTION_STRING");
  }
  workload_ms_ = std::max(workload_ms_, result.workload_ms);
  (baselines_done_ % 2 == 0 ? baseline.first : baseline.second) = std::move(result.trace);
  return ++baselines_done_ == baseline_runs() ? adopt_plan() : Status();
}

Status Search::adopt_plan() {
  Plan plan = make_plan(baselines_, of_first_faults(settings_.selection));
  agenda_.emplace(settings_, std::move(plan.faults), FollowUps(baselines_, settings_.selection));
  report_.left_out = std::move(plan.left_out);
  report_.requests = plan.requests;
  report_.unrecorded = plan.unrecorded;
  if (settings_.only_plan) stop("only listed");
  if (agenda_->size() > 0 && plan.unmatched.empty()) return {};
  return Error(
      Code::kInvalidArgument,
      fmt::format("{} fits the {}{}",
                  plan.unmatched.empty() ? "no selected fault"
                                         : "no fault named '" + plan.unmatched.front() + "'",
                  count_of(report_.requests, "request"),
                  settings_.is_pytest ? "" : "; --list without --only and --skip shows all"));
}

std::string Search::why_failed(const RunResult& result, const PlannedFault& fault) const {
  const std::string_view workload = settings_.is_pytest ? "test" : "workload";
  if (std::string why = service_failure(result); !why.empty()) return why;
  if (result.workload.timed_out && result.trace.silent_ms > 0) {
    return fmt::format(
        "a workload may give up, but must end. After {} of silence its client was still waiting, "
        "so it has no time-out or a longer one. {}",
        ms_text(result.trace.silent_ms),
        settings_.is_pytest ? "timeout= allows more, and skip=\"stall*\" leaves stalls out"
                            : "--timeout allows more, and --skip 'stall*' leaves stalls out");
  }
  if (result.workload.timed_out) return "a workload may give up, but must end";
  if (!result.checker.failure.empty()) {
    return fmt::format("the {} {}", settings_.is_pytest ? "test" : "checker",
                       result.checker.failure);
  }
  if (!result.differences.empty()) return why_different(result);
  if (result.workload.failure.empty()) return {};
  const Excuse excuse = excuse_of(fault);
  if (excuse == Excuse::kFull) return {};
  if (excuse == Excuse::kNone) {
    return fmt::format("the {} gave up, although no request failed", workload);
  }
  if (settings_.is_pytest && fault.writes && result.trace.retried) {
    return "the test gave up, although the write was retried without a fault";
  }
  if (!settings_.must_succeed) return {};
  return fmt::format("the {} gave up after one fault, and must succeed", workload);
}

Status Search::record(const Run& run, RunResult result, double seconds) {
  ++report_.runs;
  if (!result.error.empty()) {
    Error error(Code::kIo, std::move(result.error));
    // The fault of an event may have hit the setup.
    if (!run.fault) return error;
    return error.with_context("in the run of " + agenda_->at(*run.fault).fault.name);
  }
  if (!run.fault) {
    run_ms_ = std::max(run_ms_, static_cast<uint64_t>(seconds * 1000));
    return record_baseline(std::move(result));
  }
  return record_fault(*run.fault, std::move(result), seconds);
}

Status Search::record_fault(size_t index, RunResult result, double seconds) {
  FaultOutcome& one = agenda_->at(index);
  const std::string why = why_failed(result, one.fault);
  if (repeating_.erase(index) > 0) {
    one.repeated = result.trace.fired && !why.empty();
    return {};
  }
  if (!agenda_->awaits(index)) return {};
  if (!result.trace.fired && (!result.workload.failure.empty() || !why.empty())) {
    return failed_without_fault(result, "in some runs, ");
  }
  one.seconds += seconds;
  if (why.empty() && adjust_trial(one.fault.trial, result.trace, adjusted_.contains(index))) {
    adjusted_.insert(index);
    agenda_->put_back(index);
    return {};
  }
  one.why = why;
  one.run = std::move(result);
  conclude(one);
  agenda_->end(index);
  repeat_failures();
  return {};
}

void Search::conclude(FaultOutcome& one) const {
  const TrialSpec& trial = one.fault.trial;
  const Trace& trace = one.run.trace;
  const std::vector<std::string>& only = settings_.selection.only;
  const bool gave_up = !one.run.workload.failure.empty();
  if (one.why.empty()) {
    const Outcome passed = gave_up && !kills(one.fault.kind) ? Outcome::kGaveUp : Outcome::kPassed;
    const bool fired = trace.fired && (!trial.then || trace.second_fired);
    one.outcome = fired ? passed : Outcome::kNotReached;
  } else if (trial.copy != 0 && only.empty() && !trial.then && leaves_halfway(one.fault.kind)) {
    // It was run only to find the retry. A checker of two copies need not expect faults.
    one.outcome = Outcome::kNotTried;
    one.why = "the other copy's turn after a fault that fails by itself (--only '*' shows it)";
  } else if (trace.late.undid_delete && !trial.point.conditional && !gave_up &&
             !is_one_of("late-write", only)) {
    one.outcome = Outcome::kUnpreventable;
  } else {
    one.outcome = Outcome::kFailed;
  }
}

void Search::repeat_failures() {
  for (const size_t index : agenda_->take_failures()) {
    const RunResult& run = agenda_->at(index).run;
    const bool has_waited = run.workload_ms > 2 * workload_ms_ + kRepeatedWaitMsMax;
    if (!has_waited && run.trace.silent_ms == 0) to_repeat_.insert(index);
  }
}

void Search::stop(std::string why) {
  if (stopped_.empty()) stopped_ = std::move(why);
  if (!agenda_) return;
  agenda_->stop(stopped_);
  repeat_failures();
}

bool Search::is_done() const {
  if (!to_repeat_.empty() || !repeating_.empty()) return false;
  return !stopped_.empty() || (agenda_ && agenda_->is_done());
}

std::string Search::progress() const {
  if (!agenda_) return "Running without a fault";
  if (!repeating_.empty()) return "Repeating a failure";
  return fmt::format("Fault {} of {}", agenda_->begun(), agenda_->size());
}

std::string Search::awaited_by(const Run& run) {
  const TrialSpec& trial = run.request.trial;
  if (!trial.fault) return {};
  const FaultKind kind = trial.then ? trial.then->kind : *trial.fault;
  if (stalls(kind)) {
    return fmt::format("{}: waiting up to {} for the client's time-out", codec::json_name(kind),
                       ms_text(run.request.timeout_ms));
  }
  if (!hits_retries(kind)) return {};
  return fmt::format("{}: waiting for the client to retry or give up", codec::json_name(kind));
}

Report Search::report() const {
  Report out = report_;
  if (agenda_) agenda_->fill(out);
  return out;
}

Status Search::check_tried() const {
  if (const auto pair = agenda_ ? agenda_->missing_pair() : std::nullopt) {
    return Error(
        Code::kInvalidArgument,
        fmt::format("no fault named '{}' fits the requests that its first fault brings about",
                    *pair));
  }
  if (report().tried() > 0 || (settings_.only_plan && agenda_)) return {};
  return Error(Code::kInvalidArgument,
               stopped_.empty()
                   ? "no fault was reached: the requests differ too much from run to run"
                   : "no fault was tried: all are " + stopped_);
}

}  // namespace strata::fault_test
