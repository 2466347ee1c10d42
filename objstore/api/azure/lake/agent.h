// The POSIX checks for the agent that a user delegation SAS names in `suoid`. Without an agent they
// all pass. The server knows no group's members, so an agent belongs to none.
//
// Each fails with AuthorizationPermissionMismatch.
#pragma once

#include <string>

#include "objstore/api/azure/call/call.h"
#include "objstore/api/azure/lake/mode.h"

namespace strata::azure {

// The agent must be allowed to execute each directory above the path.
[[nodiscard]] async::Task<Status> check_agent_reaches(const Call& call, const std::string& name);
// The agent must own the path, and cannot give it away.
[[nodiscard]] Status check_agent_changes(const Call& call, const AccessChange& change,
                                         const BlobState& state);
// The agent must have the rights that the action checkAccess names in `fsAction`.
[[nodiscard]] Status check_agent_action(const Call& call, const BlobState& state);

// Whether the SAS and its agent, if any, may read the path's content and metadata.
[[nodiscard]] bool may_read_path(const Call& call, const BlobState& state);

}  // namespace strata::azure
