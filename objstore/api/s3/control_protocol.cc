// Routes, authenticates and runs S3 Control requests.
#include "objstore/api/s3/control_protocol.h"

#include <algorithm>
#include <optional>
#include <utility>

#include "common/base/codec/text.h"
#include "objstore/api/s3/call/permission.h"
#include "objstore/api/s3/call/request_headers.h"
#include "objstore/api/s3/call/stray_conditions.h"
#include "objstore/api/s3/request/errors.h"
#include "objstore/api/shared/object_handler.h"

namespace strata::s3 {
namespace {

using namespace gateway::presets;

constexpr std::string_view kControlPaths = "/v20180820/";
constexpr std::string_view kTagPaths = "/v20180820/tags/";
constexpr std::string_view kAccountHeader = "x-amz-account-id";

// clang-format off
constexpr OperationInfo kControlOperations[] = {
    {{"ListTagsForResource", kGetsSetting, "s3:ListTagsForResource"}, {"GET", Level::kBucket}, list_tags_for_resource},
    {{"TagResource", kSetsSetting, "s3:TagResource"}, {"POST", Level::kBucket}, tag_resource, Trait::kAuthorizesItself},
    {{"UntagResource", kRemovesSetting, "s3:UntagResource"}, {"DELETE", Level::kBucket}, untag_resource, Trait::kAuthorizesItself},
};
// clang-format on

Error control_not_served(const std::string& what) {
  constexpr size_t kShownBytesMax = 256;
  return {Code::kUnsupported, code::kNotImplemented,
          what.substr(0, kShownBytesMax) +
              " is not implemented. Of S3 Control this server has only ListTagsForResource, "
              "TagResource and UntagResource, "
              "for buckets."};
}

// Extracts the bucket from a percent-encoded "arn:PARTITION:s3:::BUCKET".
Result<std::string> bucket_of_arn(std::string_view encoded) {
  constexpr std::string_view kOfBuckets = ":s3:::";
  const std::string arn = codec::uri_decode(encoded).value_or("");
  const size_t service = arn.find(':', 4);
  if (!arn.starts_with("arn:") || service == std::string::npos) {
    return Error(Code::kInvalidArgument, code::kInvalidUri, "Couldn't parse the specified URI.");
  }
  if (arn.compare(service, kOfBuckets.size(), kOfBuckets) != 0)
    return control_not_served("Tagging " + std::string(encoded));
  std::string bucket = arn.substr(service + kOfBuckets.size());
  TRY(object::check_bucket_name(bucket));
  return bucket;
}

}  // namespace

std::span<const OperationInfo> control_operations() noexcept {
  return kControlOperations;
}

class ControlProtocol::Handler final : public api::ObjectHandler {
 public:
  Handler(gateway::Request& request, const ControlProtocol& protocol)
      : ObjectHandler(request, gateway::kS3Api, protocol.service_), protocol_(protocol) {}

  async::Task<Status> identify() override {
    const http::RequestHead& head = request_.head;
    request_.summary.operation = "S3Control";
    const auto* const row = std::ranges::find(kControlOperations, std::string_view(head.method),
                                              &OperationInfo::method);
    if (!head.path.starts_with(kTagPaths) || row == std::end(kControlOperations)) {
      co_return control_not_served(head.method + " " + head.path);
    }
    operation_ = row;
    request_.set_operation(*row);
    CO_TRY_ASSIGN(std::string bucket,
                  bucket_of_arn(std::string_view(head.path).substr(kTagPaths.size())));
    CO_TRY_ASSIGN(parsed_, ParsedRequest::of_control(head, std::move(bucket), "tagKeys"));
    name_resource(parsed_->bucket(), {});
    co_return Status();
  }

  Status authenticate() override {
    TRY_ASSIGN(VerifiedRequest verified, protocol_.authenticator_.verify(std::move(*parsed_)));
    request_.caller = verified_.emplace(std::move(verified)).caller();
    return {};
  }

  async::Task<Status> authorize() override {
    if (request_.caller.is_anonymous()) co_return access_denied();
    CO_TRY(co_await find_bucket(verified_->bucket()));
    // Clients configured to skip the account id lookup send no account.
    const std::string_view account = request_.head.headers.get(kAccountHeader);
    if (!account.empty() && account != bucket_.rules.owner) co_return access_denied();
    if (operation_->is(Trait::kAuthorizesItself)) co_return Status();
    const Call call = this_call();
    Status admitted = co_await authorize_action(call);
    co_return admitted;
  }

  ResponseTask run() override {
    const Call call = this_call();
    CO_TRY(check_supported(call.request.headers(), *operation_, call.rules.owner,
                           call.service.checks));
    CO_TRY(co_await check_stray_conditions(call));
    Result<Response> done = co_await operation_->handler(call);
    co_return std::move(done);
  }

  [[nodiscard]] ApiError map_error(const Error& error) const override {
    return to_api_error(error);
  }

  [[nodiscard]] Response render(const ApiError& error,
                                const http::Headers& /*headers*/) const override {
    codec::XmlWriter xml("ErrorResponse", "");
    xml.open("Error").element("Code", error.code).element("Message", error.message).close();
    xml.element("RequestId", request_.id).element("HostId", protocol_.host_id_);
    return xml_response(error.status, xml.finish());
  }

  void add_common_headers(http::Headers& headers) const override {
    headers.add("x-amz-request-id", request_.id);
    headers.add("x-amz-id-2", protocol_.host_id_);
  }

 private:
  async::Task<Result<CorsRules>> cors_rules() override { co_return protocol_.service_.cors; }

  [[nodiscard]] Call this_call() const {
    return {protocol_.service_, *operation_,   *verified_,         request_.body,
            bucket_.info,       bucket_.rules, bucket_.settings(), request_.summary};
  }

  const ControlProtocol& protocol_;
  const OperationInfo* operation_ = nullptr;
  std::optional<ParsedRequest> parsed_;  // until it is verified
  std::optional<VerifiedRequest> verified_;
};

bool ControlProtocol::matches_request(const http::RequestHead& head) {
  return head.path.starts_with(kControlPaths) && head.headers.find(kAccountHeader) != nullptr;
}

std::unique_ptr<gateway::Handler> ControlProtocol::begin(gateway::Request& request) {
  return std::make_unique<Handler>(request, *this);
}

}  // namespace strata::s3
