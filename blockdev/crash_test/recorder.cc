// The steps of a recording, from mkfs to the unmount.
#include "blockdev/crash_test/recorder.h"

#include <fmt/format.h>
#include <unistd.h>

#include <cerrno>

#include "blockdev/crash_test/file_changes.h"
#include "blockdev/crash_test/subprocess.h"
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

class Recorder {
 public:
  Recorder(const RunContext& run, const VolumeSpec& volume, LogDevice& disk, uint64_t states,
           bool allows_io_uring)
      : run_(run),
        volume_(volume),
        disk_(disk),
        states_(states),
        allows_io_uring_(allows_io_uring) {}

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
    TRY(run_setup());
    TRY(host::run_or_fail({"sync", "-f", run_.folder.mount_point()}, kSyncTime));
    TRY_ASSIGN(const FileList before, stat_volume(run_.folder));
    TRY(run_workload());
    TRY_ASSIGN(const FileList after, stat_volume(run_.folder));
    commit_journal();
    return WorkloadTraces{.volume_untouched = proves_untouched(before, after)};
  }

  Result<WorkloadTraces> on_bare_disk() {
    TRY(run_.folder.make_plain_folder());
    TRY(run_setup());
    TRY(run_.folder.make_plain_folder());  // the setup may have removed it
    TRY(run_workload());
    // Remove the folder: its absence shows the checker of a bare disk that nothing is mounted.
    const bool has_files = rmdir(run_.folder.mount_point().c_str()) != 0 && errno == ENOTEMPTY;
    return WorkloadTraces{.left_files_off_disk = has_files && run_.arguments.filesystem.empty()};
  }

  [[nodiscard]] harness::UserCommand command(const std::string& text) const {
    return run_.user_command(text, disk_, volume_.has_filesystem());
  }

  [[nodiscard]] Status run_setup() const {
    if (run_.arguments.setup.empty()) return {};
    run_.output.note("Running the setup.");
    harness::UserCommand setup = command(run_.arguments.setup);
    setup.environment.emplace_back("CRASH_MARKS=/dev/null");
    return run_to_success("setup", setup);
  }

  Status run_workload() {
    run_.output.note("Recording the workload.");
    TRY_ASSIGN(harness::MarkPipe marks, new_pipe(run_.folder.marks()));
    harness::UserCommand workload = command(run_.arguments.run);
    workload.wake = marks.descriptor();
    std::optional<harness::MarkPipe> steps;
    if (volume_.has_steps) {
      TRY_ASSIGN(steps, new_pipe(run_.folder.steps()));
      workload = in_steps(std::move(workload), run_.folder, states_, allows_io_uring_);
    }
    TRY(disk_.begin(std::move(marks), std::move(steps)));
    return run_to_success("workload", workload);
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
  const uint64_t states_;
  const bool allows_io_uring_;  // with steps
};

Result<WorkloadTraces> record_once(const RunContext& run, const VolumeSpec& volume,
                                   const std::string& path, uint64_t states, bool allows_io_uring) {
  TRY_ASSIGN(RecordingWriter writer,
             RecordingWriter::create_file(path, volume, run.settings.limit_bytes));
  LogDevice disk(volume.size_bytes, std::move(writer));
  Result<WorkloadTraces> traces = Recorder(run, volume, disk, states, allows_io_uring).record();
  // A full recording is the cause of whatever else went wrong.
  const Status written = traces.ok() ? disk.finish() : disk.catch_up();
  if (written.ok() && traces.ok()) return traces;
  (void)unlink(path.c_str());
  return written.ok() ? traces.error() : written.error();
}

}  // namespace

Result<WorkloadTraces> record_workload(const RunContext& run, const VolumeSpec& volume,
                                       const std::string& path, uint64_t states) {
  Result<WorkloadTraces> traces = record_once(run, volume, path, states, false);
  if (!volume.has_steps) return traces;
  if (!traces.ok() && unseen_in_steps(run.folder).has(Unseen::kRingRefused)) {
    TRY(harness::check_interrupt());
    run.output.note("The workload failed without io_uring, so it runs again with it.");
    traces = record_once(run, volume, path, states, true);
  }
  if (traces.ok()) traces->unseen = unseen_in_steps(run.folder).sentences();
  return traces;
}

}  // namespace strata::crash_test
