// Keeps a service running through a trial, and finds out when it is ready.
#include "strata/fault_test/service_run.h"

#include <fmt/format.h>
#include <poll.h>
#include <unistd.h>

#include <csignal>

#include "common/base/parse.h"
#include "common/base/plural.h"
#include "common/runtime/harness/processes.h"
#include "common/runtime/harness/worker.h"
#include "strata/base/control_client.h"

namespace strata::app {
namespace {

constexpr int kServicePollMs = 10;
constexpr std::chrono::seconds kFirstReadyTimeout{30};
constexpr std::chrono::milliseconds kReadyProbeInterval{50};
// For a service that is still busy after its first poll or port, and may open another.
constexpr std::chrono::milliseconds kStartUpGrace{500};
// For a service that is busy without a request.
constexpr std::chrono::seconds kComputingMax{5};
// After so many, it is the polling that keeps a service busy.
constexpr uint64_t kIdleRequestsEnough = 5;
constexpr uint64_t kServiceRestartsMax = 12;
// The first may be the fault's doing, and the second that of a message which has come back.
constexpr uint64_t kFailedStartsMax = 3;
constexpr size_t kEarlierOutputBytesMax = 4096;

bool is_past(Deadline deadline) {
  return deadline.passed(std::chrono::steady_clock::now());
}

std::string service_time_text(Duration time) {
  return format_duration(std::chrono::duration<double>(time).count());
}

// Stops the processes that the job has now, for as long as it lives.
class StoppedWorkload {
 public:
  StoppedWorkload() { send(SIGSTOP); }
  ~StoppedWorkload() { send(SIGCONT); }
  StoppedWorkload(const StoppedWorkload&) = delete;
  StoppedWorkload& operator=(const StoppedWorkload&) = delete;

 private:
  void send(int signal) const {
    for (const pid_t process : processes_) kill(process, signal);
  }

