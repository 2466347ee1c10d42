// One run: reset the server, set up, run the workload in a trial, check.
#include "strata/fault_test/job.h"

#include <fmt/format.h>
#include <poll.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstdlib>
#include <fstream>

#include "common/base/user_input.h"
#include "common/gateway/fault_test/search/run.h"
#include "common/runtime/harness/mark_pipe.h"
#include "common/runtime/harness/output.h"
#include "common/runtime/harness/user_command.h"
#include "common/runtime/harness/worker.h"
#include "strata/base/client_environment.h"
#include "strata/base/control_client.h"
#include "strata/base/temporary_folder.h"
#include "strata/fault_test/run_recorder.h"
#include "strata/fault_test/saved_setup.h"
#include "strata/fault_test/service_port.h"
#include "strata/fault_test/service_run.h"

namespace strata::app {
namespace {

using fault_test::FaultKind;
using fault_test::RunRequest;
using fault_test::RunResult;
using harness::CommandResult;
using harness::UserCommand;

constexpr size_t kMarksMax = 100'000;
constexpr int kIdleJobPollMs = 50;
constexpr const char* kAwsFileVariables[] = {"AWS_CONFIG_FILE", "AWS_SHARED_CREDENTIALS_FILE"};
// Not the run's own timeout, which is made from the workload's time.
constexpr std::chrono::minutes kSetupOnceTimeout{10};

class JobRun {
 public:
  JobRun(const JobContext& context, const RunRequest& request, SavedSetup& saved)
      : context_(context), request_(request), saved_(saved), first_(request.trial.copy) {}

  Result<RunResult> run() {
    if (has_service()) TRY(claim_port());
    TRY(set_up());
    TRY_ASSIGN(harness::MarkPipe pipe, harness::MarkPipe::create(path_of("marks")));
    pipe_ = &pipe;
    TRY(call(fault_test::kPauseTrial, {.paused = false}));
    TRY(recorder_.record_start());
    const SteadyTime began = std::chrono::steady_clock::now();
    TRY(has_service() ? run_with_service() : run_copies());
    // A checker may run the consumer again.
    if (status_ != 0 && !has_service()) {
      TRY(call(fault_test::kSkipWait, {.what = fault_test::Skip::kVisibility}));
    }
    const Duration took = std::chrono::steady_clock::now() - began;
    result_.workload_ms = static_cast<uint64_t>(took / std::chrono::milliseconds(1));
    TRY_ASSIGN(result_.trace, call(fault_test::kEndTrial, {}));
    if (result_.service && !result_.service->failure.empty()) return std::move(result_);
    TRY(take_marks());
    if (status_ == 0) TRY(pipe.check_complete());
    if (!marks_.empty()) result_.last_mark = marks_.back();
    TRY(recorder_.record_end(first_ != 0, shown_copy_, result_));
    if (!result_.workload.timed_out && !context_.commands.check.empty()) TRY(check());
    if (service_) result_.service = service_->end();
    return std::move(result_);
  }

 private:
  [[nodiscard]] std::string path_of(std::string_view name) const {
    return fmt::format("{}/{}", context_.folder, name);
  }

  template <typename Route>
  Result<typename Route::Response> call(const Route& route,
                                        const typename Route::Request& request) const {
    Result<typename Route::Response> response = call_route(context_.data, route, request);
    if (response.ok() || response.error().code != Code::kClosed) return response;
    return Error(Code::kClosed, "the server has ended");
  }

  [[nodiscard]] UserCommand command(const std::string& text, std::string_view output) const {
    return {.text = text,
            .environment = {"FAULT_DIR=" + path_of("dir"), "FAULT_MARKS=" + path_of("marks")},
            .output_file = path_of(output),
            .timeout = std::chrono::milliseconds(request_.timeout_ms)};
  }

  // The setup, service or checker, which must see the same files as the workload.
  [[nodiscard]] UserCommand script(const std::string& text, std::string_view output) const {
    return command(context_.in_copy(text), output);
  }

  [[nodiscard]] bool has_service() const { return !context_.commands.service.empty(); }

  // Each run has another, since connections to the last may still keep a server from binding it.
  Status claim_port() {
    TRY_ASSIGN(port_, claim_service_port());
    change_environment({{"FAULT_PORT", std::to_string(port_.number)}});
    return {};
  }

  Status set_up() {
    if (!context_.commands.setup_once.empty() && !saved_.is_saved()) TRY(set_up_once());
    TRY(start_afresh());
    TRY(call(fault_test::kBeginTrial, request_.trial));
    if (context_.commands.setup.empty()) return {};
    return run_setup(script(context_.commands.setup, "setup-output"), "the setup");
  }

