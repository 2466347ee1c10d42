// The order of runs, the budget, and what counts as a failure.
#include "common/gateway/fault_test/search/search.h"

#include <fmt/format.h>

#include <algorithm>

#include "common/runtime/harness/output.h"

namespace strata::fault_test {
namespace {

constexpr uint64_t kBaselineTimeoutMs = 600'000;
// A run with a fault may take this many times as long as one without, and a minute more.
constexpr uint64_t kTimeoutFactor = 10;
constexpr uint64_t kTimeoutExtraMs = 60'000;
constexpr uint64_t kOtherCopyExtraMs = 1000;

std::string operation_of(const PlannedFault& fault) {
  const Point& point = fault.trial.point;
  return fmt::format("{} {} {}", point.api, point.operation, point.conditional);
}

}  // namespace

Search::Search(SearchSettings settings) : settings_(std::move(settings)) {
  baselines_ = settings_.two_copies ? std::vector<Baseline>{{1}, {2}} : std::vector<Baseline>(1);
  report_.is_pytest = settings_.is_pytest;
  report_.again = settings_.again;
}

Search::Run Search::run_of(std::optional<size_t> fault) const {
  RunRequest request{.timeout_ms = kBaselineTimeoutMs};
  if (fault) {
    request.trial = report_.faults.at(*fault).fault.trial;
    request.timeout_ms = kTimeoutFactor * run_ms_ + kTimeoutExtraMs;
  } else {
    request.trial.copy = baselines_.at(baselines_done_ / 2).copy;
  }
  if (settings_.timeout) request.timeout_ms = static_cast<uint64_t>(settings_.timeout->count());
  // The time that we make the workload wait is not its own.
  if (request.trial.fault == FaultKind::kOutage) {
    request.trial.outage_ms = static_cast<uint64_t>(settings_.outage.count());
    request.timeout_ms += request.trial.outage_ms;
  } else if (request.trial.fault == FaultKind::kInterleave) {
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
  while (stopped_.empty() && next_fault_ < std::min(end_, report_.faults.size())) {
    FaultOutcome& one = report_.faults[next_fault_++];
    if (begun_ == settings_.faults_max) {
      one.why = "beyond --runs";
    } else if (one.fault.kind == FaultKind::kOutage &&
               outlasting_.contains(operation_of(one.fault))) {
      one.why = "outages of operations whose client outlasted one (--outage sets its length)";
    } else {
      ++begun_;
      running_.insert(next_fault_ - 1);
      return run_of(next_fault_ - 1);
    }
  }
  return std::nullopt;
}

Error Search::failed_without_fault(const RunResult& result, std::string_view when) const {
  const bool of_workload = !result.workload.failure.empty();
  const CommandEnd& end = of_workload ? result.workload : result.checker;
  const std::string_view command = of_workload ? "workload" : "checker";
  return {Code::kInvalidArgument, fmt::format("even without a fault, {}the {} {}\n{}", when,
                                              settings_.is_pytest ? "test" : command, end.failure,
                                              harness::indented(end.output))};
}

Status Search::record_baseline(RunResult result) {
  Baseline& baseline = baselines_.at(baselines_done_ / 2);
  if (!result.workload.failure.empty() || !result.checker.failure.empty()) {
    if (baselines_done_ == 0) return failed_without_fault(result, "");
    return failed_without_fault(result,
                                baselines_done_ == 2
                                    ? "with copy 2 before copy 1, "
                                    : "in a second run (does the first leave something behind?), ");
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
  Plan plan = make_plan(baselines_, settings_.selection);
  for (PlannedFault& fault : plan.faults) report_.faults.push_back({std::move(fault)});
  report_.left_out = std::move(plan.left_out);
  report_.requests = plan.requests;
  report_.unrecorded = plan.unrecorded;
  if (settings_.only_plan) stopped_ = "only listed";
  if (!report_.faults.empty() && plan.unmatched.empty()) return {};
  return Error(
      Code::kInvalidArgument,
      fmt::format("{} fits the {}{}",
                  plan.unmatched.empty() ? "no selected fault"
                                         : "no fault named '" + plan.unmatched.front() + "'",
                  counted(report_.requests, "request"),
                  settings_.is_pytest ? "" : "; --list without --only and --skip shows all"));
}

std::string Search::why_failed(const RunResult& result, const PlannedFault& fault) const {
  const std::string_view workload = settings_.is_pytest ? "test" : "workload";
  if (result.workload.timed_out) return "a workload may give up, but must end";
  if (!result.checker.failure.empty()) {
    return fmt::format("the {} {}", settings_.is_pytest ? "test" : "checker",
                       result.checker.failure);
  }
  if (!result.differences.empty()) return why_different(result);
  if (result.workload.failure.empty()) return {};
  const Excuse excuse = traits_of(fault.kind).excuse;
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
    return error.with_context("in the run of " + report_.faults.at(*run.fault).fault.name);
  }
  if (!run.fault) {
    run_ms_ = std::max(run_ms_, static_cast<uint64_t>(seconds * 1000));
    return record_baseline(std::move(result));
  }
  const size_t index = *run.fault;
  FaultOutcome& one = report_.faults.at(index);
  const std::string why = why_failed(result, one.fault);
  if (repeating_.erase(index) > 0) {
    one.repeated = result.trace.fired && !why.empty();
    return {};
  }
  running_.erase(index);
  if (index >= end_) return {};
  const bool gave_up = !result.workload.failure.empty();
  if (!result.trace.fired && (gave_up || !why.empty())) {
    return failed_without_fault(result, "in some runs, ");
  }
  if (one.fault.kind == FaultKind::kOutage && result.trace.retried) {
    outlasting_.insert(operation_of(one.fault));
  }
  one.seconds = seconds;
  one.why = why;
  if (why.empty()) {
    const Outcome passed = gave_up && !kills(one.fault.kind) ? Outcome::kGaveUp : Outcome::kPassed;
    one.outcome = result.trace.fired ? passed : Outcome::kNotReached;
    return {};
  }
  one.outcome = Outcome::kFailed;
  one.run = std::move(result);
  to_repeat_.insert(index);
  if (!settings_.keep_going) end_ = index + 1;
  return {};
}

void Search::stop(std::string why) {
  if (stopped_.empty()) stopped_ = std::move(why);
}

bool Search::is_done() const {
  const auto any_wanted = [this](const std::set<size_t>& faults) {
    return !faults.empty() && *faults.begin() < end_;
  };
  if (any_wanted(to_repeat_) || any_wanted(repeating_)) return false;
  if (!stopped_.empty()) return true;
  return baselines_done_ == baseline_runs() && !any_wanted(running_) &&
         next_fault_ >= std::min(end_, report_.faults.size());
}

std::string Search::progress() const {
  if (baselines_done_ < baseline_runs()) return "Running without a fault";
  return fmt::format("Fault {} of {}", next_fault_, report_.faults.size());
}

Report Search::report() const {
  Report out = report_;
  for (size_t i = 0; i < out.faults.size(); ++i) {
    FaultOutcome& one = out.faults[i];
    // Also those that another job has finished, so that the report does not depend on --jobs.
    if (i >= end_) one = {one.fault, Outcome::kNotTried, "after the failure (--keep-going)"};
    if (one.outcome != Outcome::kNotTried || !one.why.empty()) continue;
    one.why = stopped_;
    if (running_.contains(i)) one.why += fmt::format("; {} was still running", one.fault.name);
  }
  return out;
}

Status Search::check_tried() const {
  if (report_.tried() > 0) return {};
  if (settings_.only_plan && !report_.faults.empty()) return {};
  return Error(Code::kInvalidArgument,
               stopped_.empty()
                   ? "no fault was reached: the requests differ too much from run to run"
                   : "no fault was tried: all are " + stopped_);
}

}  // namespace strata::fault_test
