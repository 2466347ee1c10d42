// The environment variables that lead the clouds' clients, and our own commands, to one server.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "common/base/result.h"

namespace strata::app {

// By name; a variable without a value is to be removed. Names are safe in any shell.
using EnvironmentChanges = std::map<std::string, std::optional<std::string>>;

// Asks the data folder's server, and returns what must change in this process's environment. The
// result holds the owner's secret key. Errors are those of call_server().
[[nodiscard]] Result<EnvironmentChanges> client_environment(const std::string& data);

// Whether this process has the variables of some server, as after `eval "$(strata env)"`.
[[nodiscard]] bool has_client_environment();

// The names in this process's environment.
[[nodiscard]] std::vector<std::string> variable_names();

}  // namespace strata::app
