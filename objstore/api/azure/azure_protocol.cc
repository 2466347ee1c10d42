// The request handler for Azure: routing, authentication, batches, CORS and error responses.
#include "objstore/api/azure/azure_protocol.h"

#include <utility>

#include "common/base/codec/http_date.h"
#include "common/base/parse.h"
#include "common/gateway/batch.h"
#include "objstore/api/azure/call/blob_name.h"
#include "objstore/api/azure/call/conditions.h"
#include "objstore/api/azure/call/directories.h"
#include "objstore/api/azure/call/permission.h"
#include "objstore/api/azure/call/versions.h"
#include "objstore/api/azure/cloud_metadata.h"
#include "objstore/api/azure/container/cross_origin.h"
#include "objstore/api/azure/container/service_document.h"
#include "objstore/api/azure/operation_table.h"
#include "objstore/api/azure/request/client_api.h"
#include "objstore/api/azure/request/errors.h"
#include "objstore/api/azure/request/rename_target.h"
#include "objstore/api/azure/route.h"
#include "objstore/api/shared/object_handler.h"

namespace strata::azure {

namespace {

bool fits_in_batch(const http::RequestHead& head) {
  if (head.method != "PUT") return head.method == "DELETE";
  const Result<gateway::Parameters> query = parse_query(head.query);
  return query.ok() && ascii_iequals(query->get("comp"), "tier");
}

// Any date is accepted, even a future one, so that new SDKs work at once.
bool is_version(std::string_view text) {
  return codec::parse_iso8601(std::string(text) + "T00:00:00Z").has_value();
}

// Arrow and Hadoop find out the kind of namespace by asking for the root's ACL.
Status check_namespace_probe(const Call& call) {
  const bool probes = call.operation.of_data_lake && call.target.blob.empty() &&
                      ascii_iequals(call.query.get("action"), "getAccessControl");
  if (!probes || call.service.account.hierarchical) return {};
  return refuse("HierarchicalNamespaceNotEnabled");
}

// "HEAD /CONTAINER/", which would otherwise name a blob of the root container.
bool reads_root_blob(const http::RequestHead& head, const gateway::Parameters& query,
                     const Target& target) {
  return head.method == "HEAD" && head.path.ends_with('/') && !target.container.empty() &&
         target.blob.empty() && !query.has("restype") && !query.has("resource");
}

// A write that is meant for a snapshot or version must not change the current blob instead.
Status check_written_version(const OperationInfo& row, const gateway::Parameters& query) {
  if (row.level != Level::kBlob || row.reads() || row.of_version() || row.comp == "undelete") {
    return {};
  }
  for (const std::string_view name : {"snapshot", "versionid"}) {
    if (!query.get(name).empty()) return bad_parameter(name);
  }
  return {};
}

// Azure's rule for names applies only if no bucket has the name, which another API may have chosen.
Error container_error(std::string_view container, Error lookup) {
  if (lookup.reason != object::reason::kNoSuchBucket) return lookup;
  Status named = check_container_name(container);
  return named.ok() ? std::move(lookup) : std::move(named).error();
}

ResponseTask run_handler_of(const Call& call) {
  const OperationInfo& row = call.operation;
  if (row.is(Trait::kChangesDirectory)) return change_path(call);
  const bool lists = row.kind == gateway::OperationKind::kList && !call.bucket.name.empty();
  return lists ? list_atomically(call) : row.handler(call);
}

constexpr gateway::BatchFormat kBatch = {
    .calls_max = 256,
    .bytes_max = 4 * kMiB,
    .status = 202,
    .fits = fits_in_batch,
    .misfit_message = "A batch holds Delete Blob or Set Blob Tier."};

// No operation of Azure Storage, so it is free and not listed.
constexpr gateway::Operation kCloudMetadataRow{"Get Cloud Metadata", {}};

class AzureHandler final : public api::ObjectHandler {
 public:
  AzureHandler(gateway::Request& request, Service& service)
      : ObjectHandler(request, gateway::kAzureApi, service),
        head_(request.head),
        service_(service) {}

