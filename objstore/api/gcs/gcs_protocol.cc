// The request handler for GCS: routing, authentication, forms, batches, CORS and error responses.
#include "objstore/api/gcs/gcs_protocol.h"

#include <optional>
#include <utility>

#include <algorithm>
#include "common/base/codec/http_date.h"
#include "common/base/codec/text.h"
#include "common/base/parse.h"
#include "common/gateway/batch.h"
#include "common/gateway/field_mask.h"
#include "common/gateway/ignored.h"
#include "common/gateway/url_query.h"
#include "common/runtime/io/movable_clock.h"
#include "objstore/api/form_upload/form_policy.h"
#include "objstore/api/form_upload/reasons.h"
#include "objstore/api/gcs/call/gunzip_body.h"
#include "objstore/api/gcs/call/operations.h"
#include "objstore/api/gcs/call/permission.h"
#include "objstore/api/gcs/call/preconditions.h"
#include "objstore/api/gcs/guarded_headers.h"
#include "objstore/api/gcs/operation_table.h"
#include "objstore/api/gcs/request/errors.h"
#include "objstore/api/gcs/request/signed_body.h"
#include "objstore/api/gcs/route.h"
#include "objstore/api/gcs/upload_preview.h"
#include "objstore/api/gcs/xml/s3_twins.h"
#include "objstore/api/gcs/xml/xml_headers.h"
#include "objstore/api/shared/object_handler.h"
#include "objstore/object/bucket_config/cache/bucket_restrictions.h"

namespace strata::gcs {

namespace {

// Whether repeating the parameter is an error.
bool is_single_valued(std::string_view name) {
  return gateway::has_word_any_case(
      "Expires GoogleAccessId Signature acl alt continuation-token delimiter destinationKmsKeyName "
      "destinationPredefinedAcl endOffset fields generation kmsKeyName list-type marker matchGlob "
      "max-keys maxResults name overrideUnlockedRetention pageToken partNumber permissions "
      "predefinedAcl predefinedDefaultObjectAcl prefix project projection rewriteToken softDeleted "
      "sourceGeneration startOffset uploadId uploadType upload_id versions",
      name);
}

// A batch holds calls of the JSON API that move no data.
bool fits_in_batch(const http::RequestHead& head) {
  const Result<Target> target = parse_target(head.path);
  const Result<gateway::Parameters> query = gateway::parse_url_query(head.query, is_single_valued);
  return target.ok() && target->surface == Surface::kJson &&
         !(query.ok() && query->get("alt") == "media");
}

constexpr gateway::BatchFormat kGoogleBatch{
    .calls_max = 100,
    .bytes_max = 10 * kMiB,
    .google_style = true,
    .fits = fits_in_batch,
    .misfit_message = "A batch holds calls that move no data."};

constexpr int64_t kCorsAgeSeconds = 3600;

// Web pages of any origin may read the JSON API's responses.
std::shared_ptr<const bucket_config::CorsConfiguration> cors_of_json_api() {
  bucket_config::CorsRule rule;
  rule.origins = {"*"};
  rule.methods = {"GET", "HEAD", "POST", "PUT", "PATCH", "DELETE"};
  rule.headers = {"*"};
  rule.expose_headers = {"Content-Length",
                         "Content-Range",
                         "Content-Encoding",
                         "Content-Disposition",
                         "ETag",
                         "Last-Modified",
                         "Location",
                         "Range",
                         "x-goog-generation",
                         "x-goog-hash",
                         "x-goog-metageneration",
                         "x-goog-storage-class",
                         "x-goog-stored-content-encoding",
                         "x-goog-stored-content-length",
                         "x-guploader-uploadid"};
  rule.max_age_seconds = kCorsAgeSeconds;
  return std::make_shared<const bucket_config::CorsConfiguration>(
      bucket_config::CorsConfiguration{{std::move(rule)}});
}

// Applies x-http-method-override, for libraries that cannot send every method.
std::string method_of(const http::RequestHead& head) {
  const std::string* const meant = head.headers.find("x-http-method-override");
  return head.method == "POST" && meant != nullptr ? *meant : head.method;
}

// "b/BUCKET/o/" is a listing, as gcsfs sent it until 2021. But Google's C++ library lists without
// the slash, and means an object with an empty name. Arrow asks for that before it empties a
// bucket, and takes any success for a file.
bool asks_for_nameless_object(const OperationInfo& row, const http::RequestHead& head) {
  return row.handler == list_objects && head.path.ends_with('/') &&
         head.headers.get("x-goog-api-client").find("gl-cpp/") != std::string_view::npos;
}

// Other operations ignore the parameter, so it must not affect their authorization.
Result<std::optional<uint64_t>> generation_acted_on(const OperationInfo& row,
                                                    const gateway::Parameters& query) {
  for (const auto handler : {get_object, download_object, delete_object, restore_object,
                             object_access_controls, xml_get_object}) {
    if (row.handler == handler) return generation_of(query);
  }
  return std::optional<uint64_t>();
}

}  // namespace

class GcsProtocol::Handler final : public api::ObjectHandler {
 public:
  Handler(gateway::Request& request, GcsProtocol& protocol)
      : ObjectHandler(request, gateway::kGcsApi, protocol.service_),
        protocol_(protocol),
        service_(protocol.service_) {
    request.summary.operation = "unknown";
  }

