// strata fault-test: declares its options.
#include <CLI/CLI.hpp>
#include <memory>

#include "common/base/escape.h"
#include "common/base/strings.h"
#include "common/runtime/harness/output.h"
#include "strata/base/commands.h"
#include "strata/base/short_help.h"
#include "strata/base/value_checks.h"
#include "strata/exec/command_words.h"
#include "strata/exec/own_network.h"
#include "strata/exec/temporary_server.h"
#include "strata/fault_test/fault_test.h"

namespace strata::app {
namespace {

constexpr const char* kFaultTestFooter =
    "Without --check, a run that exits with 0 must leave the objects, messages, files and output\n"
    "of a run without faults, and one that gives up must do no damage.\n"
    "Each run begins with an empty server. With -- COMMAND, all commands run in a copy of the\n"
    "current folder; with --run, in the real one. They get the variables of `strata env` and:\n"
    "  FAULT_DIR        a folder for local files, made anew for each run\n"
    "  FAULT_MARKS      the workload writes a line to this file to set a mark; the checker reads "
    "them\n"
    "  FAULT_PORT       with --service: a free port for it to listen on\n"
    "  FAULT_COPY       for the workload: 1, or 2 with --copies 2\n"
    "  FAULT_STATUS     for the checker: the workload's exit status; it may have given up\n"
    "  FAULT_OUTPUT     for the checker: a file with the workload's output\n"
    "  FAULT_LAST_MARK  for the checker: the last mark, or empty\n"
    "Examples:\n"
    "  strata fault-test --buckets shop -- python3 job.py\n"
    "  strata fault-test --buckets shop --setup ./seed.sh --run ./pay.py --check ./audit.py\n"
    "  strata fault-test --copies 2 --run ./pay.py --check ./audit.py --junit faults.xml\n"
    "More: docs/guides/fault-test.md";

// These do not change what happens in a run.
constexpr std::string_view kSearchOptions =
    "--only --skip --all-requests --keep-going --jobs --runs --time --list --json --junit";

void add_fault_test_options(CLI::App& command, FaultTestArguments& into) {
  std::string group = "Commands";
  const auto option = [&](const char* name, auto& value, const char* type, const char* help) {
    return command.add_option(name, value, help)->type_name(type)->group(group);
  };
  const auto flag = [&](const char* name, bool& value, const char* help) {
    command.add_flag(name, value, help)->group(group);
  };
  option("--setup-once", into.setup_once, "COMMAND",
         "A slow setup; each run begins with what it left on the server and in $FAULT_DIR");
  option("--setup", into.setup, "COMMAND",
         "Runs before each run of the workload; its requests get no fault");
  option("--run", into.run, "COMMAND", "The workload as a line for sh, in place of -- COMMAND");
  option("--check", into.check, "COMMAND", "The checker; it exits with 0 if the result is right");
  option("--ignore", into.ignore, "GLOB",
         "Do not compare this BUCKET/KEY, file, queue or stdout; may be repeated")
      ->allow_extra_args(false);
  flag("--must-succeed", into.must_succeed, "The workload may not give up after a single fault");
  option("--service", into.service, "COMMAND",
         "A server or consumer that runs beside the workload, and gets the faults");
  option("--ready", into.ready, "COMMAND",
         "Succeeds once the service is ready (default: it listens, or polls a queue)");
  option("--copies", into.copies, "N", "With 2, interleave two copies of the workload");
  option("--timeout", into.timeout, "TIME",
         "For each command (default: from the runs without a fault)");
  group = "Faults";
  option("--only", into.only, "FAULT", "Try only this kind, name or glob; may be repeated")
      ->allow_extra_args(false);
  option("--skip", into.skip, "FAULT", "Leave this kind, name or glob out; may be repeated")
      ->allow_extra_args(false);
  flag("--all-requests", into.all_requests,
       "Also inject faults in the middle of a long series of equal requests");
  option("--outage", into.outage, "TIME",
         "How long an outage or denial lasts (default: up to 130s)");
  flag("--list", into.list, "Print the names of the faults, and try none");
  group = "Budget and report";
  option("--jobs", into.jobs, "N", "Runs at a time, each with its own server")
      ->capture_default_str();
  option("--runs", into.runs, "N", "Try at most N faults");
  option("--time", into.time, "TIME", "Stop after this time");
  flag("--keep-going", into.keep_going, "Go on after a failure");
  flag("--json", into.json, "Print JSON");
  option("--junit", into.junit, "FILE", "Also write a report in JUnit XML");
  group = "";  // hidden: for the pytest marker
  option("--runner-fd", into.runner_fd, "N", "")->check(CLI::NonNegativeNumber);
  option("--again", into.again, "COMMAND", "");
}

void add_job_server_options(CLI::App& command, const std::shared_ptr<ServeArguments>& server) {
  const std::vector<CLI::Option*> own = command.get_options();
  add_temporary_server_options(command, server);
  for (CLI::Option* option : command.get_options()) {
    const std::string name = option->get_name();
    if (is_one_of(option, own) || name == "--help-all") continue;
    option->group(has_word("--buckets --init --like", name) ? "The server" : kMoreOptions);
  }
}

std::string command_for_one_fault(const CLI::App& command) {
  std::string text = harness::own_command() + " fault-test";
  std::vector<const CLI::Option*> seen;
  for (const CLI::Option* option : command.parse_order()) {
    const std::string name = option->get_name();
    if (has_word(kSearchOptions, name) || is_one_of(option, seen)) continue;
    if (option->get_positional()) continue;
    seen.push_back(option);
    for (const std::string& value : option->results()) {
      if (option->get_expected_max() > 0) {
        text += " " + name + " " + shell_word(value);
      } else if (option->as<bool>()) {
        text += " " + name;
      }
    }
  }
  return text + " --only";
}

}  // namespace

void add_fault_test_command(CLI::App& program, CommandAction& chosen) {
  CLI::App* command = program.add_subcommand(
      "fault-test", "Inject cloud faults one at a time, and find those that break a program");
  command->footer(kFaultTestFooter);
  const auto arguments = std::make_shared<FaultTestArguments>();
  add_fault_test_options(*command, *arguments);
  const auto server = std::make_shared<ServeArguments>();
  command->add_flag("--isolate", server->isolated, kIsolateHelp)->group("Commands");
  const std::vector<CLI::Option*> own = command->get_options();
  add_job_server_options(*command, server);
  // The server's options have their own rules.
  std::string may_be_empty = "--setup --setup-once --again";
  for (const CLI::Option* option : command->get_options()) {
    if (!is_one_of(option, own)) may_be_empty += " " + option->get_name();
  }
  check_values(*command, may_be_empty);
  accept_command_words(*command);
  command->callback([&chosen, command, arguments, server] {
    arguments->words = command_words(*command, "python3 job.py");
    if (arguments->again.empty()) arguments->again = command_for_one_fault(*command);
    chosen = [arguments, server] { return run_fault_test(*arguments, *server); };
  });
}

}  // namespace strata::app
