// User management for operators: creates a user with a key and policies in one step. Finer control
// goes through the IAM API.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "common/base/random.h"
#include "common/base/result.h"
#include "common/runtime/io/clock.h"
#include "objstore/services/iam/directory.h"

namespace strata::iam {

struct NewUser {
  std::string account;
  std::string name;
  std::vector<std::string> policies;      // ARNs, or names of customer or AWS managed policies
  std::optional<std::string> access_key;  // both or neither: chosen by the server otherwise
  std::optional<std::string> secret;
};

// Creates the user with one access key. kInvalidArgument, kAlreadyExists for a name or key that is
// taken, kNotFound for a policy that is not there, kTooLarge past IAM's limits.
[[nodiscard]] async::Task<Result<User>> make_user(Directory& directory, NewUser wanted,
                                                  io::WallTime now, RandomSource& random);

// Attaches policies to a user, named as in NewUser. kNotFound, and kTooLarge past IAM's limit.
[[nodiscard]] async::Task<Result<User>> attach_policies(Directory& directory, std::string account,
                                                        std::string name,
                                                        std::vector<std::string> policies);

// Adds an access key to a user. kNotFound, and kTooLarge past IAM's limit.
[[nodiscard]] async::Task<Result<AccessKey>> add_key(Directory& directory, std::string account,
                                                     std::string name, io::WallTime now,
                                                     RandomSource& random);
// kNotFound for a key that the user does not have.
[[nodiscard]] async::Task<Status> set_key_active(Directory& directory, std::string account,
                                                 std::string name, std::string access_key,
                                                 bool active);
[[nodiscard]] async::Task<Status> remove_key(Directory& directory, std::string account,
                                             std::string name, std::string access_key);

// The hidden user with the keys that the root made for itself; a new one if there is none yet.
[[nodiscard]] User root_key_holder(const State& state, const std::string& account, int64_t now_ms);

// Also removes the user's keys, policies and group memberships. kNotFound.
[[nodiscard]] async::Task<Status> remove_user(Directory& directory, std::string account,
                                              std::string name);

}  // namespace strata::iam
