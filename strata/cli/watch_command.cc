// strata watch: print bucket events as they happen.
#include "common/base/deadline.h"
#include "common/base/parse.h"
#include "common/base/plural.h"
#include "common/base/strings.h"
#include "objstore/services/notifications/watch.h"
#include "strata/base/bucket_url.h"
#include "strata/base/terminal.h"
#include "strata/base/value_checks.h"
#include "strata/cli/client_command.h"

namespace strata::app {
namespace {

struct WatchArguments : ClientArguments {
  notifications::NewWatch spec;
  uint64_t count = 0;  // 0: no end
  std::optional<std::chrono::milliseconds> timeout;
};

std::string watch_line(const notifications::WatchedEvent& event) {
  std::string line = lines("{}  {:<13} {:>10}  {}/{}", event.time, event.event,
                           format_size(event.size), event.bucket, event.key);
  if (event.version_id) line += lines("  version {}", *event.version_id);
  const std::string cause = event.cause.api + " " + event.cause.operation;
  return trim(cause).empty() ? line : line + lines("  ({})", trim(cause));
}

// Prints events until the count or the timeout is reached. Returns how many.
Result<uint64_t> print_watched(const WatchArguments& arguments, const std::string& id) {
  constexpr std::chrono::milliseconds kOnePoll{1};
  const Deadline end = arguments.timeout ? Deadline::after(std::max(*arguments.timeout, kOnePoll))
                                         : Deadline::never();
  uint64_t shown = 0;
  while (!end.passed(std::chrono::steady_clock::now())) {
    TRY_ASSIGN(const auto batch, call_route(arguments.data, notifications::kPollWatch, {id}));
    for (const notifications::WatchedEvent& event : batch.events) {
      print_exact((arguments.json ? codec::encode_json(event) : watch_line(event)) + "\n");
      if (++shown == arguments.count) return shown;
    }
    if (batch.missed > 0) {
      print_note("left out " + count_of(batch.missed, "event") + " that came too fast");
    }
  }
  return shown;
}

// The bucket may be a URL with a prefix. A star is dropped where it changes nothing.
Result<notifications::NewWatch> read_watch(notifications::NewWatch spec) {
  std::string_view path = without_bucket_scheme(spec.bucket);
  const std::string bucket(take_until(path, '/'));
  if (bucket.ends_with(':')) {
    return Error(Code::kInvalidArgument,
                 "'" + spec.bucket + "' is not a bucket: write NAME or s3://NAME");
  }
  if (!path.empty() && !spec.prefix.empty()) {
    return Error(Code::kInvalidArgument, "the prefix is given twice: in BUCKET and by --prefix");
  }
  if (!path.empty()) spec.prefix = path;
  spec.bucket = bucket;
  if (spec.prefix.ends_with('*')) spec.prefix.pop_back();
  if (spec.suffix.starts_with('*')) spec.suffix.erase(0, 1);
  if ((spec.prefix + spec.suffix).find('*') != std::string::npos) {
    return Error(
        Code::kInvalidArgument,
        "--prefix and --suffix are plain text, not patterns: write --prefix logs/ --suffix .gz");
  }
  if (without_bucket_scheme(spec.prefix) != spec.prefix) {
    return Error(Code::kInvalidArgument,
                 "--prefix is the beginning of a key, without s3://BUCKET/");
  }
  if (spec.prefix.starts_with('/') || spec.prefix.starts_with(bucket + "/")) {
    print_note(
        "few keys begin like this prefix: a key is what follows the bucket's name and its slash");
  }
  return spec;
}

Status follow_watch(const WatchArguments& arguments) {
  const std::string& data = arguments.data;
  TRY_ASSIGN(const notifications::NewWatch spec, read_watch(arguments.spec));
  TRY_ASSIGN(const auto watch, call_route(data, notifications::kCreateWatch, spec));
  print_note("watching " + spec.bucket);
  TRY_ASSIGN(const uint64_t shown, print_watched(arguments, watch.id));
  (void)call_route(data, notifications::kDeleteWatch, {watch.id});  // on failure, the watch expires
  if (shown >= arguments.count) return {};
  return Error(Code::kTimeout,
               lines("{} of {} came in time", shown, count_of(arguments.count, "event")));
}

ExitCode run_watch(const WatchArguments& arguments) {
  return report_stream_end(follow_watch(arguments));
}

}  // namespace

void add_watch_command(CLI::App& program, CommandAction& chosen) {
  CLI::App* command = program.add_subcommand("watch", "Follow the changes of a bucket's objects");
  command->footer(
      "The exit status is 1 if fewer than --count events came.\n"
      "Example:\n  strata watch photos --suffix .jpg --event put --event delete");
  const auto arguments = std::make_shared<WatchArguments>();
  notifications::NewWatch& spec = arguments->spec;
  command->add_option("BUCKET", spec.bucket, "A bucket or container")->required();
  command->add_option("--prefix", spec.prefix, "Only keys that begin with this");
  command->add_option("--suffix", spec.suffix, "Only keys that end with this");
  command->add_option("--event", spec.events, "Only this kind: put, copy, complete, delete ...")
      ->delimiter(',')
      ->allow_extra_args(false);
  command->add_option("--count", arguments->count, "Exit after N events")
      ->check(CLI::PositiveNumber);
  add_timeout_option(*command, arguments->timeout);
  make_client_command(*command, arguments, chosen, run_watch);
  check_values(*command, "--prefix --suffix");
  command->get_option("--json")->description("Print a line of JSON for each event");
}

}  // namespace strata::app
