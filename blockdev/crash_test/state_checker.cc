// Serves a crash state for the checker, for a listing of its files, or for the user.
#include "blockdev/crash_test/state_checker.h"

#include <fmt/format.h>
#include <poll.h>
#include <unistd.h>

#include "blockdev/crash_test/subprocess.h"
#include "common/runtime/harness/worker.h"

namespace strata::crash_test {

StateChecker::StateChecker(const RunContext& run, const Recording& recording)
    : run_(run),
      recording_(recording),
      mounts_(recording.volume.has_filesystem() && why_cannot_mount().empty()) {}

Status StateChecker::serve(const CrashState& state,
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
  ready_seconds_.push_back(
      std::chrono::duration<double>(std::chrono::steady_clock::now() - start).count());
  return use({crashed, disk, served, mounted});
}

FailedState StateChecker::describe(const CrashState& state, const ServedState& served) const {
  FailedState out;
  out.state = state;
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

Result<std::optional<FailedState>> StateChecker::check(const CrashState& state) {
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

Result<FileList> StateChecker::files_of(const CrashState& state) {
  FileList files;
  const auto use = [&](const ServedState& served) -> Status {
    TRY(served.mounted);
    TRY_ASSIGN(files, list_volume(run_.folder));
    return {};
  };
  TRY(serve(state, use));
  return files;
}

Status StateChecker::compare_with_uncut(FailedState& failed, const FileList& files) {
  TRY_ASSIGN(const FileList uncut, files_of(without_cut()));
  std::optional<FileList> all_kept;
  if (failed.cause == Cause::kLostWrites) {
    TRY_ASSIGN(all_kept, files_of({failed.state.point, layers::Keep::kAll}));
  }
  failed.files = compare_files(files, uncut, all_kept ? &*all_kept : nullptr);
  return {};
}

// An error here leaves a part of the report out, and never hides the failure.
void StateChecker::diagnose(FailedState& failed) {
  if (failed.cause == Cause::kFilesystem) return;
  const Result<FileList> files = mounts_ ? files_of(failed.state) : FileList();
  if (files.ok() && shows_broken_filesystem(*files)) {
    failed.cause = Cause::kFilesystem;
  } else if (failed.lost.empty()) {
    failed.cause = Cause::kMoment;
  } else if (const auto retry = check({failed.state.point, layers::Keep::kAll}); retry.ok()) {
    failed.cause = retry->has_value() ? Cause::kMoment : Cause::kLostWrites;
  }
  if (!mounts_) return;
  const Status compared = files.ok() ? compare_with_uncut(failed, *files) : files.error();
  if (!compared.ok()) failed.why_no_files = compared.error().message;
}

Status StateChecker::hold(const CrashState& state) {
  return serve(state, [&](const ServedState& served) -> Status {
    const FailedState held = describe(state, served);
    const harness::Output& output = run_.output;
    const WorkFolder& folder = run_.folder;
    if (!served.mounted.ok()) output.note(fmt::format("{}: {}", held.what, held.output));
    if (held.last_mark) output.note("Last mark before the cut: " + *held.last_mark);
    output.note(fmt::format("State {} is here until Ctrl-C; changes to it are thrown away:",
                            state_name(state)));
    const std::string unmounted = mounts_ ? folder.disk_file() : folder.nbd_uri();
    output.result((mounts_ && served.mounted.ok() ? folder.mount_point() : unmounted) + "\n");
    while (harness::check_interrupt().ok()) {
      TRY(served.disk.catch_up());
      poll(nullptr, 0, 50);
    }
    return {};
  });
}

}  // namespace strata::crash_test
