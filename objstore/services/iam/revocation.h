// Ends sessions before they expire: those of STS, and sign-ins to the console, which hold a key's
// stamp (key_stamps.h). The keys themselves stay valid, and can open new sessions.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

#include "common/base/result.h"
#include "objstore/services/iam/directory.h"

namespace strata::iam {

// Whose sessions end. Exactly one of all, user, role and access_key is set.
struct Revocation {
  bool all = false;
  std::string account;  // of the user or role
  std::string user;     // "root": also the account itself
  std::string role;
  std::string access_key;  // a permanent key, or that of one session
};

// Returns how many unexpired sessions of STS ended, with those that they opened. kInvalidArgument,
// and kNotFound for a user, role or key that does not exist.
[[nodiscard]] async::Task<Result<size_t>> revoke_sessions(Directory& directory, Revocation wanted,
                                                          int64_t now_ms);

// The path of the users that stand for the root's MinIO service accounts with a policy.
inline constexpr std::string_view kServiceAccountPath = "/minio-service-account/";

// Edits of a draft that end the sessions of a user, and of an account's root with those users.
void revoke_of_user(State& draft, const User& user);
void revoke_of_root(State& draft, const OwnerKey& owner, const std::string& account,
                    int64_t now_ms);

// For each start, since the owner's keys may have changed: removes the sessions of former ones.
// Sessions without a recorded opener that the owner may have opened are tied to its present key.
// Writes nothing if there are none of either kind.
[[nodiscard]] async::Task<Status> follow_owner_keys(Directory& directory);

// Loads the directory again after a saved state has replaced its rows. As after a wipe, the owner's
// revoked sign-ins stay revoked.
[[nodiscard]] async::Task<Status> load_restored(Directory& directory);

}  // namespace strata::iam
