// Dispatches, authorizes and runs IAM and STS calls, and maps their errors.
#include "objstore/services/iam/query_api.h"

#include "common/auth/access/authorize.h"
#include "common/auth/access/federated.h"
#include "common/runtime/io/movable_clock.h"
#include "objstore/services/iam/accounts.h"
#include "objstore/services/iam/call_context.h"
#include "objstore/services/iam/operation_table.h"
#include "objstore/services/iam/tags.h"

namespace strata::iam {

namespace {

constexpr std::string_view kIamNamespace = "https://iam.amazonaws.com/doc/2010-05-08/";
constexpr std::string_view kStsNamespace = "https://sts.amazonaws.com/doc/2011-06-15/";

std::string_view namespace_of(QueryService service) {
  return service == QueryService::kIam ? kIamNamespace : kStsNamespace;
}

// Adds account and time. IAM calls get the region of IAM's single global endpoint.
access::RequestInfo request_info_of_call(access::RequestInfo request_info, QueryService service,
                                         const access::Caller& caller, io::WallTime now) {
  constexpr std::string_view kGlobalRegion = "us-east-1";
  if (service == QueryService::kIam) request_info.region = kGlobalRegion;
  request_info.resource_account = caller.account;
  request_info.now_ms = now.time_since_epoch().count();
  return request_info;
}

// The further action of a call that creates an entity with tags; empty for other calls.
std::string tagging_action_of(const QueryOperation& operation, const Parameters& parameters) {
  if (requested_tags(parameters).empty()) return {};
  if (operation.run == create_user) return "iam:TagUser";
  if (operation.run == create_role) return "iam:TagRole";
  return operation.run == create_policy ? "iam:TagPolicy" : "";
}

Status check_allowed(const QueryOperation& operation, const access::Caller& caller,
                     const Parameters& parameters, const State& state,
                     const access::RequestInfo& request_info) {
  if (caller.is_anonymous()) {
    return Error(Code::kPermissionDenied, "MissingAuthenticationToken",
                 "Request is missing Authentication Token");
  }
  if (access::is_federated(*caller.principal) && operation.run != get_caller_identity) {
    return Error(
        Code::kPermissionDenied, code::kAccessDenied,
        "Cannot call " + std::string(operation.name) + " with the credentials of a federated user");
  }
  // The operations of STS check policies themselves, if at all.
  if (operation.service == QueryService::kSts) return {};
  const Tags* const tags = tags_of_resource(operation, caller, parameters, state);
  const CallContext context(*caller.principal, request_info, parameters, tags);
  const auto check = [&](const std::string& action, const std::string& arn) -> Status {
    if (access::authorize_own(caller, action, arn, context).allowed) return {};
    return Error(Code::kPermissionDenied, code::kAccessDenied,
                 "User: " + caller.principal->arn + " is not authorized to perform: " + action +
                     " on resource: " + arn);
  };
  const std::string own = operation.api().action_of(operation);
  const std::string resource = resource_of(operation, caller, parameters, state);
  TRY(check(own, resource));
  const std::string tagging = tagging_action_of(operation, parameters);
  if (!tagging.empty()) TRY(check(tagging, resource));
  const auto renamed = renamed_resource_of(operation, caller, parameters, state);
  return renamed ? check(own, *renamed) : Status();
}

// Rejects unsupported parameters. Ignoring them would grant more rights than the caller intended.
Status refuse_unserved(const Parameters& parameters) {
  constexpr std::string_view kUnserved[] = {"PermissionsBoundary",
                                            "SerialNumber",
                                            "TokenCode",
                                            "SourceIdentity",
                                            "TransitiveTagKeys.member.1",
                                            "ProvidedContexts.member.1.ProviderArn"};
  for (const std::string_view name : kUnserved) {
    if (parameters.find(name) == parameters.end()) continue;
    return error(code::kValidationError,
                 "The parameter " + std::string(name) + " is not supported by this server.");
  }
  return {};
}

// Whether the error comes from common/auth/sigv4.
bool is_of_signatures(const Error& error) {
  return !error.reason.empty() && error.reason.front() >= 'a' && error.reason.front() <= 'z';
}

int http_status_of(const Error& error) {
  if (error.reason == "SignatureDoesNotMatch" || error.reason == "InvalidToken" ||
      error.reason == "ExpiredToken") {
    return 403;
  }
  if (error.reason == code::kNoSuchEntity) return 404;
  if (error.reason == code::kEntityAlreadyExists || error.reason == code::kDeleteConflict ||
      error.reason == code::kLimitExceeded) {
    return 409;
  }
  switch (error.code) {
    case Code::kPermissionDenied:
    case Code::kUnauthenticated:
      return 403;
    case Code::kInvalidArgument:
    case Code::kUnsupported:
    case Code::kTooLarge:
      return 400;
    case Code::kBusy:
    case Code::kClosed:
    case Code::kNoSpace:
      return 503;
    default:
      return 500;
  }
}

std::string_view code_of(const Error& error, int status) {
  if (status == 503) return "ServiceUnavailable";
  if (status >= 500) return "ServiceFailure";
  if (error.reason == "InvalidAccessKeyId" || error.reason == "InvalidToken") {
    return "InvalidClientTokenId";
  }
  if (error.reason == "AuthorizationHeaderMalformed") return "IncompleteSignature";
  if (is_of_signatures(error)) {
    return status == 403 ? "SignatureDoesNotMatch" : "IncompleteSignature";
  }
  if (!error.reason.empty()) return error.reason;
  return status == 403 ? code::kAccessDenied : code::kValidationError;
}

}  // namespace

QueryService service_of(const Parameters& parameters) noexcept {
  return parameters.text("Version").starts_with("2011-") ? QueryService::kSts : QueryService::kIam;
}

gateway::ApiError to_api_error(const Error& failure) {
  const int status = http_status_of(failure);
  return {status, code_of(failure, status),
          status >= 500 ? "The request could not be carried out." : failure.message};
}

std::string render_error(QueryService service, const gateway::ApiError& failure,
                         std::string_view request_id) {
  return gateway::query_error(namespace_of(service), failure, request_id);
}

async::Task<Status> QueryApi::make_account(std::string id) {
  if (id == directory_.owner_account() || directory_.state()->account(id) != nullptr ||
      directory_.find(id) != nullptr) {
    co_return Status();
  }
  NewAccount wanted;
  wanted.name = id;
  wanted.id = std::move(id);
  const Result<Account> made =
      co_await create_account(directory_, std::move(wanted), clock_.wall_now(), random_);
  // A concurrent request may have created the account.
  if (made.ok() || made.error().code == Code::kAlreadyExists) co_return Status();
  co_return made.error();
}

async::Task<Result<std::string>> QueryApi::handle(const Parameters& parameters,
                                                  const access::Caller& caller,
                                                  const std::string& request_id,
                                                  const access::RequestInfo& connection) {
  const auto action = parameters.find("Action");
  if (action == parameters.end()) {
    co_return error("MissingAction", "The request names no Action.");
  }
  const QueryOperation* operation = find_operation(action->second, service_of(parameters));
  if (operation == nullptr) {
    const bool iam = service_of(parameters) == QueryService::kIam;
    co_return error(code::kInvalidAction,
                    "Could not find operation " + action->second.substr(0, 64) + " of " +
                        (iam ? "IAM" : "STS") + ": this server does not have it.");
  }
  CO_TRY(refuse_unserved(parameters));
  const io::WallTime now = clock_.wall_now();
  const access::RequestInfo request_info =
      request_info_of_call(connection, operation->service, caller, now);
  const std::string name(operation->name);
  std::string body;
  const auto run = [&](const State& state, State* draft) -> Status {
    TRY(check_allowed(*operation, caller, parameters, state, request_info));
    gateway::QueryResponse xml(name, namespace_of(operation->service), operation->has_result);
    ApiCall call{parameters, caller, request_info, now, random_, state, draft, xml, any_role_};
    call.clock_offset = io::offset_of(clock_);
    call.strict = strict_;
    call.target = operation->target;
    TRY(operation->run(call));
    body = xml.finish(request_id);
    return {};
  };
  if (operation->is_read_only()) {
    const std::shared_ptr<const State> state = directory_.state();
    CO_TRY(run(*state, nullptr));
    co_return std::move(body);
  }
  Directory::Edit edit = [&run](State& draft) { return run(draft, &draft); };
  CO_TRY(co_await directory_.change(std::move(edit)));
  co_return std::move(body);
}

}  // namespace strata::iam
