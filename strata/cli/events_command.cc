// strata events: list, retry and drop undelivered bucket events.
#include <fmt/format.h>

#include <nlohmann/json.hpp>

#include "common/base/codec/json.h"
#include "objstore/services/events/report.h"
#include "strata/cli/client_command.h"

namespace strata::app {
namespace {

constexpr std::chrono::seconds kDropTimeout{3600};

struct BacklogArguments {
  std::string data;
  std::string target;
  bool json = false;
};

ExitCode list_backlogs(const BacklogArguments& arguments) {
  return call_and_print(arguments.data, "GET", events::kEventsPath, "", arguments.json,
                        events::events_text);
}

ExitCode retry_backlogs(const BacklogArguments& arguments) {
  return call_and_print(arguments.data, "POST", std::string(events::kEventsPath) + "/retry", "{}",
                        arguments.json, events::events_text);
}

ExitCode drop_backlog(const BacklogArguments& arguments) {
  const auto text = [](const nlohmann::json& done) {
    return fmt::format("events dropped: {}\n", done.value("dropped", uint64_t{0}));
  };
  return call_and_print(arguments.data, "POST", std::string(events::kEventsPath) + "/drop",
                        codec::dump_json({{"target", arguments.target}}), arguments.json, text,
                        kDropTimeout);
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
    CLI::App* action = add_action(command, name, help, arguments, chosen, run);
    add_json_flag(*action, arguments);
    return action;
  };
  add("list", "How many events wait for which target, and why", list_backlogs);
  add("retry", "Try failing targets now", retry_backlogs);
  add("drop", "Remove all events that wait for a target; they are lost", drop_backlog)
      ->add_option("TARGET", arguments->target, "As `events list` shows it")
      ->required();
}

}  // namespace strata::app
