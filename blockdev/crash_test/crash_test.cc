// The phases of a crash test: set up, record the workload, then build and check each crash state.
#include "blockdev/crash_test/crash_test.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <poll.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>

#include "blockdev/crash_test/log_device.h"
#include "blockdev/crash_test/report.h"
#include "blockdev/crash_test/served_disk.h"
#include "blockdev/crash_test/settings.h"
#include "blockdev/export/host/attachment.h"
#include "blockdev/export/host/command.h"
#include "common/base/parse.h"
#include "common/runtime/harness/user_command.h"
#include "common/runtime/harness/worker.h"

namespace strata::crash_test {
namespace {

using harness::check_interrupt;
using harness::CommandResult;
using harness::indented;
using harness::MarkPipe;
using harness::UserCommand;

Result<RecordingWriter> new_recording(const std::string& path, const VolumeSpec& volume,
                                      uint64_t limit_bytes) {
  UniqueFd file(open(path.c_str(), O_RDWR | O_CREAT | O_EXCL | O_CLOEXEC, 0600));
  if (!file.valid()) return errno_error(errno, "making the recording " + path);
  Result<RecordingWriter> writer = RecordingWriter::create(std::move(file), volume, limit_bytes);
  if (!writer.ok()) (void)unlink(path.c_str());
  return writer;
}

class CrashTest {
 public:
  CrashTest(const CrashArguments& arguments, const CrashSettings& settings,
            const WorkFolder& folder, const harness::Output& output)
      : arguments_(arguments), settings_(settings), folder_(folder), output_(output) {
    const std::string& named = arguments.replay.empty() ? arguments.recording : arguments.replay;
    report_.recording = named.empty() ? folder.path + ".recording" : host::real_path(named);
  }

  int run() {
    const Status done = record_and_check();
    progress_.end();
    if (discard_recording_ && !report_.failed) (void)unlink(report_.recording.c_str());
    folder_.remove();
    if (!done.ok()) {
      harness::show_error(output_, done.error().message);
      return 1;
    }
    if (arguments_.check.empty()) return 0;
    arguments_.json ? output_.json(report_json(report_, recording_))
                    : output_.result(report_text(report_));
    return report_.failed ? 1 : 0;
  }

 private:
  Status record_and_check() {
    if (arguments_.replay.empty()) TRY(record());
    TRY_ASSIGN(recording_, Recording::open(report_.recording));
    output_.note(fmt::format("The recording has {} ({}).", describe_workload(recording_),
                             format_size(recording_.bytes)));
    mounts_ = recording_.volume.has_filesystem() && why_cannot_mount().empty();
    if (lacks_mount()) note_nbd_only();
    if (settings_.state) return check_one(*settings_.state);
    TRY(check_without_cut());
    StatePicker picker(recording_, settings_.seed);
    while (report_.states < settings_.states && !report_.failed) {
      const std::optional<CrashState> state = picker.next();
      report_.exhausted = !state;
      if (!state) break;
      progress_.show(fmt::format("Crash state {} of {}", report_.states + 1, settings_.states));
      TRY(check_counted(*state));
    }
    return {};
  }

  // The recording has a filesystem that this process cannot mount.
  [[nodiscard]] bool lacks_mount() const { return recording_.volume.has_filesystem() && !mounts_; }

  // Power cuts do not affect a plain folder, so a checker's result there proves nothing.
  [[nodiscard]] Status require_checker_on_disk() const {
    if (checker_used_disk_ || !(lacks_mount() || left_files_off_disk_)) return {};
    return Error(Code::kInvalidArgument,
                 fmt::format("the checker does not use the disk at $CRASH_NBD, and no filesystem "
                             "is mounted at $CRASH_DIR, because {}",
                             why_cannot_mount()));
  }

  void note_nbd_only() const {
    output_.note(fmt::format("No filesystem is mounted, because {}: the disk is at $CRASH_NBD.",
                             why_cannot_mount()));
  }

  // CRASH_DIR is set without a filesystem too: `rm -r $CRASH_DIR/*` must never mean the root.
  [[nodiscard]] UserCommand user_command(const std::string& text, LogDevice& disk) const {
    return {.text = text,
            .environment = {"CRASH_DIR=" + folder_.mount_point(), "CRASH_MARKS=" + folder_.marks(),
                            "CRASH_NBD=" + (mounts_ ? "" : folder_.nbd_uri())},
            .output_file = folder_.output(),
            .timeout = settings_.timeout,
            .watch = [&disk] { return disk.catch_up(); }};
  }

