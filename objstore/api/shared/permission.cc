// Evaluates policies, ACLs and S3 condition keys for a bucket or object.
#include "objstore/api/shared/permission.h"

#include <algorithm>
#include <utility>

#include "common/auth/access/named_grantee.h"
#include "common/auth/access/owner.h"
#include "common/base/codec/http_date.h"
#include "common/base/error_values.h"
#include "common/base/log.h"
#include "common/base/parse.h"
#include "common/base/strings.h"
#include "common/gateway/error_variants.h"
#include "objstore/object/bucket_config/cache/bucket_restrictions.h"
#include "objstore/services/iam/state.h"

namespace strata::api {
namespace {

struct VersionedAction {
  std::string_view action;
  std::string_view of_version;  // when the request names one
};
constexpr VersionedAction kVersionedActions[] = {
    {"s3:GetObject", "s3:GetObjectVersion"},
    {"s3:DeleteObject", "s3:DeleteObjectVersion"},
    {"s3:GetObjectAcl", "s3:GetObjectVersionAcl"},
    {"s3:PutObjectAcl", "s3:PutObjectVersionAcl"},
    {"s3:GetObjectTagging", "s3:GetObjectVersionTagging"},
    {"s3:PutObjectTagging", "s3:PutObjectVersionTagging"},
    {"s3:DeleteObjectTagging", "s3:DeleteObjectVersionTagging"},
    {"s3:GetObjectAttributes", "s3:GetObjectVersionAttributes"},
};

bool reads_object_tags(const std::vector<access::NamedPolicy>& policies) {
  return std::any_of(policies.begin(), policies.end(), [](const access::NamedPolicy& policy) {
    return policy.policy->reads_object_tags;
  });
}

// Whether the decision depends on the existing object.
bool depends_on_object(const access::Caller& caller, const bucket_config::BucketRules& rules,
                       std::string_view action) {
  if (access::needs_object(*rules.access, action)) return true;
  if (!access::is_about_object(action)) return false;
  const access::Principal& who = *caller.principal;
  const auto& policy = rules.access->policy.policy;
  return (policy != nullptr && policy->reads_object_tags) || reads_object_tags(who.policies) ||
         reads_object_tags(who.session_policies);
}

std::string_view action_of(const AccessQuery& access_query) {
  if (!access_query.version) return access_query.action;
  const auto* const row =
      std::ranges::find(kVersionedActions, access_query.action, &VersionedAction::action);
  return row == std::end(kVersionedActions) ? access_query.action : row->of_version;
}

bool is_outside(const Requester& requester, const bucket_config::BucketRules& rules) {
  return rules.restrictions != nullptr &&
         !rules.restrictions->admits(requester.request_info.client);
}

// Actions on a bucket from which the IP filter does not exempt the owner.
constexpr std::string_view kListingActions[] = {"s3:ListBucket", "s3:ListBucketVersions",
                                                "s3:ListBucketMultipartUploads",
                                                "s3:ListenBucketNotification"};

// The owner's root is exempt for bucket settings, as for the policy, so it can always repair them.
bool is_filtered(const Requester& requester, const AccessQuery& access_query) {
  if (!is_outside(requester, access_query.rules)) return false;
  const bool owner = access::is_owner(*requester.caller.principal, access_query.rules.owner);
  return !owner || !access_query.key.empty() || is_one_of(access_query.action, kListingActions);
}

// With Requester Pays, other accounts must accept the charges, which anonymous callers cannot.
bool is_unpaid(const Requester& requester, const bucket_config::BucketRules& rules) {
  if (!rules.requester_pays || requester.caller.account == rules.owner) return false;
  return requester.caller.is_anonymous() || !requester.terms || !requester.terms().pays;
}

// Whether a grantee such as "group-team@example.com" means this user of the bucket's account. An
// address is the user or group of that whole name, or else of what stands before its @.
bool is_meant_by(const Requester& requester, const bucket_config::BucketRules& rules,
                 std::string_view grantee) {
  const access::Principal& who = *requester.caller.principal;
  if (who.username.empty() || who.account != rules.owner) return false;
  const std::string_view name = grantee.substr(grantee.find('-') + 1);
  if (grantee.starts_with("domain-")) {
    return ascii_lower(who.username).ends_with("@" + ascii_lower(name));
  }
  const std::string_view local = name.substr(0, name.find('@'));
  const std::shared_ptr<const iam::State> state = requester.service.directory.state();
  if (grantee.starts_with("user-")) {
    return ascii_iequals(who.username, state->user(who.account, name) != nullptr ? name : local);
  }
  const iam::User* const user = state->user(who.account, who.username);
  if (user == nullptr || !grantee.starts_with("group-")) return false;
  return user->groups.contains(
      ascii_lower(state->group(who.account, name) != nullptr ? name : local));
}

// Adds the "s3:" condition keys to the global ones.
class ObjectContext final : public access::GlobalContext {
 public:
  ObjectContext(const Requester& requester, const access::RequestInfo& request_info,
                const AccessQuery& access_query, const object::Extras* object)
      : GlobalContext(*requester.caller.principal, request_info),
        requester_(requester),
        access_query_(access_query),
        object_(object) {}

