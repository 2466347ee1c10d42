// Formats a crash test's report for people.
#include "blockdev/crash_test/report.h"

#include <fmt/format.h>

#include <algorithm>

#include "blockdev/crash_test/filesystems.h"
#include "common/base/escape.h"
#include "common/base/parse.h"
#include "common/runtime/harness/output.h"

namespace strata::crash_test {
namespace {

constexpr size_t kLostShownMax = 12;
constexpr size_t kFilesShownMax = 20;

std::string count_of_states(uint64_t count, std::string_view adjective = "") {
  return fmt::format("{} {}state{}", count, adjective, count == 1 ? "" : "s");
}

// "ext4 with noatime"
std::string mounted_as(const VolumeSpec& volume) {
  if (!volume.has_filesystem()) return "a bare disk";
  return volume.filesystem + (volume.mount_options.empty() ? "" : " with " + volume.mount_options);
}

std::string where_text(const PassReport& pass) {
  std::string out =
      fmt::format("Found on {}, in the pass {}.\n", mounted_as(pass.volume), pass_name(pass.pass));
  if (pass.pass == Pass::kNoAutoDaAlloc) {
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
  const std::string& all_kept = failed.all_kept_state;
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
  for (const PassReport& pass : report.on_disk) {
    if (pass.skipped.empty()) continue;
    out += fmt::format(
        "Skipped in the pass {}: {}, such as {}. The filesystem broke itself there, which is not "
        "the program's fault.\n",
        pass_name(pass.pass), count_of_states(pass.skipped.size()), pass.skipped[0]);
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

// What limits the verdict.
std::string caveats_text(const CrashReport& report) {
  std::string out;
  for (const PassReport* const pass : report.all_passes()) {
    if (!pass->error.empty()) {
      out += not_tried_text(*pass);
      continue;
    }
    out += unseen_text(*pass);
    if (!pass->assumed.empty()) out += pass->assumed + "\n";
  }
  if (report.on_disk.empty()) {
    out += fmt::format("Not tried: a real filesystem, because {}.\n", report.why_no_disk);
  } else if (report.replayed && report.passed() && report.shown().volume.has_filesystem()) {
    out += "Not tried: the other passes, since a recording holds one.\n";
  }
  return out;
}

std::string diagnosis_text(const FailedState& failed) {
  if (!failed.diagnosis) return "The cause was not found: " + failed.why_no_diagnosis + ".\n";
  const Diagnosis& diagnosis = *failed.diagnosis;
  std::string out = fmt::format("Cause: {}.\n", diagnosis.finding);
  for (const std::string& call : diagnosis.calls) out += "  " + call + "\n";
  return out + "Fix: " + diagnosis.remedy + "\n";
}

// For a failure of the pass posix that no filesystem has shown.
std::string second_opinion_text(const CrashReport& report) {
  if (report.second_opinion() == SecondOpinion::kNotTried) return "POSIX allows this state.\n";
  uint64_t states = 0;
  for (const PassReport& pass : report.on_disk) states += pass.states;
  const std::string passed = fmt::format("{} passed {}", mounted_as(report.on_disk.front().volume),
                                         count_of_states(states));
  if (const std::string_view why = report.why_not_excused(); !why.empty()) {
    return fmt::format("No real filesystem has shown it: {}. But {}.\n", passed, why);
  }
  return fmt::format("Only POSIX allows it: {}. --fail-on filesystem lets it pass.\n", passed);
}

// " Also passed: all 3 in syscalls, 20 in posix."
std::string also_passed_text(const CrashReport& report) {
  std::string out;
  const auto add = [&](const PassReport& pass) {
    if (&pass == &report.shown() || pass.failed || !pass.error.empty()) return;
    out += fmt::format("{} {}{} in {}", out.empty() ? " Also passed:" : ",",
                       pass.exhausted ? "all " : "", pass.states, pass_name(pass.pass));
  };
  std::ranges::for_each(report.on_disk, add);
  if (report.posix) add(*report.posix);
  return out.empty() ? out : out + ".";
}

std::string passed_text(const CrashReport& report) {
  const PassReport& first = report.shown();
  const bool exhausted =
      first.exhausted && (first.pass == Pass::kPlain || report.on_disk.size() <= 1);
  std::string out = fmt::format("Passed: {}{}.\n", count_of_states(report.states(), "crash "),
                                exhausted ? "; no further different ones were found" : "");
  if (first.pass == Pass::kPosix) {
    out += "That was in the pass posix, which loses what was not synced.\n";
  } else if (first.volume.has_filesystem()) {
    out += fmt::format("That was on {}, in the pass {}.{}\n", mounted_as(first.volume),
                       pass_name(first.pass), also_passed_text(report));
  }
  if (report.posix_failed()) {
    const FailedState& excused = *report.posix->failed;
    out += fmt::format("warning: in the pass posix, {}.\n{}{}", excused.what,
                       second_opinion_text(report), diagnosis_text(excused));
  }
  return out + caveats_text(report) + skipped_text(report);
}

// Where the state failed, and why.
std::string failure_text(const CrashReport& report) {
  const PassReport& pass = report.shown();
  const FailedState& failed = *pass.failed;
  if (pass.pass == Pass::kPosix) {
    return "Found in the pass posix. " + second_opinion_text(report) + files_text(failed) +
           diagnosis_text(failed);
  }
  std::string out = where_text(pass) + files_text(failed) + cause_text(failed, pass.volume) +
                    lost_writes_text(failed);
  if (report.posix_failed()) {
    out +=
        "A real filesystem has shown this failure. The pass posix fails too, in another state:\n" +
        diagnosis_text(*report.posix->failed);
  }
  return out;
}

}  // namespace

std::string unseen_text(const PassReport& pass) {
  std::string out;
  for (const std::string& sentence : pass.unseen) {
    out += fmt::format("Not seen in the pass {}: {}\n", pass_name(pass.pass), sentence);
  }
  return out;
}

std::string report_text(const CrashReport& report) {
  if (report.passed()) return passed_text(report);
  const FailedState& failed = *report.shown().failed;
  return fmt::format(
      "FAILED in crash state {} ({}): {}\n{}{}\n{}{}To get exactly this state again:\n  {}\n",
      report.states(), failed.state, failed.what, harness::indented(failed.output),
      failed.last_mark ? "Last mark before the cut: " + *failed.last_mark
                       : "No mark was set before the cut.",
      failure_text(report), caveats_text(report), report.replay_command());
}

}  // namespace strata::crash_test
