// Serves a crash state for the checker, for a listing of its files, or for the user.
#include "blockdev/crash_test/disk_checker.h"

#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>

#include "blockdev/crash_test/subprocess.h"
#include "common/runtime/harness/worker.h"

namespace strata::crash_test {

Result<std::unique_ptr<PassChecker>> open_disk_checker(const RunContext& run, PassReport& report,
                                                       WorkloadTraces traces) {
  TRY_ASSIGN(Recording recording, Recording::open(report.recording));
  report.volume = recording.volume;
  report.workload = {
      .writes = std::ranges::count_if(recording.workload, &Entry::changes_disk),
      .flushes = std::ranges::count(recording.workload, EntryKind::kFlush, &Entry::kind),
      .marks = recording.marks.size(),
      .recording_bytes = recording.bytes};
  report.unseen = traces.unseen;
  return std::unique_ptr<PassChecker>(
      std::make_unique<DiskChecker>(run, report, std::move(recording), std::move(traces)));
}

DiskChecker::DiskChecker(const RunContext& run, PassReport& report, Recording recording,
                         WorkloadTraces traces)
    : run_(run),
      report_(report),
      recording_(std::move(recording)),
      traces_(std::move(traces)),
      mounts_(recording_.volume.has_filesystem() && why_cannot_mount().empty()),
      picker_(recording_, seed_for(pass_of(recording_.volume), run.settings.seed)) {}

// Power cuts do not affect a plain folder, so a checker's result there proves nothing.
Status DiskChecker::require_checker_on_disk() const {
  if (checker_used_disk_ || !(lacks_mount() || traces_.left_files_off_disk)) return {};
  return Error(Code::kInvalidArgument,
               fmt::format("the checker does not use the disk at $CRASH_NBD, and no filesystem "
                           "is mounted at $CRASH_DIR, because {}",
                           run_.settings.no_mounts));
}

Status DiskChecker::check_without_cut() {
  if (report_.workload.writes == 0) {
    std::string message = "the workload wrote nothing to the disk";
    if (!mounts_) message += "; it is at $CRASH_NBD, and $CRASH_DIR is not on it";
    if (!run_.settings.no_mounts.empty()) message += " (" + run_.settings.no_mounts + ")";
    return Error(Code::kInvalidArgument, message);
  }
  TRY_ASSIGN(const auto failed, check(without_cut()));
  Status on_disk = traces_.volume_untouched ? Error(Code::kInvalidArgument, kVolumeUntouched)
                                            : require_checker_on_disk();
  if (!failed) return on_disk;
  if (on_disk.ok()) return with_checker_output(kFailsWithoutCut, *failed);
  return with_checker_output(on_disk.error().message + ";", *failed);
}

bool DiskChecker::pick() {
  picked_ = picker_.next();
  return picked_.has_value();
}

Result<std::optional<FailedState>> DiskChecker::check_picked() {
  TRY_ASSIGN(std::optional<FailedState> failed, check(*picked_));
  if (failed) diagnose(*picked_, *failed);
  return failed;
}

Result<std::optional<FailedState>> DiskChecker::check_named(std::string_view name) {
  TRY_ASSIGN(const CrashState state, parse_state(name));
  TRY_ASSIGN(std::optional<FailedState> failed, check(state));
  // Before the first mark the checker may have no reason to read the disk: try without a cut.
  if (!require_checker_on_disk().ok()) TRY(check(without_cut()));
  TRY(require_checker_on_disk());
  if (failed) diagnose(state, *failed);
  return failed;
}

Status DiskChecker::serve(const CrashState& state,
                          const std::function<Status(const ServedState&)>& use) {
  TRY(harness::check_interrupt());
  const WorkFolder& folder = run_.folder;
  const SteadyTime start = std::chrono::steady_clock::now();
  TRY_ASSIGN(CrashedDisk crashed, build_state(recording_, state));
  TRY_ASSIGN(
      RecordingWriter scratch,
      RecordingWriter::create_file(folder.scratch(), recording_.volume, run_.settings.limit_bytes));
  (void)unlink(folder.scratch().c_str());
  LogDevice disk(recording_.volume.size_bytes, std::move(scratch), std::move(crashed.content));
  ServedDisk served(disk, folder);
  TRY(served.listen());
  if (mounts_) TRY(served.attach());
  if (lacks_mount()) TRY(folder.make_plain_folder());
  const Status mounted = mounts_ ? served.mount(recording_.volume) : Status();
  TRY(disk.catch_up());
  // A kernel without the filesystem says nothing about the state.
  if (!mounted.ok() && mounted.error().code == Code::kUnsupported) return mounted.error();
  report_.add_ready_time(start);
  return use({crashed, disk, served, mounted});
}

FailedState DiskChecker::describe(const CrashState& state, const ServedState& served) const {
  FailedState out;
  out.state = state_name(state);
  out.all_kept_state = state_name({state.point, layers::Keep::kAll});
  out.unflushed = served.crashed.unflushed;
  out.lost = served.crashed.lost;
  if (served.crashed.marks > 0) out.last_mark = recording_.marks[served.crashed.marks - 1];
  if (out.lost.empty()) out.step = step_at(recording_, state.point);
  if (!served.mounted.ok()) {
    out.what = "the filesystem cannot be mounted";
    out.output = served.mounted.error().message;
    out.cause = Cause::kFilesystem;
  }
  return out;
}

Result<std::optional<FailedState>> DiskChecker::check(const CrashState& state) {
  std::optional<FailedState> failed;
  const auto use = [&](const ServedState& served) -> Status {
    failed = describe(state, served);
    if (!served.mounted.ok()) return {};
    TRY(harness::write_marks(run_.folder.marks(),
                             std::span(recording_.marks).first(served.crashed.marks)));
    harness::UserCommand checker = run_.user_command(run_.arguments.check, served.disk, mounts_);
    checker.environment.push_back("CRASH_LAST_MARK=" + failed->last_mark.value_or(""));
    TRY_ASSIGN(harness::CommandResult end, run_user_command(checker));
    checker_used_disk_ = checker_used_disk_ || served.served.was_used();
    failed->what = "the checker " + end.failure;
    failed->output = std::move(end.output);
    if (end.failure.empty()) failed.reset();
    return {};
  };
  TRY(serve(state, use));
  return failed;
}

Result<FileList> DiskChecker::files_of(const CrashState& state) {
  FileList files;
  const auto use = [&](const ServedState& served) -> Status {
    TRY(served.mounted);
    TRY_ASSIGN(files, list_volume(run_.folder));
    return {};
  };
  TRY(serve(state, use));
  return files;
}

Status DiskChecker::compare_with_uncut(const CrashState& state, FailedState& failed,
                                       const FileList& files) {
  TRY_ASSIGN(const FileList uncut, files_of(without_cut()));
  std::optional<FileList> all_kept;
  if (failed.cause == Cause::kLostWrites) {
    TRY_ASSIGN(all_kept, files_of({state.point, layers::Keep::kAll}));
  }
  failed.files = compare_files(files, uncut, all_kept ? &*all_kept : nullptr);
  return {};
}

// An error here leaves a part of the report out, and never hides the failure.
void DiskChecker::diagnose(const CrashState& state, FailedState& failed) {
  if (failed.cause == Cause::kFilesystem) return;
  const Result<FileList> files = mounts_ ? files_of(state) : FileList();
  if (files.ok() && shows_broken_filesystem(*files)) {
    failed.cause = Cause::kFilesystem;
  } else if (failed.lost.empty()) {
    failed.cause = Cause::kMoment;
  } else if (const auto retry = check({state.point, layers::Keep::kAll}); retry.ok()) {
    failed.cause = retry->has_value() ? Cause::kMoment : Cause::kLostWrites;
  }
  if (!mounts_) return;
  const Status compared = files.ok() ? compare_with_uncut(state, failed, *files) : files.error();
  if (!compared.ok()) failed.why_no_files = compared.error().message;
}

Status DiskChecker::hold(std::string_view name) {
  TRY_ASSIGN(const CrashState state, parse_state(name));
  return serve(state, [&](const ServedState& served) -> Status {
    const FailedState held = describe(state, served);
    const harness::Output& output = run_.output;
    const WorkFolder& folder = run_.folder;
    if (!served.mounted.ok()) output.note(fmt::format("{}: {}", held.what, held.output));
    const std::string unmounted = mounts_ ? folder.disk_file() : folder.nbd_uri();
    return hold_state(output, held,
                      mounts_ && served.mounted.ok() ? folder.mount_point() : unmounted,
                      [&served] { return served.disk.catch_up(); });
  });
}

}  // namespace strata::crash_test
