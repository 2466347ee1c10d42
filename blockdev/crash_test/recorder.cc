// The steps of a recording, from mkfs to the unmount.
#include "blockdev/crash_test/recorder.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <unistd.h>

#include <cerrno>

#include "blockdev/crash_test/file_changes.h"
#include "blockdev/crash_test/folder/remove_tree.h"
#include "blockdev/crash_test/subprocess.h"
#include "blockdev/crash_test/traced_run.h"
#include "blockdev/export/host/command.h"
#include "common/runtime/harness/worker.h"

namespace strata::crash_test {
namespace {

constexpr std::chrono::minutes kSyncTime{10};

Status run_to_success(std::string_view role, const harness::UserCommand& command) {
  TRY_ASSIGN(const harness::CommandResult end, run_user_command(command));
  if (end.failure.empty()) return {};
  return Error(Code::kIo,
               fmt::format("the {} {}\n{}", role, end.failure, harness::indented(end.output)));
}

Result<harness::MarkPipe> new_pipe(const std::string& path) {
  (void)unlink(path.c_str());  // of an earlier pass
  return harness::MarkPipe::create(path);
}

Status run_setup(const RunContext& run, harness::UserCommand setup) {
  if (setup.text.empty()) return {};
  run.output.note("Running the setup.");
  setup.environment.emplace_back("CRASH_MARKS=/dev/null");
  return run_to_success("setup", setup);
}

Status set_up_plain_folder(const RunContext& run, const harness::UserCommand& setup) {
  TRY(remove_entry_tree(AT_FDCWD, run.folder.mount_point()));  // of an earlier run
  TRY(run.folder.make_plain_folder());
  TRY(run_setup(run, setup));
  return run.folder.make_plain_folder();  // the setup may have removed it
}

RecordingPlan plan_of_calls(const RunContext& run, const std::string& path) {
  return {.folder = run.folder.mount_point(),
          .mark_pipe = run.folder.marks(),
          .recording = path,
          .block_bytes = run.settings.volume.sector_bytes,
          .limit_bytes = run.settings.limit_bytes};
}

// What is done at the workload's system calls.
struct CallHandling {
  uint64_t states = 0;           // with steps: how many will be checked
  bool allows_io_uring = false;  // with steps
  std::string recording = {};    // without steps: where they are recorded, if at all
};

class Recorder {
 public:
  Recorder(const RunContext& run, const VolumeSpec& volume, LogDevice& disk,
           const CallHandling& calls)
      : run_(run), volume_(volume), disk_(disk), calls_(calls) {}

  Result<WorkloadTraces> record() {
    ServedDisk served(disk_, run_.folder);
    TRY(served.listen());
    return volume_.has_filesystem() ? on_filesystem(served) : on_bare_disk();
  }

 private:
  Result<WorkloadTraces> on_filesystem(ServedDisk& served) {
    TRY(served.attach());
    TRY(served.make_filesystem(volume_));
    const Status mounted = served.mount(volume_);
    const std::string& options = run_.arguments.mount_options;
    if (!mounted.ok() && mounted.error().code != Code::kUnsupported && !options.empty()) {
      return mounted.error().with_context("--mount-options " + options);
    }
    TRY(mounted);
    TRY(run_setup(run_, command(run_.arguments.setup)));
    TRY(host::run_or_fail({"sync", "-f", run_.folder.mount_point()}, kSyncTime));
    TRY_ASSIGN(const FileList before, stat_volume(run_.folder));
    TRY(run_workload());
    TRY_ASSIGN(const FileList after, stat_volume(run_.folder));
    commit_journal();
    return WorkloadTraces{.volume_untouched = proves_untouched(before, after)};
  }

  Result<WorkloadTraces> on_bare_disk() {
    TRY(set_up_plain_folder(run_, command(run_.arguments.setup)));
    TRY(run_workload());
    // Remove the folder: its absence shows the checker of a bare disk that nothing is mounted.
    const bool has_files = rmdir(run_.folder.mount_point().c_str()) != 0 && errno == ENOTEMPTY;
    return WorkloadTraces{.left_files_off_disk = has_files && run_.arguments.filesystem.empty()};
  }

