// The steps of a recording, from mkfs to the unmount.
#include "blockdev/crash_test/recorder.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <unistd.h>

#include <cerrno>

#include "blockdev/crash_test/file_changes.h"
#include "blockdev/crash_test/folder/remove_tree.h"
#include "blockdev/crash_test/subprocess.h"
#include "blockdev/crash_test/traced_run.h"
#include "blockdev/export/host/command.h"
#include "common/base/parse.h"
#include "common/runtime/harness/worker.h"

namespace strata::crash_test {
namespace {

constexpr std::chrono::minutes kSyncTime{10};
constexpr uint64_t kGrownVolumeBytes = 16 * kGiB;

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

// The error is shown now, because a workload that can run only once fails in another way next.
void note_retry(const RunContext& run, const std::string& how, const Error& error) {
  harness::Output notes = run.output;
  notes.error = notes.note;
  harness::show_error(notes, fmt::format("Trying again {}: {}", how, error.message));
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
    if (!volume_.has_filesystem()) return on_bare_disk();
    TRY(mount_new_filesystem(served));
    Result<WorkloadTraces> traces = on_filesystem();
    struct statvfs space{};
    failed_half_full_ = !traces.ok() && statvfs(run_.folder.mount_point().c_str(), &space) == 0 &&
                        (space.f_bavail < space.f_blocks / 2 || space.f_favail < space.f_files / 2);
    return traces;
  }

  [[nodiscard]] bool failed_half_full() const { return failed_half_full_; }

 private:
  Status mount_new_filesystem(ServedDisk& served) {
    TRY(served.attach());
    TRY(served.make_filesystem(volume_));
    Status mounted = served.mount(volume_);
    const std::string& options = run_.arguments.mount_options;
    if (!mounted.ok() && mounted.error().code != Code::kUnsupported && !options.empty()) {
      return mounted.error().with_context("--mount-options " + options);
    }
    return mounted;
  }

  Result<WorkloadTraces> on_filesystem() {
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
  bool failed_half_full_ = false;
};

// A volume of the default size grows only after a failure: a workload may fill it on purpose.
Result<WorkloadTraces> record_volume(const RunContext& run, VolumeSpec& volume,
                                     const std::string& path, const CallHandling& calls) {
  TRY_ASSIGN(RecordingWriter writer,
             RecordingWriter::create_file(path, volume, run.settings.limit_bytes));
  LogDevice disk(volume.size_bytes, std::move(writer));
  Recorder recorder(run, volume, disk, calls);
  Result<WorkloadTraces> traces = recorder.record();
  // A full recording is the cause of whatever else went wrong.
  const Status written = traces.ok() ? disk.finish() : disk.catch_up();
  if (written.ok() && traces.ok()) return traces;
  // A database that finds the disk full gives the space back, but the recording has its writes.
  struct stat recording{};
  const bool wrote_much = stat(path.c_str(), &recording) == 0 &&
                          static_cast<uint64_t>(recording.st_size) > volume.size_bytes / 2;
  (void)unlink(path.c_str());
  TRY(written);
  const bool may_grow = run.arguments.size.empty() && volume.has_filesystem() &&
                        volume.size_bytes < kGrownVolumeBytes;
  if (!may_grow || !(wrote_much || recorder.failed_half_full())) return traces;
  TRY(harness::check_interrupt());
  volume.size_bytes = kGrownVolumeBytes;
  note_retry(run, "on a volume of " + format_size(volume.size_bytes), traces.error());
  return record_volume(run, volume, path, calls);
}

}  // namespace

Result<WorkloadTraces> record_workload(const RunContext& run, VolumeSpec volume,
                                       const std::string& path, uint64_t states) {
  Result<WorkloadTraces> traces = record_volume(run, volume, path, {.states = states});
  if (!volume.has_steps) return traces;
  if (!traces.ok() && unseen_in_steps(run.folder).has(Unseen::kRingRefused)) {
    TRY(harness::check_interrupt());
    run.output.note("The workload failed without io_uring, so it runs again with it.");
    traces = record_volume(run, volume, path, {.states = states, .allows_io_uring = true});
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
  // That also detaches what was mounted in it.
  if (!recorded.ok()) (void)remove_entry_tree(AT_FDCWD, run.folder.mount_point());
  return recorded;
}

Result<SharedRun> record_disk_and_calls(const RunContext& run, VolumeSpec volume,
                                        const std::string& disk_path,
                                        const std::string& calls_path) {
  const Result<WorkloadTraces> traced =
      record_volume(run, volume, disk_path, {.recording = calls_path});
  if (traced.ok()) return SharedRun{*traced, Status()};
  TRY(harness::check_interrupt());
  if (traced.error().reason != kFailedWhenTraced) return traced.error();
  note_retry(run, "untraced", traced.error());
  Result<WorkloadTraces> untraced = record_volume(run, volume, disk_path, {});
  if (untraced.ok()) return SharedRun{std::move(*untraced), traced.error()};
  TRY(harness::check_interrupt());
  run.output.note(
      "That failed too. If the commands can run only once, --passes plain runs them untraced.");
  return untraced.error();
}

}  // namespace strata::crash_test
