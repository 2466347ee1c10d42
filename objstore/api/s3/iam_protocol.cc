// Reads and authenticates IAM and STS calls, and passes them to iam::QueryApi.
#include "objstore/api/s3/iam_protocol.h"

#include <utility>

#include "common/base/codec/text.h"
#include "common/base/digest/checksum.h"
#include "common/base/parse.h"
#include "objstore/api/s3/key_accounts.h"
#include "objstore/api/s3/request/json_call.h"
#include "objstore/api/shared/object_handler.h"
#include "objstore/services/iam/operation_table.h"

namespace strata::s3 {

class IamProtocol::Handler final : public api::ObjectHandler {
 public:
  Handler(gateway::Request& request, const IamProtocol& protocol)
      : ObjectHandler(request, gateway::kIamApi, protocol.service_), protocol_(protocol) {}

  async::Task<Status> identify() override {
    request_.summary.operation = "QueryCall";
    CO_TRY_ASSIGN(body_, co_await http::read_all(request_.body, gateway::kFormBytesMax));
    const std::string& text = body_.empty() ? request_.head.query : body_;
    CO_TRY_ASSIGN(form_, gateway::parse_form(text, iam::kFormParametersMax));
    // Presigning parameters are not part of the call.
    std::erase_if(form_, [](const auto& one) { return one.first.starts_with("X-Amz-"); });
    if (iam::service_of(form_) == iam::QueryService::kSts) request_.summary.api = &gateway::kStsApi;
    if (const auto action = form_.find("Action"); action != form_.end()) {
      const auto* const row = iam::find_operation(action->second, iam::service_of(form_));
      if (row != nullptr) request_.set_operation(*row);
    }
    if (!protocol_.service_.open_key.empty())
      CO_TRY(co_await make_key_account(protocol_.api_, request_.head));
    co_return Status();
  }

  Status authenticate() override {
    TRY_ASSIGN(const ParsedRequest parsed, ParsedRequest::parse(request_.head, {}));
    const std::string digest = codec::to_hex(digest::sha256(as_bytes(body_)));
    Result<access::Caller> caller = protocol_.authenticator_.verify_query_call(parsed, digest);
    const auto action = form_.find("Action");
    if (!caller.ok() && caller.error().reason == kNoSuchService && action != form_.end()) {
      return caller.error().with_context(action->second.substr(0, 64));
    }
    TRY_ASSIGN(request_.caller, std::move(caller));
    return {};
  }

  // QueryApi authorizes as it runs, against the same state that the call modifies.
  async::Task<Status> authorize() override { co_return Status(); }

  ResponseTask run() override {
    access::RequestInfo request_info = gateway::request_info_of(request_.head);
    request_info.region = protocol_.service_.region;
    CO_TRY_ASSIGN(std::string document, co_await protocol_.api_.handle(form_, request_.caller,
                                                                       request_.id, request_info));
    co_return gateway::text_response(200, "text/xml", std::move(document));
  }

  [[nodiscard]] gateway::ApiError map_error(const Error& error) const override {
    return iam::to_api_error(error);
  }

  [[nodiscard]] Response render(const gateway::ApiError& error,
                                const http::Headers& /*headers*/) const override {
    return gateway::text_response(error.status, "text/xml",
                                  iam::render_error(iam::service_of(form_), error, request_.id));
  }

  void add_common_headers(http::Headers& headers) const override {
    headers.add("x-amz-request-id", request_.id);
    headers.add("x-amz-id-2", protocol_.host_id_);
  }

 private:
  async::Task<Result<CorsRules>> cors_rules() override { co_return protocol_.service_.cors; }

  const IamProtocol& protocol_;
  std::string body_;
  gateway::Form form_;
};

bool IamProtocol::matches_request(const http::RequestHead& head) const {
  if (head.path != "/" || (head.method != "GET" && head.method != "POST")) return false;
  const Result<ParsedRequest> parsed = ParsedRequest::parse(head, service_.domains);
  if (!parsed.ok() || parsed->level() != Level::kService || is_json_call(*parsed)) return false;
  const std::string type = ascii_lower(head.headers.get("content-type"));
  return parsed->query().has("Action") ||
         (head.method == "POST" && type.starts_with("application/x-www-form-urlencoded"));
}

std::unique_ptr<gateway::Handler> IamProtocol::begin(gateway::Request& request) {
  return std::make_unique<Handler>(request, *this);
}

}  // namespace strata::s3
