// The order of a crash test: for each pass record the workload, try the checker without a cut, and
// check that pass's crash states.
#include "blockdev/crash_test/crash_test.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <cstdio>

#include "blockdev/crash_test/disk_checker.h"
#include "blockdev/crash_test/filesystems.h"
#include "blockdev/crash_test/posix_checker.h"
#include "blockdev/crash_test/recorder.h"
#include "blockdev/crash_test/trace/call_recording.h"
#include "blockdev/export/host/attachment.h"
#include "blockdev/export/host/command.h"
#include "common/base/parse.h"
#include "common/base/plural.h"
#include "common/runtime/harness/worker.h"

namespace strata::crash_test {
namespace {

// A pass gives up when it has skipped this many states more than it has checked.
constexpr uint64_t kSkippedSurplusMax = 50;

using OpenedPass = Result<std::unique_ptr<PassChecker>>;

// No program can prevent this, unless its mount options are the reason.
bool broke_itself(const VolumeSpec& volume, const FailedState& failed) {
  return failed.cause == Cause::kFilesystem && !failed.lost.empty() && !barriers_are_off(volume);
}

class CrashTest {
 public:
  explicit CrashTest(const RunContext& run)
      : run_(run), arguments_(run.arguments), settings_(run.settings) {
    const std::string& named = arguments_.replay.empty() ? arguments_.recording : arguments_.replay;
    report_.recording = named.empty() ? run.folder.path + ".recording" : host::real_path(named);
    report_.fail_on = settings_.fail_on;
  }

  int run() {
    const Status done = arguments_.replay.empty() ? run_passes() : replay();
    progress_.end();
    if (done.ok()) keep_shown_recording();
    for (const std::string& path : temporary_) (void)unlink(path.c_str());
    run_.folder.remove();
    if (!done.ok()) {
      harness::show_error(run_.output, done.error().message);
      return 1;
    }
    if (arguments_.check.empty()) return 0;
    arguments_.json ? run_.output.json(report_json(report_))
                    : run_.output.result(report_text(report_));
    return report_.passed() ? 0 : 1;
  }

 private:
  Status replay() {
    const bool posix = is_call_recording(report_.recording);
    PassReport& pass = posix ? report_.posix.emplace() : report_.on_disk.emplace_back();
    pass.recording = report_.recording;
    TRY_ASSIGN(const auto checker,
               posix ? open_posix_checker(run_, pass) : open_disk_checker(run_, pass));
    pass.pass = posix ? Pass::kPosix : pass_of(pass.volume);
    report_.replayed = arguments_.state.empty();
    report_.why_no_disk = "a recording holds one pass";
    if (!posix && pass.volume.has_filesystem() && !settings_.no_mounts.empty()) {
      run_.note_nbd_only();
    }
    note_recording(pass);
    if (report_.replayed) {
      TRY(checker->check_without_cut());
      return check_states(pass, *checker, settings_.states);
    }
    if (arguments_.check.empty()) return checker->hold(arguments_.state);
    TRY_ASSIGN(pass.failed, checker->check_named(arguments_.state));
    pass.states = 1;
    return {};
  }

  void plan_passes() {
    // Beside the first recording, whose name it takes if it is the one to keep.
    const auto plan = [this](PassReport& report, Pass pass, bool first) {
      report.pass = pass;
      report.recording = report_.recording;
      if (first) return;
      report.recording += fmt::format(".{}.{}", getpid(), pass_name(pass));
      temporary_.push_back(report.recording);
    };
    const std::vector<Pass>& on_disk = settings_.disk_passes;
    for (const Pass pass : on_disk) plan(report_.on_disk.emplace_back(), pass, pass == on_disk[0]);
    if (settings_.posix) plan(report_.posix.emplace(), Pass::kPosix, on_disk.empty());
    report_.why_no_disk = on_disk.empty() ? "--passes names only posix" : settings_.no_mounts;
    if (arguments_.recording.empty()) temporary_.push_back(report_.recording);
  }

