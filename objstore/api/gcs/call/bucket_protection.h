// A bucket's data protection settings: softDeletePolicy, retentionPolicy and defaultEventBasedHold.
//
// Pure functions, safe from any thread. Source: JSON API reference, "Buckets".
#pragma once

#include "common/base/result.h"
#include "objstore/api/gcs/request/json.h"
#include "objstore/object/records/types.h"

namespace strata::gcs {

// `whole`: an omitted retention policy or default hold is removed. An omitted soft delete policy
// stays, because a bucket always has one.
[[nodiscard]] Status apply_protection(const Json& document, bool whole, object::WallTime now,
                                      object::BucketSettings& settings);
void add_protection(const object::BucketSettings& settings, Json& out);

}  // namespace strata::gcs
