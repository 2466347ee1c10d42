// Authorizes an action on a bucket or object, combining policies, access control lists, ownership
// and the public access block.
//
// Actions have the names of AWS's service authorization reference ("s3:GetObject"); resources are
// written as ARNs. Thread rule: pure functions, any thread.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "common/auth/access/bucket_access.h"
#include "common/auth/access/caller.h"
#include "common/auth/access/evaluate.h"
#include "common/auth/access/owner.h"

namespace strata::access {

// What an action is done to: the service itself, a bucket, or an object in it.
struct Resource {
  std::string_view bucket;  // empty: the service
  std::string_view key;     // empty: the bucket itself

  // "arn:aws:s3:::bucket/key"; "arn:aws:s3:::*" for the service.
  [[nodiscard]] std::string arn() const;
};

// The owner and ACL of an existing object, where they matter (see needs_object).
struct ObjectSide {
  std::string owner;       // account; empty: the bucket's owner
  std::optional<Acl> acl;  // absent: its owner alone
};

struct BucketSide {
  std::string_view owner;  // account
  const BucketAccess& access;
  const ObjectSide* object = nullptr;  // null: there is none, or it does not matter
};

// Whether ownership alone authorizes the request, so that no policy, context or object is needed.
// True for the owner's root in a bucket with neither a policy nor ACLs.
[[nodiscard]] inline bool owner_decides(const Caller& caller, std::string_view owner,
                                        const BucketAccess& access) noexcept {
  return is_owner(*caller.principal, owner) && access.is_plain();
}

// Whether the action targets an existing object, and so may depend on its tags and owner.
[[nodiscard]] bool is_about_object(std::string_view action) noexcept;

// Whether the decision depends on who owns the object and on its access control list.
[[nodiscard]] bool needs_object(const BucketAccess& access, std::string_view action) noexcept;

// Authorizes an action on an existing bucket or its objects. Only the condition keys that policies
// name are looked up in the context.
[[nodiscard]] Decision authorize(const Caller& caller, std::string_view action,
                                 const Resource& resource, const Context& context,
                                 const BucketSide& side, Trace* trace = nullptr);

// Authorizes an action without an existing bucket (ListAllMyBuckets, CreateBucket) or of another
// service: the caller's own policies decide. `arn`: the resource as that service writes it.
[[nodiscard]] Decision authorize_own(const Caller& caller, std::string_view action,
                                     std::string_view arn, const Context& context,
                                     Trace* trace = nullptr);

}  // namespace strata::access