  static Status run_to_success(std::string_view role, const UserCommand& command) {
    TRY_ASSIGN(const CommandResult end, run_user_command(command));
    if (end.failure.empty()) return {};
    return Error(Code::kIo, fmt::format("the {} {}\n{}", role, end.failure, indented(end.output)));
  }

  Status record() {
    const VolumeSpec& volume = settings_.volume;
    mounts_ = volume.has_filesystem();
    if (!mounts_ && arguments_.filesystem.empty()) note_nbd_only();
    TRY_ASSIGN(RecordingWriter writer,
               new_recording(report_.recording, volume, settings_.limit_bytes));
    discard_recording_ = true;
    LogDevice disk(volume.size_bytes, std::move(writer));
    const Status ran = run_workload(disk);
    // A full recording is the cause of whatever else went wrong.
    TRY(disk.catch_up());
    TRY(ran);
    TRY(disk.finish());
    discard_recording_ = arguments_.recording.empty();
    return {};
  }

  Status run_workload(LogDevice& disk) {
    ServedDisk served(disk, folder_);
    TRY(served.listen());
    if (mounts_) {
      TRY(served.attach());
      TRY(served.make_filesystem(settings_.volume));
      const Status mounted = served.mount(settings_.volume);
      if (!mounted.ok() && !arguments_.mount_options.empty()) {
        return mounted.error().with_context("--mount-options " + arguments_.mount_options);
      }
      TRY(mounted);
    } else {
      TRY(folder_.make_plain_folder());
    }
    if (!arguments_.setup.empty()) {
      output_.note("Running the setup.");
      UserCommand setup = user_command(arguments_.setup, disk);
      setup.environment.emplace_back("CRASH_MARKS=/dev/null");
      TRY(run_to_success("setup", setup));
    }
    if (mounts_) {
      TRY(host::run_or_fail({"sync", "-f", folder_.mount_point()}, kSyncTime));
    } else {
      TRY(folder_.make_plain_folder());  // the setup may have removed it
    }
    output_.note("Recording the workload.");
    TRY_ASSIGN(MarkPipe marks, MarkPipe::create(folder_.marks()));
    UserCommand workload = user_command(arguments_.run, disk);
    workload.wake = marks.descriptor();
    TRY(disk.begin(std::move(marks)));
    TRY(run_to_success("workload", workload));
    if (mounts_) return commit_journal();
    // Remove the folder: its absence shows the checker of a bare disk that nothing is mounted.
    const bool has_files = rmdir(folder_.mount_point().c_str()) != 0 && errno == ENOTEMPTY;
    left_files_off_disk_ = has_files && arguments_.filesystem.empty();
    return {};
  }

  // Left alone, a filesystem commits its journal seconds before it writes back data. An unmount
  // does both at once, and would hide the states in between: files renamed but still empty.
  [[nodiscard]] Status commit_journal() const {
    const std::string point = folder_.mount_point();
    TRY_ASSIGN(const std::string names, host::run_or_fail({"ls", "-A", point}));
    if (names.empty() || names == "lost+found") {
      output_.note("The workload left no file on the volume. Does it write below $CRASH_DIR?");
    }
    (void)host::run_command({"touch", "-a", point});
    (void)host::run_command({"sync", point}, kSyncTime);
    return {};
  }

  [[nodiscard]] CrashState without_cut() const {
    return {recording_.workload.size(), layers::Keep::kAll};
  }

  // Runs the checker on the disk without a power cut, to tell a faulty checker from a crash bug.
  Status check_without_cut() {
    if (std::ranges::none_of(recording_.workload, &Entry::changes_disk)) {
      std::string message = "the workload wrote nothing to the disk";
      if (!mounts_) message += "; it is at $CRASH_NBD, and $CRASH_DIR is not on it";
      if (!why_cannot_mount().empty()) message += " (" + why_cannot_mount() + ")";
      return Error(Code::kInvalidArgument, message);
    }
    TRY_ASSIGN(const auto failed, check(without_cut()));
    Status on_disk = require_checker_on_disk();
    if (!failed) return on_disk;
    if (!on_disk.ok()) {
      return Error(Code::kInvalidArgument, fmt::format("{}; {}\n{}", on_disk.error().message,
                                                       failed->what, indented(failed->output)));
    }
    return Error(Code::kInvalidArgument,
                 fmt::format("even without a power cut, after the whole workload, {}\n{}",
                             failed->what, indented(failed->output)));
  }

