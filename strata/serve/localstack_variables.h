// LocalStack's environment variables, for `--like localstack`.
#pragma once

#include <string>

#include "strata/options/options.h"

namespace strata::app {

// LOCALSTACK_NAME, or else NAME; empty if neither is set.
[[nodiscard]] std::string localstack_variable(const std::string& name);

// Adds the listen address and the host names that the variables give. values: what `options` were
// resolved from.
[[nodiscard]] Status apply_localstack_variables(OptionValues& values, ServeOptions& options);

}  // namespace strata::app