  async::Task<Status> identify() override {
    request_.summary.operation = "unknown";
    if (is_cloud_metadata_request(head_)) co_return is_public(kCloudMetadataRow);
    CO_TRY_ASSIGN(target_, service_.authenticator.locate(head_.headers.get("host"), head_.path));
    CO_TRY_ASSIGN(query_, parse_query(head_.query));
    const std::string_view version = head_.headers.get("x-ms-version");
    if (!version.empty() && !is_version(version)) co_return bad_header("x-ms-version");
    if (head_.method == "OPTIONS") co_return is_public(kPreflightRow);
    // Each subrequest of a batch has its own signature.
    if (ascii_iequals(query_.get("comp"), "batch")) co_return is_public(kBatchRow);
    CO_TRY_ASSIGN(target_,
                  complete_rename_target(service_.authenticator, head_, std::move(target_)));
    if (service_.account.hierarchical && reads_root_blob(head_, query_, target_))
      target_.blob = kRootBlob;
    CO_TRY_ASSIGN(row_, route(head_, query_, target_));
    request_.set_operation(*row_);
    name_resource(bucket_of_container(target_.container), with_slashes(target_.blob));
    // The secondary endpoint is read-only.
    if (!target_.secondary || row_->reads()) co_return Status();
    co_return refuse("WriteOperationNotAllowed",
                     "Writes go to the primary location of the account.");
  }

  Status authenticate() override {
    Result<Identity> identity = service_.authenticator.identify(head_, target_, query_);
    if (!identity.ok()) {
      request_.hint = service_.authenticator.why_unknown(target_.account, head_);
      return std::move(identity).error();
    }
    // As on Azurite.
    if (identity->has_unverified_token() && row_ != nullptr && row_->comp == "acl") {
      return refuse(code::kAuthorizationFailure,
                    "Server failed to authenticate the request. With --oauth basic, a container's "
                    "ACL needs the account's key.");
    }
    identity_ = std::move(*identity);
    request_.caller = identity_.caller;
    return {};
  }

  async::Task<Status> authorize() override {
    if (!target_.container.empty() && !row_->is(Trait::kCreatesContainer) &&
        !row_->is(Trait::kAnyLevel)) {
      Status found = co_await find_bucket(bucket_of_container(target_.container));
      if (!found.ok()) co_return container_error(target_.container, std::move(found).error());
    }
    Call call = this_call();
    if (row_->level == Level::kBlob && has_other_spelling(call, target_.blob)) {
      CO_TRY_ASSIGN(target_.blob, co_await key_of_name(call, identity_, target_.blob));
      name_resource(bucket_.info.name, target_.blob);
    }
    if (row_->level == Level::kBlob && query_.has("versionid")) {
      CO_TRY_ASSIGN(version_, co_await find_queried_version(call, target_.blob));
      call.version = version_;
    }
    Status admitted = co_await admit(call);
    co_return admitted;
  }

  ResponseTask run() override { return row_ != nullptr ? run_operation() : run_public(); }

  [[nodiscard]] ApiError map_error(const Error& error) const override {
    detail_ = detail_of(error);
    return is_data_lake() ? to_data_lake(to_api_error(error)) : to_api_error(error);
  }

  [[nodiscard]] Response render(const ApiError& error, const http::Headers&) const override {
    Response response = empty_response(error.status);
    http::Headers& headers = response.head.headers;
    headers.add("x-ms-error-code", std::string(error.code));
    if (error.status == 304) return response;
    if (error.status == 401) {
      headers.add("www-authenticate",
                  "Bearer authorization_uri=https://login.microsoftonline.com/common/oauth2/"
                  "authorize resource_id=https://storage.azure.com");
    }
    if (head_.method == "HEAD") return response;
    const std::string time = codec::format_iso8601(service_.clock.wall_now());
    headers.add("content-type", is_data_lake() ? "application/json" : "application/xml");
    response.body = (is_data_lake() ? json_error : xml_error)(error, request_.id, time, detail_);
    return response;
  }

  void add_common_headers(http::Headers& headers) const override {
    headers.add("x-ms-request-id", request_.id);
    const std::string_view version = head_.headers.get("x-ms-version");
    headers.add("x-ms-version", std::string(is_version(version) ? version : "2021-12-02"));
    if (const std::string* client = head_.headers.find("x-ms-client-request-id")) {
      headers.add("x-ms-client-request-id", *client);
    }
    expand_exposed_headers(headers);
  }

 private:
  Status is_public(const gateway::Operation& row) {
    request_.set_operation(row);
    request_.is_public = true;
    return {};
  }

  [[nodiscard]] bool is_data_lake() const {
    if (row_ == nullptr) return false;
    const bool reads_path = row_->level == Level::kBlob && row_->reads() && row_->comp.empty();
    return row_->of_data_lake ||
           (reads_path && api_of_client(head_, target_) == ClientApi::kDataLake);
  }

