// Authorizes and applies the ACL that a request sets on an object or bucket: a predefined ACL, or
// the members "acl" and "defaultObjectAcl" of its body.
//
// Where access is uniform, lists that grant nothing beyond the owner's account have no effect, and
// others are refused. The call outlives everything here.
#pragma once

#include <string_view>

#include "common/auth/access/acl.h"
#include "common/base/result.h"
#include "objstore/api/gcs/call/call.h"
#include "objstore/api/gcs/request/json.h"

namespace strata::gcs {

// Authorizes a write of the key with this document and predefined ACL. Write permission covers the
// metadata. Setting an ACL, adding or removing protection, and If-Match need further permissions.
// source: "BUCKET/KEY" of a copy source. kept_kms_key: the source's, if the write takes it over.
// All arguments outlive the task.
[[nodiscard]] async::Task<Status> require_write(const Call& call, const std::string& key,
                                                std::string_view predefined, const Json& document,
                                                std::string_view source = {},
                                                std::optional<uint64_t> generation = {},
                                                std::string_view kept_kms_key = {});

// The predefined ACL of a copy or a composed object, under either of its parameter names.
[[nodiscard]] std::string_view predefined_of_destination(const Call& call);

// For an existing object: changes the ACL only if the request has one.
[[nodiscard]] Status apply_requested_acl(const Call& call, std::string_view predefined,
                                         const Json& document, object::Extras& extras);
// For a new object: falls back to the bucket's default object ACL.
[[nodiscard]] Status apply_new_acl(const Call& call, std::string_view predefined,
                                   const Json& document, object::Extras& extras);

// Applies predefinedAcl, predefinedDefaultObjectAcl and the document's ACLs to a bucket. owner: the
// bucket's account.
[[nodiscard]] Status apply_bucket_acls(const Call& call, const std::string& owner,
                                       const Json& document, object::BucketSettings& settings);

// These return the stored ACL, or a private one if none was set.
[[nodiscard]] Result<access::Acl> acl_of_bucket(const object::BucketSettings& settings,
                                                const std::string& owner_id);
[[nodiscard]] Result<access::Acl> default_object_acl(const object::BucketSettings& settings,
                                                     const std::string& owner_id);
void set_default_object_acl(object::BucketSettings& settings, const access::Acl& acl);

// False if access is uniform, or if the setting cannot be read.
[[nodiscard]] bool acls_count(const object::BucketSettings& settings);
// 412 for a public ACL if public access prevention is on.
[[nodiscard]] Status check_public(const object::BucketSettings& settings, const access::Acl& acl);

}  // namespace strata::gcs
