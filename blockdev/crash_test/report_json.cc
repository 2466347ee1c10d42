// Formats a crash test's report as JSON.
#include <algorithm>
#include <nlohmann/json.hpp>

#include "blockdev/crash_test/report.h"
#include "common/base/codec/json.h"

namespace strata::crash_test {
namespace {

constexpr std::string_view kSecondOpinionNames[] = {"not_tried", "passed", "failed"};
constexpr std::string_view kCauseNames[] = {"unknown", "lost_writes", "moment", "filesystem"};

template <typename Value>
nlohmann::json or_null(const std::optional<Value>& value) {
  return value ? nlohmann::json(*value) : nlohmann::json();
}

nlohmann::json null_if_empty(const std::string& text) {
  return text.empty() ? nlohmann::json() : nlohmann::json(text);
}

nlohmann::json pass_json(const PassReport& pass) {
  return {{"name", pass_name(pass.pass)},
          {"states", pass.states},
          {"skipped_states", pass.skipped},
          {"error", null_if_empty(pass.error)}};
}

// Readers take the first of the list for the pass that the other fields describe.
nlohmann::json passes_json(const CrashReport& report) {
  nlohmann::json out = nlohmann::json::array();
  for (const PassReport& pass : report.on_disk) out.push_back(pass_json(pass));
  if (out.empty()) out.push_back(pass_json(*report.posix));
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

nlohmann::json failure_json(const CrashReport& report) {
  const PassReport& pass = report.shown();
  const FailedState& failed = *pass.failed;
  nlohmann::json lost = nlohmann::json::array();
  for (const LostWrite& write : failed.lost) {
    lost.push_back({{"entry", write.entry},
                    {"offset", write.offset},
                    {"length", write.length},
                    {"kept_bytes", write.kept_bytes}});
  }
  const Step step = failed.step.value_or(Step());
  return {{"state", failed.state},
          {"what", failed.what},
          {"output", failed.output},
          {"last_mark", or_null(failed.last_mark)},
          {"filesystem", pass.volume.filesystem},
          {"mount_options", pass.volume.mount_options},
          {"pass", pass_name(pass.pass)},
          {"cause", kCauseNames[static_cast<size_t>(failed.cause)]},
          {"previous_call", null_if_empty(step.previous_call)},
          {"next_call", null_if_empty(step.next_call)},
          {"files", files_json(failed.files)},
          {"files_complete",
           failed.files && failed.files->complete && failed.files->count <= kFileChangesMax},
          {"unflushed_writes", failed.unflushed},
          {"lost_writes", std::move(lost)},
          {"recording", report.recording},
          {"command", report.replay_command()}};
}

nlohmann::json diagnosis_json(const CrashReport& report) {
  if (!report.posix_failed() || !report.posix->failed->diagnosis) return nullptr;
  const Diagnosis& diagnosis = *report.posix->failed->diagnosis;
  return {{"flaw", flaw_name(diagnosis.flaw)},
          {"path", diagnosis.path},
          {"finding", diagnosis.finding},
          {"remedy", diagnosis.remedy},
          {"calls", diagnosis.calls},
          {"real_filesystem", kSecondOpinionNames[static_cast<size_t>(report.second_opinion())]}};
}

}  // namespace

std::string report_json(const CrashReport& report) {
  const PassReport& shown = report.shown();
  std::vector<double> ready = shown.ready_seconds;
  std::ranges::sort(ready);
  std::vector<std::string> unseen;
  for (const PassReport* const pass : report.all_passes()) {
    unseen.insert(unseen.end(), pass->unseen.begin(), pass->unseen.end());
  }
  const nlohmann::json out = {
      {"passed", report.passed()},
      {"states", report.states()},
      {"passes", passes_json(report)},
      {"posix", report.posix ? pass_json(*report.posix) : nlohmann::json()},
      {"filesystem", shown.volume.filesystem},
      {"writes", shown.workload.writes},
      {"flushes", shown.workload.flushes},
      {"marks", shown.workload.marks},
      {"recording_bytes", shown.workload.recording_bytes},
      {"ready_seconds", ready.empty() ? 0 : ready[ready.size() / 2]},
      {"failure", report.passed() ? nlohmann::json() : failure_json(report)},
      {"diagnosis", diagnosis_json(report)},
      {"unseen", unseen},
      {"assumed", null_if_empty(report.posix ? report.posix->assumed : "")},
      {"text", report_text(report)}};
  return codec::dump_json(out, 2) + "\n";
}

}  // namespace strata::crash_test