  [[nodiscard]] harness::UserCommand command(const std::string& text) const {
    return run_.user_command(text, disk_, volume_.has_filesystem());
  }

  Status run_workload() {
    run_.output.note("Recording the workload.");
    const bool traced = !calls_.recording.empty();
    TRY_ASSIGN(harness::MarkPipe marks,
               new_pipe(traced ? run_.folder.disk_marks() : run_.folder.marks()));
    harness::UserCommand workload = command(run_.arguments.run);
    workload.wake = marks.descriptor();
    std::optional<harness::MarkPipe> steps;
    if (volume_.has_steps) {
      TRY_ASSIGN(steps, new_pipe(run_.folder.steps()));
      workload = in_steps(std::move(workload), run_.folder, calls_.states, calls_.allows_io_uring);
    }
    TRY(disk_.begin(std::move(marks), std::move(steps)));
    if (!traced) return run_to_success("workload", workload);
    return trace_beside_disk(workload, plan_of_calls(run_, calls_.recording), run_.folder);
  }

  // Left alone, a filesystem commits its journal seconds before it writes back data. An unmount
  // does both at once, and would hide the states in between: files renamed but still empty.
  void commit_journal() const {
    const std::string point = run_.folder.mount_point();
    (void)host::run_command({"touch", "-a", point});
    (void)host::run_command({"sync", point}, kSyncTime);
  }

  const RunContext& run_;
  const VolumeSpec& volume_;
  LogDevice& disk_;
  const CallHandling& calls_;
};

Result<WorkloadTraces> record_once(const RunContext& run, const VolumeSpec& volume,
                                   const std::string& path, const CallHandling& calls) {
  TRY_ASSIGN(RecordingWriter writer,
             RecordingWriter::create_file(path, volume, run.settings.limit_bytes));
  LogDevice disk(volume.size_bytes, std::move(writer));
  Result<WorkloadTraces> traces = Recorder(run, volume, disk, calls).record();
  // A full recording is the cause of whatever else went wrong.
  const Status written = traces.ok() ? disk.finish() : disk.catch_up();
  if (written.ok() && traces.ok()) return traces;
  (void)unlink(path.c_str());
  return written.ok() ? traces.error() : written.error();
}

}  // namespace

Result<WorkloadTraces> record_workload(const RunContext& run, const VolumeSpec& volume,
                                       const std::string& path, uint64_t states) {
  Result<WorkloadTraces> traces = record_once(run, volume, path, {.states = states});
  if (!volume.has_steps) return traces;
  if (!traces.ok() && unseen_in_steps(run.folder).has(Unseen::kRingRefused)) {
    TRY(harness::check_interrupt());
    run.output.note("The workload failed without io_uring, so it runs again with it.");
    traces = record_once(run, volume, path, {.states = states, .allows_io_uring = true});
  }
  if (traces.ok()) traces->unseen = unseen_in_steps(run.folder).sentences();
  return traces;
}

Status record_in_folder(const RunContext& run, const std::string& path) {
  Status recorded = set_up_plain_folder(run, run.user_command(run.arguments.setup));
  if (recorded.ok()) {
    run.output.note("Recording the workload.");
    recorded = trace_workload(run.user_command(run.arguments.run), plan_of_calls(run, path));
  }
  (void)remove_entry_tree(AT_FDCWD, run.folder.mount_point());  // and what was mounted in it
  return recorded;
}

Result<SharedRun> record_disk_and_calls(const RunContext& run, const VolumeSpec& volume,
                                        const std::string& disk_path,
                                        const std::string& calls_path) {
  const Result<WorkloadTraces> traced =
      record_once(run, volume, disk_path, {.recording = calls_path});
  if (traced.ok()) return SharedRun{*traced, Status()};
  TRY(harness::check_interrupt());
  if (traced.error().reason != kFailedWhenTraced) return traced.error();
  // Shown now, because a workload that can run only once fails in another way next.
  harness::Output notes = run.output;
  notes.error = notes.note;
  harness::show_error(notes, "Trying again untraced: " + traced.error().message);
  TRY_ASSIGN(WorkloadTraces untraced, record_once(run, volume, disk_path, {}));
  return SharedRun{std::move(untraced), traced.error()};
}

}  // namespace strata::crash_test
