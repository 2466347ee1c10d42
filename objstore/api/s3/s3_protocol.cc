// The S3 request handler: routing, authentication, authorization and error responses.
#include "objstore/api/s3/s3_protocol.h"

#include <optional>
#include <utility>

#include "common/base/codec/http_date.h"
#include "common/base/error_values.h"
#include "common/base/moto_mode.h"
#include "common/base/parse.h"
#include "common/gateway/advisor.h"
#include "common/runtime/async/take_memory.h"
#include "common/runtime/io/movable_clock.h"
#include "objstore/api/s3/call/encryption_headers.h"
#include "objstore/api/s3/call/ignored_values.h"
#include "objstore/api/s3/call/permission.h"
#include "objstore/api/s3/call/request_headers.h"
#include "objstore/api/s3/call/request_memory.h"
#include "objstore/api/s3/call/stray_conditions.h"
#include "objstore/api/s3/call/versions.h"
#include "objstore/api/s3/delivery/access_log.h"
#include "objstore/api/s3/key_accounts.h"
#include "objstore/api/s3/minio/extensions.h"
#include "objstore/api/s3/moto_waivers.h"
#include "objstore/api/s3/object/post_object.h"
#include "objstore/api/s3/preflight.h"
#include "objstore/api/s3/request/copy_source.h"
#include "objstore/api/s3/request/error_details.h"
#include "objstore/api/s3/request/error_variants.h"
#include "objstore/api/s3/request/errors.h"
#include "objstore/api/s3/request/exact_wording.h"
#include "objstore/api/s3/request/json_call.h"
#include "objstore/api/s3/request/other_services.h"
#include "objstore/api/s3/request/unknown_host.h"
#include "objstore/api/s3/route.h"
#include "objstore/api/shared/object_handler.h"

namespace strata::s3 {
namespace {

Config with_lower_domains(Config config) {
  for (std::string& name : config.domains) name = ascii_lower(name);
  return config;
}

// S3 accepts customer keys only over a secure connection. A local connection counts as secure.
Status check_customer_key_transport(const VerifiedRequest& request) {
  const http::RequestHead& head = request.head();
  if (!carries_customer_key(request.headers()) || head.secure || http::is_from_loopback(head)) {
    return {};
  }
  return invalid_request(
      "Requests specifying Server Side Encryption with Customer provided keys must be made "
      "over a secure connection.");
}

// Refuses with S3's rule, whose advice fits its clients. A lenient server reports every use of a
// name, and not only the bucket's creation.
Status check_addressed_bucket(std::string_view name) {
  if (name.empty() || (!moto_mode::is_lenient() && object::check_bucket_name(name).ok())) return {};
  return object::check_or_waive_s3_bucket_name(name);
}

}  // namespace

class S3Protocol::Handler final : public api::ObjectHandler {
 public:
  Handler(gateway::Request& request, S3Protocol& protocol)
      : ObjectHandler(request, gateway::kS3Api, protocol.service_),
        protocol_(protocol),
        service_(protocol.service_) {}

  async::Task<Status> identify() override {
    CO_TRY_ASSIGN(parsed_, ParsedRequest::parse(request_.head, service_.domains));
    if (request_.head.method == "OPTIONS") {
      request_.set_operation(kPreflightRow);
      request_.is_public = true;
    } else if (is_json_call(*parsed_)) {
      request_.summary.operation = "JsonCall";
      request_.is_public = true;
    } else {
      CO_TRY_ASSIGN(operation_, route(*parsed_, service_.checks));
      request_.set_operation(*operation_);
    }
    // A form's key and signature are in the fields before its file.
    if (operation_ != nullptr && operation_->is(Trait::kForm)) {
      CO_TRY_ASSIGN(const std::string boundary, boundary_of_post(request_.head.headers));
      form_ = std::make_unique<form_upload::FormUpload>(request_.body, boundary);
      CO_TRY(co_await form_->read_fields());
      CO_TRY_ASSIGN(parsed_, request_of_form(*parsed_, *form_, service_.exact_responses));
    }
    name_resource(parsed_->bucket(), parsed_->key());
    if (!service_.open_key.empty())
      CO_TRY(co_await make_key_account(protocol_.api_, request_.head));
    co_return Status();
  }

  Status authenticate() override {
    Authenticator& authenticator = protocol_.authenticator_;
    Result<VerifiedRequest> verified = form_
                                           ? authenticator.verify_form(std::move(*parsed_), *form_)
                                           : authenticator.verify(std::move(*parsed_));
    if (!verified.ok()) {
      parsed_ = ParsedRequest::parse(request_.head, service_.domains).value();  // for the error
      return std::move(verified).error();
    }
    request_.caller = verified_.emplace(std::move(*verified)).caller();
    return check_customer_key_transport(*verified_);
  }

