// Serves index documents, redirects, routing rules and error documents.
#include "objstore/website/website_dialect.h"

#include <optional>
#include <utility>

#include "common/codec/http_date.h"
#include "common/codec/text.h"
#include "objstore/s3/call/request_fields.h"
#include "objstore/s3/request/answer.h"
#include "objstore/s3/request/errors.h"
#include "objstore/settings/website_routing.h"
#include "objstore/website/pages.h"
#include "objstore/website/site_address.h"
#include "objstore/wire/object_steps.h"
#include "objstore/wire/permission.h"
#include "objstore/wire/ranges.h"

namespace strata::website {
namespace {

using front::Answer;
using front::AnswerTask;

constexpr int kMovedPermanently = 301;
constexpr int kFound = 302;
constexpr std::string_view kHtml = "text/html; charset=utf-8";

Error denied() {
  return {Code::kPermissionDenied, "Access Denied"};
}

bool is_server_error(const Error& error) {
  return s3::to_wire(error).status >= 500;
}

void add_validators(http::Fields& fields, const object::ObjectInfo& info) {
  fields.add("last-modified", codec::format_http_date(info.modified));
  fields.add("etag", s3::quoted_etag(info.etag));
}

void add_error_fields(const front::WireError& error, http::Fields& fields) {
  fields.add("x-amz-error-code", std::string(error.code));
  fields.add("x-amz-error-message", error.message);
}

Answer redirect(int status, std::string location) {
  Answer answer = front::text_answer(status, kHtml, redirect_page(status, location));
  answer.head.fields.add("location", std::move(location));
  return answer;
}

Answer document(object::OpenObject& open) {
  Answer answer = wire::ranged_answer(open);
  add_validators(answer.head.fields, open.info);
  s3::add_content_fields(answer.head.fields, open.info.attributes);
  if (const std::string& storage_class = open.info.attributes.storage_class;
      !storage_class.empty()) {
    answer.head.fields.add("x-amz-storage-class", storage_class);
  }
  return answer;
}

}  // namespace

class WebsiteDialect::Steps final : public wire::ObjectSteps {
 public:
  Steps(front::Request& request, const WebsiteDialect& dialect)
      : ObjectSteps(request, "website", dialect.service_), dialect_(dialect) {}

  // The site's rules select the document, so each one is authorized when it is found.
  async::Task<Status> identify() override {
    const http::RequestHead& head = request_.head;
    request_.summary.operation = "Website";
    request_.is_public = true;
    if (head.method != "GET" && head.method != "HEAD") {
      co_return Error(Code::kInvalidArgument, s3::code::kMethodNotAllowed,
                      "The specified method is not allowed against this resource.");
    }
    std::optional<SiteAddress> site = site_address(head.fields.get("host"), head.path,
                                                   dialect_.domains_, dialect_.service_.region);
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

  AnswerTask run() override {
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
      settings::Redirect all = settings::redirect_everything(*website().redirect_all, asked());
      co_return redirect(all.status, std::move(all.location));
    }
    if (std::optional<Answer> routed = route(std::nullopt)) co_return std::move(*routed);
    key_ = settings::website_key(website(), site_.key);
    Result<Answer> shown = co_await show();
    co_return std::move(shown);
  }

  [[nodiscard]] front::WireError word(const Error& error) const override {
    return s3::to_wire(error);
  }

  [[nodiscard]] front::WireError word_refusal(int status, std::string_view why) const override {
    return {status, s3::code_of_status(status), std::string(why)};
  }

  [[nodiscard]] Answer render(const front::WireError& error,
                              const http::Fields& /*told*/) const override {
    const Failure* const also = document_failure_ ? &*document_failure_ : nullptr;
    Answer answer = front::text_answer(
        error.status, kHtml,
        error_page(failure_of(error, key_), also, request_.id, dialect_.host_id_));
    add_error_fields(error, answer.head.fields);
    if (error.status == 405) answer.head.fields.add("allow", "GET, HEAD");
    if (error.status == 503) answer.head.fields.add("retry-after", "1");
    return answer;
  }

  void stamp(http::Fields& fields) const override {
    fields.add("x-amz-request-id", request_.id);
    fields.add("x-amz-id-2", dialect_.host_id_);
  }

 private:
  async::Task<Result<CorsRules>> cors_rules() override { co_return cors_of_bucket(); }

  [[nodiscard]] const settings::WebsiteConfiguration& website() const {
    return *bucket_.settings().website;
  }

  [[nodiscard]] settings::WebsiteRequest asked() const {
    const std::string_view address = address_;
    const size_t scheme = address.find("://");
    return {address.substr(0, scheme), address.substr(scheme + 3), site_.key};
  }

  [[nodiscard]] Failure failure_of(const front::WireError& error, const std::string& key) const {
    if (error.code == "NoSuchKey") return {error, "Key", key};
    if (error.status == 404) return {error, "BucketName", site_.bucket};
    if (error.status == 405) return {error, "Method", request_.head.method};
    return {error};
  }

