// Settings of a bucket that concern only Google's own machines and bills: location, placement, rpo,
// autoclass, requester pays and the hierarchical namespace. They are checked, kept and shown, and
// have no effect.
//
// `own`: see google_settings. Pure functions, safe from any thread. Source: JSON API reference,
// "Buckets".
#pragma once

#include "common/base/result.h"
#include "objstore/api/gcs/call/bucket_resource.h"
#include "objstore/api/gcs/request/json.h"

namespace strata::gcs {

[[nodiscard]] Status apply_features(const Json& document, BucketUpdateMode update_mode,
                                    object::WallTime now, Json& own);
void add_features(const Json& own, Json& out);

[[nodiscard]] bool is_hierarchical(const Json& own);

}  // namespace strata::gcs
