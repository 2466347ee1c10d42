// Normalizes the spelling of option values, and detects mistyped STRATA_* variables.
#pragma once

#include <string>
#include <vector>

#include "strata/options/options.h"

namespace strata::app {

// The value in the one spelling that the option's parser knows: "FALSE" is "off", "9000" is
// "127.0.0.1:9000", "~/data" is below the home folder. What is not understood stays as it is.
[[nodiscard]] std::string normalize_value(const OptionSpec& option, const std::string& value);

// A path without the CR that a file saved on Windows leaves in a variable, and with its "~"
// expanded. A path that exists as it is written stays.
[[nodiscard]] std::string normalize_path(const std::string& value);

struct UnknownVariable {
  std::string name;
  std::string nearest;  // empty: none is close
};
// The STRATA_ variables that mean nothing to this program, without those that Kubernetes and
// Docker make for a service called strata. environment: "NAME=VALUE" each, then a null.
[[nodiscard]] std::vector<UnknownVariable> unknown_variables(const char* const* environment);

}  // namespace strata::app
