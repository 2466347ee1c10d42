// strata completion and strata manual: generate shell completion and manual pages.
#include <fmt/format.h>

#include <CLI/CLI.hpp>
#include <fstream>
#include <memory>
#include <nlohmann/json.hpp>

#include "strata/base/commands.h"
#include "strata/base/control_client.h"
#include "strata/base/terminal.h"
#include "strata/base/version.h"
#include "strata/cli/completion.h"
#include "strata/cli/manual.h"
#include "strata/cli/manual_json.h"

namespace strata::app {
namespace {

ExitCode print_or_report(const Result<std::string>& text) {
  if (!text.ok()) return report_usage(text.error());
  print_exact(*text);
  return ExitCode::kOk;
}

struct ManualArguments {
  std::string command;
  std::string folder;
  bool json = false;
};

ExitCode write_pages(const Command& program, const std::string& folder) {
  std::vector<std::string> commands = {""};
  for (const Command& command : program.actions) commands.push_back(command.name);
  for (const std::string& command : commands) {
    const Result<std::string> page = manual_page(program, command, kVersion);
    if (!page.ok()) return report(page.error());
    const std::string path =
        fmt::format("{}/{}{}{}.1", folder, program.name, command.empty() ? "" : "-", command);
    std::ofstream file(path);
    file << *page;
    file.close();
    if (!file) return report(Error(Code::kIo, "cannot write " + path));
  }
  return ExitCode::kOk;
}

}  // namespace

void add_completion_command(CLI::App& program, CommandAction& chosen) {
  CLI::App* command = program.add_subcommand("completion", "Print a completion script for a shell");
  const auto shell = std::make_shared<std::string>();
  command->add_option("SHELL", *shell, "bash, zsh or fish")
      ->required()
      ->check(CLI::IsMember({"bash", "zsh", "fish"}));
  command->footer(
      "Examples:\n"
      "  source <(strata completion bash)\n"
      "  strata completion fish > ~/.config/fish/completions/strata.fish");
  command->callback([&program, &chosen, shell] {
    chosen = [&program, shell] {
      return print_or_report(completion_script(describe(program), *shell));
    };
  });
}

void add_manual_command(CLI::App& program, CommandAction& chosen) {
  CLI::App* command =
      program.add_subcommand("manual", "Print a manual page, to read with `man -l -`");
  const auto arguments = std::make_shared<ManualArguments>();
  CLI::Option* name = command->add_option("COMMAND", arguments->command,
                                          "Page of this command (default: of the program)");
  CLI::Option* into =
      command->add_option("--into", arguments->folder, "Write every page into this folder instead")
          ->type_name("DIR");
  command->add_flag("--json", arguments->json, "Print all commands and options as JSON instead")
      ->excludes(name, into);
  command->footer(
      "Examples:\n"
      "  strata manual volume | man -l -");
  command->callback([&program, &chosen, arguments] {
    chosen = [&program, arguments] {
      const Command all = describe(program);
      if (arguments->json) return print_json(manual_json(all));
      if (!arguments->folder.empty()) return write_pages(all, arguments->folder);
      return print_or_report(manual_page(all, arguments->command, kVersion));
    };
  });
}

}  // namespace strata::app
