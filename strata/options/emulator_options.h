// Settings that only the command lines and variables of other emulators make.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "common/base/parse.h"

namespace strata::app {

// The program whose command line started the server.
enum class EmulatorProgram : uint8_t { kNone, kAzurite, kAzuriteBlob, kFakeGcs };

struct EmulatorOptions {
  EmulatorProgram program = EmulatorProgram::kNone;
  // Azurite's other ports. They reach no data, so they need no credentials on any address.
  std::optional<HostPort> azure_queue{};
  std::optional<HostPort> azure_table{};
  std::string gcs_seed{};                 // fake-gcs-server's -data; empty: none
  bool init_is_seed = false;              // --init holds only the document that was made from it
  bool testing_given = false;             // the user has set --testing, on or off
  std::vector<std::string> host_names{};  // under which LocalStack's clients call this server
};

}  // namespace strata::app
