// Control API routes for accounts, users and explanations of access decisions.
//
//   POST   /v1/explain-access   {"user": "alice", "action": "s3:GetObject",
//                                "resource": "bucket/key"}
//                               {"allowed": true, "decision": "allowed: ...", "trace": ["..."]}
//                               also "context": {"aws:SourceIp": "10.0.0.1"}: the request's
//                               condition keys
//   GET    /v1/accounts         {"accounts": [account ...]}
//   POST   /v1/accounts         {"name": "team", "access_key": "...", "secret": "..."}: 201, the
//                               account with its keys
//   DELETE /v1/accounts/NAME    deletes an account that owns no bucket
//   GET    /v1/users/ACCOUNT         {"users": [user ...]}
//   POST   /v1/users/ACCOUNT         {"name": "alice", "policies": ["..."], keys}: 201, the user
//   DELETE /v1/users/ACCOUNT/NAME    deletes it with its keys
//
// `user`: a user's name, "role/NAME", "root" or "anonymous"; with "account" of another account than
// the first. `resource`: an ARN, s3://bucket/key, or bucket/key. ACCOUNT is a name, a number, or
// "-": the account of the server's own keys.
#pragma once

#include "common/base/random.h"
#include "common/runtime/async/loop_threads.h"
#include "common/runtime/io/clock.h"
#include "objstore/object/object_store.h"
#include "objstore/services/iam/directory.h"
#include "strata/base/control_paths.h"
#include "strata/control/control_api.h"

namespace strata::app {

// The routes' dependencies, which outlive them.
struct AccessDeps {
  iam::Directory& directory;
  object::ObjectStore& objects;
  async::LoopThreads& loops;
  const io::Clock& clock;
  RandomSource& random;
  std::string region;
};

[[nodiscard]] ControlRoute explain_access_route(AccessDeps deps);
[[nodiscard]] ControlRoute accounts_route(AccessDeps deps);
[[nodiscard]] ControlRoute users_route(AccessDeps deps);

}  // namespace strata::app