  // Outside the trial, since a fault of its events would be saved with the state.
  Status set_up_once() {
    TRY(start_afresh());
    UserCommand setup = script(context_.commands.setup_once, "setup-output");
    if (context_.commands.timeout.empty()) setup.timeout = kSetupOnceTimeout;
    TRY(run_setup(std::move(setup), "--setup-once"));
    std::set<std::string> paths{path_of("dir")};
    for (const char* const file : kAwsFileVariables) paths.insert(environment_variable(file));
    if (context_.copy != nullptr) {
      TRY_ASSIGN(const std::set<std::string> changed, context_.copy->changed_paths());
      for (const std::string& path : changed) paths.insert(context_.copy->path() + "/" + path);
    }
    return saved_.save(paths);
  }

  Status start_afresh() {
    TRY(saved_.restore_server());
    if (!remove_folder_tree(context_.folder)) {
      return Error(Code::kIo, "cannot remove what the last run left in $FAULT_DIR; is it mounted?");
    }
    for (const std::string& folder : {context_.folder, path_of("dir")}) {
      if (mkdir(folder.c_str(), S_IRWXU) != 0) return errno_error(errno, "making " + folder);
    }
    if (context_.copy != nullptr) TRY(context_.copy->restore_and_enter());
    // An earlier run's `aws configure` must not count, and some clients warn of missing files.
    for (const char* const file : kAwsFileVariables) {
      const std::string path = environment_variable(file);
      // A command may have made it a link to a file of the user's, which must not be emptied.
      if (unlink(path.c_str()) != 0 && errno != ENOENT)
        return errno_error(errno, "removing " + path);
      std::ofstream(path).close();
    }
    return saved_.restore_files();
  }

  Status run_setup(UserCommand setup, std::string_view name) {
    setup.environment.emplace_back("FAULT_MARKS=/dev/null");
    TRY_ASSIGN(const CommandResult end, harness::run_user_command(setup));
    result_.setup_left_processes = end.left_processes;
    if (end.failure.empty()) return {};
    return Error(Code::kIo,
                 fmt::format("{} {}\n{}", name, end.failure, harness::indented(end.output)));
  }

  Status take_marks() {
    TRY_ASSIGN(std::vector<std::string> lines, pipe_->take());
    std::ranges::move(lines, std::back_inserter(marks_));
    if (marks_.size() <= kMarksMax) return {};
    return Error(Code::kTooLarge, fmt::format("a workload sets at most {} marks", kMarksMax));
  }

  // The first copy is command 0 of the group, and the other 1.
  [[nodiscard]] uint64_t copy_of(size_t command) const {
    return command == 0 ? std::max<uint64_t>(first_, 1) : 3 - first_;
  }

  Status start_next_copy() {
    const uint64_t copy = copy_of(started_);
    if (started_++ > 0) TRY(call(fault_test::kChangeCopy, {.copy = copy, .release = killed_}));
    UserCommand workload = command(recorder_.workload(copy), fmt::format("output{}", copy));
    workload.environment.push_back(fmt::format("FAULT_COPY={}", copy));
    workload.watch = [this] { return take_marks(); };
    workload.wake = pipe_->descriptor();
    workload.revise_timeout = [this]() -> Result<std::chrono::milliseconds> {
      TRY_ASSIGN(const fault_test::ExtraTime extra, call(fault_test::kTimeIsUp, {}));
      return std::chrono::milliseconds(request_.timeout_ms + extra.total_ms);
    };
    return group_.start(std::move(workload));
  }

  Status wait_briefly() {
    TRY(group_.wait_briefly());
    if (!service_) return {};
    TRY(service_->tend());
    if (service_->has_failed()) group_.kill_all();
    return {};
  }

  Status wait_for(size_t command, Deadline end = Deadline::never()) {
    while (!group_.result(command) && !end.passed(std::chrono::steady_clock::now())) {
      TRY(wait_briefly());
    }
    return {};
  }

  // False if the first copy ends before.
  Result<bool> wait_until_held() {
    while (!group_.result(0)) {
      TRY_ASSIGN(const fault_test::TrialState state, call(fault_test::kGetTrial, {}));
      if (state.holding) return true;
      TRY(wait_briefly());
    }
    return false;
  }

