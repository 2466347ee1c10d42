// What a request says of who may use an object or a bucket: a predefined list, or the members "acl"
// and "defaultObjectAcl" of its document.
//
// Where access is uniform, lists that grant nothing beyond the owner's account have no effect, and
// others are refused. The call outlives everything here.
#pragma once

#include <string_view>

#include "common/access/acl.h"
#include "common/base/result.h"
#include "objstore/gcs/call/call.h"
#include "objstore/gcs/request/json.h"

namespace strata::gcs {

// Whether the caller may write the key as the document and the predefined list say. Who may write
// an object may say what it is. To say who may use it, to protect it or end that, and to send
// If-Match takes more. source: "BUCKET/KEY" of what is copied. All outlives the task.
[[nodiscard]] async::Task<Status> require_write(const Call& call, const std::string& key,
                                                std::string_view predefined, const Json& document,
                                                std::string_view source = {},
                                                std::optional<uint64_t> generation = {});

// Of an object that is there: only what is said changes.
[[nodiscard]] Status apply_stated_acl(const Call& call, std::string_view predefined,
                                      const Json& document, object::Extras& extras);
// Of a new one: where nothing is said, the bucket's default for its objects counts.
[[nodiscard]] Status apply_new_acl(const Call& call, std::string_view predefined,
                                   const Json& document, object::Extras& extras);

// The parameters predefinedAcl and predefinedDefaultObjectAcl, and the document, of a bucket of
// that owner (an account).
[[nodiscard]] Status apply_bucket_lists(const Call& call, const std::string& owner,
                                        const Json& document, object::BucketSettings& settings);

// The lists as they are; private where none was set.
[[nodiscard]] Result<access::Acl> acl_of_bucket(const object::BucketSettings& settings,
                                                const std::string& owner_id);
[[nodiscard]] Result<access::Acl> default_object_acl(const object::BucketSettings& settings,
                                                     const std::string& owner_id);
void keep_default_object_acl(object::BucketSettings& settings, const access::Acl& acl);

// 412 for a public list where public access is prevented.
[[nodiscard]] Status check_public(const object::BucketSettings& settings, const access::Acl& acl);

}  // namespace strata::gcs
