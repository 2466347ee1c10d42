// strata watch: print bucket events as they happen.
#include <nlohmann/json.hpp>

#include "common/base/parse.h"
#include "objstore/hooks/watch.h"
#include "strata/base/terminal.h"
#include "strata/cli/server_verb.h"

namespace strata::roof {
namespace {

struct WatchArguments {
  std::string data;
  hooks::WatchWish wish;
  bool json = false;
};

ExitCode run_watch(const WatchArguments& arguments) {
  const auto ask = [&](std::string_view method, const std::string& path, const std::string& body) {
    return ask_server(arguments.data, method, path, body);
  };
  const auto show = [&](const nlohmann::json& event) {
    if (arguments.json) return print_exact(event.dump() + "\n");
    (void)print_answer(event, Reader::kPerson, hooks::watch_line);
  };
  const Status ended = hooks::follow_watch(arguments.wish, {ask, show, print_note});
  if (ended.ok()) return ExitCode::kOk;
  const ExitCode code = report(ended.error());
  if (ended.error().code == Code::kClosed) return ExitCode::kUnreachable;
  return ended.error().code == Code::kInvalidArgument ? ExitCode::kUsage : code;
}

}  // namespace

void add_watch_verb(CLI::App& program, VerbAction& chosen) {
  CLI::App* verb = program.add_subcommand("watch", "Follow the changes of a bucket's objects");
  verb->footer(
      "The exit status is 1 if fewer than --count events came.\n"
      "Example:\n  strata watch photos --suffix .jpg --event put --event delete");
  const auto arguments = std::make_shared<WatchArguments>();
  hooks::WatchWish& wish = arguments->wish;
  verb->add_option("BUCKET", wish.bucket, "A bucket or container")->required();
  verb->add_option("--prefix", wish.prefix, "Only keys that begin with this");
  verb->add_option("--suffix", wish.suffix, "Only keys that end with this");
  verb->add_option("--event", wish.events, "Only this kind: put, copy, complete, delete ...")
      ->delimiter(',')
      ->allow_extra_args(false);
  verb->add_option("--count", wish.count, "End after so many events")->check(CLI::PositiveNumber);
  const auto set_timeout = [&wish](const std::string& text) {
    const Result<uint64_t> time = parse_duration_ms(text);
    if (!time.ok()) throw CLI::ValidationError("--timeout", time.error().message);
    wish.timeout_ms = std::max<uint64_t>(*time, 1);
  };
  verb->add_option_function<std::string>("--timeout", set_timeout, "End after so long, as in 30s");
  verb->add_flag("--json", arguments->json, "Print a line of JSON for each event");
  make_server_verb(*verb, arguments, chosen, run_watch);
}

}  // namespace strata::roof
