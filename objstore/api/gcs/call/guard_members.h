// Parses and renders a bucket's ipFilter and encryption enforcement. Both are enforced on every
// API: see objstore/object/bucket_config/cache/bucket_restrictions.h.
//
// `own`: see google_settings. Pure functions, safe from any thread. Source: JSON API reference,
// "Buckets".
#pragma once

#include "common/base/result.h"
#include "objstore/api/gcs/request/json.h"
#include "objstore/object/records/types.h"

namespace strata::gcs {

// Omitted members are kept even in a full update, so that a client that does not know them cannot
// remove a protection by accident. `null` removes a member.
[[nodiscard]] Status apply_guards(const Json& document, object::WallTime now, Json& own);
void add_guards(const Json& own, Json& out);

}  // namespace strata::gcs
