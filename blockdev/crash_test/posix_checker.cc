// Puts a cut's state into the folder, runs the checker there, and has a failure diagnosed.
#include "blockdev/crash_test/posix_checker.h"

#include <fmt/format.h>

#include <algorithm>

#include "blockdev/crash_test/folder/state_folder.h"
#include "blockdev/crash_test/model/assumptions.h"
#include "blockdev/crash_test/model/cut_picker.h"
#include "blockdev/crash_test/model/effects.h"
#include "blockdev/crash_test/trace/call_recording.h"
#include "common/runtime/harness/worker.h"

namespace strata::crash_test {
namespace {

// A diagnosis runs the checker many times, which takes hours if it hangs until its timeout.
constexpr std::chrono::minutes kDiagnosisTimeMax{15};

bool is_change_event(const FileEvent& event) {
  return event.effect != Effect::kMark && !is_sync_event(event);
}

class PosixChecker final : public PassChecker {
 public:
  PosixChecker(const RunContext& run, PassReport& report, CallRecording recording)
      : run_(run),
        report_(report),
        recording_(std::move(recording)),
        model_(recording_.log, recording_.block_bytes),
        picker_(model_, run.settings.seed),
        folder_(model_, recording_.file.get(), run.folder.mount_point(), run.folder.attic()) {
    for (const FileEvent& event : events()) {
      const std::string& text = recording_.log.texts[event.text];
      if (event.effect == Effect::kMark) {
        marks_.push_back(text);
      } else if (text.starts_with(kUnseenCall)) {
        report.missed_calls = true;
        folder_.expect_outsiders();
      }
    }
    report.volume = {.filesystem = "posix"};
    report.workload = {.writes = std::ranges::count_if(events(), is_change_event),
                       .flushes = std::ranges::count_if(events(), is_sync_event),
                       .marks = marks_.size(),
                       .recording_bytes = recording_.bytes};
    report.unseen = recording_.unseen;
    report.assumed = describe_assumption(model_);
  }

  Status check_without_cut() override {
    const std::string unseen = unseen_text(report_);
    if (report_.workload.writes == 0) {
      return Error(Code::kInvalidArgument, fmt::format("{}\n{}", kVolumeUntouched, unseen));
    }
    TRY_ASSIGN(std::optional<FailedState> failed, check(without_cut()));
    // Being watched may be the reason: a set-user-ID program gains no rights then.
    if (failed && std::exchange(watches_, false)) {
      TRY_ASSIGN(const auto unwatched, check(without_cut()));
      if (!unwatched) failed.reset();
    }
    report_.ready_seconds.clear();  // that was the whole folder, and no crash state
    if (!failed) return {};
    Error error = with_checker_output(kFailsWithoutCut, *failed);
    error.message += unseen;
    return error;
  }

  bool pick() override {
    picked_at_ = std::chrono::steady_clock::now();
    picked_ = picker_.next();
    return picked_.has_value();
  }

  Result<std::optional<FailedState>> check_picked() override {
    TRY_ASSIGN(std::optional<FailedState> failed, check(picked_->cut, picked_->state, picked_at_));
    if (!failed) return failed;
    harness::Progress(run_.output).announce("A state has failed. Looking for the cause.");
    // The diagnosis finds a simpler cut that fails too, which is the better one to show.
    if (std::optional<FailedState> simpler = diagnose(picked_->cut, *failed)) {
      simpler->diagnosis = std::move(failed->diagnosis);
      failed = std::move(simpler);
    }
    explain(failed->diagnosis ? failed->diagnosis->cut : picked_->cut, *failed);
    return failed;
  }

  Result<std::optional<FailedState>> check_named(std::string_view state) override {
    TRY_ASSIGN(const FolderCut cut, cut_named(state));
    TRY_ASSIGN(std::optional<FailedState> failed, check(cut));
    if (!failed) return failed;
    // A checker that always fails, as one that only prints the state may, points at no flaw.
    if (const Result<bool> always = fails_after(without_cut()); always.ok() && *always) {
      failed->why_no_diagnosis = "the checker fails without a cut too";
    } else {
      diagnose(cut, *failed);
    }
    explain(cut, *failed);
    return failed;
  }

  Status hold(std::string_view name) override {
    TRY_ASSIGN(const FolderCut cut, cut_named(name));
    const FolderState state = model_.state_after(cut);
    TRY(show(state));
    return hold_state(run_.output, describe(cut, state), run_.folder.mount_point(),
                      [] { return Status(); });
  }

 private:
  [[nodiscard]] std::span<const FileEvent> events() const { return recording_.log.workload; }
  [[nodiscard]] FolderCut without_cut() const { return FolderCut::without_loss(events().size()); }

  [[nodiscard]] Result<FolderCut> cut_named(std::string_view name) const {
    TRY_ASSIGN(const FolderCut cut, parse_cut(name));
    if (cut.point <= events().size()) return cut;
    return Error(Code::kOutOfRange, fmt::format("the recording has no state {}: it has {} entries",
                                                name, events().size()));
  }

  Status show(const FolderState& state) {
    const Status shown = folder_.show(state.changes);
    TRY(harness::check_interrupt());
    return shown.ok() ? shown : shown.error().with_context("putting a state into $CRASH_DIR");
  }

  Result<std::optional<FailedState>> check(const FolderCut& cut) {
    const SteadyTime start = std::chrono::steady_clock::now();
    return check(cut, model_.state_after(cut), start);
  }