  const std::vector<pid_t> processes_ = harness::unspared_descendants();
};

std::optional<Duration> usual_pause_of(const fault_test::RunRequest& request) {
  if (!request.trial.fault) return std::nullopt;
  return std::chrono::milliseconds(request.service_pause_ms);
}

}  // namespace

ServiceRun::ServiceRun(const JobContext& context, const fault_test::RunRequest& request,
                       harness::UserCommand command, uint16_t port)
    : context_(context),
      command_(std::move(command)),
      port_(port),
      needs_port_((command_.text + context.commands.run).find("FAULT_PORT") != std::string::npos),
      ready_timeout_(request.trial.fault || !context.commands.timeout.empty()
                         ? Duration(command_.timeout)
                         : Duration(kFirstReadyTimeout)),
      progress_(usual_pause_of(request), std::chrono::steady_clock::now()) {}

std::vector<pid_t> ServiceRun::processes() const {
  return harness::descendants_of(running_->worker());
}

bool ServiceRun::is_busy() const {
  return state_.idle_requests < kIdleRequestsEnough && harness::is_any_busy(processes());
}

Status ServiceRun::pause_briefly() const {
  poll(nullptr, 0, kServicePollMs);
  TRY(harness::check_interrupt());
  return command_.watch();
}

Result<bool> ServiceRun::is_overdue(SteadyTime limit) const {
  if (!is_past(Deadline::at(limit))) return false;
  TRY_ASSIGN(const fault_test::ExtraTime extra, call_route(context_.data, fault_test::kTimeIsUp));
  return is_past(Deadline::at(limit + std::chrono::milliseconds(extra.total_ms)));
}

Result<bool> ServiceRun::must_end() {
  // In this order, so that the state has the fault which has ended the service.
  const bool ended = running_->result().has_value();
  TRY_ASSIGN(state_, call_route(context_.data, fault_test::kGetActivity));
  return ended || state_.awaits_kill;
}

Status ServiceRun::take_down(bool was_ready) {
  const std::optional<harness::CommandResult> exited = running_->result();
  std::string how = exited ? exited->failure : "was killed by the fault";
  if (how.empty()) how = "exited with status 0";
  if (earlier_output_.size() > kEarlierOutputBytesMax) earlier_output_ = "...\n";
  earlier_output_ += running_->output();
  if (!earlier_output_.empty() && !earlier_output_.ends_with('\n')) earlier_output_ += '\n';
  running_.reset();
  failed_starts_ = was_ready ? 0 : failed_starts_ + 1;
  if (!state_.faulted) {
    failure_ = how + (was_ready ? ", but must keep running" : " before it was ready");
  } else if (failed_starts_ == kFailedStartsMax) {
    failure_ = fmt::format("could not start again: it {} before it was ready", how);
  } else if (restarts_ == kServiceRestartsMax) {
    failure_ = fmt::format("still {} after {} restarts", how, restarts_);
  } else {
    ++restarts_;
    earlier_output_ += fmt::format("[it {}, and was started again]\n", how);
  }
  TRY(call_route(context_.data, fault_test::kSkipWait,
                 {.what = fault_test::Skip::kVisibility, .restarts = true}));
  return {};
}

Status ServiceRun::start() {
  while (!running_ && !has_failed()) {
    TRY_ASSIGN(running_, harness::BackgroundCommand::start(command_));
    TRY(await_ready());
    probe_.reset();
    start_up_end_.reset();
  }
  progress_.expect_work(std::chrono::steady_clock::now());
  return {};
}

Status ServiceRun::await_ready() {
  const SteadyTime limit = Deadline::after(ready_timeout_).when();
  for (bool late = false; !late;) {
    TRY(pause_briefly());
    TRY_ASSIGN(const bool ends, must_end());
    if (ends) return take_down(state_.has_polled);
    TRY_ASSIGN(const bool ready, is_ready());
    if (ready) return {};
    TRY_ASSIGN(late, is_overdue(limit));
  }
  failure_ =
      fmt::format("was not ready within {} (--timeout){}: {}", service_time_text(ready_timeout_),
                  restarts_ > 0 ? " of its restart" : "", why_not_ready());
  return {};
}

Result<bool> ServiceRun::is_ready() {
  if (!context_.commands.ready.empty()) return passes_probe();
  if (harness::has_listener(port_)) return true;
  if (needs_port_) return false;
  if (!start_up_end_) {
    if (!state_.has_polled && !harness::is_any_listening(processes())) return false;
    start_up_end_ = Deadline::after(kStartUpGrace);
  }
  return is_past(*start_up_end_) || !is_busy();
}

Result<bool> ServiceRun::passes_probe() {
  if (!probe_ && is_past(next_probe_)) {
    harness::UserCommand probe = command_;
    probe.text = context_.in_copy(context_.commands.ready);
    probe.output_file += "-ready";
    TRY_ASSIGN(probe_, harness::BackgroundCommand::start(std::move(probe)));
  }
  if (!probe_ || !probe_->result()) return false;
  last_probe_ = probe_->result();
  probe_.reset();
  next_probe_ = Deadline::after(kReadyProbeInterval);
  return last_probe_->failure.empty();
}

std::string ServiceRun::why_not_ready() const {
  if (!context_.commands.ready.empty()) {
    if (!last_probe_ || last_probe_->failure.empty()) return "--ready did not end";
    std::string_view line = last_probe_->output;
    while (line.ends_with('\n')) line.remove_suffix(1);
    line.remove_prefix(line.rfind('\n') + 1);
    return "--ready " + last_probe_->failure + (line.empty() ? "" : fmt::format(" ({})", line));
  }
  if (!needs_port_) return "it neither listens on a port nor polls a queue, so give --ready";
  return harness::is_any_listening(processes()) ? "it listens, but not on $FAULT_PORT"
                                                : "it does not listen on $FAULT_PORT";
}

Result<bool> ServiceRun::follow_advice(bool workload_ended) {
  const ServiceProgress::Advice advice =
      progress_.observe(state_, workload_ended, std::chrono::steady_clock::now());
  if (advice.skip) TRY(call_route(context_.data, fault_test::kSkipWait, {.what = *advice.skip}));
  return advice.finished;
}

Result<bool> ServiceRun::advance(bool workload_ended) {
  if (has_failed()) return false;
  TRY_ASSIGN(const bool ends, must_end());
  if (!ends) return follow_advice(workload_ended);
  // So the workload's retry finds the new service, however long that takes to start.
  const StoppedWorkload stopped;
  TRY(take_down(true));
  TRY(start());
  return false;
}

Status ServiceRun::tend() {
  TRY(advance(false));
  return {};
}

std::string ServiceRun::why_not_finished() const {
  const std::string time = service_time_text(command_.timeout) + " (--timeout)";
  if (state_.running && state_.failures > 0) return "still waited for a response after " + time;
  const uint64_t left = state_.backlog.total();
  if (left == 0) return {};
  return fmt::format("left {} in its queues for {}{}", count_of(left, "message"), time,
                     state_.is_polling ? "" : ", and no longer polls");
}

Status ServiceRun::await_finish() {
  const SteadyTime limit = Deadline::after(command_.timeout).when();
  while (!has_failed()) {
    TRY_ASSIGN(const bool finished, advance(true));
    const Duration quiet = progress_.quiet_for(std::chrono::steady_clock::now());
    if (finished && (quiet > kComputingMax || !is_busy())) break;
    TRY_ASSIGN(const bool late, is_overdue(limit));
    if (late && !has_failed()) {
      failure_ = why_not_finished();
      break;
    }
    TRY(pause_briefly());
  }
  return {};
}

Status ServiceRun::settle() {
  progress_.expect_work(std::chrono::steady_clock::now());
  TRY(await_finish());
  // The pause would wait for a long poll that has the fault.
  TRY(call_route(context_.data, fault_test::kSkipWait, {.what = fault_test::Skip::kLongPolls}));
  // A late write lands now, and may bring more work.
  TRY(call_route(context_.data, fault_test::kPauseTrial, {.paused = true}));
  return await_finish();
}

fault_test::ServiceEnd ServiceRun::end() const {
  return {failure_, earlier_output_ + (running_ ? running_->output() : ""), restarts_,
          static_cast<uint64_t>(progress_.longest_pause() / std::chrono::milliseconds(1))};
}

}  // namespace strata::app