  async::Task<Status> identify() override {
    const http::RequestHead& head = request_.head;
    Result<Target> target = parse_target(head.path);
    if (target.ok() && target->surface == Surface::kBatch && head.method != "POST" &&
        head.method != "OPTIONS") {
      target = parse_xml_target(head.path);  // a bucket may be called "batch"
    }
    if (target.ok() && target->surface == Surface::kXml) co_await take_bucket_of_host(target);
    if (target.ok()) surface_ = target->surface;
    if (surface_ == Surface::kXml && !target->segments.empty()) names_[0] = target->segments[0];
    if (head.method == "OPTIONS" || surface_ == Surface::kBatch) {
      request_.set_operation(head.method == "OPTIONS" ? kPreflightRow : kBatchRow);
      request_.is_public = true;
      co_return Status();
    }
    if (!target.ok()) co_return std::move(target).error();
    CO_TRY_ASSIGN(query_, gateway::parse_url_query(head.query, is_single_valued, "permissions"));
    CO_TRY_ASSIGN(Route found, route(method_of(head), std::move(*target), query_));
    row_ = found.operation;
    names_ = std::move(found.names);
    request_.set_operation(*row_);
    request_.is_public = row_->trait == Trait::kBySession;
    // Uploads name their object in the query.
    if (surface_ == Surface::kUpload) names_[1] = query_.get("name");
    if (row_->trait == Trait::kForm) CO_TRY(co_await read_form());
    if (names_bucket()) name_resource(names_[0], names_[1]);
    if (asks_for_nameless_object(*row_, head)) {
      co_return Error(Code::kNotFound, code::kNotFound, "No such object: " + names_[0] + "/");
    }
    if (surface_ == Surface::kUpload && names_[1].empty() && request_.fault_plan != nullptr) {
      preview_ = std::make_unique<UploadPreview>(request_.body);
      const std::string name = co_await preview_->find_name(head, query_);
      name_resource(names_[0], name);
    }
    CO_TRY_ASSIGN(std::optional<http::RequestHead> lifted,
                  with_query_headers(meant_head(), query_));
    if (lifted) own_head_ = std::move(lifted);
    co_return Status();
  }

  Status authenticate() override {
    TRY_ASSIGN(identity_, protocol_.authenticator_.identify(request_.head, bucket_in_host_));
    if (form_) {
      TRY(authenticate_form());
    } else if (surface_ == Surface::kXml) {
      std::optional<http::RequestHead> renamed = with_google_twins(meant_head(), identity_, query_);
      if (renamed) own_head_ = std::move(renamed);
      TRY(take_version_id());
    }
    request_.caller = identity_.caller;
    if (identity_.caller.is_anonymous()) request_.hint = identity_.hint;
    return {};
  }

  async::Task<Status> authorize() override {
    if (protocol_.authenticator_.relies_on_url(identity_, request_.head))
      CO_TRY(co_await check_url_is_unambiguous());
    if (names_bucket() && row_->trait != Trait::kCreatesBucket)
      CO_TRY(co_await find_bucket(names_[0]));
    if (row_->trait != Trait::kNone) co_return Status();
    const Call call = this_call(request_.body);
    const api::Requester requester = requester_of(call);
    if (api::owns(requester, call.rules)) co_return Status();
    CO_TRY_ASSIGN(const std::optional<uint64_t> generation, generation_acted_on(*row_, query_));
    CO_TRY(co_await require(call, row_->action, names_[1], generation));
    if (row_->method == "GET" || names_[1].empty()) co_return Status();
    co_return co_await api::require_match(requester, call.rules, names_[1],
                                          call.head.headers.find("if-match"));
  }

