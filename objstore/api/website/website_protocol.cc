// Serves index documents, redirects, routing rules and error documents.
#include "objstore/api/website/website_protocol.h"

#include <optional>
#include <utility>

#include "common/base/codec/http_date.h"
#include "common/base/codec/text.h"
#include "objstore/api/s3/call/request_headers.h"
#include "objstore/api/s3/request/errors.h"
#include "objstore/api/s3/request/response.h"
#include "objstore/api/shared/object_handler.h"
#include "objstore/api/shared/permission.h"
#include "objstore/api/shared/ranges.h"
#include "objstore/api/website/pages.h"
#include "objstore/api/website/site_address.h"
#include "objstore/object/bucket_config/website_routing.h"

namespace strata::website {
namespace {

using gateway::Response;
using gateway::ResponseTask;

constexpr int kMovedPermanently = 301;
constexpr int kFound = 302;
constexpr std::string_view kHtml = "text/html; charset=utf-8";

Error denied() {
  return {Code::kPermissionDenied, "Access Denied"};
}

bool is_server_error(const Error& error) {
  return s3::to_api_error(error).status >= 500;
}

void add_validators(http::Headers& headers, const object::ObjectInfo& info) {
  headers.add("last-modified", codec::format_http_date(info.modified));
  headers.add("etag", s3::quoted_etag(info.etag));
}

void add_error_headers(const gateway::ApiError& error, http::Headers& headers) {
  headers.add("x-amz-error-code", std::string(error.code));
  headers.add("x-amz-error-message", error.message);
}

Response redirect(int status, std::string location) {
  Response response = gateway::text_response(status, kHtml, redirect_page(status, location));
  response.head.headers.add("location", std::move(location));
  return response;
}

Response document(object::OpenObject& open) {
  Response response = api::ranged_response(open);
  add_validators(response.head.headers, open.info);
  s3::add_content_headers(response.head.headers, open.info.attributes);
  if (const std::string& storage_class = open.info.attributes.storage_class;
      !storage_class.empty()) {
    response.head.headers.add("x-amz-storage-class", storage_class);
  }
  return response;
}

}  // namespace

class WebsiteProtocol::Handler final : public api::ObjectHandler {
 public:
  Handler(gateway::Request& request, const WebsiteProtocol& protocol)
      : ObjectHandler(request, gateway::kWebsiteApi, protocol.service_), protocol_(protocol) {}

  // The site's rules select the document, so each one is authorized when it is found.
  async::Task<Status> identify() override {
    const http::RequestHead& head = request_.head;
    request_.set_operation(kWebsiteRow);
    request_.is_public = true;
    if (head.method != "GET" && head.method != "HEAD") {
      co_return Error(Code::kInvalidArgument, s3::code::kMethodNotAllowed,
                      "The specified method is not allowed against this resource.");
    }
    std::optional<SiteAddress> site = site_address(head.headers.get("host"), head.path,
                                                   protocol_.domains_, protocol_.service_.region);
    if (!site) {
      co_return Error(Code::kInvalidArgument, s3::code::kInvalidUri,
                      "Couldn't parse the specified URI.");
    }
    site_ = std::move(*site);
    address_ = http::address_of_request(
        head, site_.base == "/" ? http::HostNames::kResource : http::HostNames::kServer);
    name_resource(site_.bucket, site_.key);
    co_return Status();
  }

  ResponseTask run() override {
    CO_TRY(co_await find_bucket(site_.bucket));
    const std::string* const stored = bucket_.info.settings->find(object::BucketSetting::kWebsite);
    if (stored == nullptr) {
      co_return Error(Code::kNotFound, "NoSuchWebsiteConfiguration",
                      "The specified bucket does not have a website configuration");
    }
    if (!bucket_.settings().website) {
      co_return Error(Code::kCorrupt, "the stored website configuration cannot be read");
    }
    if (website().redirect_all) {
      bucket_config::Redirect all =
          bucket_config::redirect_everything(*website().redirect_all, asked());
      co_return redirect(all.status, std::move(all.location));
    }
    if (std::optional<Response> routed = route(std::nullopt)) co_return std::move(*routed);
    key_ = bucket_config::website_key(website(), site_.key);
    Result<Response> shown = co_await show();
    co_return std::move(shown);
  }

  [[nodiscard]] gateway::ApiError map_error(const Error& error) const override {
    return s3::to_api_error(error);
  }

  [[nodiscard]] gateway::ApiError map_http_error(int status, std::string_view why) const override {
    return {status, s3::code_of_status(status), std::string(why)};
  }

  [[nodiscard]] Response render(const gateway::ApiError& error,
                                const http::Headers& /*headers*/) const override {
    const Failure* const also = document_failure_ ? &*document_failure_ : nullptr;
    Response response = gateway::text_response(
        error.status, kHtml,
        error_page(failure_of(error, key_), also, request_.id, protocol_.host_id_));
    add_error_headers(error, response.head.headers);
    if (error.status == 405) response.head.headers.add("allow", "GET, HEAD");
    if (error.status == 503) response.head.headers.add("retry-after", "1");
    return response;
  }

  void add_common_headers(http::Headers& headers) const override {
    headers.add("x-amz-request-id", request_.id);
    headers.add("x-amz-id-2", protocol_.host_id_);
  }

 private:
  async::Task<Result<CorsRules>> cors_rules() override { co_return cors_of_bucket(); }

  [[nodiscard]] const bucket_config::WebsiteConfiguration& website() const {
    return *bucket_.settings().website;
  }

  [[nodiscard]] bucket_config::WebsiteRequest asked() const {
    const std::string_view address = address_;
    const size_t scheme = address.find("://");
    return {address.substr(0, scheme), address.substr(scheme + 3), site_.key};
  }