  async::Task<Status> authorize() override {
    if (!verified_->bucket().empty() && !operation_->is(Trait::kCreatesBucket)) {
      const Status found = co_await find_bucket(verified_->bucket());
      if (!found.ok()) co_return waive_name_of_missing(verified_->bucket(), found.error());
      if (bucket_.settings().logging) begun_ = service_.clock.steady_now();
    }
    const Call call = this_call();
    if (request_.caller.is_anonymous() && moto_mode::is_on()) {
      CO_TRY_ASSIGN(const bool waived, co_await waive_signature(call));
      if (waived) protocol_.authenticator_.treat_as_owners(*verified_);
    }
    // These operations authorize themselves once they have read their keys, tags or retention.
    if (operation_->is(Trait::kAuthorizesItself)) co_return Status();
    Status admitted = co_await authorize_action(call);
    if (!admitted.ok()) co_return waive_policy(call, admitted.error());
    co_return admitted;
  }

  ResponseTask run() override { return operation_ != nullptr ? run_operation() : run_public(); }

  [[nodiscard]] ApiError map_error(const Error& error) const override {
    // A call to another service can fail at any stage. Report the real cause: the wrong endpoint.
    if (const std::string_view other = other_service_of(request_.head); !other.empty()) {
      return refusal_of_service(other);
    }
    ApiError api_error = to_api_error(error);
    const ParsedRequest* const parsed = names();
    if (parsed != nullptr) details_ = details_for(error, api_error.code, *parsed);
    if (parsed != nullptr && service_.exact_responses) {
      use_exact_wording(error, *parsed, api_error.message, details_);
    }
    if (api_error.code == "BucketNotEmpty" && keeps_versions(bucket_.info)) {
      api_error.message += ". You must delete all versions in the bucket.";
    }
    if (parsed == nullptr || parsed->virtual_host()) return api_error;
    // Version 2 signs the bucket that the client meant, not the host.
    const bool other_bucket =
        api_error.code == code::kSignatureDoesNotMatch && parsed->query().has("AWSAccessKeyId");
    // A listing of objects at "/" has its bucket in the host.
    const bool lacks_bucket =
        parsed->level() == Level::kService && parsed->query().has("list-type");
    if (other_bucket || may_mean_host(api_error.code) ||
        (lacks_bucket && api_error.status == 400)) {
      std::string hint = unknown_host_hint(request_.head.headers.get("host"), service_.domains);
      if (!hint.empty()) gateway::add_sentence(api_error.message, hint);
      request_.summary.reason = std::move(hint);
    }
    return api_error;
  }

  [[nodiscard]] ApiError map_http_error(int status, std::string_view why) const override {
    return {status, code_of_status(status), std::string(why)};
  }

  [[nodiscard]] Response render(const ApiError& error,
                                const http::Headers& response_headers) const override {
    if (error.status == 304) return empty_response(304);
    if ((error.status == 501 || error.code == "UnknownOperationException") &&
        reads_json_errors(other_service_of(request_.head))) {
      return json_error(error);
    }
    Response response =
        xml_response(error.status, render_error(error, context_of(error, response_headers)));
    // The overload ends when other requests finish.
    if (error.code == "SlowDown") response.head.headers.add("retry-after", "1");
    return response;
  }

  void add_common_headers(http::Headers& headers) const override {
    headers.add("x-amz-request-id", request_.id);
    headers.add("x-amz-id-2", protocol_.host_id_);
  }

  async::Task<void> finish(Response& response) override {
    if (response.head.status >= 400) return finish_error(response);
    if (bucket_.rules.requester_pays && verified_ &&
        request_.caller.account != bucket_.rules.owner) {
      response.head.headers.set("x-amz-request-charged", "requester");
    }
    return finish_any(response);
  }

 private:
  // Null if the request could not be parsed.
  [[nodiscard]] const ParsedRequest* names() const {
    if (verified_) return &verified_->parsed();
    return parsed_ ? &*parsed_ : nullptr;
  }

  [[nodiscard]] Call this_call() const {
    return {service_,
            *operation_,
            *verified_,
            form_ ? *form_ : request_.body,
            bucket_.info,
            bucket_.rules,
            bucket_.settings(),
            request_.summary,
            request_.fault_plan,
            this};
  }