  // No pass is resumed: the checker may read files outside the volume, which the next rewrites.
  Status run_passes() {
    plan_passes();
    // The pass posix needs no run of its own, unless the first one is stopped at its calls already.
    const bool shares_run =
        report_.posix && !report_.on_disk.empty() && report_.on_disk[0].pass != Pass::kSyscalls;
    if (report_.posix && !shares_run) {
      TRY(run_posix(record_in_folder(run_, report_.posix->recording)));
    }
    for (size_t index = 0; index < report_.on_disk.size() && report_.failed_on_disk() == nullptr;
         ++index) {
      const Status done = index == 0 && shares_run ? run_shared() : run_on_disk(index);
      if (done.ok()) continue;
      if (!report_.posix_failed()) return done.error();
      // Neither an error nor Ctrl-C hides a failure that has been found.
      report_.on_disk[index].error = done.error().message;
      break;
    }
    return {};
  }

  // One run of the workload gives the recordings of the pass posix and of the first on the disk.
  Status run_shared() {
    PassReport& pass = report_.on_disk.front();
    TRY_ASSIGN(const SharedRun shared,
               record_disk_and_calls(run_, volume_for(pass.pass, settings_.volume), pass.recording,
                                     report_.posix->recording));
    OpenedPass opened = open_recorded(pass, shared.traces);
    if (!opened.ok()) return opened.error();
    if (settings_.volume.has_filesystem()) {
      TRY(run_posix(shared.calls));
    } else if (pass.workload.writes > 0) {
      report_.posix.reset();
    } else {  // the commands are meant for a folder, not for the bare disk
      temporary_.push_back(pass.recording);
      opened->reset();
      report_.on_disk.clear();
      return run_posix(shared.calls);
    }
    announce(pass);
    return check_pass(pass, opened, settings_.states);
  }

  Status run_posix(const Status& recorded) {
    PassReport& pass = *report_.posix;
    announce(pass);
    TRY(check_pass(pass, recorded.ok() ? open_posix_checker(run_, pass) : recorded.error(),
                   settings_.states));
    // The syncs were missed too, so the failure proves nothing. The disk has seen them.
    if (pass.failed && pass.missed_calls && !is_required(pass)) {
      pass.failed.reset();
      pass.states = 0;
      pass.error = "a process that was not traced wrote to the folder\n" + unseen_text(pass);
    }
    if (pass.failed && !report_.on_disk.empty()) {
      progress_.end();
      run_.output.note("A state has failed. A real filesystem follows; Ctrl-C skips it.");
    }
    return {};
  }

  Status run_on_disk(size_t index) {
    PassReport& pass = report_.on_disk[index];
    const uint64_t states = states_for(pass.pass, index, settings_.states);
    announce(pass);
    VolumeSpec volume = volume_for(pass.pass, settings_.volume);
    if (index > 0)
      volume.size_bytes = report_.on_disk.front().volume.size_bytes;  // it may have grown
    const Result<WorkloadTraces> traces = record_workload(run_, volume, pass.recording, states);
    return check_pass(pass, traces.ok() ? open_recorded(pass, *traces) : traces.error(), states);
  }

  OpenedPass open_recorded(PassReport& pass, const WorkloadTraces& traces) {
    made_first_recording_ = true;
    // A replay could not tell that the recording is worthless.
    if (traces.volume_untouched) temporary_.push_back(pass.recording);
    return open_disk_checker(run_, pass, traces);
  }

  Status check_pass(PassReport& pass, const OpenedPass& opened, uint64_t states) {
    if (opened.ok()) note_recording(pass);
    Status done = opened.ok() ? (*opened)->check_without_cut() : opened.error();
    if (done.ok()) {
      done = check_states(pass, **opened, states);
      // A folder can fail where a disk does not, as when its files are too big for TMPDIR.
      if (done.ok() || pass.pass != Pass::kPosix) return done;
    }
    TRY(harness::check_interrupt());
    if (is_required(pass)) return done;
    pass.error = done.error().message;
    return {};
  }