  [[nodiscard]] Failure failure_of(const gateway::ApiError& error, const std::string& key) const {
    if (error.code == "NoSuchKey") return {error, "Key", key};
    if (error.status == 404) return {error, "BucketName", site_.bucket};
    if (error.status == 405) return {error, "Method", request_.head.method};
    return {error};
  }

  // Whether anonymous callers may read the version or, if null, list the bucket.
  [[nodiscard]] bool may_see(const object::ObjectInfo* info) const {
    const api::Requester visitor{protocol_.service_, request_.caller,
                                 gateway::request_info_of(request_.head)};
    if (info == nullptr)
      return api::require_of(visitor, {bucket_.rules, "s3:ListBucket"}, nullptr).ok();
    return api::require_of(visitor, {bucket_.rules, kWebsiteRow.action, info->key}, &info->extras)
        .ok();
  }

  // Routing rules use hosts and keys. In path style, the bucket goes between the two.
  [[nodiscard]] std::optional<Response> route(std::optional<int> status) const {
    std::optional<bucket_config::Redirect> routed =
        bucket_config::route_website(website(), asked(), status);
    if (!routed) return std::nullopt;
    if (routed->location.starts_with(address_ + "/")) {
      routed->location.replace(address_.size(), 1, site_.base);
    }
    return redirect(routed->status, std::move(routed->location));
  }

  // Unauthorized visitors must not learn whether a key exists.
  async::Task<Result<object::ObjectInfo>> describe(std::string key) {
    object::VersionName name{site_.bucket, std::move(key), {}};
    Result<object::ObjectInfo> info = co_await protocol_.service_.store.describe(std::move(name));
    if (!info.ok() && is_server_error(info.error())) co_return std::move(info);
    if (!info.ok() || info->delete_marker || !may_see(&*info)) co_return denied();
    co_return std::move(info);
  }

  async::Task<Result<object::OpenObject>> open(object::GetRequest get) {
    get.bucket = site_.bucket;
    Result<object::OpenObject> found = co_await protocol_.service_.store.get(std::move(get));
    const bool missing = !found.ok() && found.error().code == Code::kNotFound;
    if (found.ok() ? !may_see(&found->info) : missing && !may_see(nullptr)) co_return denied();
    co_return std::move(found);
  }

  ResponseTask show() {
    const http::Headers& headers = request_.head.headers;
    object::GetRequest get;
    get.key = key_;
    CO_TRY_ASSIGN(get.conditions, s3::read_conditions(headers));
    api::apply_range(headers.find("range"), headers, get);
    Result<object::OpenObject> found = co_await open(std::move(get));
    if (!found.ok()) {
      Result<Response> reported = co_await explain(found.error());
      co_return std::move(reported);
    }
    const std::string& elsewhere = found->info.attributes.website_redirect_location;
    if (elsewhere.empty()) co_return document(*found);
    // A location inside this site may be given as a path: it is relative to the site's base.
    co_return redirect(kMovedPermanently,
                       elsewhere.starts_with('/') ? site_.base + elsewhere.substr(1) : elsewhere);
  }

  // Handles a failed read: the key is a folder, a precondition failed, or an error occurred.
  ResponseTask explain(const Error& error) {
    if (is_server_error(error)) co_return error;
    const bool unseen = error.code == Code::kNotFound || error.code == Code::kPermissionDenied;
    const bool may_be_folder = unseen && !site_.key.empty() && !site_.key.ends_with('/');
    std::string key = may_be_folder ? bucket_config::website_key(website(), site_.key + "/") : key_;
    const Result<object::ObjectInfo> info = co_await describe(std::move(key));
    if (!info.ok() && is_server_error(info.error())) co_return info.error();
    if (info.ok() && may_be_folder) {
      co_return redirect(kFound, site_.base + codec::uri_encode(site_.key, false) + "/");
    }
    if (info.ok() && error.code == Code::kNotModified) {
      Response response = gateway::empty_response(304);
      add_validators(response.head.headers, *info);
      co_return std::move(response);
    }
    if (info.ok() && error.reason == object::reason::kInvalidRange) {
      co_return api::no_such_range(*info, error);
    }
    Result<Response> failed = co_await fail(info.ok() || unseen ? error : info.error());
    co_return std::move(failed);
  }

  // Tries the routing rules, then the site's error document, then the built-in error page.
  ResponseTask fail(const Error& error) {
    const gateway::ApiError reported = map_error(error);
    if (std::optional<Response> routed = route(reported.status)) co_return std::move(*routed);
    if (!website().error_key) co_return error;
    object::GetRequest get;
    get.key = *website().error_key;
    Result<object::OpenObject> found = co_await open(std::move(get));
    if (!found.ok()) {
      if (is_server_error(found.error())) co_return std::move(found).error();
      document_failure_ = failure_of(map_error(found.error()), *website().error_key);
      co_return error;
    }
    Response response = document(*found);
    response.head.status = reported.status;
    request_.summary.error = reported.code;
    add_error_headers(reported, response.head.headers);
    co_return std::move(response);
  }

  const WebsiteProtocol& protocol_;
  SiteAddress site_;
  std::string address_;                      // "http://HOST:PORT"
  std::string key_;                          // of the document that is asked for
  std::optional<Failure> document_failure_;  // why the site's error document is not shown
};

WebsiteProtocol::WebsiteProtocol(api::Service objects, std::vector<std::string> domains,
                                 RandomSource& random)
    : service_(std::move(objects)),
      domains_(std::move(domains)),
      host_id_(s3::random_host_id(random)) {}

std::unique_ptr<gateway::Handler> WebsiteProtocol::begin(gateway::Request& request) {
  return std::make_unique<Handler>(request, *this);
}

}  // namespace strata::website
