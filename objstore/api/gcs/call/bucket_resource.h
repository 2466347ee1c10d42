// Renders and parses the bucket resource of the JSON API.
//
// Settings that S3 also has are stored in S3's form, so both APIs show the same values. Google-only
// settings are stored separately. Source: JSON API reference, "Buckets". Thread rule: any thread.
#pragma once

#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/result.h"
#include "objstore/api/gcs/request/json.h"
#include "objstore/object/records/types.h"

namespace strata::gcs {

// address: this server's, see address_of_request. owner_id: the canonical id if ACLs are requested
// and enabled, else empty. may: whether the caller is allowed an action; members that need a denied
// action are omitted. If it is null, all are shown.
[[nodiscard]] std::string bucket_json(const object::BucketInfo& bucket, std::string_view address,
                                      const std::string& owner_id = {},
                                      const std::function<bool(std::string_view)>& may = nullptr);

[[nodiscard]] uint64_t metageneration_of(const object::BucketInfo& bucket);

// Applies a bucket resource to the settings; kWhole removes omitted members. Increments the
// metageneration unless the bucket is new. Errors: `invalid`, and notImplemented for unsupported
// features.
enum class BucketUpdateMode { kNew, kPatch, kWhole };
[[nodiscard]] Status apply_bucket_json(const Json& document, BucketUpdateMode update_mode,
                                       object::WallTime now, object::BucketSettings& settings);

// The bucket's Google-only settings, as one JSON object.
[[nodiscard]] Json google_settings(const object::BucketSettings& settings);
void set_google_settings(object::BucketSettings& settings, const Json& own);
[[nodiscard]] bool has_uniform_access(const object::BucketSettings& settings);
// For changes that do not go through apply_bucket_json().
void bump_metageneration(object::BucketSettings& settings, object::WallTime now);

// The S3 actions that a caller needs to apply the document. With kWhole, an omitted member counts
// as a removal.
[[nodiscard]] std::vector<std::string_view> actions_of(const Json& document,
                                                       BucketUpdateMode update_mode);

}  // namespace strata::gcs
