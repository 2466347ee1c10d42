// Evaluates strata:Administer for an access key.
#include "strata/control/administrators.h"

#include "common/auth/access/authorize.h"
#include "common/auth/access/global_context.h"
#include "common/gateway/protocol.h"

namespace strata::app {

bool may_administer(const AccessDeps& deps, const std::string& access_key,
                    const http::RequestHead& head) {
  const std::shared_ptr<const access::Credential> credential = deps.directory.find(access_key);
  if (!credential || credential->caller.account != deps.directory.owner_account()) return false;
  access::RequestInfo info = gateway::request_info_of(head);
  info.now_ms = deps.clock.wall_now().time_since_epoch().count();
  if (credential->expires_ms != 0 && credential->expires_ms <= info.now_ms) return false;
  info.region = deps.region;
  info.resource_account = deps.directory.owner_account();
  const access::GlobalContext context(*credential->caller.principal, info);
  return access::authorize_own(credential->caller, kAdministerAction, "*", context).allowed;
}

}  // namespace strata::app
