// Builds principals, with their policies, and credentials from the IAM directory.
#pragma once

#include <memory>
#include <string>
#include <string_view>

#include "common/auth/access/credentials.h"
#include "objstore/services/iam/key_stamps.h"
#include "objstore/services/iam/state.h"

namespace strata::iam {

// An account's canonical user id: 64 opaque hex digits.
[[nodiscard]] std::string canonical_id_of(const State& state, std::string_view account);

[[nodiscard]] std::shared_ptr<access::Principal> root_principal(const State& state,
                                                                const std::string& account);
[[nodiscard]] std::shared_ptr<access::Principal> user_principal(const State& state,
                                                                const User& user);
[[nodiscard]] std::shared_ptr<access::Principal> role_principal(const State& state,
                                                                const Role& role,
                                                                const std::string& session);
// Null if the session's user or role no longer exists.
[[nodiscard]] std::shared_ptr<access::Principal> session_principal(const State& state,
                                                                   const Session& session);

// False if the ARN is malformed, or names a user or role (or a session's role) that does not exist.
// Other forms, such as a root or a federated user, are accepted without a lookup.
[[nodiscard]] bool is_known_principal(const State& state, std::string_view arn);

// Null if the key is unknown or inactive, or its session has lost its user, role or opener.
[[nodiscard]] std::shared_ptr<const access::Credential> credential_of(const State& state,
                                                                      const OwnerKey& owner,
                                                                      std::string_view access_key);

}  // namespace strata::iam
