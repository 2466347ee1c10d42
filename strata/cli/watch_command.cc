// strata watch: print bucket events as they happen.
#include <nlohmann/json.hpp>

#include "common/base/parse.h"
#include "objstore/services/notifications/watch.h"
#include "strata/base/terminal.h"
#include "strata/cli/client_command.h"

namespace strata::app {
namespace {

struct WatchArguments {
  std::string data;
  notifications::WatchOptions spec;
  bool json = false;
};

ExitCode run_watch(const WatchArguments& arguments) {
  const auto ask = [&](std::string_view method, const std::string& path, const std::string& body) {
    return call_server(arguments.data, method, path, body);
  };
  const auto show = [&](const nlohmann::json& event) {
    if (arguments.json) return print_exact(event.dump() + "\n");
    (void)print_response(event, Reader::kPerson, notifications::watch_line);
  };
  const Status ended = notifications::follow_watch(arguments.spec, {ask, show, print_note});
  if (ended.ok()) return ExitCode::kOk;
  const ExitCode code = report(ended.error());
  if (ended.error().code == Code::kClosed) return ExitCode::kUnreachable;
  return ended.error().code == Code::kInvalidArgument ? ExitCode::kUsage : code;
}

}  // namespace

void add_watch_command(CLI::App& program, CommandAction& chosen) {
  CLI::App* command = program.add_subcommand("watch", "Follow the changes of a bucket's objects");
  command->footer(
      "The exit status is 1 if fewer than --count events came.\n"
      "Example:\n  strata watch photos --suffix .jpg --event put --event delete");
  const auto arguments = std::make_shared<WatchArguments>();
  notifications::WatchOptions& spec = arguments->spec;
  command->add_option("BUCKET", spec.bucket, "A bucket or container")->required();
  command->add_option("--prefix", spec.prefix, "Only keys that begin with this");
  command->add_option("--suffix", spec.suffix, "Only keys that end with this");
  command->add_option("--event", spec.events, "Only this kind: put, copy, complete, delete ...")
      ->delimiter(',')
      ->allow_extra_args(false);
  command->add_option("--count", spec.count, "End after so many events")
      ->check(CLI::PositiveNumber);
  const auto set_timeout = [&spec](const std::string& text) {
    const Result<uint64_t> time = parse_duration_ms(text);
    if (!time.ok()) throw CLI::ValidationError("--timeout", time.error().message);
    spec.timeout_ms = std::max<uint64_t>(*time, 1);
  };
  command->add_option_function<std::string>("--timeout", set_timeout,
                                            "End after so long, as in 30s");
  command->add_flag("--json", arguments->json, "Print a line of JSON for each event");
  make_client_command(*command, arguments, chosen, run_watch);
}

}  // namespace strata::app
