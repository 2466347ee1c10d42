// storage.buckets.getIamPolicy and setIamPolicy.
//
// Bindings are stored in the bucket policy, which S3 reads too: one statement each for allUsers,
// allAuthenticatedUsers and named users, with the role in its Sid. Other statements can be read and
// changed only through S3. A member maps to this server's user of that name. Its spelling is also
// stored, so that a client reads back what it set. Conditional bindings (one statement per
// alternative), groups and domains (one statement each), and members that need no statement are
// stored as written too.
#include <algorithm>
#include <optional>
#include <utility>

#include "common/auth/access/bucket_access.h"
#include "common/auth/access/named_grantee.h"
#include "common/base/codec/text.h"
#include "common/base/digest/checksum.h"
#include "common/base/strings.h"
#include "objstore/api/gcs/bucket/iam_condition.h"
#include "objstore/api/gcs/call/bucket_resource.h"
#include "objstore/api/gcs/call/json_members.h"
#include "objstore/api/gcs/call/operations.h"
#include "objstore/api/gcs/call/permission.h"
#include "objstore/api/gcs/call/preconditions.h"
#include "objstore/api/gcs/call/writing.h"
#include "objstore/api/gcs/request/errors.h"
#include "objstore/api/gcs/request/json.h"
#include "objstore/api/shared/policy_statements.h"