  [[nodiscard]] Values find(std::string_view key) const override {
    constexpr std::string_view kExistingTag = "existingobjecttag/";
    constexpr std::string_view kRequestTag = "requestobjecttag/";
    if (Values found =
            requester_.overrides == nullptr ? Values() : requester_.overrides->find(key)) {
      return found;
    }
    if (key.starts_with(access::kGranteeKey)) {
      key.remove_prefix(access::kGranteeKey.size());
      return is_meant_by(requester_, access_query_.rules, key) ? one("true") : Values();
    }
    if (Values found = of_bucket_tags(key)) return found;
    if (!key.starts_with("s3:")) return GlobalContext::find(key);
    key.remove_prefix(3);
    if (key == "resourceaccount") return if_any(request_info().resource_account);
    if (key == "versionid" && access_query_.version) return one(*access_query_.version);
    if (key.starts_with(kExistingTag)) {
      return object_ == nullptr ? Values() : tag_of(object_->tags, key.substr(kExistingTag.size()));
    }
    if (key.starts_with(kRequestTag)) return tag_of(terms().tags, key.substr(kRequestTag.size()));
    if (key == "requestobjecttagkeys") return names_of(terms().tags);
    if (key == "object-lock-remaining-retention-days") return remaining_days();
    return if_there(terms().values.find(key));
  }

 private:
  // Condition values for the bucket's tags, and for those that the request adds or removes.
  [[nodiscard]] Values of_bucket_tags(std::string_view key) const {
    constexpr std::string_view kAskedTag = "aws:requesttag/";
    for (const std::string_view family : {"aws:resourcetag/", "s3:buckettag/"}) {
      if (access_query_.rules.tags == nullptr || !key.starts_with(family)) continue;
      return tag_of(*access_query_.rules.tags, key.substr(family.size()));
    }
    if (access_query_.stated == nullptr || !access_query_.key.empty()) return std::nullopt;
    const object::Tags& asked = access_query_.stated->tags;
    if (key == "aws:tagkeys") return names_of(asked);
    if (!key.starts_with(kAskedTag) || access_query_.action == "s3:UntagResource")
      return std::nullopt;
    return tag_of(asked, key.substr(kAskedTag.size()));
  }

  static Values tag_of(const object::Tags& tags, std::string_view wanted) {
    for (const auto& [name, value] : tags) {
      if (ascii_iequals(name, wanted)) return one(value);
    }
    return std::nullopt;
  }

  static Values names_of(const object::Tags& tags) {
    std::vector<std::string> names;
    names.reserve(tags.size());
    for (const auto& [name, value] : tags) names.push_back(name);
    return names.empty() ? Values() : Values(std::move(names));
  }

  // Rounds up to whole days, so that exceeding a limit by any amount counts.
  [[nodiscard]] Values remaining_days() const {
    const auto until = codec::parse_iso8601(terms().values.get("object-lock-retain-until-date"));
    if (!until) return std::nullopt;
    const auto left = until->time_since_epoch() - std::chrono::milliseconds(request_info().now_ms);
    const int64_t days = std::chrono::ceil<std::chrono::days>(left).count();
    return one(std::to_string(std::max<int64_t>(days, 0)));
  }

