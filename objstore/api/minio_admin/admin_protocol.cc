// Authenticates, authorizes, decrypts and runs admin calls, and renders their errors.
#include "objstore/api/minio_admin/admin_protocol.h"

#include <algorithm>

#include "common/auth/access/authorize.h"
#include "common/auth/access/federated.h"
#include "common/auth/sigv4/authorization.h"
#include "common/base/error_values.h"
#include "common/base/strings.h"
#include "common/gateway/error_variants.h"
#include "common/runtime/io/movable_clock.h"
#include "objstore/api/minio_admin/operation_table.h"
#include "objstore/api/s3/request/errors.h"

namespace strata::minio_admin {
namespace {

// Admin actions have no resource. MinIO's policies name this one, "*" or none.
constexpr std::string_view kAdminResource = "arn:aws:s3:::*";

// The IAM actions that admin calls can stand in for.
constexpr std::string_view kIamReads =
    "GetUser ListUsers GetGroup ListGroups ListGroupsForUser GetPolicy GetPolicyVersion "
    "ListPolicies ListAttachedUserPolicies ListAttachedGroupPolicies ListEntitiesForPolicy "
    "ListAccessKeys";
constexpr std::string_view kIamWrites =
    "CreateUser DeleteUser CreateGroup DeleteGroup AddUserToGroup RemoveUserFromGroup "
    "CreatePolicy CreatePolicyVersion DeletePolicy AttachUserPolicy DetachUserPolicy "
    "AttachGroupPolicy DetachGroupPolicy CreateAccessKey UpdateAccessKey DeleteAccessKey";

// By a Deny, or by the NotAction of an Allow, for whatever resource and condition.
bool withholds(const access::Statement& statement, std::string_view action) {
  const bool named = std::ranges::any_of(statement.actions, [&](const access::Pattern& pattern) {
    return pattern.matches(action, nullptr, access::CaseMatch::kAnyCase);
  });
  if (statement.effect == access::Effect::kDeny) return named != statement.not_action;
  return named && statement.not_action;
}

// Whether a Deny may apply to IAM's resources but misses the admin calls' resource.
bool denies_only_iam_resources(const access::Statement& statement) {
  if (statement.effect != access::Effect::kDeny) return false;
  const bool named = std::ranges::any_of(statement.resources, [](const access::Pattern& pattern) {
    return pattern.matches(kAdminResource, nullptr);
  });
  if (statement.not_resource) return named;
  return !named && std::ranges::any_of(statement.resources, [](const access::Pattern& pattern) {
    const std::vector<std::string_view> fields = split(pattern.text(), ':');  // arn:aws:SERVICE:...
    return fields.size() < 3 || access::Pattern::parse(fields[2], {}).matches("iam", nullptr);
  });
}

// "Everything but IAM" matches the admin actions, which must not be a way around it.
bool restricts_iam(const std::vector<access::NamedPolicy>& policies, const Route& route) {
  if (route.run == nullptr) return false;
  for (const std::string_view name : split(route.is_read_only() ? kIamReads : kIamWrites, ' ')) {
    const std::string action = "iam:" + std::string(name);
    for (const access::NamedPolicy& one : policies) {
      for (const access::Statement& statement : one.policy->statements) {
        if (!withholds(statement, action)) continue;
        // A statement that covers the admin call too is left to the evaluator.
        if (!withholds(statement, route.action) || denies_only_iam_resources(statement))
          return true;
      }
    }
  }
  return false;
}

}  // namespace

class AdminProtocol::Handler final : public gateway::Handler {
 public:
  Handler(gateway::Request& request, AdminProtocol& protocol)
      : gateway::Handler(request, gateway::kIamApi),
        deps_(protocol.deps_),
        deriver_(protocol.deriver_),
        directory_(deps_.objects.directory),
        route_(*find_route(request.head)) {}

  async::Task<Status> identify() override {
    request_.set_operation(route_);
    CO_TRY_ASSIGN(body_, co_await http::read_all(request_.body, kBodyLimits.bytes_max));
    co_return Status();
  }

  Status authenticate() override {
    TRY_ASSIGN(const gateway::Sender sender, deps_.authenticate(request_.head, body_));
    request_.caller = sender.caller;
    TRY_ASSIGN(const sigv4::Authorization signature,
               sigv4::parse_authorization(request_.head.headers.get("authorization")));
    // A server that accepts any key does not know the secret of each.
    credential_ = directory_.find(signature.credential.access_key);
    if (credential_ == nullptr) return s3::access_denied();
    return {};
  }

  async::Task<Status> authorize() override {
    if (!is_allowed()) co_return s3::access_denied();
    co_return Status();
  }

  gateway::ResponseTask run() override {
    if (route_.has(kDecrypts) || route_.has(kEncrypts)) CO_TRY(co_await prepare_cipher());
    gateway::ResponseTask work = route_.run == nullptr ? run_on_server() : run_on_directory();
    CO_TRY_ASSIGN(gateway::Response response, co_await std::move(work));
    if (route_.has(kEncrypts)) response.body = cipher_.encrypt(response.body, deps_.random);
    co_return std::move(response);
  }