namespace strata::gcs {

namespace {

constexpr std::string_view kEverybody = "allUsers";
constexpr std::string_view kSignedIn = "allAuthenticatedUsers";
constexpr std::string_view kSignedInTail = "SignedIn";
constexpr std::string_view kUsersTail = "Users";
constexpr const char* kMembers = "members";
constexpr const char* kAsWritten = "bindingsAsWritten";
constexpr size_t kAsWrittenBytesMax = 32 * kKiB;
constexpr size_t kSpellingsBytesMax = 64 * kKiB;
constexpr std::string_view kConditionalSid = "GoogleConditional";
constexpr std::string_view kAgentsTail = "@gs-project-accounts.iam.gserviceaccount.com";
constexpr uint64_t kVersionWithConditions = 3;
constexpr size_t kMembersMax = 1500;  // as on Google
constexpr size_t kMemberBytesMax = 320;

struct Role {
  std::string_view google;
  std::string_view sid;
  std::string_view actions;  // space-separated
};
constexpr Role kRoles[] = {
    {"roles/storage.objectViewer", "GoogleObjectViewer", "s3:GetObject s3:ListBucket"},
    {"roles/storage.legacyObjectReader", "GoogleLegacyObjectReader", "s3:GetObject"},
    {"roles/storage.legacyBucketReader", "GoogleLegacyBucketReader", "s3:ListBucket"},
    {"roles/storage.objectCreator", "GoogleObjectCreator", "s3:PutObject"},
    {"roles/storage.objectUser", "GoogleObjectUser",
     "s3:GetObject s3:ListBucket s3:PutObject s3:DeleteObject"},
    {"roles/storage.objectAdmin", "GoogleObjectAdmin",
     "s3:GetObject s3:ListBucket s3:PutObject s3:DeleteObject"},
    {"roles/storage.legacyBucketWriter", "GoogleLegacyBucketWriter",
     "s3:ListBucket s3:PutObject s3:DeleteObject"},
    {"roles/storage.legacyObjectOwner", "GoogleLegacyObjectOwner",
     "s3:GetObject s3:GetObjectAcl s3:PutObjectAcl"},
    {"roles/storage.legacyBucketOwner", "GoogleLegacyBucketOwner",
     "s3:ListBucket s3:PutObject s3:DeleteObject s3:GetBucket* s3:PutBucket* "
     "s3:GetLifecycleConfiguration s3:PutLifecycleConfiguration"},
    {"roles/storage.admin", "GoogleAdmin", "s3:*"},
};

// The role encoded in a statement's Sid; null for a statement that was set through S3.
const Role* role_of_sid(std::string_view sid) {
  for (const Role& role : kRoles) {
    if (!sid.starts_with(role.sid)) continue;
    if (is_one_of(sid.substr(role.sid.size()), {"", kSignedInTail, kUsersTail})) return &role;
  }
  return nullptr;
}

std::string etag_of_policy(const object::BucketSettings& settings) {
  const std::string* const policy = settings.find(object::BucketSetting::kPolicy);
  std::string text = policy == nullptr ? std::string() : *policy;
  const Json own = google_settings(settings);
  if (own.contains(kAsWritten)) text += own[kAsWritten].dump();
  return codec::to_base64(std::to_string(text.empty() ? 0 : digest::xxh3(as_bytes(text))));
}

// The bindings stored as written, except those whose statements an S3 client has since removed.
Json bindings_as_written(const object::BucketSettings& settings) {
  const Json policy = api::policy_in(settings);
  Json bindings = Json::array();
  for (Json binding : google_settings(settings).value(kAsWritten, Json::array())) {
    const std::string sid = text_in(binding, "sid");
    binding.erase("sid");
    const Json& statements = policy["Statement"];
    if (sid.empty() || std::any_of(statements.begin(), statements.end(), [&sid](const Json& one) {
          return text_in(one, "Sid") == sid;
        })) {
      bindings.push_back(std::move(binding));
    }
  }
  return bindings;
}

bool has_condition(const Json& bindings) {
  return std::any_of(bindings.begin(), bindings.end(),
                     [](const Json& one) { return one.contains("condition"); });
}

Error version_too_low() {
  return invalid("The policy has conditions: its version must be at least 3.");
}

// The members of one of our statements, as they were written.
std::vector<std::string> members_of(const Json& statement, const Json& written) {
  const std::string sid = text_in(statement, "Sid");
  if (sid.ends_with(kSignedInTail)) return {std::string(kSignedIn)};
  if (!sid.ends_with(kUsersTail)) return {std::string(kEverybody)};
  std::vector<std::string> members;
  const Json& arns = member_in(member_in(statement, "Principal"), "AWS");  // a list, or one text
  for (const Json& arn : arns) {
    if (!arn.is_string()) continue;
    const std::string text = arn.get<std::string>();
    const std::string known = text_in(written, text);
    members.push_back(known.empty() ? "user:" + text.substr(text.rfind('/') + 1) : known);
  }
  return members;
}

std::string iam_json(const object::BucketInfo& bucket) {
  const Json written = google_settings(*bucket.settings).value(kMembers, Json::object());
  const Json policy = api::policy_in(*bucket.settings);
  Json bindings = Json::array();
  const auto add = [&bindings](const std::string& role, const Json& members) {
    auto same = std::find_if(bindings.begin(), bindings.end(), [&role](const Json& one) {
      return text_in(one, "role") == role && !one.contains("condition");
    });
    if (same == bindings.end()) same = bindings.insert(same, Json{{"role", role}});
    for (const Json& member : members) (*same)["members"].push_back(member);
  };
  for (const Json& statement : policy["Statement"]) {
    const Role* const role = role_of_sid(text_in(statement, "Sid"));
    if (role != nullptr) add(std::string(role->google), members_of(statement, written));
  }
  for (const Json& binding : bindings_as_written(*bucket.settings)) {
    if (binding.contains("condition")) {
      bindings.push_back(binding);
    } else {
      add(text_in(binding, "role"), binding.value("members", Json::array()));
    }
  }
  JsonWriter out;
  out.open().text("kind", "storage#policy");
  out.text("resourceId", "projects/_/buckets/" + bucket.name);
  out.number("version", has_condition(bindings) ? kVersionWithConditions : 1);
  out.text("etag", etag_of_policy(*bucket.settings)).raw("bindings", bindings.dump()).close();
  return std::move(out).take();
}

// A role and the members that it is granted to.
struct Binding {
  const Role* role = nullptr;
  bool everybody = false;
  bool signed_in = false;
  std::vector<std::string> arns;
  std::vector<std::string> groups;  // and domains
  std::vector<std::string> agents;  // and a project's teams: only the owner is in one
};
struct Bindings {
  std::vector<Binding> list;
  Json written = Json::object();  // member by ARN
  Json as_written = Json::array();
  Json conditional = Json::array();  // statements