  Status check_one(const CrashState& state) {
    TRY(check_counted(state));
    if (arguments_.check.empty() || require_checker_on_disk().ok()) return {};
    // Before the first mark the checker may have no reason to read the disk: try without a cut.
    TRY(check(without_cut()));
    return require_checker_on_disk();
  }

  Status check_counted(const CrashState& state) {
    TRY_ASSIGN(report_.failed, check(state));
    ++report_.states;
    return {};
  }

  Result<std::optional<FailedState>> check(const CrashState& state) {
    TRY(check_interrupt());
    const SteadyTime start = std::chrono::steady_clock::now();
    TRY_ASSIGN(CrashedDisk crashed, build_state(recording_, state));
    TRY_ASSIGN(RecordingWriter scratch,
               new_recording(folder_.scratch(), recording_.volume, settings_.limit_bytes));
    (void)unlink(folder_.scratch().c_str());
    LogDevice disk(recording_.volume.size_bytes, std::move(scratch), std::move(crashed.content));
    ServedDisk served(disk, folder_);
    TRY(served.listen());
    if (mounts_) TRY(served.attach());
    if (lacks_mount()) TRY(folder_.make_plain_folder());
    const Status mounted = mounts_ ? served.mount(recording_.volume) : Status();
    TRY(disk.catch_up());
    report_.ready_seconds.push_back(
        std::chrono::duration<double>(std::chrono::steady_clock::now() - start).count());
    FailedState failed{.state = state,
                       .what = "the filesystem cannot be mounted",
                       .output = mounted.ok() ? "" : mounted.error().message,
                       .last_mark = std::nullopt,
                       .unflushed = crashed.unflushed,
                       .lost = std::move(crashed.lost)};
    if (crashed.marks > 0) failed.last_mark = recording_.marks[crashed.marks - 1];
    if (arguments_.check.empty()) {
      TRY(hold(failed, mounted, disk));
      return std::optional<FailedState>();
    }
    if (!mounted.ok()) return std::optional(std::move(failed));
    TRY(harness::write_marks(folder_.marks(), std::span(recording_.marks).first(crashed.marks)));
    UserCommand checker = user_command(arguments_.check, disk);
    checker.environment.push_back("CRASH_LAST_MARK=" + failed.last_mark.value_or(""));
    TRY_ASSIGN(CommandResult end, run_user_command(checker));
    checker_used_disk_ = checker_used_disk_ || served.was_used();
    if (end.failure.empty()) return std::optional<FailedState>();
    failed.what = "the checker " + end.failure;
    failed.output = std::move(end.output);
    return std::optional(std::move(failed));
  }

  // Keeps the state available until Ctrl-C. An unmountable state is still served, for fsck.
  Status hold(const FailedState& state, const Status& mounted, LogDevice& disk) const {
    if (!mounted.ok()) output_.note(fmt::format("{}: {}", state.what, state.output));
    if (state.last_mark) output_.note("Last mark before the cut: " + *state.last_mark);
    output_.note(fmt::format("State {} is here until Ctrl-C; changes to it are thrown away:",
                             state_name(state.state)));
    const std::string unmounted = mounts_ ? folder_.disk_file() : folder_.nbd_uri();
    output_.result((mounts_ && mounted.ok() ? folder_.mount_point() : unmounted) + "\n");
    while (check_interrupt().ok()) {
      TRY(disk.catch_up());
      poll(nullptr, 0, 50);
    }
    return {};
  }

  static constexpr std::chrono::minutes kSyncTime{10};

  const CrashArguments& arguments_;
  const CrashSettings& settings_;
  const WorkFolder& folder_;
  const harness::Output& output_;
  Recording recording_;
  CrashReport report_;
  bool mounts_ = false;
  bool left_files_off_disk_ = false;  // the workload wrote to the plain folder instead
  bool checker_used_disk_ = false;
  bool discard_recording_ = false;
  harness::Progress progress_{output_};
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
  const Result<int> status = harness::run_in_worker(
      [&] { return CrashTest(arguments, *settings, *folder, output).run(); });
  if (status.ok()) return *status;
  folder->remove();
  output.error(status.error().message);
  return 1;
}

}  // namespace strata::crash_test
