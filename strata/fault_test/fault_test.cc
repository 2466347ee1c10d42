// Starts the servers and jobs of a fault test, ends them, and prints the result.
#include "strata/fault_test/fault_test.h"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <sys/socket.h>
#include <sys/wait.h>

#include <array>
#include <cerrno>
#include <csignal>
#include <fstream>
#include <list>

#include "common/base/escape.h"
#include "common/base/plural.h"
#include "common/runtime/harness/worker.h"
#include "strata/base/terminal.h"
#include "strata/exec/own_network.h"
#include "strata/exec/temporary_server.h"
#include "strata/fault_test/coordinator.h"
#include "strata/fault_test/job.h"

namespace strata::app {
namespace {

class FaultTest {
 public:
  FaultTest(const FaultTestArguments& arguments, const FaultTestSettings& settings)
      : arguments_(arguments), settings_(settings), search_(settings.search) {}

  ExitCode run_for_pytest(int socket) {
    runners_.emplace_back(UniqueFd(socket));
    return finish(search());
  }

  // In a worker.
  ExitCode run_with_jobs(const ServeArguments& server) {
    const ExitCode status = run_with_servers(server);
    harness::end_descendants();
    return status;
  }

 private:
  ExitCode run_with_servers(const ServeArguments& server) {
    if (const Status entered = server.isolated ? enter_own_network() : Status(); !entered.ok()) {
      return finish(entered);
    }
    const Result<FolderCopyPlan> plan = plan_copies();
    if (!plan.ok()) return finish(plan.error());
    const Result<std::unique_ptr<TemporaryFolder>> folder = TemporaryFolder::create("");
    if (!folder.ok()) return finish(folder.error());
    // Not below the jobs, which kill their descendants.
    std::list<TemporaryServer> servers(settings_.jobs);
    for (TemporaryServer& one : servers) {
      if (const ExitCode started = one.start(server); started != ExitCode::kOk) return started;
    }
    Status done;
    for (const TemporaryServer& one : servers) {
      const std::string own = fmt::format("{}/job{}", (*folder)->path(), jobs_.size() + 1);
      FolderCopy copy(*plan, own + "-copy");  // the job's process makes it
      if (done.ok()) {
        done = start_job({arguments_, one.data(), own, arguments_.words.empty() ? nullptr : &copy});
      }
    }
    if (done.ok()) done = search();
    end_jobs();
    return finish(done);
  }

  [[nodiscard]] Result<FolderCopyPlan> plan_copies() const {
    if (arguments_.words.empty()) return FolderCopyPlan();
    TRY_ASSIGN(FolderCopyPlan plan, plan_folder_copy(arguments_.words));
    if (!plan.too_large.empty()) {
      print_note(fmt::format("Too large to copy, so the commands reach the real files: {:.500}",
                             fmt::to_string(fmt::join(plan.too_large, ", "))));
    }
    if (!plan.outside.empty()) {
      print_note(fmt::format(
          "Outside the private copy, so changes are neither compared nor undone: {:.500}",
          fmt::to_string(fmt::join(plan.outside, ", "))));
    }
    return plan;
  }

  Status start_job(const JobContext& context) {
    std::array<int, 2> ends{};
    if (socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, ends.data()) != 0) {
      return errno_error(errno, "cannot start a job");
    }
    runners_.emplace_back(UniqueFd(ends[0]));
    RunnerLink link{UniqueFd(ends[1])};
    TRY_ASSIGN(const pid_t job, harness::start_worker([&] {
                 runners_.clear();
                 serve_runs(context, link);
                 return 0;
               }));
    jobs_.push_back(job);
    return {};
  }

  // Each kills its commands first.
  void end_jobs() {
    runners_.clear();
    for (const pid_t job : jobs_) kill(job, SIGTERM);
    for (const pid_t job : jobs_) waitpid(job, nullptr, 0);
  }

  Status search() {
    const Deadline budget = settings_.time ? Deadline::after(*settings_.time) : Deadline::never();
    const Status done = coordinate_runs(search_, comparison_, runners_, budget, progress_);
    progress_.end();
    if (!done.ok()) search_.stop("the test ended early");
    TRY(done);
    return search_.check_tried();
  }

  ExitCode finish(Status done) {
    fault_test::Report report = search_.report();
    report.comparison = comparison_.report();
    report.runs += comparison_.confirming_runs();
    report.only_status =
        !arguments_.runner_fd && arguments_.check.empty() && !arguments_.compares();
    if (!arguments_.words.empty()) report.again_end = " --";
    for (const std::string& word : arguments_.words) report.again_end += " " + shell_word(word);
    report.seconds =
        std::chrono::duration<double>(std::chrono::steady_clock::now() - began_).count();
    if (!arguments_.junit.empty()) {
      std::ofstream file(arguments_.junit);
      file << fault_test::report_junit(report, done.ok() ? "" : done.error().message);
      if (!file.flush() && done.ok()) done = errno_error(errno, "writing " + arguments_.junit);
    }
    const bool failed = report.count(fault_test::Outcome::kFailed) > 0;
    // What was found before an interrupt is still worth showing.
    if (done.ok() || failed) show(report);
    if (!done.ok()) harness::show_error(output_, done.error().message);
    if (const uint64_t passed = report.count(fault_test::Outcome::kPassed);
        !done.ok() && !failed && passed > 0) {
      output_.note(
          fmt::format("Until then, {} had passed and none had failed.", count_of(passed, "fault")));
    }
    return done.ok() && !failed ? ExitCode::kOk : ExitCode::kFailed;
  }

  void show(const fault_test::Report& report) const {
    if (arguments_.json) {
      print_exact(fault_test::report_json(report));
    } else if (arguments_.list) {
      for (const fault_test::FaultOutcome& one : report.faults) print(one.fault.name + "\n");
    } else {
      print(fault_test::report_text(report));
    }
  }

  const FaultTestArguments& arguments_;
  const FaultTestSettings& settings_;
  const SteadyTime began_ = std::chrono::steady_clock::now();
  const harness::Output output_{print,       print_exact,    print_note,
                                print_error, print_progress, end_progress};
  harness::Progress progress_{output_};
  fault_test::Search search_;
  fault_test::Comparison comparison_{{arguments_.ignore, arguments_.must_succeed}};
  std::vector<RunnerLink> runners_;
  std::vector<pid_t> jobs_;
};

}  // namespace

ExitCode run_fault_test(const FaultTestArguments& arguments, const ServeArguments& server) {
  const Result<FaultTestSettings> settings = parse_fault_test_settings(arguments);
  if (!settings.ok()) return report_usage(settings.error());
  if (server.isolated && arguments.runner_fd) {
    return report_usage({Code::kInvalidArgument,
                         "--isolate cannot move a running pytest (--runner-fd) into its network: "
                         "use `strata exec --isolate -- pytest`"});
  }
  // Now, so that a wrong path costs no test, and an old report does not outlive a crash.
  if (!arguments.junit.empty() && !std::ofstream(arguments.junit)) {
    return report_usage(errno_error(errno, "--junit " + arguments.junit));
  }
  FaultTest test(arguments, *settings);
  if (arguments.runner_fd) return test.run_for_pytest(*arguments.runner_fd);
  const Result<int> status =
      harness::run_in_worker([&] { return static_cast<int>(test.run_with_jobs(server)); });
  if (status.ok()) return static_cast<ExitCode>(*status);
  print_error(status.error().message);
  return ExitCode::kFailed;
}

}  // namespace strata::app
