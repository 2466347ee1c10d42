// Creates and deletes accounts. These are operator commands, not part of the IAM API.
#pragma once

#include <optional>
#include <string>

#include "common/base/random.h"
#include "common/base/result.h"
#include "common/runtime/io/clock.h"
#include "objstore/services/iam/directory.h"

namespace strata::iam {

inline constexpr size_t kAccountNameBytesMax = 64;

struct NewAccount {
  std::string name;                       // unique; letters, digits and +=,.@_-
  std::optional<std::string> access_key;  // both or neither: chosen by the server otherwise
  std::optional<std::string> secret;
  std::optional<std::string> id{};  // twelve digits, unique; random if absent
};

// kInvalidArgument, kAlreadyExists for a name or key that is taken, kTooLarge past kAccountsMax.
[[nodiscard]] async::Task<Result<Account>> create_account(Directory& directory, NewAccount wanted,
                                                          io::WallTime now, RandomSource& random);

// Deletes an account, by name or id, with its users, groups, roles, policies and sessions. The
// caller has made sure that it owns no bucket. kNotFound.
[[nodiscard]] async::Task<Result<Account>> delete_account(Directory& directory,
                                                          std::string name_or_id);

// By name or id; nullopt if there is none.
[[nodiscard]] std::optional<Account> find_account(const State& state, std::string_view name_or_id);

}  // namespace strata::iam