  Result<std::optional<FailedState>> check(const FolderCut& cut, const FolderState& state,
                                           SteadyTime start) {
    TRY(show(state));
    TRY(harness::write_marks(run_.folder.marks(), std::span(marks_).first(state.marks)));
    report_.add_ready_time(start);
    TRY_ASSIGN(harness::CommandResult end, run_checker(state));
    if (end.failure.empty()) return std::optional<FailedState>();
    FailedState failed = describe(cut, state);
    failed.what = "the checker " + end.failure;
    failed.output = std::move(end.output);
    return std::optional(std::move(failed));
  }

  Result<harness::CommandResult> run_checker(const FolderState& state) {
    harness::UserCommand checker = run_.user_command(run_.arguments.check);
    checker.environment.push_back("CRASH_LAST_MARK=" +
                                  (state.marks == 0 ? "" : marks_[state.marks - 1]));
    FolderChanges anything;
    anything.unknown = true;
    folder_.was_changed(std::move(anything));
    if (!watches_) return run_user_command(checker);
    Result<WatchedRun> watched = run_and_watch(checker, run_.folder.mount_point());
    if (watched.ok()) {
      folder_.was_changed(std::move(watched->changes));
      return std::move(watched->end);
    }
    if (watched.error().code != Code::kUnsupported) return watched.error();
    watches_ = false;
    TRY(show(state));
    return run_checker(state);
  }

  [[nodiscard]] FailedState describe(const FolderCut& cut, const FolderState& state) const {
    FailedState out;
    out.state = cut_name(cut);
    out.all_kept_state = cut_name(FolderCut::without_loss(cut.point));
    out.unflushed = state.unsynced;
    if (state.marks > 0) out.last_mark = marks_[state.marks - 1];
    for (const LostEvent& lost : state.lost) {
      const FileEvent& event = events()[lost.index];
      const bool has_range = event.effect == Effect::kWrite || event.effect == Effect::kZero;
      out.lost.push_back({lost.index + 1, has_range ? event.offset : 0,
                          has_range ? event.length : 0, lost.kept_bytes});
    }
    if (out.lost.empty()) out.step = changes_around(cut.point);
    return out;
  }

  [[nodiscard]] Step changes_around(uint64_t point) const {
    const auto first_call = [this](auto from, auto to) {
      const auto found = std::find_if(from, to, is_change_event);
      return found == to ? "" : recording_.log.texts[found->text];
    };
    const auto before = events().first(point);
    const auto after = events().subspan(point);
    return {first_call(before.rbegin(), before.rend()), first_call(after.begin(), after.end())};
  }

  // Sets failed.diagnosis, and returns the failure after its cut if that is another one. An error,
  // here and in explain(), leaves a part of the report out and never hides the failure.
  std::optional<FailedState> diagnose(const FolderCut& cut, FailedState& failed) {
    const Deadline deadline = Deadline::after(kDiagnosisTimeMax);
    const FailsAfter fails = [&](const FolderCut& tried) -> Result<bool> {
      if (!deadline.passed(std::chrono::steady_clock::now())) return fails_after(tried);
      return Error(Code::kTimeout, "the checker is too slow; if it hangs, lower --timeout");
    };
    Result<Diagnosis> found = diagnose_cut(model_, cut, fails);
    if (!found.ok()) {
      failed.why_no_diagnosis = found.error().message;
      return std::nullopt;
    }
    failed.diagnosis = std::move(*found);
    const auto simpler = outcomes_.find(cut_name(failed.diagnosis->cut));
    return simpler == outcomes_.end() ? std::nullopt : simpler->second;
  }

  Result<bool> fails_after(const FolderCut& cut) {
    const std::string name = cut_name(cut);
    if (!outcomes_.contains(name)) {
      TRY_ASSIGN(outcomes_[name], check(cut));
    }
    return outcomes_[name].has_value();
  }

  // Adds the cause and the files that differ.
  void explain(const FolderCut& cut, FailedState& failed) {
    const Result<bool> fails_anyway =
        failed.lost.empty() ? Result<bool>(true) : fails_after(FolderCut::without_loss(cut.point));
    if (fails_anyway.ok()) failed.cause = *fails_anyway ? Cause::kMoment : Cause::kLostWrites;
    const Status compared = compare_with_uncut(cut, failed);
    if (!compared.ok()) failed.why_no_files = compared.error().message;
  }

  Status compare_with_uncut(const FolderCut& cut, FailedState& failed) {
    TRY_ASSIGN(const FileList files, files_after(cut));
    TRY_ASSIGN(const FileList uncut, files_after(without_cut()));
    std::optional<FileList> all_kept;
    if (failed.cause == Cause::kLostWrites) {
      TRY_ASSIGN(all_kept, files_after(FolderCut::without_loss(cut.point)));
    }
    failed.files = compare_files(files, uncut, all_kept ? &*all_kept : nullptr);
    return {};
  }

  Result<FileList> files_after(const FolderCut& cut) {
    TRY(show(model_.state_after(cut)));
    return list_files(run_.folder.mount_point(), {});
  }

  const RunContext& run_;
  PassReport& report_;
  const CallRecording recording_;
  const FolderModel model_;
  CutPicker picker_;
  StateFolder folder_;
  std::vector<std::string> marks_;
  std::optional<PickedCut> picked_;
  SteadyTime picked_at_;
  std::map<std::string, std::optional<FailedState>> outcomes_;  // of a diagnosis, by state
  bool watches_ = true;  // false: the checker cannot be traced, so each state is built anew
};

}  // namespace

Result<std::unique_ptr<PassChecker>> open_posix_checker(const RunContext& run, PassReport& report) {
  TRY_ASSIGN(CallRecording recording, CallRecording::open(report.recording));
  return std::unique_ptr<PassChecker>(
      std::make_unique<PosixChecker>(run, report, std::move(recording)));
}

}  // namespace strata::crash_test