  // Not every workload can be repeated or traced. That is an error only if the verdict rests on the
  // pass, or the user has asked for it.
  [[nodiscard]] bool is_required(const PassReport& pass) const {
    return report_.on_disk.empty() || &pass == &report_.on_disk.front() ||
           !arguments_.passes.empty() ||
           (pass.pass == Pass::kPosix && arguments_.fail_on == "posix");
  }

  Status check_states(PassReport& pass, PassChecker& checker, uint64_t count) {
    while (pass.states < count && !pass.failed) {
      pass.exhausted = !checker.pick();
      if (pass.exhausted) break;
      progress_.show(fmt::format("Crash state {} of {}", pass.states + 1, count));
      TRY_ASSIGN(std::optional<FailedState> failed, checker.check_picked());
      if (failed && broke_itself(pass.volume, *failed)) {
        if (pass.skipped.empty()) pass.first_skip_output = failed->output;
        pass.skipped.push_back(failed->state);
        if (pass.skipped.size() <= pass.states + kSkippedSurplusMax) continue;
        return with_checker_output("the filesystem breaks in most states; in the last,", *failed);
      }
      ++pass.states;
      pass.failed = std::move(failed);
    }
    return {};
  }

  void announce(const PassReport& pass) {
    progress_.end();
    const std::vector<const PassReport*> all = report_.all_passes();
    if (all.size() > 1) {
      run_.output.note(fmt::format("Pass {} of {}: {}.",
                                   std::ranges::find(all, &pass) - all.begin() + 1, all.size(),
                                   pass_name(pass.pass)));
    } else if (pass.pass == Pass::kPosix) {
      if (!arguments_.size.empty()) run_.output.note("--size has no effect on the pass posix.");
    } else if (!settings_.volume.has_filesystem() && arguments_.filesystem.empty()) {
      run_.note_nbd_only();
    }
  }

  void note_recording(const PassReport& pass) const {
    const WorkloadCounts& counts = pass.workload;
    run_.output.note(
        fmt::format("The recording has {}, {} and {} ({}).", count_of(counts.writes, "write"),
                    count_of(counts.flushes, "flush", "flushes"), count_of(counts.marks, "mark"),
                    format_size(counts.recording_bytes)));
  }

  // It gets the name of the first, unless a file that this run has not made is there.
  void keep_shown_recording() {
    if (report_.passed() && arguments_.recording.empty()) return;
    const std::string& path = report_.shown().recording;
    const unsigned flags = made_first_recording_ ? 0 : RENAME_NOREPLACE;
    if (renameat2(AT_FDCWD, path.c_str(), AT_FDCWD, report_.recording.c_str(), flags) != 0) {
      report_.recording = path;
    }
    std::erase(temporary_, report_.recording);
  }

  const RunContext& run_;
  const CrashArguments& arguments_;
  const CrashSettings& settings_;
  CrashReport report_;
  std::vector<std::string> temporary_;  // recordings that are removed at the end
  bool made_first_recording_ = false;
  harness::Progress progress_{run_.output};
};

// A machine without the default filesystem's tools is like one that cannot mount.
std::string why_no_filesystem(const CrashArguments& arguments) {
  std::string why = why_cannot_mount();
  if (why.empty() && arguments.filesystem.empty() && arguments.replay.empty() &&
      !host::has_program("mkfs.ext4")) {
    why = "mkfs.ext4 is not installed; it is in the package e2fsprogs";
  }
  return why;
}

}  // namespace

int run_crash_test(const CrashArguments& arguments, const harness::Output& output) {
  const Result<CrashSettings> settings = parse_settings(arguments, why_no_filesystem(arguments));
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
  harness::adopt_orphans();
  const Result<int> status = harness::run_in_worker([&run] { return CrashTest(run).run(); });
  if (status.ok()) return *status;
  harness::end_descendants();  // they would keep the loop device in use
  folder->remove();
  output.error(status.error().message);
  return 1;
}

}  // namespace strata::crash_test
