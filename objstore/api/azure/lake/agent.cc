// Evaluates owners and ACLs for the agent of a SAS.
#include "objstore/api/azure/lake/agent.h"

#include <utility>

#include "common/base/parse.h"
#include "objstore/api/azure/call/ignored.h"
#include "objstore/api/azure/call/permission.h"
#include "objstore/api/azure/lake/directory.h"
#include "objstore/api/azure/request/errors.h"

namespace strata::azure {

namespace {

constexpr unsigned kReadRight = 4;
constexpr unsigned kExecuteRight = 1;

bool has_agent(const Call& call) {
  return call.identity.sas && !call.identity.sas->agent.empty();
}

unsigned rights_of_user(const std::string& user, const BlobState& state) {
  const PosixAcl acl = acl_of(state);
  if (user == state.owner) return acl.at({AclScope::kAccess, AclTag::kUser});
  const auto named = acl.find({AclScope::kAccess, AclTag::kUser, user});
  if (named == acl.end()) return acl.at({AclScope::kAccess, AclTag::kOther});
  return named->second & acl.at({AclScope::kAccess, AclTag::kMask});
}

Status check_agent_rights(const Call& call, unsigned wanted, const BlobState& state) {
  const unsigned missing = wanted & ~rights_of_user(call.identity.sas->agent, state);
  return missing == 0 ? Status() : refuse(code::kPermissionMismatch);
}

}  // namespace

async::Task<Status> check_agent_reaches(const Call& call, const std::string& name) {
  if (!has_agent(call) || name.empty()) co_return Status();
  for (size_t end = 0; end != std::string::npos; end = name.find('/', end + 1)) {
    std::string directory = name.substr(0, end);
    CO_TRY_ASSIGN(const Path above, co_await find_path(call, std::move(directory)));
    CO_TRY(check_agent_rights(call, kExecuteRight, above.state));
  }
  co_return Status();
}

Status check_agent_changes(const Call& call, const AccessChange& change, const BlobState& state) {
  if (!has_agent(call)) return {};
  const bool gives_away = (!change.owner.empty() && change.owner != state.owner) ||
                          (!change.group.empty() && change.group != or_superuser(state.group));
  const bool allowed = state.owner == call.identity.sas->agent && !gives_away;
  return allowed ? Status() : refuse(code::kPermissionMismatch);
}

Status check_agent_action(const Call& call, const BlobState& state) {
  if (!has_agent(call) || !ascii_iequals(call.query.get("action"), "checkAccess")) {
    if (call.query.has("fsaction")) note_ignored_query(call, "fsAction");
    return {};
  }
  const std::optional<unsigned> wanted = parse_rights(call.query.get("fsaction"));
  if (!wanted) return bad_parameter("fsAction");
  return check_agent_rights(call, *wanted, state);
}

bool may_read_path(const Call& call, const BlobState& state) {
  return sas_allows(call, 'r') &&
         (!has_agent(call) || check_agent_rights(call, kReadRight, state).ok());
}

}  // namespace strata::azure
