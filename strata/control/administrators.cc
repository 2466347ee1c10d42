// Evaluates strata:Administer for an access key.
#include "strata/control/administrators.h"

#include "common/access/authorize.h"
#include "common/access/global_context.h"
#include "common/front/dialect.h"

namespace strata::roof {

bool may_administer(const AccessGround& ground, const std::string& access_key,
                    const http::RequestHead& head) {
  const std::shared_ptr<const access::Credential> credential = ground.directory.find(access_key);
  if (!credential || credential->caller.account != ground.directory.owner_account()) return false;
  access::RequestFacts facts = front::facts_of(head);
  facts.now_ms = ground.clock.wall_now().time_since_epoch().count();
  if (credential->expires_ms != 0 && credential->expires_ms <= facts.now_ms) return false;
  facts.region = ground.region;
  facts.resource_account = ground.directory.owner_account();
  const access::GlobalContext context(*credential->caller.principal, facts);
  return access::authorize_own(credential->caller, kAdministerAction, "*", context).allowed;
}

}  // namespace strata::roof
