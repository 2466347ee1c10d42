// Maps Google's IAM members (email addresses) to users of this server.
#pragma once

#include <string>

#include "objstore/services/iam/state.h"

namespace strata::gcs {

// The user called by the whole address, or else by what stands before the @; null: there is none.
[[nodiscard]] const iam::User* find_member(const iam::State& state, const std::string& account,
                                           const std::string& email);

}  // namespace strata::gcs
