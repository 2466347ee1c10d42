// Formats a fault test's report as text and as JSON.
#include "common/gateway/fault_test/search/report.h"

#include <fmt/format.h>

#include <algorithm>

#include "common/base/escape.h"
#include "common/base/plural.h"
#include "common/gateway/fault_test/search/service_search.h"
#include "common/runtime/harness/output.h"

namespace strata::fault_test {
namespace {

constexpr size_t kNamesShownMax = 3;
constexpr size_t kRequestColumnsMax = 72;

struct FaultJson {
  std::string name;
  FaultKind kind = FaultKind::kReset;
  std::string request;
  Outcome outcome = Outcome::kNotTried;
  std::string why;
  double seconds = 0;
  bool outlasted = false;
  JSON_FIELDS(FaultJson, name, kind, request, outcome, omit_empty(why), seconds,
              omit_empty(outlasted))
};

struct FailureJson {
  FaultJson fault;
  CommandEnd workload;
  CommandEnd checker;
  std::optional<ServiceEnd> service;
  std::optional<std::string> last_mark;
  std::vector<TraceLine> trace;
  std::optional<bool> repeated;
  std::string command;
  std::vector<std::string> differences;
  JSON_FIELDS(FailureJson, flat(fault), workload, checker, service, nullable(last_mark), trace,
              nullable(repeated), command, differences)
};

struct ReportJson {
  bool passed = false;
  uint64_t requests = 0;
  uint64_t tried = 0;
  uint64_t runs = 0;
  double seconds = 0;
  std::vector<FaultJson> faults{};
  std::map<std::string, uint64_t> not_tried{};
  std::optional<FailureJson> failure{};
  std::vector<FailureJson> failures{};
  std::string text{};
  std::optional<ComparisonReport> comparison{};
  JSON_FIELDS(ReportJson, passed, requests, tried, runs, seconds, faults, not_tried,
              nullable(failure), failures, text, nullable(comparison))
};

std::string again_command(const Report& report, const FaultOutcome& failed) {
  return fmt::format("{} {}{}", report.again, shell_word(failed.fault.name), report.again_end);
}

std::string response_text(const TraceLine& line) {
  if (!line.target.empty()) return "to " + escape_text(line.target);
  if (line.status == 0) return "no response";
  return fmt::format("{}{}{}", line.status, line.error.empty() ? "" : " ", line.error);
}

std::string trace_text(const Trace& trace, bool has_copies) {
  struct Row {
    std::string request;
    std::string rest;
    uint64_t first = 0;
    uint64_t last = 0;
  };
  std::vector<Row> rows;
  size_t width = 0;
  for (const TraceLine& line : trace.lines) {
    Row row{escape_text(describe_request(line)), response_text(line), line.number, line.number};
    if (has_copies) {
      row.request.insert(0, line.copy == 0 ? "either  " : fmt::format("copy {}  ", line.copy));
    }
    if (!line.note.empty()) row.rest += "   <- " + line.note;
    if (!rows.empty() && rows.back().last + 1 == row.first && rows.back().rest == row.rest &&
        rows.back().request == row.request) {
      rows.back().last = row.first;
      continue;
    }
    width = std::max(width, std::min(columns(row.request), kRequestColumnsMax));
    rows.push_back(std::move(row));
  }
  std::string out;
  uint64_t shown = 0;
  for (const Row& row : rows) {
    if (row.first != shown + 1) out += "     ...\n";
    out += fmt::format("  {:>2} {}  {}", row.first, pad_to_columns(row.request, width), row.rest);
    out += row.last == row.first ? "\n" : fmt::format(" ({} times)\n", row.last - row.first + 1);
    shown = row.last;
  }
  return shown < trace.total ? out + "     ...\n" : out;
}

std::string command_text(std::string_view role, const CommandEnd& end) {
  return fmt::format("The {} {}{}\n{}", role, end.failure.empty() ? "succeeded" : end.failure,
                     end.output.empty() ? "." : ":", harness::indented(end.output));
}

std::string commands_text(const Report& report, const FaultOutcome& failed) {
  const RunResult& run = failed.run;
  if (report.is_pytest) {
    return command_text("test", run.checker.failure.empty() ? run.workload : run.checker) +
           differences_text(run);
  }
  std::string out = service_text(run);
  if (service_failure(run).empty()) out += command_text("workload", run.workload);
  if (run.last_mark) out += fmt::format("Last mark: {}\n", *run.last_mark);
  if (!run.checker.failure.empty()) out += command_text("checker", run.checker);
  return out + differences_text(run);
}

std::map<std::string, uint64_t> not_tried_by_reason(const Report& report) {
  std::map<std::string, uint64_t> reasons = report.left_out;
  for (const FaultOutcome& one : report.faults) {
    if (one.outcome == Outcome::kNotTried) ++reasons[one.why];
  }
  return reasons;
}

// "PutObject shop/ann was denied", and what a second fault did.
std::string what_happened(const FaultOutcome& failed) {
  const std::vector<TraceLine>& lines = failed.run.trace.lines;
  const auto hit = std::ranges::find_if(lines, [](const auto& line) { return !line.note.empty(); });
  std::string text =
      fmt::format("{} {}", hit == lines.end() ? failed.fault.request : describe_request(*hit),
                  traits_of(failed.fault.kind).happened);
  const auto second = std::ranges::find_if(lines, &TraceLine::second);
  if (const std::optional<SecondFault>& then = failed.fault.trial.then;
      then && second != lines.end()) {
    text += fmt::format("; then {} {}", then->at_retry ? "its retry" : describe_request(*second),
                        traits_of(then->kind).happened);
  }
  return escape_text(text);
}

// How far a failure can be trusted.
std::string caveats_text(const FaultOutcome& failed) {
  std::string out;
  if (failed.run.trace.late.undid_delete) {
    out +=
        "No client can prevent this for a new key: once it is deleted, a late write looks like a "
        "first one.\n";
  }
  if (failed.outcome == Outcome::kUnpreventable) {
    out += "So it counts as a failure only with --only late-write.\n";
  } else if (failed.run.trace.late.undid_delete && failed.fault.trial.point.conditional) {
    out += "If the key is a lock, it needs an expiry. If it does no harm, skip this fault.\n";
  }
  if (!failed.repeated.value_or(true)) {
    out += "A second run with this fault did not fail: it is not stable.\n";
  }
  return out;
}

std::string first_names_text(const std::vector<std::string_view>& names) {
  std::string out;
  for (size_t i = 0; i < std::min(names.size(), kNamesShownMax); ++i) {
    out += fmt::format("  {}\n", names[i]);
  }
  return names.size() > kNamesShownMax ? out + "  ...\n" : out;
}

// What a pass does not cover.
std::string limits_text(const Report& report) {
  std::string out;
  std::vector<std::string_view> retryable;
  std::vector<std::string_view> not_reached;
  for (const FaultOutcome& one : report.faults) {
    if (one.outcome == Outcome::kNotReached) not_reached.emplace_back(one.fault.name);
    if (one.outlasted) {
      out += fmt::format(
          "Not tried: giving up after {}: the client still retried when that fault ended (--outage "
          "sets its length, up to 50 tries)\n",
          one.fault.name);
    }
    if (one.outcome == Outcome::kGaveUp && !one.fault.trial.then &&
        traits_of(one.fault.kind).excuse != Excuse::kFull) {
      retryable.emplace_back(one.fault.name);
    }
  }
  if (const size_t count = report.count(Outcome::kUnpreventable); count > 0) {
    out += fmt::format("Unpreventable: {} brought a deleted key back.\n",
                       count_of(count, "late write"));
  }
  if (!retryable.empty()) {
    out += fmt::format("The {} gave up after {} that a retry would overcome; {} forbids that.\n",
                       report.is_pytest ? "test" : "workload", count_of(retryable.size(), "fault"),
                       report.is_pytest ? "must_succeed=True" : "--must-succeed");
    out += first_names_text(retryable);
  }
  if (!not_reached.empty()) {
    out +=
        fmt::format("Not reached, because the request was missing or different in that run: {}\n",
                    count_of(not_reached.size(), "fault"));
    out += first_names_text(not_reached);
  }
  for (const auto& [reason, count] : not_tried_by_reason(report)) {
    out += fmt::format("Not tried: {}: {}\n", count_of(count, "fault"), reason);
  }
  if (report.service_is_idle)
    out += "The service sent no request, so the workload got the faults.\n";
  if (report.unrecorded > 0) {
    out += fmt::format("Not tried: the last {} of {}\n", report.unrecorded,
                       count_of(report.requests, "request"));
  }
  if (report.comparison) out += comparison_text(*report.comparison);
  if (report.only_status) {
    out += "Nothing was compared: with --run and --must-succeed, only the exit status counts.\n";
  }
  return out;
}

}  // namespace

size_t Report::count(Outcome outcome) const {
  return static_cast<size_t>(std::ranges::count(faults, outcome, &FaultOutcome::outcome));
}

size_t Report::tried() const {
  return faults.size() - count(Outcome::kNotTried) - count(Outcome::kNotReached);
}

std::string failure_text(const Report& report, const FaultOutcome& failed) {
  return fmt::format(
      "{}: {}\n{}{}{}{}To run only this fault:\n  {}\n",
      failed.outcome == Outcome::kUnpreventable ? "UNPREVENTABLE" : "FAILED", what_happened(failed),
      trace_text(failed.run.trace, failed.fault.trial.copy != 0), commands_text(report, failed),
      failed.run.checker.failure.empty() ? fmt::format("That fails: {}.\n", failed.why) : "",
      caveats_text(failed), again_command(report, failed));
}

std::string report_text(const Report& report) {
  std::string out;
  for (const FaultOutcome& one : report.faults) {
    if (one.outcome == Outcome::kFailed) out += failure_text(report, one) + "\n";
  }
  // They are all alike, so one is shown.
  const auto example =
      std::ranges::find(report.faults, Outcome::kUnpreventable, &FaultOutcome::outcome);
  if (example != report.faults.end()) out += failure_text(report, *example) + "\n";
  const size_t failures = report.count(Outcome::kFailed);
  out += failures == 0 ? "Passed: " : fmt::format("Failed: {} of ", failures);
  return out + fmt::format("{} at {}.\n{}", count_of(report.tried(), "fault"),
                           count_of(report.requests, "request"), limits_text(report));
}

std::string report_json(const Report& report) {
  ReportJson out{.passed = report.count(Outcome::kFailed) == 0,
                 .requests = report.requests,
                 .tried = report.tried(),
                 .runs = report.runs,
                 .seconds = report.seconds,
                 .not_tried = not_tried_by_reason(report),
                 .text = report_text(report),
                 .comparison = report.comparison};
  for (const FaultOutcome& one : report.faults) {
    const PlannedFault& fault = one.fault;
    out.faults.push_back(
        {fault.name, fault.kind, fault.request, one.outcome, one.why, one.seconds, one.outlasted});
    if (one.outcome != Outcome::kFailed) continue;
    out.failures.push_back({out.faults.back(), one.run.workload, one.run.checker, one.run.service,
                            one.run.last_mark, one.run.trace.lines, one.repeated,
                            again_command(report, one), one.run.differences});
  }
  if (!out.passed) out.failure = out.failures.front();
  return codec::encode_json(out, 2) + "\n";
}

}  // namespace strata::fault_test
