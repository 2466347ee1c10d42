// The IAM policy evaluator: decides whether a principal may perform an action on a resource.
//
// In AWS's order: an explicit deny anywhere ends it; else, inside one account, either the
// resource's policy or the principal's own has to allow it; between accounts both have to. A
// session policy restricts the grants of identity policies, and a resource policy's grants to the
// user or role, but not its grants to the session itself. Source: IAM user guide, "Policy
// evaluation logic". Thread rule: pure functions on plain data.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "common/auth/access/principal.h"

namespace strata::access {

// The request to evaluate: an action ("s3:GetObject") on a resource ("arn:aws:s3:::bucket/key").
struct AccessRequest {
  std::string_view action;
  std::string_view resource;
  const Context* context = nullptr;  // never null when policies are evaluated
};

// The resource's side of the decision: its owner, its policy and the result of its ACL.
struct ResourceSide {
  std::string_view account;             // the resource's owner
  const NamedPolicy* policy = nullptr;  // null: none
  bool policy_may_allow = true;         // false: only its denials count
  bool acl_allows = false;
  bool acl_allows_everyone = false;  // because of AllUsers or AuthenticatedUsers
  // Exempts the owner's root from the bucket policy. Set only for getting, putting and deleting
  // that policy, so that the owner can always repair it.
  bool owner_root_is_exempt = false;
  bool restrict_public = false;  // RestrictPublicBuckets, and the policy is public
};

struct Decision {
  bool allowed = false;
  std::string_view reason;                    // static: which rule decided
  std::string policy;                         // the policy that did, if one did
  std::string statement;                      // and its statement
  [[nodiscard]] std::string explain() const;  // all of it as a sentence
};

// The lines of an explanation, one for each statement that was looked at.
using Trace = std::vector<std::string>;

[[nodiscard]] Decision evaluate(const Principal& principal, const AccessRequest& request,
                                const ResourceSide& side, Trace* trace = nullptr);

// The effect of a single policy on a request.
enum class PolicyEffect : uint8_t { kNothing, kAllow, kDeny };
// How a principal was named: by account only (its administrators decide further), or itself.
enum class PrincipalMatch : uint8_t { kNot, kAccount, kItself, kSession };
struct PolicyResult {
  PolicyEffect effect = PolicyEffect::kNothing;
  PrincipalMatch named = PrincipalMatch::kNot;  // the closest of the allowing statements
  size_t statement = 0;
};
[[nodiscard]] PolicyResult evaluate_policy(const NamedPolicy& policy, const Principal& principal,
                                           const AccessRequest& request, Trace* trace = nullptr);

}  // namespace strata::access