  // Whether anonymous callers may read the version or, if null, list the bucket.
  [[nodiscard]] bool may_see(const object::ObjectInfo* info) const {
    const wire::Asker visitor{dialect_.service_, request_.caller, front::facts_of(request_.head)};
    if (info == nullptr)
      return wire::require_of(visitor, {bucket_.rules, "s3:ListBucket"}, nullptr).ok();
    return wire::require_of(visitor, {bucket_.rules, "s3:GetObject", info->key}, &info->extras)
        .ok();
  }

  // Routing rules use hosts and keys. In path style, the bucket goes between the two.
  [[nodiscard]] std::optional<Answer> route(std::optional<int> status) const {
    std::optional<settings::Redirect> routed = settings::route_website(website(), asked(), status);
    if (!routed) return std::nullopt;
    if (routed->location.starts_with(address_ + "/")) {
      routed->location.replace(address_.size(), 1, site_.base);
    }
    return redirect(routed->status, std::move(routed->location));
  }

  // Unauthorized visitors must not learn whether a key exists.
  async::Task<Result<object::ObjectInfo>> describe(std::string key) {
    object::VersionName name{site_.bucket, std::move(key), {}};
    Result<object::ObjectInfo> info = co_await dialect_.service_.store.describe(std::move(name));
    if (!info.ok() && is_server_error(info.error())) co_return std::move(info);
    if (!info.ok() || info->delete_marker || !may_see(&*info)) co_return denied();
    co_return std::move(info);
  }

  async::Task<Result<object::OpenObject>> open(object::GetRequest get) {
    get.bucket = site_.bucket;
    Result<object::OpenObject> found = co_await dialect_.service_.store.get(std::move(get));
    const bool missing = !found.ok() && found.error().code == Code::kNotFound;
    if (found.ok() ? !may_see(&found->info) : missing && !may_see(nullptr)) co_return denied();
    co_return std::move(found);
  }

  AnswerTask show() {
    const http::Fields& fields = request_.head.fields;
    object::GetRequest get;
    get.key = key_;
    CO_TRY_ASSIGN(get.conditions, s3::read_conditions(fields));
    wire::ask_for_range(fields.find("range"), fields, get);
    Result<object::OpenObject> found = co_await open(std::move(get));
    if (!found.ok()) {
      Result<Answer> told = co_await explain(found.error());
      co_return std::move(told);
    }
    const std::string& elsewhere = found->info.attributes.website_redirect_location;
    if (elsewhere.empty()) co_return document(*found);
    // A location inside this site may be given as a path: it is relative to the site's base.
    co_return redirect(kMovedPermanently,
                       elsewhere.starts_with('/') ? site_.base + elsewhere.substr(1) : elsewhere);
  }

  // Handles a failed read: the key is a folder, a precondition failed, or an error occurred.
  AnswerTask explain(const Error& error) {
    if (is_server_error(error)) co_return error;
    const bool unseen = error.code == Code::kNotFound || error.code == Code::kPermissionDenied;
    const bool may_be_folder = unseen && !site_.key.empty() && !site_.key.ends_with('/');
    std::string key = may_be_folder ? settings::website_key(website(), site_.key + "/") : key_;
    const Result<object::ObjectInfo> info = co_await describe(std::move(key));
    if (!info.ok() && is_server_error(info.error())) co_return info.error();
    if (info.ok() && may_be_folder) {
      co_return redirect(kFound, site_.base + codec::uri_encode(site_.key, false) + "/");
    }
    if (info.ok() && error.code == Code::kNotModified) {
      Answer answer = front::empty_answer(304);
      add_validators(answer.head.fields, *info);
      co_return std::move(answer);
    }
    if (info.ok() && error.reason == object::reason::kInvalidRange) {
      co_return wire::no_such_range(*info, error);
    }
    Result<Answer> failed = co_await fail(info.ok() || unseen ? error : info.error());
    co_return std::move(failed);
  }

  // The site's rules and its error document come before the page of an error.
  AnswerTask fail(const Error& error) {
    const front::WireError told = word(error);
    if (std::optional<Answer> routed = route(told.status)) co_return std::move(*routed);
    if (!website().error_key) co_return error;
    object::GetRequest get;
    get.key = *website().error_key;
    Result<object::OpenObject> found = co_await open(std::move(get));
    if (!found.ok()) {
      if (is_server_error(found.error())) co_return std::move(found).error();
      document_failure_ = failure_of(word(found.error()), *website().error_key);
      co_return error;
    }
    Answer answer = document(*found);
    answer.head.status = told.status;
    add_error_fields(told, answer.head.fields);
    co_return std::move(answer);
  }

  const WebsiteDialect& dialect_;
  SiteAddress site_;
  std::string address_;                      // "http://HOST:PORT"
  std::string key_;                          // of the document that is asked for
  std::optional<Failure> document_failure_;  // why the site's error document is not shown
};

WebsiteDialect::WebsiteDialect(wire::Service objects, std::vector<std::string> domains,
                               RandomSource& random)
    : service_(std::move(objects)),
      domains_(std::move(domains)),
      host_id_(s3::random_host_id(random)) {}

std::unique_ptr<front::Steps> WebsiteDialect::begin(front::Request& request) {
  return std::make_unique<Steps>(request, *this);
}

}  // namespace strata::website
