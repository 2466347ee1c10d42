// Formats a crash test's report as text and as JSON.
#include "blockdev/crash_test/report.h"

#include <fmt/format.h>

#include <algorithm>
#include <nlohmann/json.hpp>

#include "common/base/codec/json.h"
#include "common/base/escape.h"
#include "common/base/parse.h"
#include "common/runtime/harness/output.h"

namespace strata::crash_test {
namespace {

constexpr size_t kLostShownMax = 12;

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

std::string lost_writes_text(const FailedState& failed) {
  if (failed.lost.empty()) {
    return "The disk lost no write. What is missing had not been sent to it: look for a missing "
           "fsync.\n";
  }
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

nlohmann::json failure_json(const CrashReport& report) {
  const FailedState& failed = *report.failed;
  nlohmann::json lost = nlohmann::json::array();
  for (const LostWrite& write : failed.lost) {
    lost.push_back({{"entry", write.entry},
                    {"offset", write.offset},
                    {"length", write.length},
                    {"kept_bytes", write.kept_bytes}});
  }
  return {{"state", state_name(failed.state)},
          {"what", failed.what},
          {"output", failed.output},
          {"last_mark", failed.last_mark ? nlohmann::json(*failed.last_mark) : nlohmann::json()},
          {"unflushed_writes", failed.unflushed},
          {"lost_writes", std::move(lost)},
          {"recording", report.recording},
          {"command", replay_command(report)}};
}

}  // namespace

std::string describe_workload(const Recording& recording) {
  return fmt::format("{} writes, {} flushes and {} marks", writes_in(recording),
                     entries_of_kind(recording, EntryKind::kFlush), recording.marks.size());
}

std::string report_text(const CrashReport& report) {
  if (!report.failed) {
    return fmt::format("Passed: {} crash state{}{}.\n", report.states,
                       report.states == 1 ? "" : "s",
                       report.exhausted ? "; no further different ones were found" : "");
  }
  const FailedState& failed = *report.failed;
  return fmt::format(
      "FAILED in crash state {} ({}): {}\n{}{}\n{}To get exactly this state again:\n  {}\n",
      report.states, state_name(failed.state), failed.what, harness::indented(failed.output),
      failed.last_mark ? "Last mark before the cut: " + *failed.last_mark
                       : "No mark was set before the cut.",
      lost_writes_text(failed), replay_command(report));
}

std::string report_json(const CrashReport& report, const Recording& recording) {
  std::vector<double> ready = report.ready_seconds;
  std::ranges::sort(ready);
  const nlohmann::json out = {{"passed", !report.failed},
                              {"states", report.states},
                              {"filesystem", recording.volume.filesystem},
                              {"writes", writes_in(recording)},
                              {"flushes", entries_of_kind(recording, EntryKind::kFlush)},
                              {"marks", recording.marks.size()},
                              {"recording_bytes", recording.bytes},
                              {"ready_seconds", ready.empty() ? 0 : ready[ready.size() / 2]},
                              {"failure", report.failed ? failure_json(report) : nlohmann::json()},
                              {"text", report_text(report)}};
  return codec::dump_json(out, 2) + "\n";
}

}  // namespace strata::crash_test
