// Maps S3 actions to ACL permissions and prepares the input of the policy evaluator.
#include "common/auth/access/authorize.h"

#include <algorithm>
#include <iterator>

#include "common/auth/access/named_grantee.h"

namespace strata::access {

namespace {

struct AclRule {
  std::string_view action;
  Permission permission;
  bool object;  // checks the object's ACL, else the bucket's
};

// The ACL permission that grants each action.
constexpr AclRule kAclRules[] = {
    {"s3:ListBucket", Permission::kRead, false},
    {"s3:ListBucketVersions", Permission::kRead, false},
    {"s3:ListBucketMultipartUploads", Permission::kRead, false},
    {"s3:PutObject", Permission::kWrite, false},
    {"s3:DeleteObject", Permission::kWrite, false},
    {"s3:AbortMultipartUpload", Permission::kWrite, false},
    {"s3:ListMultipartUploadParts", Permission::kWrite, false},
    {"s3:GetBucketAcl", Permission::kReadAcp, false},
    {"s3:PutBucketAcl", Permission::kWriteAcp, false},
    {"s3:GetObject", Permission::kRead, true},
    {"s3:GetObjectVersion", Permission::kRead, true},
    {"s3:GetObjectAttributes", Permission::kRead, true},
    {"s3:GetObjectVersionAttributes", Permission::kRead, true},
    {"s3:GetObjectAcl", Permission::kReadAcp, true},
    {"s3:GetObjectVersionAcl", Permission::kReadAcp, true},
    {"s3:PutObjectAcl", Permission::kWriteAcp, true},
    {"s3:PutObjectVersionAcl", Permission::kWriteAcp, true},
};

const AclRule* rule_of(std::string_view action) noexcept {
  for (const AclRule& rule : kAclRules) {
    if (rule.action == action) return &rule;
  }
  return nullptr;
}

bool grants_by_name(const Acl& acl, Permission wanted, const Context& context) {
  return std::any_of(acl.grants.begin(), acl.grants.end(), [&](const Grant& grant) {
    const std::string& id = grant.grantee.canonical_id;
    return (grant.permission == wanted || grant.permission == Permission::kFullControl) &&
           is_named_grantee(id) && context.find(std::string(kGranteeKey) + id).has_value();
  });
}

void evaluate_acl(const Principal& principal, const AclRule& rule, const BucketSide& side,
                  const Context& context, ResourceSide& result) {
  const std::optional<Acl>& acl =
      rule.object ? (side.object != nullptr ? side.object->acl : std::nullopt) : side.access.acl;
  if (!acl) return;
  const bool signed_in = principal.kind != CallerKind::kAnonymous;
  if (!side.access.block.ignore_public_acls) {
    result.acl_allows_everyone = grants_to_everyone(*acl, rule.permission, signed_in);
  }
  // Like a grant to everyone, it needs no policy of the caller's own.
  if (grants_by_name(*acl, rule.permission, context)) result.acl_allows_everyone = true;
  result.acl_allows = grants_to(*acl, rule.permission, principal.canonical_id);
}

bool is_policy_action(std::string_view action) noexcept {
  return action == "s3:GetBucketPolicy" || action == "s3:PutBucketPolicy" ||
         action == "s3:DeleteBucketPolicy";
}

void add_trace_line(Trace* trace, std::string line) {
  if (trace != nullptr) trace->push_back(std::move(line));
}

}  // namespace

// The actions that an object's ACL governs, plus those on its tags and reads of its object lock.
bool is_about_object(std::string_view action) noexcept {
  constexpr std::string_view kOthers[] = {
      "s3:GetObjectTagging",        "s3:GetObjectVersionTagging", "s3:PutObjectTagging",
      "s3:PutObjectVersionTagging", "s3:DeleteObjectTagging",     "s3:DeleteObjectVersionTagging",
      "s3:GetObjectRetention",      "s3:GetObjectLegalHold",
  };
  const AclRule* const rule = rule_of(action);
  if (rule != nullptr) return rule->object;
  return std::find(std::begin(kOthers), std::end(kOthers), action) != std::end(kOthers);
}

std::string Resource::arn() const {
  if (bucket.empty()) return "arn:aws:s3:::*";
  std::string text = "arn:aws:s3:::";
  text += bucket;
  if (!key.empty()) {
    text += '/';
    text += key;
  }
  return text;
}

bool needs_object(const BucketAccess& access, std::string_view action) noexcept {
  return access.acls_count() && is_about_object(action);
}

Decision authorize(const Caller& caller, std::string_view action, const Resource& resource,
                   const Context& context, const BucketSide& side, Trace* trace) {
  ResourceSide result;
  result.account = side.owner;
  if (side.access.policy.policy != nullptr) result.policy = &side.access.policy;
  result.restrict_public =
      side.access.block.restrict_public_buckets && side.access.policy_is_public;
  result.owner_root_is_exempt = is_policy_action(action);
  if (side.access.acls_count()) {
    const bool foreign = side.object != nullptr && !side.object->owner.empty() &&
                         side.object->owner != side.owner && is_about_object(action);
    if (foreign) {
      add_trace_line(trace, "the object belongs to account " + side.object->owner +
                                ": the bucket's policy can deny but not allow");
      result.account = side.object->owner;
      result.policy_may_allow = false;
    }
    const AclRule* const rule = rule_of(action);
    if (rule != nullptr) {
      evaluate_acl(*caller.principal, *rule, side, context, result);
      add_trace_line(
          trace,
          std::string("the access control list of the ") + (rule->object ? "object" : "bucket") +
              (result.acl_allows || result.acl_allows_everyone ? " grants " : " does not grant ") +
              std::string(permission_name(rule->permission)));
    }
  }
  const std::string arn = resource.arn();
  return evaluate(*caller.principal, {action, arn, &context}, result, trace);
}

Decision authorize_own(const Caller& caller, std::string_view action, std::string_view arn,
                       const Context& context, Trace* trace) {
  ResourceSide side;
  side.account = caller.account;
  return evaluate(*caller.principal, {action, arn, &context}, side, trace);
}

}  // namespace strata::access