  [[nodiscard]] bool are_public() const {
    return std::any_of(list.begin(), list.end(),
                       [](const Binding& one) { return one.everybody || one.signed_in; });
  }
};

Json statement_of(const Role& role, std::string_view tail, Json principal,
                  const std::string& bucket) {
  return api::allow_statement(std::string(role.sid) + std::string(tail), std::move(principal),
                              role.actions, bucket);
}

// Membership is tested at each request. The test of the account keeps the policy from being public.
Json statement_of_group(const Call& call, const Role& role, std::string member) {
  member[member.find(':')] = '-';
  Json statement = statement_of(role, "", "*", call.bucket_name);
  Json& equals = statement["Condition"]["StringEquals"];
  equals["aws:PrincipalAccount"] = call.rules.owner;
  equals[std::string(access::kGranteeKey) + member] = "true";
  return statement;
}

// Adds a statement with a condition, and notes its Sid in the binding that is stored as written.
Status add_numbered(Json statement, Json& binding, Bindings& out) {
  constexpr size_t kNumberedMax = 200;  // more than fit into a bucket policy
  if (out.conditional.size() == kNumberedMax) return invalid("The policy is too large.");
  binding["sid"] = std::string(kConditionalSid) + std::to_string(out.conditional.size());
  statement["Sid"] = binding["sid"];
  out.conditional.push_back(std::move(statement));
  return {};
}

void add_statements(const Binding& binding, const std::string& bucket, Json& statements) {
  if (binding.everybody) statements.push_back(statement_of(*binding.role, "", "*", bucket));
  if (binding.signed_in) {
    Json statement = statement_of(*binding.role, kSignedInTail, "*", bucket);
    statement["Condition"]["StringEquals"]["aws:PrincipalType"] = {"Account", "User",
                                                                   "AssumedRole"};
    statements.push_back(std::move(statement));
  }
  if (binding.arns.empty()) return;
  const Json users = {{"AWS", binding.arns}};
  statements.push_back(statement_of(*binding.role, kUsersTail, users, bucket));
}

Status add_member(const Call& call, const std::string& member, Binding& binding, Json& written) {
  if (member == kEverybody) {
    binding.everybody = true;
    return {};
  }
  if (member == kSignedIn) {
    binding.signed_in = true;
    return {};
  }
  if (member.size() > kMemberBytesMax) return invalid("A member's name is too long.");
  const size_t colon = member.find(':');
  const std::string kind = member.substr(0, colon);
  if (is_one_of(kind, {"principal", "principalSet", "deleted"})) {
    return not_implemented("A member of the type " + kind);
  }
  const bool group = kind == "group" || kind == "domain";
  const bool team = is_one_of(kind, {"projectOwner", "projectEditor", "projectViewer"});
  if (kind.size() + 1 >= member.size() ||
      (!group && !team && kind != "user" && kind != "serviceAccount")) {
    return invalid("The member " + member +
                   " is of an unknown type. Please set a valid type prefix for the member.");
  }
  if (group || team || member.ends_with(kAgentsTail)) {
    std::vector<std::string>& list = group ? binding.groups : binding.agents;
    if (!is_one_of(member, list)) list.push_back(member);
    return {};
  }
  const std::shared_ptr<const iam::State> state = call.service.directory.state();
  const std::string email = member.substr(colon + 1);
  const iam::User* const user = find_member(*state, call.rules.owner, email);
  if (user == nullptr)
    return invalid("User " + email +
                   " does not exist on this server. Create an HMAC key for it first.");
  std::string arn = iam::user_arn(*user);
  written[arn] = member;
  if (!is_one_of(arn, binding.arns)) binding.arns.push_back(std::move(arn));
  return {};
}

// members: a list.
Status add_members(const Call& call, const Json& members, Binding& binding, Json& written) {
  for (const Json& member : members) {
    if (!member.is_string()) return invalid("A member of a binding is no text.");
    TRY(add_member(call, member.get<std::string>(), binding, written));
  }
  return {};
}

// Keeps the actions that apply to one of the resources. Any other would make the policy invalid.
Json actions_on(const Json& actions, const std::vector<std::string>& resources) {
  Json kept = Json::array();
  for (const Json& action : actions) {
    const auto applies = [&action](const std::string& resource) {
      const bool is_bucket = resource.find('/') == std::string::npos;
      const bool on_bucket = action.get<std::string>().find("Object") == std::string::npos;
      return action == "s3:*" || is_bucket == on_bucket;
    };
    if (std::ranges::any_of(resources, applies)) kept.push_back(action);
  }
  return kept;
}

Status add_conditional(const Call& call, const Role& role, const Json& item, Bindings& out) {
  constexpr size_t kConditionsMax = 100;
  if (out.as_written.size() == kConditionsMax)
    return invalid("A policy has at most 100 conditions.");
  Binding binding;
  binding.role = &role;
  Json spellings;
  TRY(add_members(call, item["members"], binding, spellings));
  if (binding.everybody || binding.signed_in) {
    return invalid("Conditions are not allowed on allUsers and allAuthenticatedUsers.");
  }
  Json kept = {{"role", role.google}, {"members", item["members"]}};
  for (const char* name : {"title", "description", "expression", "location"}) {
    const std::string text = text_in(item["condition"], name);
    if (!text.empty()) kept["condition"][name] = text;
  }
  const std::string expression = text_in(item["condition"], "expression");
  if (expression.empty()) return invalid("A condition has an expression.");
  TRY_ASSIGN(const std::vector<ConditionCase> cases,
             cases_of_condition(expression, call.bucket_name));
  Json granted = Json::array();
  add_statements(binding, call.bucket_name, granted);
  for (const std::string& group : binding.groups) {
    granted.push_back(statement_of_group(call, role, group));
  }
  for (const ConditionCase& one : cases) {
    for (Json statement : granted) {
      statement["Action"] = actions_on(statement["Action"], one.resources);
      if (statement["Action"].empty()) break;
      statement["Resource"] = one.resources;
      if (!one.condition.is_null()) statement["Condition"].merge_patch(one.condition);
      TRY(add_numbered(std::move(statement), kept, out));
    }
  }
  out.as_written.push_back(std::move(kept));
  return {};
}

Result<Bindings> bindings_of(const Call& call, const Json& document) {
  Bindings out;
  const Json bindings = document.value("bindings", Json::array());
  if (bindings.is_null()) return out;
  if (!bindings.is_array()) return invalid("Invalid value for bindings.");
  size_t count = 0;
  for (const Json& item : bindings) {
    const Json members = item.is_object() ? item.value("members", Json()) : Json();
    if (!members.is_array()) return invalid("A binding has a role and members.");
    if (members.empty()) continue;
    const std::string name = text_in(item, "role");
    const Role* const role = std::ranges::find(kRoles, name, &Role::google);
    if (role == std::end(kRoles))
      return invalid("Role " + name + " is not supported for this resource.");
    count += members.size();
    if (count > kMembersMax) return invalid("A policy has at most 1,500 members.");
    if (!item.value("condition", Json()).is_null()) {
      TRY(add_conditional(call, *role, item, out));
      if (out.as_written.dump().size() > kAsWrittenBytesMax) break;
      continue;
    }
    auto binding = std::ranges::find(out.list, role, &Binding::role);
    if (binding == out.list.end()) {
      binding = out.list.insert(out.list.end(), Binding());
      binding->role = role;
    }
    TRY(add_members(call, members, *binding, out.written));
  }
  for (const Binding& binding : out.list) {
    for (const std::string& group : binding.groups) {
      Json kept = {{"role", binding.role->google}, {"members", Json::array({group})}};
      TRY(add_numbered(statement_of_group(call, *binding.role, group), kept, out));
      out.as_written.push_back(std::move(kept));
    }
    if (binding.agents.empty()) continue;
    out.as_written.push_back({{"role", binding.role->google}, {"members", binding.agents}});
  }
  if (out.as_written.dump().size() > kAsWrittenBytesMax ||
      out.written.dump().size() > kSpellingsBytesMax) {
    return invalid("The policy is too large.");
  }
  return out;
}

Status apply_bindings(const Bindings& bindings, const object::BucketInfo& bucket,
                      object::BucketSettings& settings) {
  const bool blocked = settings.find(object::BucketSetting::kPublicAccessBlock) == nullptr;
  if (bindings.are_public() && blocked) {
    return Error(Code::kPreconditionFailed, code::kPublicAccessPrevented,
                 "The member bindings allUsers and allAuthenticatedUsers are not allowed since "
                 "public access prevention is enforced.");
  }
  Json policy = api::policy_in(settings);
  if (!bindings.conditional.empty()) policy["Version"] = "2012-10-17";  // needed for ${*}
  Json added = bindings.conditional;
  for (const Binding& binding : bindings.list) add_statements(binding, bucket.name, added);
  const auto is_own = [](std::string_view sid) {
    return role_of_sid(sid) != nullptr || sid.starts_with(kConditionalSid);
  };
  // The policy's size limit also bounds the members.
  TRY(api::replace_statements(std::move(policy), is_own, added, bucket.name, settings));
  Json own = google_settings(settings);
  own.erase(kMembers);
  if (!bindings.written.empty()) own[kMembers] = bindings.written;
  own.erase(kAsWritten);
  if (!bindings.as_written.empty()) own[kAsWritten] = bindings.as_written;
  set_google_settings(settings, own);
  return {};
}

}  // namespace

ResponseTask get_iam_policy(const Call& call) {
  CO_TRY_ASSIGN(const std::optional<uint64_t> version,
                call.query.number("optionsRequestedPolicyVersion"));
  // A client that knows no conditions would write the bindings back without them.
  if (version.value_or(1) < kVersionWithConditions &&
      has_condition(bindings_as_written(*call.bucket.settings))) {
    co_return version_too_low();
  }
  co_return json_response(iam_json(call.bucket));
}

ResponseTask set_iam_policy(const Call& call) {
  CO_TRY_ASSIGN(const Json document, co_await read_document(call));
  CO_TRY_ASSIGN(const Bindings bindings, bindings_of(call, document));
  const std::string etag = text_in(document, "etag");
  CO_TRY_ASSIGN(const std::optional<int64_t> version, number_in(document, "version"));
  object::BucketEdit edit = [&](const object::BucketInfo& bucket,
                                object::BucketSettings& settings) -> Status {
    TRY(check_metageneration(call, metageneration_of(bucket)));
    if (!etag.empty() && etag != etag_of_policy(settings)) {
      return Error(Code::kPreconditionFailed, "the policy changed since it was read");
    }
    if (has_condition(bindings.as_written)) {
      if (!has_uniform_access(settings)) {
        return Error(Code::kPreconditionFailed, code::kNeedsUniformAccess,
                     "To set IAM conditions in this bucket, enable uniform bucket-level access.");
      }
      if (std::cmp_less(version.value_or(1), kVersionWithConditions)) return version_too_low();
    }
    return apply_bindings(bindings, bucket, settings);
  };
  CO_TRY_ASSIGN(const object::BucketInfo edited, co_await edited_bucket(call, std::move(edit)));
  co_return json_response(iam_json(edited));
}

}  // namespace strata::gcs
