// strata completion and strata manual: generate shell completion and manual pages.
#include <fmt/format.h>

#include <CLI/CLI.hpp>
#include <fstream>
#include <memory>

#include "strata/base/control_client.h"
#include "strata/base/terminal.h"
#include "strata/base/verbs.h"
#include "strata/base/version.h"
#include "strata/cli/completion.h"
#include "strata/cli/manual.h"

namespace strata::roof {
namespace {

ExitCode print_or_report(const Result<std::string>& text) {
  if (!text.ok()) {
    (void)report(text.error());
    return ExitCode::kUsage;
  }
  print_exact(*text);
  return ExitCode::kOk;
}

struct ManualArguments {
  std::string verb;
  std::string folder;
};

ExitCode write_pages(const Command& program, const std::string& folder) {
  std::vector<std::string> verbs = {""};
  for (const Command& verb : program.actions) verbs.push_back(verb.name);
  for (const std::string& verb : verbs) {
    const Result<std::string> page = manual_page(program, verb, kVersion);
    if (!page.ok()) return report(page.error());
    const std::string path =
        fmt::format("{}/{}{}{}.1", folder, program.name, verb.empty() ? "" : "-", verb);
    std::ofstream file(path);
    file << *page;
    file.close();
    if (!file) return report(Error(Code::kIo, "cannot write " + path));
  }
  return ExitCode::kOk;
}

}  // namespace

void add_completion_verb(CLI::App& program, VerbAction& chosen) {
  CLI::App* verb = program.add_subcommand("completion", "Print a completion script for a shell");
  const auto shell = std::make_shared<std::string>();
  verb->add_option("SHELL", *shell, "bash, zsh or fish")->required();
  verb->footer(
      "Examples:\n"
      "  source <(strata completion bash)\n"
      "  strata completion fish > ~/.config/fish/completions/strata.fish");
  verb->callback([&program, &chosen, shell] {
    chosen = [&program, shell] {
      return print_or_report(completion_script(describe(program), *shell));
    };
  });
}

void add_manual_verb(CLI::App& program, VerbAction& chosen) {
  CLI::App* verb = program.add_subcommand("manual", "Print a manual page, to read with `man -l -`");
  const auto arguments = std::make_shared<ManualArguments>();
  verb->add_option("VERB", arguments->verb, "Page of this verb (default: of the program)");
  verb->add_option("--into", arguments->folder, "Write every page into this folder instead")
      ->type_name("DIR");
  verb->footer(
      "Examples:\n"
      "  strata manual volume | man -l -");
  verb->callback([&program, &chosen, arguments] {
    chosen = [&program, arguments] {
      const Command all = describe(program);
      if (!arguments->folder.empty()) return write_pages(all, arguments->folder);
      return print_or_report(manual_page(all, arguments->verb, kVersion));
    };
  });
}

}  // namespace strata::roof
