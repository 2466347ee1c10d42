// Running the server from a command line: what `strata serve` and `strata server` have in common.
#pragma once

#include <array>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "strata/base/exit_codes.h"
#include "strata/options/options.h"

namespace CLI {
class App;
}

namespace strata::app {

struct ServeArguments {
  std::string config;
  std::array<std::vector<std::string>, kOptionCount> values;  // by index in the option table
  bool of_minio = false;                                      // `strata server`
  bool quiet = false;                                         // no start-up lines
  bool silent = false;          // nor the ready lines of other servers
  bool isolated = false;        // --isolate: refuse options that need more than loopback
  std::optional<int> ready_fd;  // gets the status once the server is ready
  // An address without a host, such as ":9000", means all interfaces if the user has set
  // credentials, and otherwise loopback.
  bool s3_names_no_host = false;
  bool admin_names_no_host = false;
  // The rest is for the command lines of other emulators.
  std::map<std::string, std::string> defaults;  // by TOML key; whatever the user sets comes first
  std::string init;                             // a document for --init, unless the user has one
  std::optional<HostPort> gcs_plain;            // see ServeOptions
  EmulatorOptions emulator;
  bool self_signed = false;  // TLS with a certificate that is made in the data folder
  // Flags that were accepted and change nothing here; the log names them.
  std::vector<std::string> without_effect;
  std::vector<OptionWarning> warnings;  // about arguments that others override
};

// --config and every option of the table.
void add_serve_options(CLI::App& command, const std::shared_ptr<ServeArguments>& arguments);

// Returns when the server has ended.
[[nodiscard]] ExitCode serve(const ServeArguments& arguments);

}  // namespace strata::app