  [[nodiscard]] const ConditionValues& terms() const {
    if (terms_) return *terms_;
    ConditionValues& all =
        terms_.emplace(requester_.terms ? requester_.terms() : ConditionValues());
    if (access_query_.stated == nullptr) return all;
    for (const auto& [key, value] : access_query_.stated->values.all()) all.values.set(key, value);
    all.tags.insert(all.tags.end(), access_query_.stated->tags.begin(),
                    access_query_.stated->tags.end());
    return all;
  }

  const Requester& requester_;
  const AccessQuery& access_query_;
  const object::Extras* const object_;
  mutable std::optional<ConditionValues> terms_;
};

}  // namespace

void ConditionValues::add(std::string_view key, const std::string* value) {
  if (value != nullptr) values.set(key, *value);
}

void ConditionValues::add_protection(const std::optional<object::Retention>& retention,
                                     std::optional<bool> legal_hold) {
  if (legal_hold) values.set("object-lock-legal-hold", *legal_hold ? "ON" : "OFF");
  if (!retention) return;
  const bool governance = retention->mode == object::RetentionMode::kGovernance;
  values.set("object-lock-mode", governance ? "GOVERNANCE" : "COMPLIANCE");
  values.set("object-lock-retain-until-date", codec::format_iso8601(retention->until));
}

void ConditionValues::add_url_age(std::optional<io::WallTime> signed_at, io::WallTime now) {
  values.set("authtype", "REST-QUERY-STRING");
  values.set("signatureage", std::to_string((now - signed_at.value_or(io::WallTime())).count()));
}

bool owns(const Requester& requester, const bucket_config::BucketRules& rules) noexcept {
  return !rules.name.empty() &&
         access::owner_decides(requester.caller, rules.owner, *rules.access) &&
         !is_outside(requester, rules);
}

async::Task<Result<std::optional<object::Extras>>> look_up(const Requester& requester,
                                                           const AccessQuery& access_query) {
  const bucket_config::BucketRules& rules = access_query.rules;
  if (rules.name.empty() || access_query.key.empty() ||
      !depends_on_object(requester.caller, rules, action_of(access_query))) {
    co_return std::optional<object::Extras>();
  }
  object::VersionName name{rules.name, std::string(access_query.key), access_query.version};
  Result<object::ObjectInfo> info = co_await requester.service.store.describe(std::move(name));
  if (info.ok()) co_return std::optional<object::Extras>(std::move(info->extras));
  const Code why = info.error().code;
  if (why != Code::kNotFound && why != Code::kInvalidArgument) co_return std::move(info).error();
  co_return std::optional<object::Extras>();
}

Result<access::Decision> decide(const Requester& requester, const AccessQuery& access_query,
                                const object::Extras* object, access::Trace* trace) {
  const bucket_config::BucketRules& rules = access_query.rules;
  const std::string_view action = action_of(access_query);
  if (trace == nullptr && owns(requester, rules)) {
    access::Decision yes;
    yes.allowed = true;
    return yes;
  }
  if (is_filtered(requester, access_query)) {
    access::Decision no;
    no.reason = "the bucket's IP filter does not admit the client's address";
    return no;
  }
  if (is_unpaid(requester, rules)) {
    access::Decision no;
    no.reason = "the bucket has Requester Pays, and the caller does not accept the charges";
    return no;
  }
  access::RequestInfo request_info = requester.request_info;
  request_info.now_ms = requester.service.clock.wall_now().time_since_epoch().count();
  if (request_info.region.empty()) request_info.region = requester.service.region;
  request_info.resource_account = rules.owner;
  const ObjectContext context(requester, request_info, access_query, object);
  if (rules.name.empty()) {
    const std::string arn = access::Resource{access_query.new_bucket, access_query.key}.arn();
    return access::authorize_own(requester.caller, action, arn, context, trace);
  }
  access::ObjectSide side;
  if (object != nullptr) side.owner = object->owner;
  if (object != nullptr && !object->acl.empty()) {
    TRY_ASSIGN(side.acl, access::decode_acl(object->acl));
  }
  const auto ask = [&](std::string_view asked) {
    return access::authorize(requester.caller, asked, {rules.name, access_query.key}, context,
                             {rules.owner, *rules.access, object == nullptr ? nullptr : &side},
                             trace);
  };
  access::Decision decision = ask(action);
  // An explicit Deny still applies.
  if (requester.service.versions_imply_current && action == "s3:GetObject" && !decision.allowed &&
      decision.policy.empty()) {
    access::Decision implied = ask("s3:GetObjectVersion");
    if (implied.allowed) return implied;
  }
  return decision;
}

Status require_of(const Requester& requester, const AccessQuery& access_query,
                  const object::Extras* object) {
  TRY_ASSIGN(const access::Decision decision, decide(requester, access_query, object));
  if (decision.allowed) {
    // There is no versioned write action, so writing a version requires permission to read it.
    if (!access_query.version || access_query.action != "s3:PutObject") return {};
    return require_of(requester,
                      {access_query.rules, "s3:GetObject", access_query.key, access_query.version},
                      object);
  }
  const std::string_view action = action_of(access_query);
  if (log::enabled(log::Level::kDebug)) {
    log::debug(requester.denied_event, {{"action", action}, {"why", decision.explain()}});
  }
  if (requester.denied != nullptr)
    return requester.denied(requester.caller, access_query.rules, action);
  return Error(Code::kPermissionDenied, "Access Denied")
      .with(error_value::kVariant, gateway::variant::kPlainDenial);
}

async::Task<Status> require(Requester requester, AccessQuery access_query) {
  if (owns(requester, access_query.rules)) co_return Status();
  AccessQuery seen = access_query;
  if (seen.version && seen.action == "s3:PutObject") seen.action = "s3:GetObject";
  CO_TRY_ASSIGN(const std::optional<object::Extras> object, co_await look_up(requester, seen));
  co_return require_of(requester, access_query, object ? &*object : nullptr);
}

async::Task<Status> require_match(Requester requester, const bucket_config::BucketRules& rules,
                                  std::string_view key, const std::string* if_match) {
  if (if_match == nullptr || *if_match == "*") co_return Status();
  AccessQuery read{rules, "s3:GetObject", key};
  Status allowed = co_await require(std::move(requester), std::move(read));
  co_return allowed;
}

async::Task<bool> may_copy_tags(const Requester& requester, const bucket_config::BucketRules& rules,
                                const object::CopyRequest& copy,
                                const bucket_config::BucketRules& source_rules) {
  if (!require_of(requester, {rules, "s3:PutObjectTagging", copy.key}, nullptr).ok())
    co_return false;
  const AccessQuery read{source_rules, "s3:GetObjectTagging", copy.source_key,
                         copy.source_version_id};
  const Status allowed = co_await require(requester, read);
  co_return allowed.ok();
}

void redact_for(const Requester& requester, const bucket_config::BucketRules& rules, Seen seen,
                object::ObjectInfo& info) {
  if (owns(requester, rules)) return;
  const object::Extras whole = info.extras;
  const auto hidden = [&](std::string_view action) {
    AccessQuery access_query{rules, action, info.key};
    if (seen == Seen::kListedVersion) access_query.version = info.version_id;
    const Result<access::Decision> decision = decide(requester, access_query, &whole);
    return !decision.ok() || !decision->allowed;
  };
  auto& metadata = info.attributes.user_metadata;
  if (seen != Seen::kRead && !metadata.empty() && hidden("s3:GetObject")) metadata.clear();
  if (!whole.tags.empty() && hidden("s3:GetObjectTagging")) info.extras.tags.clear();
  if (whole.retention && hidden("s3:GetObjectRetention")) info.extras.retention.reset();
  if ((whole.legal_hold || whole.event_hold) && hidden("s3:GetObjectLegalHold")) {
    info.extras.legal_hold.reset();
    info.extras.event_hold.reset();
  }
}

}  // namespace strata::api
