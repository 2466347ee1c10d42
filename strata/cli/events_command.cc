// strata events: list, retry and drop undelivered bucket events.
#include <fmt/format.h>

#include "objstore/services/events/report.h"
#include "strata/cli/client_command.h"

namespace strata::app {
namespace {

constexpr std::chrono::seconds kDropTimeout{3600};

struct BacklogArguments : ClientArguments {
  std::string target;
};

ExitCode list_backlogs(const BacklogArguments& arguments) {
  return call_and_print(arguments, events::kListEvents, {}, events::events_text);
}

ExitCode retry_backlogs(const BacklogArguments& arguments) {
  return call_and_print(arguments, events::kRetryEvents, {}, events::events_text);
}

ExitCode drop_backlog(const BacklogArguments& arguments) {
  const auto text = [](const events::DroppedEvents& done) {
    return fmt::format("events dropped: {}\n", done.dropped);
  };
  return call_and_print(arguments, events::kDropEvents, {arguments.target}, text, kDropTimeout);
}

}  // namespace

void add_events_command(CLI::App& program, CommandAction& chosen) {
  CLI::App& command =
      *program.add_subcommand("events", "Show or drop events that wait for a target");
  command.require_subcommand(1)->footer(
      "docs/reference/events.md says more.\n"
      "Examples:\n"
      "  strata events list\n"
      "  strata events drop webhook:primary");
  const auto arguments = std::make_shared<BacklogArguments>();
  const auto add = [&](const char* name, const char* help, auto run) {
    return add_action(command, name, help, arguments, chosen, run);
  };
  add("list", "How many events wait for which target, and why", list_backlogs);
  add("retry", "Try failing targets now", retry_backlogs);
  add("drop", "Remove all events that wait for a target; they are lost", drop_backlog)
      ->add_option("TARGET", arguments->target, "As `events list` shows it")
      ->required();
}

}  // namespace strata::app