  ResponseTask run_operation() {
    const Call call = this_call();
    const VerifiedRequest& request = call.request;
    if (operation_->handler == nullptr) co_return not_implemented(operation_->name);
    CO_TRY(check_supported(request.headers(), *operation_, call.rules.owner, service_.checks));
    if (service_.checks == Checks::kStrict) {
      CO_TRY(check_conditions_of_aws(request.headers(), operation_->method));
    }
    CO_TRY(check_version_use(*operation_, request));
    if (service_.checks == Checks::kStrict || operation_->handler != delete_object) {
      CO_TRY(check_version_kept(call.bucket, request.query().find("versionId")));
    }
    CO_TRY(check_addressed_bucket(request.bucket()));
    if (!request.key().empty()) CO_TRY(object::check_key(request.key()));
    if (!stray_condition(request.headers(), *operation_).empty()) {
      CO_TRY(co_await check_stray_conditions(call));
    }
    note_unusable_headers(call);
    MemoryLease memory;
    const uint64_t needed = memory_needed(*operation_, request);
    if (needed >= MemoryAccount::kCountedBytesMin) {
      CO_TRY_ASSIGN(memory, co_await async::take_memory(service_.memory, needed));
    }
    const OperationFunction function = function_for(call);
    Result<Response> done = co_await function(call);
    if (done.ok()) done->memory = std::move(memory);
    // Without list permission, the caller must not learn that a key is missing.
    if (operation_->level == Level::kObject && operation_->header.empty() &&
        is_missing_object(done)) {
      CO_TRY(require(call, "s3:ListBucket", {}));
    }
    co_return std::move(done);
  }

  ResponseTask run_public() {
    if (is_json_call(*parsed_)) {
      request_.summary.error = "UnknownOperationException";
      request_.summary.reason = kMissingServiceAdvice;
      co_return reject_json_call(*parsed_);
    }
    CO_TRY(check_preflight(request_.head.headers));
    Response response = empty_response(200);
    Result<Cors> cors = co_await allow_origin(response.head.headers);
    if (!cors.ok() && cors.error().code != Code::kNotFound) co_return std::move(cors).error();
    if (!cors.ok()) co_return preflight_refused("Bucket not found");
    if (*cors == Cors::kNoRules)
      co_return preflight_refused("CORS is not enabled for this bucket.");
    if (*cors == Cors::kNoneFits) {
      co_return preflight_refused(kNoRuleFits)
          .with(error_value::kVariant, variant::kNoCorsRuleFits);
    }
    co_return std::move(response);
  }

  // The bucket's rules, else the server's, which also apply to nonexistent buckets.
  async::Task<Result<CorsRules>> cors_rules() override {
    if (names() == nullptr) co_return CorsRules();
    if (names()->bucket().empty()) co_return service_.cors;
    const Status found = co_await find_bucket(names()->bucket());
    if (found.ok()) co_return cors_of_bucket() ? cors_of_bucket() : service_.cors;
    const Code why = found.error().code;
    if (service_.cors && (why == Code::kNotFound || why == Code::kInvalidArgument)) {
      co_return service_.cors;
    }
    co_return found.error();
  }

  // Adds the bucket's region to an error, so that clients that signed for another one can retry.
  async::Task<void> finish_error(Response& response) {
    if (names() != nullptr && !names()->bucket().empty() && request_.head.method != "OPTIONS") {
      const Status found = co_await find_bucket(names()->bucket());
      if (found.ok() || (!service_.any_region && response.head.status != 404)) {
        response.head.headers.set("x-amz-bucket-region", service_.region_of(bucket_.info));
      }
    }
    co_await finish_any(response);
  }

  // A copy, which a header selects, may also be logged in its source.
  async::Task<void> finish_any(Response& response) {
    const bool logged =
        bucket_.settings().logging || (operation_ != nullptr && !operation_->header.empty());
    return logged ? finish_logged(response) : ObjectHandler::finish(response);
  }

  async::Task<void> finish_logged(Response& response) {
    co_await ObjectHandler::finish(response);
    if (protocol_.access_log_ == nullptr || names() == nullptr) co_return;
    const LoggedRequest logged{
        .request = request_,
        .parsed = *names(),
        .operation = operation_,
        .mechanism = verified_ ? verified_->mechanism() : Mechanism::kAnonymous,
        .response = response,
        .host_id = protocol_.host_id_,
        .elapsed = begun_ ? service_.clock.steady_now() - *begun_ : Duration()};
    AccessLog& access_log = *protocol_.access_log_;
    co_await access_log.add(logged, bucket_);
  }

