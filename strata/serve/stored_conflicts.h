// Warns about options that disagree with the buckets and users that the store already has.
#pragma once

#include "strata/control/object_routes.h"
#include "strata/options/credentials.h"

namespace strata::app {

// Call it once the buckets of --buckets exist. Not on an event loop.
void warn_about_stored_conflicts(const ServeOptions& options, const Credentials& credentials,
                                 const AccessDeps& access);

}  // namespace strata::app