  ResponseTask run() override {
    if (row_ != nullptr) return run_operation();
    if (request_.head.method == "OPTIONS") return run_preflight();
    return gateway::handle_batch(request_, kGoogleBatch, service_.memory);
  }

  [[nodiscard]] ApiError map_error(const Error& error) const override {
    return to_api_error(error);
  }

  [[nodiscard]] Response render(const ApiError& error,
                                const http::Headers& /*headers*/) const override {
    if (error.status == 304) return empty_response(304);
    Response response = surface_ == Surface::kXml ? xml_response(xml_error(error))
                                                  : json_response(json_error(error));
    response.head.status = error.status;
    if (error.status == 503 || error.status == 429) response.head.headers.add("retry-after", "1");
    if (error.status == 401) {
      response.head.headers.add("www-authenticate",
                                "Bearer realm=\"https://accounts.google.com/\"");
    }
    return response;
  }

  // The response that starts an upload already has its own id.
  void add_common_headers(http::Headers& headers) const override {
    if (headers.find("x-guploader-uploadid") == nullptr)
      headers.add("x-guploader-uploadid", request_.id);
  }

 private:
  [[nodiscard]] const http::RequestHead& meant_head() const {
    return own_head_ ? *own_head_ : request_.head;
  }
  [[nodiscard]] bool names_bucket() const {
    return !names_[0].empty() && !row_->pattern.starts_with("projects");
  }

  [[nodiscard]] Call this_call(async::ByteSource& body) const {
    return {service_,
            *row_,
            meant_head(),
            query_,
            identity_,
            identity_.caller,
            body,
            document_memory_,
            names_[0],
            names_[1],
            names_[2],
            names_[3],
            bucket_.info,
            bucket_.rules,
            bucket_.settings(),
            request_.summary,
            form_ ? &form_->form_fields() : nullptr,
            request_.fault_plan,
            this};
  }

  // S3's clients name a generation as a version. A delete must never hit the live object instead.
  Status take_version_id() {
    const std::string_view id = query_.get("versionId");
    if (id.empty() || id == "null") return {};
    if (!identity_.as_for_s3 && row_->handler != delete_object) {
      gateway::note_ignored(request_.summary, gateway::ParameterLocation::kQuery, "versionId");
      return {};
    }
    const std::string extended = request_.head.query + "&generation=" + codec::uri_encode(id, true);
    TRY_ASSIGN(query_, gateway::parse_url_query(extended, is_single_valued));
    return {};
  }

  // Treats the host as BUCKET.localhost only if that bucket exists. Otherwise it names the server.
  async::Task<void> take_bucket_of_host(Result<Target>& target) {
    const std::string name = bucket_of_host(request_.head.headers.get("host"));
    if (name.empty()) co_return;
    const Result<object::BucketInfo> bucket = co_await service_.store.bucket(name);
    if (!bucket.ok()) co_return;
    target = parse_xml_target("/" + name + request_.head.path);
    bucket_in_host_ = name;
  }

  // Whoever holds a signed URL may have chosen the key in it, and chooses the port. So the URL is
  // refused if its signer may have meant a key in another bucket.
  async::Task<Status> check_url_is_unambiguous() {
    const std::string_view host = request_.head.headers.get("host");
    if (identity_.version_2 && !bucket_in_host_.empty()) {
      co_return Error(Code::kPermissionDenied, code::kForbidden,
                      "A URL of this scheme does not sign the host: name the bucket in the path.");
    }
    std::vector<std::string> meant;
    if (identity_.as_for_s3 && protocol_.s3_bucket_of_host_)
      meant.push_back(protocol_.s3_bucket_of_host_(host));
    if (surface_ != Surface::kXml) {
      meant.push_back(bucket_of_host(host));
      const Result<Target> as_key = parse_xml_target(request_.head.path);
      if (as_key.ok() && !as_key->segments.empty()) meant.push_back(as_key->segments.front());
    }
    for (const std::string& name : meant) {
      if (name.empty() || name == bucket_in_host_) continue;
      const Result<object::BucketInfo> bucket = co_await service_.store.bucket(name);
      if (bucket.ok()) {
        co_return Error(Code::kPermissionDenied, code::kForbidden,
                        "The URL may have been signed for a key in the bucket " + name + ".");
      }
      const Code why = bucket.error().code;
      if (why != Code::kNotFound && why != Code::kInvalidArgument) co_return bucket.error();
    }
    co_return Status();
  }

