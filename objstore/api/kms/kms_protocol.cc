// The request handler of DescribeKey, with KMS's errors.
#include "objstore/api/kms/kms_protocol.h"

#include <fmt/format.h>

#include <nlohmann/json.hpp>

#include "common/auth/access/evaluate.h"
#include "common/base/codec/json.h"
#include "common/base/codec/json_reader.h"
#include "common/gateway/document.h"
#include "common/gateway/ignored.h"
#include "objstore/api/kms/key_metadata.h"

namespace strata::kms {
namespace {

// Fault rules give it the errors of EBS, which also speaks JSON.
constexpr gateway::Api kKmsApi{
    .name = "kms", .is_aws = true, .is_priced = false, .errors_of = &gateway::kEbsApi};
constexpr gateway::Operation kDescribeKey{"DescribeKey", gateway::presets::kFreeGet};

constexpr std::string_view kContentType = "application/x-amz-json-1.1";
constexpr size_t kKeyIdBytesMax = 2048;
// Enough for ten grant tokens of 8 KiB.
constexpr codec::JsonLimits kInputJson{.bytes_max = 96 * kKiB, .depth_max = 8, .values_max = 100};
constexpr gateway::DocumentLimits kInputDocument{
    .bytes_max = kInputJson.bytes_max,
    .tree_bytes_max = kInputJson.values_max * codec::kJsonValueBytes};

std::string_view code_of_denial(const Error& error) {
  if (error.reason == "InvalidAccessKeyId") return "UnrecognizedClientException";
  if (error.reason == "ExpiredToken") return "ExpiredTokenException";
  const bool of_signature =
      error.code == Code::kUnauthenticated || error.reason == "SignatureDoesNotMatch";
  return of_signature ? "InvalidSignatureException" : "AccessDeniedException";
}

class DescribeKeyHandler final : public gateway::Handler {
 public:
  DescribeKeyHandler(gateway::Request& request, const KmsProtocol::Parts& parts)
      : Handler(request, kKmsApi), parts_(parts) {}

  async::Task<Status> identify() override {
    request_.set_operation(kDescribeKey);
    CO_TRY_ASSIGN(body_,
                  co_await gateway::read_document(request_.body, request_.head.content_length,
                                                  kInputDocument, &parts_.memory));
    co_return Status();
  }

  Status authenticate() override {
    if (request_.head.headers.find("authorization") == nullptr) {
      return Error(Code::kPermissionDenied, "The request has no Authorization header.");
    }
    TRY_ASSIGN(gateway::Sender sender, parts_.authenticate(request_.head, body_.text));
    request_.caller = std::move(sender.caller);
    region_ = std::move(sender.region);
    return {};
  }

  async::Task<Status> authorize() override {
    CO_TRY_ASSIGN(const std::string id, read_key_id());
    CO_TRY_ASSIGN(key_, resolve_key(parts_.keys, id, region_));
    request_.summary.resource = key_.name;
    co_return check_caller();
  }

  gateway::ResponseTask run() override {
    const auto describe = [this] { return describe_key(parts_.keys, key_); };
    CO_TRY_ASSIGN(std::string text, co_await parts_.pool.run(describe));
    co_return gateway::text_response(200, kContentType, std::move(text));
  }

  [[nodiscard]] gateway::ApiError map_error(const Error& error) const override {
    if (error.reason == encryption::kKeyNotFound) return {400, "NotFoundException", error.message};
    switch (error.code) {
      case Code::kUnauthenticated:
      case Code::kPermissionDenied:
        return {400, code_of_denial(error), error.message};
      case Code::kInvalidArgument:
      case Code::kTooLarge:
        return {400, "ValidationException", error.message};
      case Code::kBusy:
      case Code::kTimeout:
      case Code::kClosed:
        return {503, "DependencyTimeoutException", error.message};
      default:
        return {500, "KMSInternalException", "The request could not be carried out."};
    }
  }

  [[nodiscard]] gateway::Response render(const gateway::ApiError& error,
                                         const http::Headers& /*headers*/) const override {
    const nlohmann::json body{{"__type", error.code}, {"message", error.message}};
    return gateway::text_response(error.status, kContentType, codec::dump_json(body));
  }

  void add_common_headers(http::Headers& headers) const override {
    headers.add("x-amzn-requestid", request_.id);
  }

 private:
  // Reports all other members as ignored, such as GrantTokens.
  Result<std::string> read_key_id() {
    TRY_ASSIGN(const nlohmann::json input, codec::parse_json(body_.text, kInputJson));
    std::string id;
    for (const auto& member : input.items()) {
      if (member.key() == "KeyId" && member.value().is_string()) {
        id = member.value().get<std::string>();
      } else if (!member.value().empty()) {
        gateway::note_ignored(request_.summary, gateway::ParameterLocation::kBody, member.key());
      }
    }
    if (!id.empty() && id.size() <= kKeyIdBytesMax) return id;
    return Error(Code::kInvalidArgument, "KeyId must be a string of 1 to 2048 characters.");
  }

  [[nodiscard]] Status check_caller() const {
    const access::Principal& who = *request_.caller.principal;
    access::RequestInfo info = gateway::request_info_of(request_.head);
    info.now_ms = parts_.clock.wall_now().time_since_epoch().count();
    info.region = region_;
    info.resource_account = parts_.keys.account;
    const access::GlobalContext context(who, info);
    const std::string action = kKmsApi.action_of(kDescribeKey);
    // Every account may use the server's keys as its own.
    const access::Decision decision =
        access::evaluate(who, {action, key_.arn, &context}, {.account = request_.caller.account});
    if (decision.allowed) return {};
    return Error(Code::kPermissionDenied,
                 fmt::format("User: {} is not authorized to perform: {} on resource: {} ({})",
                             who.arn, action, key_.arn, decision.reason));
  }

  const KmsProtocol::Parts& parts_;
  gateway::Document body_;
  std::string region_;
  NamedKey key_;
};

}  // namespace

bool KmsProtocol::serves(const http::RequestHead& head) {
  return head.path == "/" && head.method == "POST" &&
         head.headers.get("x-amz-target") == "TrentService.DescribeKey";
}

std::unique_ptr<gateway::Handler> KmsProtocol::begin(gateway::Request& request) {
  return std::make_unique<DescribeKeyHandler>(request, parts_);
}

}  // namespace strata::kms
