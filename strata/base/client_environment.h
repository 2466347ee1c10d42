// The environment variables that lead the clouds' clients, and our own commands, to one server.
#pragma once

#include <map>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "common/base/result.h"

namespace strata::app {

// By name; a variable without a value is to be removed. Names are safe in any shell.
using EnvironmentChanges = std::map<std::string, std::optional<std::string>>;

// Asks the data folder's server, and returns what must change in this process's environment. The
// result holds the owner's secret key. Errors are those of call_server().
[[nodiscard]] Result<EnvironmentChanges> client_environment(const std::string& data);

// For when there is no server: hides the user's logins, and leads clients to a closed port on
// loopback. Empty if the user has no login.
[[nodiscard]] EnvironmentChanges environment_without_server();

// Removes each variable of this process that matches one of these globs.
[[nodiscard]] EnvironmentChanges removal_of(std::span<const char* const> patterns);

// Makes the changes in this process, which must have one thread.
void change_environment(const EnvironmentChanges& changes);

// Whether this process has the variables of some server, as after `eval "$(strata env)"`.
[[nodiscard]] bool has_client_environment();

// The names in this process's environment.
[[nodiscard]] std::vector<std::string> variable_names();

}  // namespace strata::app