  [[nodiscard]] Call this_call() const {
    return {service_,
            *row_,
            head_,
            target_,
            query_,
            identity_,
            request_.body,
            bucket_.info,
            bucket_.rules,
            bucket_.settings(),
            request_.fault_plan,
            this,
            &request_.summary,
            version_};
  }

  ResponseTask run_operation() {
    if (row_->handler == nullptr) co_return not_supported(row_->name);
    CO_TRY(check_nothing_dropped(*row_, head_.headers));
    CO_TRY(check_written_version(*row_, query_));
    const Call call = this_call();
    CO_TRY(check_satisfiable(call));
    CO_TRY(check_namespace_probe(call));
    if (awaits_account_versioning(call)) {
      CO_TRY_ASSIGN(const object::BucketInfo changed, co_await apply_account_versioning(call));
      bucket_.info.settings = changed.settings;
    }
    if (head_.method == "DELETE" && has_other_spelling(call, target_.blob)) {
      CO_TRY(co_await pin_name(call, target_.blob));
    }
    Result<Response> done = co_await run_handler_of(call);
    if (!done.ok() && row_->reads()) co_return hide_missing(call, std::move(done).error());
    // Echo the key's hash, which clients compare with the one they sent.
    const std::string* const key_hash = head_.headers.find("x-ms-encryption-key-sha256");
    if (done.ok() && key_hash != nullptr && head_.headers.find("x-ms-encryption-key") != nullptr) {
      done->head.headers.add("x-ms-encryption-key-sha256", *key_hash);
    }
    co_return std::move(done);
  }

  // A container's batch reaches only that container.
  [[nodiscard]] std::optional<Response> refusal_in_batch(const http::RequestHead& call) const {
    const Result<Target> target =
        service_.authenticator.locate(call.headers.get("host"), call.path);
    if (target_.container.empty() || !target.ok()) return std::nullopt;
    if (target->container == target_.container && !target->blob.empty()) return std::nullopt;
    const Error outside =
        refuse(code::kInvalidInput, "The blob is not in the container of the batch.");
    Response response = render(map_error(outside), {});
    add_common_headers(response.head.headers);
    return response;
  }

  ResponseTask run_public() {
    if (is_cloud_metadata_request(head_)) co_return cloud_metadata(head_);
    if (head_.method == "POST") {
      gateway::CallFilter refusal = [this](const http::RequestHead& call) {
        return refusal_in_batch(call);
      };
      Result<Response> responses =
          co_await gateway::handle_batch(request_, kBatch, service_.memory, std::move(refusal));
      co_return std::move(responses);
    }
    if (head_.method != "OPTIONS") co_return refuse(code::kUnsupportedMethod);
    if (head_.headers.get("origin").empty()) co_return missing_header("Origin");
    if (head_.headers.get("access-control-request-method").empty()) {
      co_return missing_header("Access-Control-Request-Method");
    }
    Response response = empty_response(200);
    CO_TRY_ASSIGN(const Cors cors, co_await allow_origin(response.head.headers));
    if (cors != Cors::kAllowed) co_return refuse("CorsPreflightFailure");
    co_return std::move(response);
  }

  // Azure sets CORS rules per service, not per container.
  async::Task<Result<CorsRules>> cors_rules() override {
    CO_TRY_ASSIGN(ServiceDocument document, co_await read_service_document(service_.store));
    if (document.cors.rules.empty()) co_return CorsRules();
    co_return std::make_shared<const bucket_config::CorsConfiguration>(std::move(document.cors));
  }

  [[nodiscard]] CorsHeaders cors_headers(const bucket_config::CorsRule* rule,
                                         const bucket_config::CorsRequest& request) const override {
    return cross_origin_headers(rule, request, head_.method);
  }

  const http::RequestHead& head_;
  Service& service_;
  Target target_;
  gateway::Parameters query_;
  const OperationInfo* row_ = nullptr;  // null: the request is public
  Identity identity_;
  QueriedVersion version_;
  mutable std::optional<ErrorDetail> detail_;  // from map_error(), for render()
};

}  // namespace

AzureProtocol::AzureProtocol(api::Service service, Config config, RandomSource& random)
    : service_{service, object::ComposedObjects(service.store), random,
               Authenticator(service.directory, service.clock, std::move(config.clients)),
               config.account} {}

std::unique_ptr<gateway::Handler> AzureProtocol::begin(gateway::Request& request) {
  return std::make_unique<AzureHandler>(request, service_);
}

}  // namespace strata::azure
