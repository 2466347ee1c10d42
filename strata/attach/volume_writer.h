// Finds the client that has a volume open for writing.
#pragma once

#include <nlohmann/json_fwd.hpp>
#include <string>

#include "common/base/result.h"

namespace strata::app {

// Empty if there is none. Waits up to two seconds, since a busy server notices a disconnect late.
[[nodiscard]] Result<std::string> writer_of(const std::string& data, const std::string& volume);

// shown: a volume as the server shows it. An error with the reason if it has failed or is missing.
[[nodiscard]] Status check_usable(const nlohmann::json& shown);

}  // namespace strata::app
