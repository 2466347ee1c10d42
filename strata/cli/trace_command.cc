// strata trace: print the requests to the cloud APIs.
#include <nlohmann/json.hpp>

#include "common/base/parse.h"
#include "common/gateway/journal_route.h"
#include "common/gateway/trace.h"
#include "strata/base/control_client.h"
#include "strata/base/terminal.h"
#include "strata/cli/client_command.h"

namespace strata::app {
namespace {

struct TraceArguments {
  std::string data;
  gateway::TraceOptions spec;
  bool json = false;
};

constexpr std::pair<const char*, const char*> kTraceFilters[] = {
    {"api", "s3, iam, sts, website, gcs, azure, ec2, ebs or gce"},
    {"operation", "As that API calls it: PutObject, storage.objects.get, 'Get Blob'"},
    {"bucket", "A bucket, container, disk or snapshot"},
    {"key", "An object's key"},
    {"caller", "An ARN or an access key"},
    {"status", "As in 404 or 5xx; 0: no answer was sent"},
    {"error", "The API's code of the error"},
    {"rule", "The id of the rule that fired; '*': any"}};

ExitCode run_trace(const TraceArguments& arguments) {
  const auto find = [&](const std::string& body) {
    return call_server(arguments.data, "POST", std::string(gateway::kRequestsPath) + "/find", body);
  };
  const auto show = [&](const nlohmann::json& record) {
    if (arguments.json) return print_exact(record.dump() + "\n");
    (void)print_response(record, Reader::kPerson, gateway::trace_line);
  };
  const Status ended = gateway::follow_journal(arguments.spec, {find, show, print_note});
  if (ended.ok()) return ExitCode::kOk;
  const ExitCode code = report(ended.error());
  if (ended.error().code == Code::kClosed) return ExitCode::kUnreachable;
  return ended.error().code == Code::kInvalidArgument ? ExitCode::kUsage : code;
}

}  // namespace

void add_trace_command(CLI::App& program, CommandAction& chosen) {
  CLI::App* command = program.add_subcommand("trace", "Follow the requests to the clouds' APIs");
  command->footer(
      "Filters may hold * and ?. The exit status is 1 if fewer than --count requests came.\n"
      "Examples:\n  strata trace --bucket photos --status 4xx\n"
      "  strata trace --key 'done/*' --after 0 --count 1 --timeout 30s");
  const auto arguments = std::make_shared<TraceArguments>();
  gateway::TraceOptions& spec = arguments->spec;
  for (const auto& [name, help] : kTraceFilters) {
    const auto keep = [&spec, key = name](const std::string& text) { spec.filters[key] = text; };
    command->add_option_function<std::string>(std::string("--") + name, keep, help);
  }
  command->add_flag("--kept", spec.kept, "Print the requests that the journal has, and end");
  command
      ->add_option("--after", spec.after, "Begin after this id; 0: with all that the journal has")
      ->check(CLI::NonNegativeNumber);
  command->add_option("--count", spec.count, "End after so many requests")
      ->check(CLI::PositiveNumber);
  const auto set_timeout = [&spec](const std::string& text) {
    const Result<uint64_t> time = parse_duration_ms(text);
    if (!time.ok()) throw CLI::ValidationError("--timeout", time.error().message);
    spec.timeout_ms = *time;
  };
  command->add_option_function<std::string>("--timeout", set_timeout,
                                            "End after so long, as in 30s");
  command->add_flag("--json", arguments->json, "Print a line of JSON for each request");
  make_client_command(*command, arguments, chosen, run_trace);
}

}  // namespace strata::app
