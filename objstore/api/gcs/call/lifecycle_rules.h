// Converts Google's lifecycle rules to and from their stored form. Rules with an exact S3
// equivalent are stored as S3 rules, so both APIs show them; the rest are stored as condition
// rules.
//
// Source: Cloud Storage, "Object Lifecycle Management". Pure functions, safe from any thread.
#pragma once

#include "common/base/result.h"
#include "objstore/api/gcs/request/json.h"
#include "objstore/object/records/types.h"

namespace strata::gcs {

// Applies the "lifecycle" member. Null or an empty object removes all rules.
[[nodiscard]] Status apply_lifecycle(const Json& lifecycle, object::BucketSettings& settings);

// The rules of both kinds, in their original order; null if there are none. Omits S3 rules that
// Google's cannot express.
[[nodiscard]] Json json_of_lifecycle(const object::BucketSettings& settings);

}  // namespace strata::gcs
