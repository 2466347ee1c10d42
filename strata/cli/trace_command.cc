// strata trace: print the requests to the cloud APIs.
#include <fmt/ranges.h>

#include <nlohmann/json.hpp>

#include <fmt/format.h>
#include <algorithm>
#include "common/base/deadline.h"
#include "common/base/escape.h"
#include "common/base/parse.h"
#include "common/base/plural.h"
#include "common/gateway/api.h"
#include "common/gateway/journal_route.h"
#include "strata/base/control_client.h"
#include "strata/base/terminal.h"
#include "strata/base/value_checks.h"
#include "strata/cli/client_command.h"
#include "strata/cli/trace_filters.h"

namespace strata::app {
namespace {

// This many maximum-size records fit within the command line's response limit.
constexpr uint64_t kTracePage = 250;
// Kept short, because the server keeps waiting after a reader disconnects.
constexpr int64_t kTraceWaitMs = 2000;

struct TraceArguments : ClientArguments {
  GivenOptions filters;           // by the names of JournalQuery's members
  std::optional<uint64_t> after;  // absent: from now, or all stored records
  bool kept = false;              // stored records only; do not wait
  uint64_t count = 0;             // stop after this many; 0: no limit
  std::optional<std::chrono::milliseconds> timeout;
};

constexpr std::pair<const char*, const char*> kTraceFilters[] = {
    {"api", ""},
    {"operation", "As that API calls it: PutObject, storage.objects.get, 'Get Blob'"},
    {"bucket", "A bucket, container, disk or snapshot"},
    {"key", "An object's key"},
    {"caller", "An ARN or an access key"},
    {"status", "As in 404 or 5xx; 0: no response was sent"},
    {"error", "The API's code of the error"},
    {"rule", "The id of the rule that fired; '*': any"}};

std::string trace_line(const gateway::JournalRecord& record) {
  const auto in_ms = [](int64_t us) { return static_cast<double>(us) / 1000; };
  const int64_t of_day = record.time_ms % 86'400'000;
  const std::string what = record.key.empty() ? record.bucket : record.bucket + "/" + record.key;
  std::string line =
      fmt::format("{:02}:{:02}:{:02}.{:03} {:>5} {:8.1f} ms  {} {}", of_day / 3'600'000,
                  of_day / 60'000 % 60, of_day / 1000 % 60, of_day % 1000,
                  record.status == 0 ? "reset" : std::to_string(record.status),
                  in_ms(record.elapsed_us), record.api.empty() ? "http" : record.api,
                  record.operation.empty() ? record.method + " " + record.path : record.operation);
  if (!what.empty()) line += " " + what;
  if (!record.error.empty()) line += "  error=" + record.error;
  if (!record.rule.empty()) line += "  rule=" + record.rule;
  for (const std::string& parameter : record.ignored) line += "  ignored=" + parameter;
  if (record.held_us > 0) line += fmt::format("  held={:.1f}ms", in_ms(record.held_us));
  const std::string& caller = record.caller;
  line += fmt::format("  in={} out={} by={}", record.bytes_in, record.bytes_out,
                      caller.empty() ? "nobody" : caller.substr(caller.rfind(':') + 1));
  return escape_text(line);
}

// kTimeout if it ends before `count` requests were shown.
Status follow_journal(const TraceArguments& asked) {
  using std::chrono::milliseconds;
  const Deadline end = asked.timeout ? Deadline::after(*asked.timeout) : Deadline::never();
  GivenOptions filters = asked.filters;
  TRY(settle_trace_filters(asked.data, filters));
  TRY_ASSIGN(auto query, codec::read_json<gateway::JournalQuery>(filters));
  query.after = UINT64_MAX;  // finds nothing, but checks the filters and gives the newest id
  TRY_ASSIGN(auto found, call_route(asked.data, gateway::kFindRequests, query));
  const uint64_t newest = found.last_id;
  query.after = std::min(asked.after.value_or(asked.kept ? 0 : newest), newest);
  if (asked.after > newest) print_note(fmt::format("the newest id is only {}", newest));
  if (!asked.kept) print_note(fmt::format("following the requests after id {}", query.after));
  uint64_t shown = 0;
  for (bool more = true; more && (asked.count == 0 || shown < asked.count);) {
    const auto left =
        std::chrono::ceil<milliseconds>(end.when() - std::chrono::steady_clock::now());
    query.limit = asked.count == 0 ? kTracePage : std::min(kTracePage, asked.count - shown);
    query.wait_ms =
        asked.kept ? 0 : static_cast<uint64_t>(std::clamp<int64_t>(left.count(), 0, kTraceWaitMs));
    TRY_ASSIGN(found, call_route(asked.data, gateway::kFindRequests, query));
    query.after = found.last_id;
    if (found.lost > 0) {
      print_note(count_of(found.lost, "request") + " left the journal unread");
    }
    for (const gateway::JournalRecord& record : found.requests) {
      asked.json ? print_exact(codec::encode_json(record) + "\n")
                 : print(trace_line(record) + "\n");
    }
    shown += found.requests.size();
    // Records that existed at the start are always read, however short the timeout.
    more = query.after < newest || (!asked.kept && !end.passed(std::chrono::steady_clock::now()));
  }
  if (shown >= asked.count) return {};
  return Error(Code::kTimeout,
               fmt::format("only {} of {} came", shown, count_of(asked.count, "request")));
}

ExitCode run_trace(const TraceArguments& arguments) {
  return report_stream_end(follow_journal(arguments));
}

}  // namespace

void add_trace_command(CLI::App& program, CommandAction& chosen) {
  CLI::App* command = program.add_subcommand("trace", "Follow the requests to the clouds' APIs");
  command->footer(
      "Filters may hold * and ?. The exit status is 1 if fewer than --count requests came.\n"
      "Examples:\n  strata trace --bucket photos --status 4xx\n"
      "  strata trace --key 'done/*' --after 0 --count 1 --timeout 30s");
  const auto arguments = std::make_shared<TraceArguments>();
  TraceArguments& spec = *arguments;
  for (const auto& [name, help] : kTraceFilters) {
    const auto keep = [&spec, key = name](const std::string& text) { spec.filters[key] = text; };
    command->add_option_function<std::string>(std::string("--") + name, keep, help);
  }
  command->get_option("--api")->description(
      fmt::format("{}", fmt::join(gateway::api_names(), ", ")));
  command->add_flag("--kept", spec.kept, "Print the requests that the trace holds, and end");
  command
      ->add_option("--after", spec.after, "Begin after this id; 0: with all that the trace holds")
      ->check(CLI::NonNegativeNumber);
  command->add_option("--count", spec.count, "Exit after N requests")->check(CLI::PositiveNumber);
  add_timeout_option(*command, arguments->timeout);
  make_client_command(*command, arguments, chosen, run_trace);
  check_values(*command, "--api --operation --bucket --key --caller --error --rule");
  command->get_option("--json")->description("Print a line of JSON for each request");
}

}  // namespace strata::app