  [[nodiscard]] ErrorDetails details_for(const Error& error, std::string_view error_code_name,
                                         const ParsedRequest& parsed) const {
    if (!verified_) {
      ErrorDetails of_signature =
          protocol_.authenticator_.explain(error_code_name, parsed, form_.get());
      if (!of_signature.empty()) return of_signature;
    }
    // The time against which the signature was checked.
    const Query& query = parsed.query();
    const auto signed_at = codec::parse_iso8601_basic(query.get("X-Amz-Date"));
    const io::WallTime now = error.reason == sigv4::kReasonExpired
                                 ? io::signer_now(service_.clock, signed_at, query.get("Signature"))
                                 : io::real_now(service_.clock);
    return details_of(error, error_code_name, parsed, now);
  }

  [[nodiscard]] ErrorContext context_of(const ApiError& error,
                                        const http::Headers& response_headers) const {
    const http::RequestHead& head = request_.head;
    ErrorContext context;
    if (!service_.omit_legacy_elements) context.resource = head.path;
    context.request_id = request_.id;
    context.host_id = protocol_.host_id_;
    if (error.code == code::kAuthorizationHeaderMalformed) context.region = service_.region;
    if (const std::string_view range = response_headers.get("content-range"); !range.empty()) {
      context.range = head.headers.get("range");
      context.object_size = range.substr(range.rfind('/') + 1);
    }
    const ParsedRequest* const parsed = names();
    if (parsed == nullptr) return context;
    context.details = details_;
    if (error.code == "NoSuchBucket" || error.code == "NoSuchKey") name_missing(error, context);
    return context;
  }

  // In a copy to an existing bucket, the missing resource is the source, unless If-Match is set.
  void name_missing(const ApiError& error, ErrorContext& context) const {
    const ParsedRequest& parsed = *names();
    const bool of_bucket = error.code == "NoSuchBucket";
    const Result<CopySource> source = parse_copy_source(parsed.headers().get("x-amz-copy-source"));
    const bool of_source = source.ok() && !bucket_.info.name.empty() &&
                           (of_bucket || parsed.headers().find("if-match") == nullptr);
    if (of_bucket) {
      context.details.emplace_back("BucketName", of_source ? source->bucket : parsed.bucket());
    } else {
      context.details.emplace_back("Key", of_source ? source->key : parsed.key());
    }
  }

  S3Protocol& protocol_;
  Service& service_;
  std::optional<ParsedRequest> parsed_;  // until it is verified
  const OperationInfo* operation_ = nullptr;
  std::optional<SteadyTime> begun_;  // only if the bucket has access logging
  std::unique_ptr<form_upload::FormUpload> form_;
  std::optional<VerifiedRequest> verified_;
  mutable ErrorDetails details_;  // of the error that map_error() was given, for render()
};

S3Protocol::S3Protocol(const api::Service& objects, iam::QueryApi& query_api, const Config& config,
                       RandomSource& random)
    : service_{objects, with_lower_domains(config), cors_for(config.cors_origins)},
      authenticator_(service_.directory, service_.clock,
                     {service_.region, service_.signature_version2, service_.version2_in_urls,
                      service_.any_region, service_.open_key, roots_of(service_.directory),
                      service_.checks == Checks::kStrict}),
      api_(query_api),
      host_id_(random_host_id(random)),
      iam_(service_, authenticator_, query_api, host_id_),
      control_(service_, authenticator_, host_id_) {}

async::Task<gateway::Protocol*> S3Protocol::choose(const http::RequestHead& head) {
  if (ControlProtocol::matches_request(head)) co_return &control_;
  co_return iam_.matches_request(head) ? static_cast<Protocol*>(&iam_) : this;
}

std::unique_ptr<gateway::Handler> S3Protocol::begin(gateway::Request& request) {
  return std::make_unique<Handler>(request, *this);
}

gateway::Authenticate S3Protocol::authenticate_for(std::string_view service, bool unsigned_bodies) {
  return [this, service, unsigned_bodies](const http::RequestHead& head, std::string_view body) {
    return authenticator_.verify_service_call(head, service, body, unsigned_bodies);
  };
}

std::string_view named_service(const http::RequestHead& head) {
  const std::string_view authorization = head.headers.get("authorization");
  const size_t end = authorization.find("/aws4_request");
  if (end == std::string_view::npos) return {};
  const std::string_view scope = authorization.substr(0, end);
  return scope.substr(scope.rfind('/') + 1);
}

}  // namespace strata::s3
