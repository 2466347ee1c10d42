// The operations on ACL entries (list, get, insert, patch, update, delete), for buckets and objects
// alike. The HTTP method and the entity select the operation; the caller supplies the ACL.
#pragma once

#include <string>

#include "common/auth/access/acl.h"
#include "common/base/result.h"
#include "objstore/api/gcs/call/access_lists.h"
#include "objstore/api/gcs/call/call.h"
#include "objstore/api/gcs/request/json.h"

namespace strata::gcs {

struct AclCall {
  std::string entity;  // empty: the whole list
  std::string role;    // the role to grant
};
// entity: from the URL path. An insert takes it from the document instead.
[[nodiscard]] AclCall parse_acl_call(const Call& call, const std::string& entity,
                                     const Json& document);

// `invalid` if the bucket has uniform access, which disables ACLs.
[[nodiscard]] Status check_acls_enabled(const Call& call);

[[nodiscard]] inline bool changes_acl(const Call& call) noexcept {
  return call.operation.method != "GET";
}
// Applies the operation to the ACL. notFound if the entity has no role.
[[nodiscard]] Status apply_acl_call(const Call& call, const AclCall& what, access::AclOf of,
                                    access::Acl& acl);
[[nodiscard]] Result<Response> acl_response(const Call& call, const AclCall& what,
                                            const access::Acl& acl, const AclContext& context);

}  // namespace strata::gcs