  // Google accepts customer keys only over TLS. A local connection counts as equally safe.
  [[nodiscard]] Status check_key_transport() const {
    const http::RequestHead& head = meant_head();
    const bool key = head.headers.find("x-goog-encryption-key") != nullptr ||
                     head.headers.find("x-goog-copy-source-encryption-key") != nullptr;
    if (!key || head.secure || identity_.local || request_.is_public ||
        http::is_from_loopback(head))
      return {};
    return invalid("A customer-supplied encryption key must be sent over HTTPS.");
  }

  // Reads the fields before the form's file: the object name, headers and signature.
  async::Task<Status> read_form() {
    const Result<std::string> boundary =
        http::boundary_of(request_.head.headers.get("content-type"), "multipart/form-data");
    if (!boundary.ok()) co_return invalid("A POST to a bucket is a form of multipart/form-data.");
    form_ = std::make_unique<form_upload::FormUpload>(request_.body, *boundary);
    CO_TRY(co_await form_->read_fields());
    names_[1] = form_upload::key_of_form(form_->form_fields().get("key"), form_->file_name());
    if (names_[1].empty()) co_return invalid("The form has no field 'key' before its file.");
    // The query must not add headers that the form's policy does not cover.
    CO_TRY_ASSIGN(const auto lifted, with_query_headers(request_.head, query_));
    if (lifted) co_return invalid("A form has its headers in fields, not in the query.");
    CO_TRY_ASSIGN(own_head_, head_of_form(request_.head, form_->form_fields()));
    query_ = gateway::Parameters();
    co_return Status();
  }

  // Verifies the form's policy and applies its file size limits.
  Status authenticate_form() {
    const form_upload::FormFields& form_fields = form_->form_fields();
    if (identity_.body_sha256) return not_implemented("A signed digest of a form's body");
    const std::string* const document = form_fields.find("policy");
    if (document == nullptr) {
      if (form_fields.find("x-goog-signature") == nullptr &&
          form_fields.find("signature") == nullptr)
        return {};
      return invalid("The form has a signature, but no policy.");
    }
    TRY_ASSIGN(identity_.caller, protocol_.authenticator_.signer_of(form_fields, identity_.caller));
    identity_.proof = Identity::Proof::kForm;
    identity_.version_2 = form_fields.find("googleaccessid") != nullptr;
    const Result<form_upload::FormPolicy> parsed = form_upload::FormPolicy::parse(*document);
    // Only S3 treats some malformed conditions as failed ones.
    if (!parsed.ok()) {
      return Error(Code::kInvalidArgument, form_upload::reason::kInvalidPolicy,
                   parsed.error().message);
    }
    const form_upload::FormPolicy& policy = *parsed;
    const auto signed_at = codec::parse_iso8601_basic(form_fields.get("x-goog-date"));
    const io::WallTime now = io::signer_now(service_.clock, signed_at, *document);
    TRY(policy.check(form_fields, names_[0], names_[1], now));
    if (policy.size_range()) {
      form_->limit_file(policy.size_range()->bytes_min, policy.size_range()->bytes_max);
    }
    return {};
  }

