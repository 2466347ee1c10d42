// strata azurite and strata fake-gcs-server: the server, started by those programs' command lines.
#include <CLI/CLI.hpp>
#include <cstdlib>

#include "strata/base/commands.h"
#include "strata/base/temporary_folder.h"
#include "strata/base/terminal.h"
#include "strata/base/version.h"
#include "strata/serve/emulator_arguments.h"

namespace strata::app {
namespace {

using Translate = Result<EmulatorCommand> (*)(const std::vector<std::string>&, const GetVariable&);

ExitCode serve_as_emulator(Translate translate_words, const std::vector<std::string>& words) {
  Result<EmulatorCommand> command =
      translate_words(words, [](const char* name) -> const char* { return std::getenv(name); });
  if (!command.ok()) return report_usage(command.error());
  ServeArguments& arguments = command->arguments;
  if (command->in_memory) {
    const auto set = [&](std::string_view key, std::string value) {
      arguments.values.at(find_option_by_key(key).value()) = {std::move(value)};
    };
    set("temporary", "on");
    set("data", temporary_directory());
    set("replicas", "1");
    set("durability", "strict");
    arguments.defaults.emplace("testing", "off");
  }
  return serve(arguments);
}

// The flags are the emulator's own, which the parser could not read: some have a single dash.
CLI::App* add_emulator(CLI::App& program, CommandAction& chosen, const std::string& name,
                       const std::string& help, Translate translate_words) {
  CLI::App* command = program.add_subcommand(name, help);
  command->set_help_flag("--help", "Print this help");
  command->set_version_flag("--version", "strata " + std::string(kVersion), "Print the version");
  command->prefix_command();
  command->callback([&chosen, command, translate_words] {
    chosen = [words = command->remaining(), translate_words] {
      return serve_as_emulator(translate_words, words);
    };
  });
  return command;
}

}  // namespace

void add_azurite_command(CLI::App& program, CommandAction& chosen) {
  add_emulator(program, chosen, "azurite", "Serve Azure's blobs with the arguments of Azurite",
               translate_azurite)
      ->footer(
          "Takes --blobHost, --blobPort, --location, --inMemoryPersistence, --cert, --key,\n"
          "--silent, --debug, --oauth and AZURITE_ACCOUNTS, and Strata's --azure-hns and\n"
          "--azure-versioning; docs/guides/coming-from.md has the rest.\n"
          "The ports of queues and tables respond with errors; azurite-blob leaves them closed.\n"
          "Examples:\n"
          "  strata azurite --blobPort 10000 --location /srv/blobs");
  add_emulator(program, chosen, "azurite-blob", "The command azurite, with the blob port only",
               translate_azurite_blob)
      ->group("");
}

void add_fake_gcs_command(CLI::App& program, CommandAction& chosen) {
  add_emulator(program, chosen, "fake-gcs-server",
               "Serve Google Cloud Storage with the arguments of fake-gcs-server",
               translate_fake_gcs)
      ->footer(
          "Takes -scheme, -host, -port, -port-http, -backend, -filesystem-root, -data, -log-level\n"
          "and their FAKE_GCS_ variables; docs/guides/coming-from.md has the rest.\n"
          "Examples:\n"
          "  strata fake-gcs-server -scheme http -port 4443 -data ./seed");
}

}  // namespace strata::app
