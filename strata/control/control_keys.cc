// Handles /v1/keys: list, create and rotate master keys.
#include "strata/control/object_routes.h"
#include "strata/routes/keys.h"

namespace strata::app {
namespace {

routes::Key describe_key(const encryption::KeyInfo& key) {
  return {key.name, key.generation, key.generations, key.created.time_since_epoch().count()};
}

}  // namespace

void add_key_routes(gateway::Router& router, encryption::KeyRing& keys) {
  router.add(routes::kListKeys, [&keys]() -> Result<routes::KeyList> {
    TRY(keys.reload());
    TRY(keys.check_not_lost());
    routes::KeyList list;
    for (const encryption::KeyInfo& key : keys.list()) list.keys.push_back(describe_key(key));
    return list;
  });
  router.add(routes::kChangeKey, [&keys](const routes::KeyChange& change) -> Result<routes::Key> {
    TRY(change.action == routes::KeyAction::kCreate ? keys.create(change.name)
                                                    : keys.rotate(change.name));
    for (const encryption::KeyInfo& key : keys.list()) {
      if (key.name == change.name) return describe_key(key);
    }
    return Error(Code::kInternal, "the key is not in the list");
  });
}

}  // namespace strata::app
