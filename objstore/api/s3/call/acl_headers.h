// Parses and renders S3 ACLs: the x-amz-acl and x-amz-grant-* headers, and the XML document.
//
// Source: Amazon S3 API reference, "PutBucketAcl", "PutObjectAcl"; user guide, "Access control list
// (ACL) overview", "Controlling ownership of objects".
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "common/auth/access/acl.h"
#include "common/base/result.h"
#include "objstore/api/s3/call/checks.h"
#include "objstore/api/s3/call/operations.h"
#include "objstore/services/iam/directory.h"

namespace strata::s3 {

// The bucket or object that an ACL belongs to.
struct AclTarget {
  access::AclOf of = access::AclOf::kObject;
  std::string owner_id;         // canonical, of the bucket or object itself
  std::string bucket_owner_id;  // canonical
};

// owner: an account; empty for the bucket's.
[[nodiscard]] AclTarget acl_target(const Call& call, access::AclOf of, const std::string& owner);

// Whether any ACL header is present.
[[nodiscard]] bool has_acl_headers(const http::Headers& headers) noexcept;

// For a request whose `x-amz-acl: private` is accepted without making an ACL. Grants beside it are
// InvalidRequest with strict checks, and otherwise reported as ignored.
[[nodiscard]] Status check_no_grants(const Call& call);

// Nullopt if there are no ACL headers. InvalidRequest for a canned ACL combined with grants;
// InvalidArgument for an unknown name or id.
[[nodiscard]] Result<std::optional<access::Acl>> acl_of_headers(const http::Headers& headers,
                                                                const AclTarget& target,
                                                                const iam::Directory& directory);

// Parses an AccessControlPolicy. MalformedACLError if it violates the schema. Only strict checks
// look at xsi:type.
[[nodiscard]] Result<access::Acl> parse_acl(std::string_view xml, Checks checks);
// InvalidArgument for an unknown id; AccessDenied if the owner is not `owner_id`.
[[nodiscard]] Status check_acl(const access::Acl& acl, std::string_view owner_id,
                               const iam::Directory& directory);
[[nodiscard]] std::string acl_document(const access::Acl& acl, const iam::Directory& directory,
                                       bool named);

// Whether the ACL grants full control to this account and nothing else.
[[nodiscard]] bool is_full_control_of(const access::Acl& acl, std::string_view id) noexcept;

// Checks that the bucket's settings permit this ACL.
[[nodiscard]] Status check_acl_allowed(const access::BucketAccess& rules, const access::Acl& acl,
                                       std::string_view bucket_owner_id);
[[nodiscard]] Error acls_not_supported();

}  // namespace strata::s3
