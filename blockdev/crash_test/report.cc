// Formats a crash test's report as text and as JSON.
#include "blockdev/crash_test/report.h"

#include <fmt/format.h>

#include <algorithm>
#include <nlohmann/json.hpp>

#include "blockdev/crash_test/filesystems.h"
#include "common/base/codec/json.h"
#include "common/base/escape.h"
#include "common/base/parse.h"
#include "common/runtime/harness/output.h"

namespace strata::crash_test {
namespace {

constexpr size_t kLostShownMax = 12;
constexpr size_t kFilesShownMax = 20;
constexpr std::string_view kCauseNames[] = {"unknown", "lost_writes", "moment", "filesystem"};

template <typename Value>
nlohmann::json or_null(const std::optional<Value>& value) {
  return value ? nlohmann::json(*value) : nlohmann::json();
}

nlohmann::json null_if_empty(const std::string& text) {
  return text.empty() ? nlohmann::json() : nlohmann::json(text);
}

std::string count_of_states(uint64_t count, std::string_view adjective = "") {
  return fmt::format("{} {}state{}", count, adjective, count == 1 ? "" : "s");
}

int64_t entries_of_kind(const Recording& recording, EntryKind kind) {
  return std::ranges::count(recording.workload, kind, &Entry::kind);
}

int64_t writes_in(const Recording& recording) {
  return std::ranges::count_if(recording.workload, &Entry::changes_disk);
}

std::string replay_command(const CrashReport& report) {
  return fmt::format("{} crash-test --replay {} --state {}", harness::own_command(),
                     shell_word(report.recording), state_name(report.failed->state));
}

// "ext4 with noatime"
std::string mounted_as(const VolumeSpec& volume) {
  if (!volume.has_filesystem()) return "a bare disk";
  return volume.filesystem + (volume.mount_options.empty() ? "" : " with " + volume.mount_options);
}

std::string where_text(const CrashReport& report, const VolumeSpec& volume) {
  std::string out = fmt::format("Found on {}, in the pass {}.\n", mounted_as(volume),
                                pass_name(report.failed_pass));
  if (report.failed_pass == Pass::kNoAutoDaAlloc) {
    out +=
        "By default ext4 hides a missing fsync of a file that replaces another; not every "
        "filesystem does.\n";
  }
  return out;
}

std::string files_text(const FailedState& failed) {
  if (!failed.why_no_files.empty()) {
    return fmt::format("The files could not be compared: {}\n", trim(failed.why_no_files));
  }
  if (!failed.files) return "";
  const FileChanges& changes = *failed.files;
  std::string out = changes.count == 0 ? "No file differs from the disk without a cut.\n"
                                       : "Files that differ from the disk without a cut:\n";
  const size_t listed = std::min(changes.files.size(), kFilesShownMax);
  for (const FileChange& file : std::span(changes.files).first(listed)) {
    out += fmt::format("  {}: {} ({}){}\n", file.path, change_name(file.change), file.detail,
                       file.by_lost_writes ? ", by lost writes" : "");
  }
  if (listed < changes.count) {
    out += fmt::format("  and {} more; --json lists up to {}\n", changes.count - listed,
                       kFileChangesMax);
  }
  if (!changes.complete) out += "  Some files were not compared, or only in part.\n";
  return out;
}

std::string step_cause_text(const Step& step) {
  const std::string after =
      step.previous_call.empty() ? "" : "after " + escape_text(step.previous_call) + " and ";
  const std::string before =
      step.next_call.empty() ? "at the workload's end" : "before " + escape_text(step.next_call);
  return fmt::format(
      "Cause: the moment of the cut, {}{}.\nAll earlier calls had reached the disk, so no fsync "
      "helps: make the change atomic, or recover from it.\n",
      after, before);
}

std::string cause_text(const FailedState& failed, const VolumeSpec& volume) {
  const std::string all_kept = state_name({failed.state.point, layers::Keep::kAll});
  if (failed.cause == Cause::kUnknown) return "";
  if (failed.cause == Cause::kFilesystem) {
    return barriers_are_off(volume)
               ? "Cause: the filesystem is damaged, because its mount options turn flushes off.\n"
               : "Cause: the filesystem is damaged, which is not the program's fault.\n";
  }
  if (failed.cause == Cause::kLostWrites) {
    return fmt::format("Cause: lost writes. With all writes kept ({}) the checker passes.\n",
                       all_kept);
  }
  if (failed.step) return step_cause_text(*failed.step);
  return fmt::format(
      "Cause: the moment of the cut. {}\nWhat is missing had not been sent to the disk: look for "
      "a missing fsync, or a change that is not atomic.\n",
      failed.lost.empty() ? "The disk lost no write."
                          : "With all writes kept (" + all_kept + ") the checker fails too.");
}

std::string lost_writes_text(const FailedState& failed) {
  if (failed.lost.empty()) return "";
  std::string out =
      fmt::format("The page cache is gone, and the disk lost {} of {} unflushed writes:\n",
                  failed.lost.size(), failed.unflushed);
  const size_t listed = std::min(failed.lost.size(), kLostShownMax);
  for (const LostWrite& write : std::span(failed.lost).first(listed)) {
    out += fmt::format(
        "  entry {}: {} at byte {}, {}\n", write.entry, format_size(write.length), write.offset,
        write.kept_bytes == 0 ? "dropped" : "torn, " + format_size(write.kept_bytes) + " kept");
  }
  if (listed < failed.lost.size()) {
    out += fmt::format("  and {} more; --json lists all\n", failed.lost.size() - listed);
  }
  return out;
}

std::string skipped_text(const CrashReport& report) {
  std::string out;
  for (const PassReport& pass : report.passes) {
    if (pass.skipped.empty()) continue;
    out += fmt::format(
        "Skipped in the pass {}: {}, such as {}. The filesystem broke itself there, which is not "
        "the program's fault.\n",
        pass_name(pass.pass), count_of_states(pass.skipped.size()), state_name(pass.skipped[0]));
    out += harness::indented(pass.first_skip_output);
  }
  return out;
}

std::string not_tried_text(const PassReport& pass) {
  std::string out =
      fmt::format("Not tried: the pass {}, because {}", pass_name(pass.pass), pass.error);
  if (!out.ends_with('\n')) out += '\n';
  if (pass.pass != Pass::kSyscalls) return out;
  return out + "That pass slows every write, and a signal can make a call fail there with EINTR.\n";
}

std::string passed_text(const CrashReport& report, const VolumeSpec& volume) {
  const PassReport& first = report.passes.front();
  const bool exhausted =
      first.exhausted && (first.pass == Pass::kPlain || report.passes.size() == 1);
  std::string out = fmt::format("Passed: {}{}.\n", count_of_states(report.states(), "crash "),
                                exhausted ? "; no further different ones were found" : "");
  if (!volume.has_filesystem()) return out;
  std::string further;
  std::string not_tried;
  for (const PassReport& pass : std::span(report.passes).subspan(1)) {
    if (!pass.error.empty()) {
      not_tried += not_tried_text(pass);
      continue;
    }
    further += fmt::format("{} {}{} in {}", further.empty() ? " Also passed:" : ",",
                           pass.exhausted ? "all " : "", pass.states, pass_name(pass.pass));
  }
  out += fmt::format("That was on {}, in the pass {}.{}{}\n", mounted_as(volume),
                     pass_name(first.pass), further, further.empty() ? "" : ".");
  if (report.replayed) not_tried = "Not tried: the other passes, since a recording holds one.\n";
  return out + not_tried + skipped_text(report);
}

nlohmann::json passes_json(const CrashReport& report) {
  nlohmann::json out = nlohmann::json::array();
  for (const PassReport& pass : report.passes) {
    nlohmann::json skipped = nlohmann::json::array();
    for (const CrashState& state : pass.skipped) skipped.push_back(state_name(state));
    out.push_back({{"name", pass_name(pass.pass)},
                   {"states", pass.states},
                   {"skipped_states", std::move(skipped)},
                   {"error", null_if_empty(pass.error)}});
  }
  return out;
}

nlohmann::json files_json(const std::optional<FileChanges>& changes) {
  nlohmann::json out = nlohmann::json::array();
  if (!changes) return out;
  for (const FileChange& file : changes->files) {
    out.push_back({{"path", file.path},
                   {"change", change_name(file.change)},
                   {"detail", file.detail},
                   {"size", or_null(file.size)},
                   {"uncut_size", or_null(file.uncut_size)},
                   {"by_lost_writes", file.by_lost_writes}});
  }
  return out;
}

nlohmann::json failure_json(const CrashReport& report, const VolumeSpec& volume) {
  const FailedState& failed = *report.failed;
  nlohmann::json lost = nlohmann::json::array();
  for (const LostWrite& write : failed.lost) {
    lost.push_back({{"entry", write.entry},
                    {"offset", write.offset},
                    {"length", write.length},
                    {"kept_bytes", write.kept_bytes}});
  }
  const Step step = failed.step.value_or(Step());
  return {{"state", state_name(failed.state)},
          {"what", failed.what},
          {"output", failed.output},
          {"last_mark", or_null(failed.last_mark)},
          {"filesystem", volume.filesystem},
          {"mount_options", volume.mount_options},
          {"pass", pass_name(report.failed_pass)},
          {"cause", kCauseNames[static_cast<size_t>(failed.cause)]},
          {"previous_call", null_if_empty(step.previous_call)},
          {"next_call", null_if_empty(step.next_call)},
          {"files", files_json(failed.files)},
          {"files_complete",
           failed.files && failed.files->complete && failed.files->count <= kFileChangesMax},
          {"unflushed_writes", failed.unflushed},
          {"lost_writes", std::move(lost)},
          {"recording", report.recording},
          {"command", replay_command(report)}};
}

}  // namespace

uint64_t CrashReport::states() const {
  if (!failed) return passes.front().states;
  uint64_t sum = 0;
  for (const PassReport& pass : passes) sum += pass.states;
  return sum;
}

std::string describe_workload(const Recording& recording) {
  return fmt::format("{} writes, {} flushes and {} marks", writes_in(recording),
                     entries_of_kind(recording, EntryKind::kFlush), recording.marks.size());
}

std::string report_text(const CrashReport& report, const Recording& recording) {
  const VolumeSpec& volume = recording.volume;
  if (!report.failed) return passed_text(report, volume);
  const FailedState& failed = *report.failed;
  return fmt::format(
      "FAILED in crash state {} ({}): {}\n{}{}\n{}{}{}{}To get exactly this state again:\n  {}\n",
      report.states(), state_name(failed.state), failed.what, harness::indented(failed.output),
      failed.last_mark ? "Last mark before the cut: " + *failed.last_mark
                       : "No mark was set before the cut.",
      where_text(report, volume), files_text(failed), cause_text(failed, volume),
      lost_writes_text(failed), replay_command(report));
}

std::string report_json(const CrashReport& report, const Recording& recording) {
  std::vector<double> ready = report.ready_seconds;
  std::ranges::sort(ready);
  const nlohmann::json out = {
      {"passed", !report.failed},
      {"states", report.states()},
      {"passes", passes_json(report)},
      {"filesystem", recording.volume.filesystem},
      {"writes", writes_in(recording)},
      {"flushes", entries_of_kind(recording, EntryKind::kFlush)},
      {"marks", recording.marks.size()},
      {"recording_bytes", recording.bytes},
      {"ready_seconds", ready.empty() ? 0 : ready[ready.size() / 2]},
      {"failure", report.failed ? failure_json(report, recording.volume) : nlohmann::json()},
      {"text", report_text(report, recording)}};
  return codec::dump_json(out, 2) + "\n";
}

}  // namespace strata::crash_test
