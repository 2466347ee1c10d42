// STS operations, which issue temporary credentials.
//
// Source: AWS Security Token Service API reference.
#include <algorithm>

#include "common/auth/access/authorize.h"
#include "common/auth/access/evaluate.h"
#include "common/auth/access/federated.h"
#include "common/auth/access/owner.h"
#include "common/auth/access/policy_syntax.h"
#include "common/base/codec/text.h"
#include "common/base/parse.h"
#include "objstore/services/iam/call_context.h"
#include "objstore/services/iam/key_stamps.h"
#include "objstore/services/iam/operations.h"
#include "objstore/services/iam/tags.h"

namespace strata::iam {

namespace {

constexpr uint64_t kSecondsMin = 900;
constexpr uint64_t kRoleSecondsUsual = 3600;
constexpr uint64_t kUserSecondsUsual = 43'200;
constexpr uint64_t kUserSecondsMax = 129'600;
constexpr uint64_t kRootSecondsMax = 3600;
constexpr uint64_t kOwnRightsSecondsMax = 31'536'000;  // MinIO's year
constexpr size_t kFederatedNameBytesMax = 32;
constexpr size_t kSessionNameBytesMin = 2;
constexpr size_t kSessionNameBytesMax = 64;
constexpr size_t kSessionPolicyArnsMax = 10;
constexpr std::string_view kAssumeRole = "sts:AssumeRole";
constexpr std::string_view kTagSession = "sts:TagSession";
constexpr size_t kTokenBytes = 120;
// Each new session removes up to this many expired ones, so that they do not accumulate.
constexpr size_t kExpiredAtOnce = 100;

Result<uint64_t> duration(const ApiCall& call, uint64_t usual, uint64_t longest) {
  const std::string* text = call.find("DurationSeconds");
  if (text == nullptr) return std::min(usual, longest);
  const auto seconds = parse_u64(*text);
  if (!seconds || *seconds < kSecondsMin) {
    return error(code::kValidationError,
                 "1 validation error detected: Value '" + text->substr(0, 32) +
                     "' at 'durationSeconds' failed to satisfy constraint: Member must have value "
                     "greater than or equal to 900");
  }
  if (*seconds > longest) {
    return error(code::kValidationError,
                 "The requested DurationSeconds exceeds the maximum session duration of " +
                     std::to_string(longest) + " seconds.");
  }
  return *seconds;
}

Status sweep_expired(ApiCall& call) {
  size_t expired = 0;
  for (const auto& [entry, row] : call.state.sessions_by_expiry()) {
    if (find_in(call.state.sessions, row)->expires_ms > call.now_ms()) break;
    call.draft->erase(row);
    if (++expired == kExpiredAtOnce) break;
  }
  if (call.state.sessions.size() >= kSessionsMax) {
    return error(code::kLimitExceeded,
                 "There are 10,000 live sessions already: wait for some to "
                 "expire.");
  }
  return {};
}

void expire_with_opener(const State& state, Session& session) {
  for (const auto& [entry, row] : state.holders_of_key(session.opener)) {
    const User* const user = find_in(state.users, row);
    if (user == nullptr) continue;
    const AccessKey& key = *std::ranges::find(user->keys, session.opener, &AccessKey::id);
    if (key.expires_ms != 0) session.expires_ms = std::min(session.expires_ms, key.expires_ms);
  }
}

// Ties the session to the caller's key as it was when the request was authenticated. A chained
// session has its parent's opener, and expires with its parent at the latest.
Status set_opener(const ApiCall& call, Session& session) {
  const access::Principal& who = *call.caller.principal;
  if (who.session_key.empty()) {
    // Where an account's number is accepted as its key, that key has no stamp and never ends.
    session.opener = who.access_key.empty() ? who.account : who.access_key;
    if (!who.key_stamp.empty()) bind_to_stamp(session, who.key_stamp);
    expire_with_opener(call.state, session);
    return {};
  }
  const Session* const parent = find_in(call.state.sessions, rows::session(who.session_key));
  if (parent == nullptr || parent->expires_ms <= call.now_ms()) {
    return Error(Code::kPermissionDenied, "InvalidToken",
                 "The security token included in the request is invalid.");
  }
  session.parent = parent->key.id;
  session.opener = parent->opener;
  session.opener_stamp = parent->opener_stamp;
  session.expires_ms = std::min(session.expires_ms, parent->expires_ms);
  return {};
}

Result<Session> new_session(ApiCall& call, uint64_t seconds) {
  Session session;
  session.key = make_key(call.state, call.random, "ASIA", call.now_ms());
  session.token = codec::to_base64(call.random.bytes(kTokenBytes));
  session.expires_ms = call.now_ms() + static_cast<int64_t>(seconds) * 1000;
  if (!call.parameters.text("TokenRevokeType").empty()) {
    TRY_ASSIGN(session.revoke_type, call.need("TokenRevokeType", kArnBytesMax));
  }
  TRY(set_opener(call, session));
  return session;
}

// Expiration is reported in real time, because SDKs compare it with their own clock to renew.
void write_credentials(const ApiCall& call, const Session& session) {
  codec::XmlWriter& xml = call.xml;
  xml.open("Credentials").element("AccessKeyId", session.key.id);
  xml.element("SecretAccessKey", session.key.secret).element("SessionToken", session.token);
  xml.element("Expiration", iso_time(session.expires_ms - call.clock_offset.count())).close();
}

Status narrow(const ApiCall& call, Session& session) {
  if (call.find("Policy") != nullptr) {
    Result<Document> document = need_document(call, "Policy", access::PolicyKind::kIdentity,
                                              access::kSessionPolicyBytesMax);
    if (!document.ok() && document.error().reason == code::kLimitExceeded) {
      return error(code::kPackedPolicyTooLarge, "A session policy has at most 2048 characters.");
    }
    if (!document.ok()) return std::move(document).error();
    session.policies.push_back(std::move(*document));
    session.narrowed = true;
  }
  const std::vector<std::string> arns =
      call.parameters.values("PolicyArns.member", ".arn", kListItemsMax);
  if (arns.size() > kSessionPolicyArnsMax) {
    return error(code::kPackedPolicyTooLarge, "A session has at most 10 policy ARNs.");
  }
  for (const std::string& arn : arns) {
    const ManagedPolicy* policy = call.state.policy_by_arn(arn);
    if (policy == nullptr || (policy->account != "aws" && policy->account != session.account)) {
      return error(code::kInvalidInput, "The policy " + arn + " does not exist.");
    }
    session.policies.push_back(policy->find(policy->default_version)->document);
    session.narrowed = true;
  }
  return {};
}

Error may_not_assume(const ApiCall& call, const std::string& arn,
                     std::string_view action = kAssumeRole) {
  return {Code::kPermissionDenied, code::kAccessDenied,
          "User: " + call.caller.principal->arn +
              " is not authorized to perform: " + std::string(action) + " on resource: " + arn};
}

// The role of an ARN, of any account; null if there is none.
const Role* find_role(const State& state, const std::string& arn) {
  constexpr std::string_view kIam = "arn:aws:iam::";
  constexpr size_t kAccountDigits = 12;
  if (!arn.starts_with(kIam) || arn.size() < kIam.size() + kAccountDigits) return nullptr;
  const std::string account = arn.substr(kIam.size(), kAccountDigits);
  const Role* role = state.role(account, arn.substr(arn.rfind('/') + 1));
  return role != nullptr && role_arn(*role) == arn ? role : nullptr;
}

// Checks the role's trust policy for `action`: kAssumeRole, or kTagSession for passing tags.
Status check_trust(const ApiCall& call, const Role& role, const std::string& arn,
                   std::string_view action) {
  access::RequestInfo request_info = call.request_info;
  request_info.resource_account = role.account;
  const CallContext context(*call.caller.principal, request_info, call.parameters, &role.tags);
  const access::NamedPolicy trust{"trust policy of " + role.name, role.trust.policy};
  access::ResourceSide side;
  side.account = role.account;
  side.policy = &trust;
  const access::Decision decision =
      access::evaluate(*call.caller.principal, {action, arn, &context}, side);
  // Even within the same account, the trust policy itself must allow the caller.
  if (!decision.allowed ||
      access::evaluate_policy(trust, *call.caller.principal, {action, arn, &context}).effect !=
          access::PolicyEffect::kAllow) {
    return may_not_assume(call, arn, action);
  }
  return {};
}

// Ends the response, and adds the session to the directory.
Status keep(ApiCall& call, Session session) {
  if (session.narrowed) {
    size_t counted = 0;
    for (const Document& document : session.policies) {
      counted += access::counted_characters(document.text);
    }
    const size_t percent = std::min<size_t>(100, counted * 100 / access::kSessionPolicyBytesMax);
    call.xml.element("PackedPolicySize", static_cast<uint64_t>(percent));
  }
  TRY(sweep_expired(call));
  call.draft->put(std::move(session));
  return {};
}

// Requires a long-term key. Otherwise a session could shed its policy and expiry by creating
// another.
Status check_lasting_key(const ApiCall& call, std::string_view operation) {
  const access::Principal& who = *call.caller.principal;
  if (who.kind != access::CallerKind::kRole && who.token_issued_ms == 0 && !who.narrowed) return {};
  return Error(Code::kPermissionDenied, code::kAccessDenied,
               "Cannot call " + std::string(operation) + " with session credentials");
}

// The root may ask for more and gets an hour.
Result<uint64_t> user_duration(const ApiCall& call) {
  TRY_ASSIGN(const uint64_t seconds, duration(call, kUserSecondsUsual, kUserSecondsMax));
  return call.caller.kind == access::CallerKind::kRoot ? std::min(seconds, kRootSecondsMax)
                                                       : seconds;
}

Result<Session> callers_session(ApiCall& call, uint64_t seconds) {
  const access::Principal& who = *call.caller.principal;
  TRY_ASSIGN(Session session, new_session(call, seconds));
  session.account = who.account;
  session.user = who.username;
  session.holder_id = who.user_id;
  return session;
}

access::Decision evaluate_own_policies(const ApiCall& call, std::string_view action,
                                       std::string_view arn) {
  const CallContext context(*call.caller.principal, call.request_info, call.parameters, nullptr);
  return access::authorize_own(call.caller, action, arn, context);
}

// Adds the request's session tags to the caller's own tags.
Status tag_own(const ApiCall& call, const std::string& arn, Session& session) {
  TRY_ASSIGN(const Tags tags, stated_tags(call));
  if (tags.empty()) return {};
  if (!evaluate_own_policies(call, kTagSession, arn).allowed)
    return may_not_assume(call, arn, kTagSession);
  session.tags = call.caller.principal->tags;
  return add_tags(session.tags, tags);
}

// AssumeRole as on MinIO: the role need not exist, and the session has the caller's rights.
Status assume_own_rights(ApiCall& call) {
  TRY(check_lasting_key(call, "AssumeRole for a role that does not exist"));
  std::string arn = "*";
  std::string name = "session";
  if (call.find("RoleArn") != nullptr) {
    TRY_ASSIGN(arn, call.need("RoleArn", kArnBytesMax));
  }
  if (call.find("RoleSessionName") != nullptr) {
    TRY_ASSIGN(name, call.need("RoleSessionName", kArnBytesMax));
  }
  // No Allow is required, but an explicit Deny applies.
  const access::Decision decision = evaluate_own_policies(call, kAssumeRole, arn);
  if (!decision.allowed && !decision.policy.empty()) return may_not_assume(call, arn);
  TRY_ASSIGN(const uint64_t seconds, duration(call, kRoleSecondsUsual, kOwnRightsSecondsMax));
  TRY_ASSIGN(Session session, callers_session(call, seconds));
  TRY(tag_own(call, arn, session));
  TRY(narrow(call, session));
  write_credentials(call, session);
  const size_t slash = arn.rfind('/');
  const std::string role = slash == std::string::npos ? "any" : arn.substr(slash + 1);
  call.xml.open("AssumedRoleUser").element("AssumedRoleId", session.holder_id + ":" + name);
  call.xml.element("Arn", "arn:aws:sts::" + call.account() + ":assumed-role/" + role + "/" + name);
  call.xml.close();
  return keep(call, std::move(session));
}

}  // namespace

Status get_caller_identity(ApiCall& call) {
  const access::Principal& who = *call.caller.principal;
  call.xml.element("Arn", who.arn).element("UserId", who.user_id).element("Account", who.account);
  return {};
}

Status assume_role(ApiCall& call) {
  if (call.any_role) {
    const std::string* const named = call.find("RoleArn");
    if (named == nullptr || find_role(call.state, *named) == nullptr)
      return assume_own_rights(call);
  }
  TRY_ASSIGN(const std::string arn, call.need("RoleArn", kArnBytesMax));
  TRY_ASSIGN(const std::string name, call.need_name("RoleSessionName", kSessionNameBytesMax));
  if (name.size() < kSessionNameBytesMin) {
    return error(code::kValidationError, "A RoleSessionName has at least 2 characters.");
  }
  const bool root = call.caller.kind == access::CallerKind::kRoot;
  if (root && !call.any_role) {
    return Error(Code::kPermissionDenied, code::kAccessDenied,
                 "Roles may not be assumed by root accounts.");
  }
  const Role* role = find_role(call.state, arn);
  // Do not reveal whether the role exists.
  if (role == nullptr) return may_not_assume(call, arn);
  // The root skips the trust check of its own roles, since it could edit their policies.
  const bool trusted = access::is_owner(*call.caller.principal, role->account);
  if (!trusted) TRY(check_trust(call, *role, arn, kAssumeRole));
  TRY_ASSIGN(const Tags tags, stated_tags(call));
  if (!trusted && !tags.empty()) TRY(check_trust(call, *role, arn, kTagSession));
  TRY_ASSIGN(const uint64_t seconds, duration(call, kRoleSecondsUsual, role->session_seconds_max));
  TRY_ASSIGN(Session session, new_session(call, seconds));
  session.account = role->account;
  session.role = role->name;
  session.holder_id = role->id;
  session.name = name;
  session.tags = role->tags;
  TRY(add_tags(session.tags, tags));
  TRY(narrow(call, session));
  write_credentials(call, session);
  call.xml.open("AssumedRoleUser").element("AssumedRoleId", role->id + ":" + name);
  call.xml.element("Arn",
                   "arn:aws:sts::" + role->account + ":assumed-role/" + role->name + "/" + name);
  call.xml.close();
  return keep(call, std::move(session));
}

Status get_session_token(ApiCall& call) {
  TRY(check_lasting_key(call, "GetSessionToken"));
  TRY_ASSIGN(const uint64_t seconds, user_duration(call));
  TRY_ASSIGN(Session session, callers_session(call, seconds));
  write_credentials(call, session);
  return keep(call, std::move(session));
}

Status get_federation_token(ApiCall& call) {
  TRY(check_lasting_key(call, "GetFederationToken"));
  TRY_ASSIGN(const std::string name, call.need_name("Name", kFederatedNameBytesMax));
  if (name.size() < kSessionNameBytesMin) {
    return error(code::kValidationError, "A Name has at least 2 characters.");
  }
  const std::string arn = access::federated_arn(call.account(), name);
  constexpr std::string_view kAction = "sts:GetFederationToken";
  if (!evaluate_own_policies(call, kAction, arn).allowed) return may_not_assume(call, arn, kAction);
  TRY_ASSIGN(const uint64_t seconds, user_duration(call));
  TRY_ASSIGN(Session session, callers_session(call, seconds));
  session.name = name;
  TRY(tag_own(call, arn, session));
  TRY(narrow(call, session));
  // Without a session policy, a federated user has only what bucket policies grant it.
  session.narrowed = true;
  write_credentials(call, session);
  call.xml.open("FederatedUser").element("FederatedUserId", call.account() + ":" + name);
  call.xml.element("Arn", arn).close();
  return keep(call, std::move(session));
}

}  // namespace strata::iam
