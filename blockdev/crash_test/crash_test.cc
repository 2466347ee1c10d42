// The order of a crash test: for each pass record the workload, try the checker without a cut, and
// check that pass's crash states.
#include "blockdev/crash_test/crash_test.h"

#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstdio>
#include <deque>

#include "blockdev/crash_test/filesystems.h"
#include "blockdev/crash_test/recorder.h"
#include "blockdev/crash_test/state_checker.h"
#include "blockdev/export/host/attachment.h"
#include "common/base/parse.h"
#include "common/runtime/harness/worker.h"

namespace strata::crash_test {
namespace {

// A pass gives up when it has skipped this many states more than it has checked.
constexpr uint64_t kSkippedSurplusMax = 50;

// A recording whose states are being checked.
struct OpenPass {
  OpenPass(const RunContext& run, PassReport& its_report, std::string its_path, Recording opened)
      : report(its_report),
        path(std::move(its_path)),
        recording(std::move(opened)),
        checker(run, recording),
        picker(recording, seed_for(pass_of(recording.volume), run.settings.seed)) {}

  PassReport& report;
  const std::string path;
  const Recording recording;
  StateChecker checker;
  StatePicker picker;
};

Error with_checker_output(const std::string& message, const FailedState& failed) {
  return Error(Code::kInvalidArgument,
               fmt::format("{} {}\n{}", message, failed.what, harness::indented(failed.output)));
}

class CrashTest {
 public:
  explicit CrashTest(const RunContext& run) : run_(run), arguments_(run.arguments) {
    const std::string& named = arguments_.replay.empty() ? arguments_.recording : arguments_.replay;
    report_.recording = named.empty() ? run.folder.path + ".recording" : host::real_path(named);
  }

  int run() {
    const Status done = arguments_.replay.empty() ? run_passes() : replay();
    progress_.end();
    keep_one_recording();
    run_.folder.remove();
    if (!done.ok()) {
      harness::show_error(run_.output, done.error().message);
      return 1;
    }
    if (arguments_.check.empty()) return 0;
    const OpenPass& shown = failed_in_ != nullptr ? *failed_in_ : open_.front();
    report_.failed_pass = shown.report.pass;
    report_.ready_seconds = shown.checker.ready_seconds();
    arguments_.json ? run_.output.json(report_json(report_, shown.recording))
                    : run_.output.result(report_text(report_, shown.recording));
    return report_.failed ? 1 : 0;
  }

 private:
  Status replay() {
    TRY(open_recording(report_.passes.emplace_back(), report_.recording));
    OpenPass& pass = open_.back();
    pass.report.pass = pass_of(pass.recording.volume);
    report_.replayed = !run_.settings.state;
    if (pass.checker.lacks_mount()) run_.note_nbd_only();
    if (run_.settings.state) return check_one(pass, *run_.settings.state);
    TRY(check_without_cut(pass));
    return check_states(pass, run_.settings.states);
  }

  Status run_passes() {
    if (!run_.settings.volume.has_filesystem() && arguments_.filesystem.empty()) {
      run_.note_nbd_only();
    }
    for (const Pass pass : run_.settings.passes) report_.passes.emplace_back().pass = pass;
    const size_t count = report_.passes.size();
    // No pass is resumed: the checker may read files outside the volume, which the next rewrites.
    for (size_t index = 0; index < count && !report_.failed; ++index) {
      const uint64_t states = states_for(report_.passes[index].pass, index, run_.settings.states);
      const Status recorded = record(index, states);
      if (recorded.ok()) {
        TRY(check_states(open_.back(), states));
        continue;
      }
      // Not every workload can be repeated. That is an error only if the user asked for the pass.
      TRY(harness::check_interrupt());
      if (index == 0 || !arguments_.passes.empty()) return recorded.error();
      report_.passes[index].error = recorded.error().message;
    }
    return {};
  }

  Status record(size_t index, uint64_t states) {
    PassReport& pass = report_.passes[index];
    progress_.end();
    if (report_.passes.size() > 1) {
      run_.output.note(fmt::format("Pass {} of {}: {}.", index + 1, report_.passes.size(),
                                   pass_name(pass.pass)));
    }
    // Beside the first recording, whose name it takes if it fails.
    const std::string path =
        index == 0 ? report_.recording
                   : fmt::format("{}.{}.{}", report_.recording, getpid(), pass_name(pass.pass));
    TRY_ASSIGN(traces_,
               record_workload(run_, volume_for(pass.pass, run_.settings.volume), path, states));
    // A replay could not tell that the recording is worthless.
    if (index > 0 || arguments_.recording.empty() || traces_.volume_untouched) {
      temporary_.push_back(path);
    }
    TRY(open_recording(pass, path));
    return check_without_cut(open_.back());
  }

  Status open_recording(PassReport& pass, const std::string& path) {
    TRY_ASSIGN(Recording recording, Recording::open(path));
    run_.output.note(fmt::format("The recording has {} ({}).", describe_workload(recording),
                                 format_size(recording.bytes)));
    open_.emplace_back(run_, pass, path, std::move(recording));
    return {};
  }