  Status run_copies() {
    const std::optional<FaultKind> fault = request_.trial.fault;
    const bool kills = fault && fault_test::kills(*fault) && !request_.trial.of_service;
    TRY(start_next_copy());
    bool held = false;
    if (kills || request_.trial.interleaves()) {
      TRY_ASSIGN(held, wait_until_held());
    }
    if (held && kills) {
      group_.kill_all();
      killed_ = true;
    } else if (held) {
      TRY(start_next_copy());
      TRY(wait_for(1, Deadline::after(std::chrono::milliseconds(request_.other_copy_ms))));
      TRY(call(fault_test::kChangeCopy, {.copy = group_.result(1) ? first_ : 0, .release = true}));
    }
    TRY(wait_for(0));
    if (first_ != 0 && started_ == 1) TRY(start_next_copy());
    TRY(wait_for(started_ - 1));
    group_.kill_all();
    for (size_t i = 0; i < started_; ++i) note_end(i);
    return {};
  }

  // With two copies, a request that is held before or after them would wait for nobody.
  Status run_with_service() {
    UserCommand own = script(context_.commands.service, "service-output");
    own.watch = [this] { return take_marks(); };
    ServiceRun& service = service_.emplace(context_, request_, std::move(own), port_.number);
    if (first_ != 0) TRY(call(fault_test::kPauseTrial, {.paused = true}));
    TRY(service.start());
    if (first_ != 0) TRY(call(fault_test::kPauseTrial, {.paused = false}));
    if (!service.has_failed()) TRY(run_copies());
    if (first_ != 0) TRY(call(fault_test::kPauseTrial, {.paused = true}));
    if (!result_.workload.timed_out) TRY(service.settle());
    result_.service = service.end();
    return {};
  }

  // The report shows one copy: one that hung, else one that failed, else the first.
  void note_end(size_t command) {
    const CommandResult end = group_.result(command).value_or(CommandResult());
    statuses_.push_back(fmt::format("FAULT_STATUS_{}={}", copy_of(command), end.status));
    if (end.status != 0) result_.failed_copies.push_back(copy_of(command));
    if (command > 0 && !end.timed_out && (status_ != 0 || end.status == 0)) return;
    status_ = end.status;
    shown_copy_ = copy_of(command);
    result_.workload = {end.failure, end.output, end.timed_out};
    if (first_ != 0 && status_ != 0) {
      result_.workload.failure.insert(0, fmt::format("(copy {}) ", shown_copy_));
    }
  }

  Status check() {
    TRY(harness::write_marks(path_of("marks"), marks_));
    UserCommand checker = script(context_.commands.check, "check-output");
    std::ranges::copy(statuses_, std::back_inserter(checker.environment));
    checker.environment.push_back(fmt::format("FAULT_STATUS={}", status_));
    checker.environment.push_back("FAULT_LAST_MARK=" + result_.last_mark.value_or(""));
    checker.environment.push_back("FAULT_OUTPUT=" + path_of(fmt::format("output{}", shown_copy_)));
    TRY_ASSIGN(const CommandResult end, harness::run_user_command(checker));
    result_.checker = {end.failure, end.output, end.timed_out};
    return {};
  }

  const JobContext& context_;
  const RunRequest& request_;
  SavedSetup& saved_;
  const uint64_t first_;  // the copy that starts; 0: there is only one
  harness::MarkPipe* pipe_ = nullptr;
  harness::CommandGroup group_;
  ServicePort port_;
  std::optional<ServiceRun> service_;
  size_t started_ = 0;
  bool killed_ = false;
  std::vector<std::string> marks_;
  std::vector<std::string> statuses_;  // as variables
  int status_ = 0;                     // of the copy that is shown
  uint64_t shown_copy_ = 1;
  RunRecorder recorder_{context_};
  RunResult result_;
};

Status lead_clients_to(const std::string& data) {
  TRY_ASSIGN(const EnvironmentChanges changes, client_environment(data));
  change_environment(changes);
  return {};
}

Result<RunResult> make_run(const JobContext& context, const std::string& line, SavedSetup& saved) {
  TRY_ASSIGN(const auto request, codec::decode_json<RunRequest>(line, codec::kOwnJson));
  return JobRun(context, request, saved).run();
}

}  // namespace

void serve_runs(const JobContext& context, RunnerLink& link) {
  if (context.copy != nullptr) context.copy->redirect_environment();
  const Status ready = lead_clients_to(context.data);
  SavedSetup saved(context.data, context.folder + "-setup");
  while (harness::check_interrupt().ok()) {
    pollfd request{link.descriptor(), POLLIN, 0};
    poll(&request, 1, kIdleJobPollMs);
    const Result<std::optional<std::string>> line = link.receive();
    if (!line.ok()) return;
    if (!*line) continue;
    Result<RunResult> result = ready.ok() ? make_run(context, **line, saved) : ready.error();
    if (!result.ok()) result = RunResult{.error = result.error().message};
    if (!link.send(codec::encode_json(*result)).ok()) return;
  }
}

}  // namespace strata::app