  ResponseTask run_operation() {
    if (request_.is_public) {
      CO_TRY(co_await find_bucket(names_[0]));
      const auto& restrictions = bucket_.rules.restrictions;
      if (restrictions != nullptr && !restrictions->admits(request_.head.client)) {
        co_return Error(Code::kPermissionDenied, code::kForbidden,
                        "The bucket's IP filter does not admit this address.");
      }
    }
    CO_TRY(check_key_transport());
    if (row_->handler == nullptr) co_return not_implemented(row_->name);
    CO_TRY(check_applied(*row_, meant_head().headers, query_));
    async::ByteSource* body = form_ ? form_.get() : &request_.body;
    if (preview_) body = preview_.get();
    std::optional<SignedBody> signed_body;
    if (identity_.body_sha256) body = &signed_body.emplace(*body, *identity_.body_sha256);
    // Java's library gzips its requests. In the XML API the header describes the object.
    std::optional<GunzipBody> unpacked;
    if (surface_ != Surface::kXml &&
        ascii_iequals(request_.head.headers.get("content-encoding"), "gzip")) {
      body = &unpacked.emplace(*body);
      if (!own_head_) own_head_ = request_.head;
      own_head_->content_length.reset();  // the decompressed length is unknown
      own_head_->chunked = true;
    }
    const Call call = this_call(*body);
    Result<Response> handled = co_await row_->handler(call);
    document_memory_ = MemoryLease();
    CO_TRY_ASSIGN(Response done, std::move(handled));
    const std::string_view field_mask = query_.get("fields");
    if (!field_mask.empty() && !done.body.empty() &&
        done.head.headers.get("content-type") == kJsonType) {
      CO_TRY_ASSIGN(done.body, gateway::select_fields(done.body, field_mask));
    }
    co_return std::move(done);
  }

  // If no rule matches, the response merely lacks the headers that would allow the request.
  ResponseTask run_preflight() {
    Response response = empty_response(200);
    (void)co_await allow_origin(response.head.headers);
    co_return std::move(response);
  }

  async::Task<Result<CorsRules>> cors_rules() override {
    static const CorsRules kOfJsonApi = cors_of_json_api();
    if (surface_ != Surface::kXml) co_return kOfJsonApi;
    CO_TRY(co_await find_bucket(names_[0]));
    co_return cors_of_bucket();
  }

  // Unlike S3, Google exposes "*", has a default age, and never allows credentials.
  [[nodiscard]] CorsHeaders cors_headers(const bucket_config::CorsRule* rule,
                                         const bucket_config::CorsRequest& request) const override {
    if (rule == nullptr || surface_ != Surface::kXml)
      return ObjectHandler::cors_headers(rule, request);
    bucket_config::CorsRule meant = *rule;
    if (std::ranges::count(meant.headers, std::string_view("*")) > 0)
      meant.expose_headers.emplace_back("*");
    if (!meant.max_age_seconds) meant.max_age_seconds = kCorsAgeSeconds;
    CorsHeaders headers = ObjectHandler::cors_headers(&meant, request);
    if (service_.allows_cors_credentials) return headers;
    std::erase_if(headers,
                  [](const auto& one) { return one.first == "access-control-allow-credentials"; });
    return headers;
  }

  GcsProtocol& protocol_;
  Service& service_;
  Surface surface_ = Surface::kJson;
  std::string bucket_in_host_;  // empty: the host names the server
  gateway::Parameters query_;
  const OperationInfo* row_ = nullptr;  // null: a preflight or a batch
  std::array<std::string, 4> names_;    // see Route
  std::unique_ptr<form_upload::FormUpload> form_;
  std::unique_ptr<UploadPreview> preview_;
  std::optional<http::RequestHead> own_head_;  // set if the head was rewritten for the operation
  Identity identity_;
  mutable MemoryLease document_memory_;
};

GcsProtocol::GcsProtocol(api::Service service, Config config)
    : authenticator_(service.directory, service.clock, std::move(config.clients)),
      service_{std::move(service), config.secrets,
               UploadSessions(std::move(config.session_secret))},
      s3_bucket_of_host_(std::move(config.s3_bucket_of_host)) {}

std::unique_ptr<gateway::Handler> GcsProtocol::begin(gateway::Request& request) {
  return std::make_unique<Handler>(request, *this);
}

gateway::Authenticate authenticate_for(const api::Service& service, AuthenticatorOptions clients) {
  auto authenticator =
      std::make_shared<const Authenticator>(service.directory, service.clock, std::move(clients));
  return [authenticator](const http::RequestHead& head,
                         std::string_view body) -> Result<gateway::Sender> {
    TRY_ASSIGN(Identity identity, authenticator->identify(head));
    if (identity.body_sha256 && *identity.body_sha256 != digest::sha256(as_bytes(body))) {
      return invalid("The body is not the one that was signed.");
    }
    return gateway::Sender{std::move(identity.caller), {}, std::move(identity.hint)};
  };
}

}  // namespace strata::gcs