  // The recording that failed gets the name of the first.
  void keep_one_recording() {
    if (failed_in_ != nullptr) {
      const std::string& path = failed_in_->path;
      if (path != report_.recording && std::rename(path.c_str(), report_.recording.c_str()) != 0) {
        report_.recording = path;
      }
      std::erase(temporary_, report_.recording);
    }
    for (const std::string& path : temporary_) (void)unlink(path.c_str());
  }

  // Power cuts do not affect a plain folder, so a checker's result there proves nothing.
  [[nodiscard]] Status require_checker_on_disk(const StateChecker& checker) const {
    if (checker.checker_used_disk() || !(checker.lacks_mount() || traces_.left_files_off_disk)) {
      return {};
    }
    return Error(Code::kInvalidArgument,
                 fmt::format("the checker does not use the disk at $CRASH_NBD, and no filesystem "
                             "is mounted at $CRASH_DIR, because {}",
                             why_cannot_mount()));
  }

  [[nodiscard]] Status require_workload_on_volume() const {
    if (!traces_.volume_untouched) return {};
    return Error(Code::kInvalidArgument,
                 "the workload wrote nothing to the volume, so there is nothing to test: it must "
                 "keep its data below $CRASH_DIR");
  }

  // Runs the checker on the disk without a power cut, to tell a faulty checker from a crash bug.
  Status check_without_cut(OpenPass& pass) {
    if (std::ranges::none_of(pass.recording.workload, &Entry::changes_disk)) {
      std::string message = "the workload wrote nothing to the disk";
      if (!pass.checker.mounts()) message += "; it is at $CRASH_NBD, and $CRASH_DIR is not on it";
      if (!why_cannot_mount().empty()) message += " (" + why_cannot_mount() + ")";
      return Error(Code::kInvalidArgument, message);
    }
    TRY_ASSIGN(const auto failed, pass.checker.check(pass.checker.without_cut()));
    Status on_disk = require_workload_on_volume();
    if (on_disk.ok()) on_disk = require_checker_on_disk(pass.checker);
    if (!failed) return on_disk;
    return with_checker_output(on_disk.ok() ? "even without a power cut, after the whole workload,"
                                            : on_disk.error().message + ";",
                               *failed);
  }

  Status check_one(OpenPass& pass, const CrashState& state) {
    StateChecker& checker = pass.checker;
    if (arguments_.check.empty()) return checker.hold(state);
    TRY_ASSIGN(std::optional<FailedState> failed, checker.check(state));
    // Before the first mark the checker may have no reason to read the disk: try without a cut.
    if (!require_checker_on_disk(checker).ok()) TRY(checker.check(checker.without_cut()));
    TRY(require_checker_on_disk(checker));
    if (failed) checker.diagnose(*failed);
    count_state(pass, std::move(failed));
    return {};
  }

  Status check_states(OpenPass& pass, uint64_t count) {
    PassReport& counts = pass.report;
    while (counts.states < count && !report_.failed) {
      const std::optional<CrashState> state = pass.picker.next();
      counts.exhausted = !state;
      if (!state) break;
      progress_.show(fmt::format("Crash state {} of {}", counts.states + 1, count));
      TRY_ASSIGN(std::optional<FailedState> failed, pass.checker.check(*state));
      if (failed) pass.checker.diagnose(*failed);
      if (failed && broke_itself(pass.recording.volume, *failed)) {
        if (counts.skipped.empty()) counts.first_skip_output = failed->output;
        counts.skipped.push_back(*state);
        if (counts.skipped.size() <= counts.states + kSkippedSurplusMax) continue;
        return with_checker_output("the filesystem breaks in most states; in the last,", *failed);
      }
      count_state(pass, std::move(failed));
    }
    return {};
  }

  // No program can prevent this, unless its mount options are the reason.
  static bool broke_itself(const VolumeSpec& volume, const FailedState& failed) {
    return failed.cause == Cause::kFilesystem && !failed.lost.empty() && !barriers_are_off(volume);
  }

  void count_state(OpenPass& pass, std::optional<FailedState> failed) {
    ++pass.report.states;
    report_.failed = std::move(failed);
    if (report_.failed) failed_in_ = &pass;
  }

  const RunContext& run_;
  const CrashArguments& arguments_;
  CrashReport report_;
  std::deque<OpenPass> open_;
  const OpenPass* failed_in_ = nullptr;
  std::vector<std::string> temporary_;  // recordings that are kept only if they fail
  WorkloadTraces traces_;               // of the last recording
  harness::Progress progress_{run_.output};
};

}  // namespace

int run_crash_test(const CrashArguments& arguments, const harness::Output& output) {
  const Result<CrashSettings> settings = parse_settings(arguments, why_cannot_mount());
  if (!settings.ok()) {
    output.error(settings.error().message);
    return 2;
  }
  const Result<WorkFolder> folder = WorkFolder::create();
  if (!folder.ok()) {
    output.error(folder.error().message);
    return 1;
  }
  const RunContext run{arguments, *settings, *folder, output};
  const Result<int> status = harness::run_in_worker([&run] { return CrashTest(run).run(); });
  if (status.ok()) return *status;
  folder->remove();
  output.error(status.error().message);
  return 1;
}

}  // namespace strata::crash_test
