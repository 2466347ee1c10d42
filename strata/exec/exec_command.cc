// strata exec: runs a command with a temporary server and the variables that lead to it.
#include <fmt/format.h>
#include <CLI/CLI.hpp>
#include <memory>

#include "common/gateway/journal_route.h"
#include "strata/base/commands.h"
#include "strata/base/control_client.h"
#include "strata/base/terminal.h"
#include "strata/exec/command_words.h"
#include "strata/exec/foreground_command.h"
#include "strata/exec/own_network.h"
#include "strata/exec/temporary_server.h"

namespace strata::app {
namespace {

constexpr const char* kExecFooter =
    "The options are those of `strata serve --temporary`, but by default every listener takes a\n"
    "free port and only errors are logged. The command gets the variables of `strata env`.\n"
    "The exit status is the command's; 126 if it cannot be run, 127 if it is not found, and 1 if\n"
    "it succeeded but the server died.\n"
    "Examples:\n"
    "  strata exec -- npm test\n"
    "  strata exec --isolate -- pytest\n"
    "  strata exec --buckets photos -- go test ./...\n"
    "  strata exec --init fixtures.toml --log-level info -- mvn test";

// If the server has died, stopping it says so.
void print_ignored_parameters(const std::string& data) {
  const auto list = call_route(data, gateway::kListIgnored, {}, std::chrono::seconds(5));
  if (!list.ok() || list->ignored.empty()) return;
  print_error("these parameters had no effect, so the cloud may behave differently:");
  for (const gateway::IgnoredParameter& one : list->ignored) {
    print_note(fmt::format("  {} {}, {} ({} request{}): {}", one.api, one.operation, one.parameter,
                           one.requests, one.requests == 1 ? "" : "s", one.reason));
  }
  if (list->left_out > 0) print_note("  and more than the server can list");
}

ExitCode run_with_server(const ServeArguments& arguments, const std::vector<std::string>& words) {
  if (const Status entered = arguments.isolated ? enter_own_network() : Status(); !entered.ok()) {
    return report_failure(entered.error());
  }
  auto server = std::make_unique<TemporaryServer>();
  if (const ExitCode started = server->start(arguments); started != ExitCode::kOk) return started;
  const Result<EnvironmentChanges> environment = client_environment(server->data());
  if (!environment.ok()) return report(environment.error());
  const Result<int> status = run_in_foreground(
      {words, *environment, std::bind_front(&TemporaryServer::child_ended, server.get())});
  if (!status.ok()) return report(status.error());
  print_ignored_parameters(server->data());
  const bool server_ok = server->stop();
  server.reset();  // exit_like() may not return
  return *status == 0 && !server_ok ? ExitCode::kFailed : exit_like(*status);
}

}  // namespace

void add_exec_command(CLI::App& program, CommandAction& chosen) {
  CLI::App* command =
      program.add_subcommand("exec", "Run a command with a temporary server of its own");
  command->footer(kExecFooter);
  const auto arguments = std::make_shared<ServeArguments>();
  command->add_flag("--isolate", arguments->isolated, kIsolateHelp);
  add_temporary_server_options(*command, arguments);
  accept_command_words(*command);
  command->callback([&chosen, arguments, command] {
    const std::vector<std::string> words = command_words(*command, "npm test");
    if (words.empty()) throw CLI::RequiredError("COMMAND");
    chosen = [arguments, words] { return run_with_server(*arguments, words); };
  });
}

}  // namespace strata::app