  [[nodiscard]] gateway::ApiError map_error(const Error& error) const override {
    if (error.code == Code::kUnsupported) return {501, "NotImplemented", error.message};
    if (!error.reason.starts_with(code::kPrefix)) {
      gateway::ApiError of_s3 = s3::to_api_error(error);
      // mc recognizes this error by its text.
      if (variant_of(error) == gateway::variant::kPlainDenial) of_s3.message += '.';
      return of_s3;
    }
    if (error.code == Code::kNotFound) return {404, error.reason, error.message};
    return {error.code == Code::kPermissionDenied ? 403 : 400, error.reason, error.message};
  }

  [[nodiscard]] gateway::Response render(const gateway::ApiError& error,
                                         const http::Headers& /*headers*/) const override {
    const Json body = {{"Code", error.code},
                       {"Message", error.message},
                       {"Resource", request_.head.path},
                       {"RequestId", request_.id}};
    return gateway::text_response(error.status, "application/json", codec::dump_json(body));
  }

  void add_common_headers(http::Headers& headers) const override {
    headers.add("x-amz-request-id", request_.id);
  }

 private:
  [[nodiscard]] int64_t now_ms() const {
    return deps_.objects.clock.wall_now().time_since_epoch().count();
  }

  // Sets self_only_.
  bool is_allowed() {
    const access::Principal& who = *request_.caller.principal;
    if (route_.run == nullptr && who.account != directory_.owner_account()) return false;
    if (access::is_owner(who, who.account)) return true;
    if (!deps_.serves_users || route_.has(kOwnerOnly) || access::is_federated(who)) return false;
    if (restricts_iam(who.policies, route_) || restricts_iam(who.session_policies, route_)) {
      return false;
    }
    access::RequestInfo info = gateway::request_info_of(request_.head);
    info.now_ms = now_ms();
    info.region = deps_.objects.region;
    info.resource_account = who.account;
    const access::Decision decision = access::authorize_own(
        request_.caller, route_.action, kAdminResource, access::GlobalContext(who, info));
    if (decision.allowed) return true;
    // Only with the user's own key: a session or service account must not outlive its revocation.
    const bool own_key = !who.username.empty() && who.access_key == who.username;
    const bool explicitly_denied = !decision.policy.empty();
    self_only_ = true;
    return route_.has(kForSelf) && own_key && !explicitly_denied;
  }

  // Also decrypts body_. The key comes first, so that no change is made whose response would fail.
  async::Task<Status> prepare_cipher() {
    if (route_.has(kDecrypts)) {
      CO_TRY_ASSIGN(cipher_, BodyCipher::of_body(body_));
    } else {
      cipher_ = BodyCipher::with_new_salt(deps_.random);
    }
    CO_TRY_ASSIGN(cipher_.key, co_await deriver_.derive(cipher_, credential_->secret));
    // The caller may have been removed or disabled during the wait.
    CO_TRY(authenticate());
    CO_TRY(co_await authorize());
    if (route_.has(kDecrypts)) {
      CO_TRY_ASSIGN(body_, cipher_.decrypt(body_));
    }
    co_return Status();
  }

  gateway::ResponseTask run_on_server() {
    CO_TRY_ASSIGN(const s3::ParsedRequest parsed, s3::ParsedRequest::parse(request_.head, {}));
    const ServerCall call{deps_, parsed.query(), body_,
                          std::string(request_.head.headers.get("host"))};
    Result<gateway::Response> response = co_await route_.run_on_server(call);
    co_return std::move(response);
  }

  Result<gateway::Response> run_operation(const iam::State& state, iam::State* draft) const {
    TRY_ASSIGN(const s3::ParsedRequest parsed, s3::ParsedRequest::parse(request_.head, {}));
    const std::chrono::milliseconds offset = io::offset_of(deps_.objects.clock);
    const Call call{parsed.query(), body_,      *request_.caller.principal,
                    self_only_,     directory_, state,
                    draft,          now_ms(),   offset.count(),
                    deps_.random};
    TRY_ASSIGN(const Json response, route_.run(call));
    if (response.is_null()) return gateway::empty_response(route_.has(kNoContent) ? 204 : 200);
    return json_response(response);
  }

  gateway::ResponseTask run_on_directory() {
    if (route_.is_read_only()) co_return run_operation(*directory_.state(), nullptr);
    gateway::Response response;
    iam::Directory::Edit edit = [this, &response](iam::State& draft) -> Status {
      TRY_ASSIGN(response, run_operation(draft, &draft));
      return {};
    };
    CO_TRY(co_await directory_.change(std::move(edit)));
    co_return std::move(response);
  }

  const Deps& deps_;
  KeyDeriver& deriver_;
  iam::Directory& directory_;
  const Route& route_;
  std::string body_;
  std::shared_ptr<const access::Credential> credential_;
  bool self_only_ = false;
  BodyCipher cipher_;
};

bool AdminProtocol::matches_request(const http::RequestHead& head) {
  return head.headers.find("authorization") != nullptr && find_route(head) != nullptr;
}

std::unique_ptr<gateway::Handler> AdminProtocol::begin(gateway::Request& request) {
  return std::make_unique<Handler>(request, *this);
}

}  // namespace strata::minio_admin
