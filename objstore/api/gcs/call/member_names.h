// Maps Google's IAM members (email addresses) to users of this server.
#pragma once

#include <string>

#include "objstore/services/iam/state.h"

namespace strata::gcs {

// Finds the user named by the full address, or else by the part before the @. Null if none.
[[nodiscard]] const iam::User* find_member(const iam::State& state, const std::string& account,
                                           const std::string& email);

}  // namespace strata::gcs
