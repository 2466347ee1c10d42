// The EBS direct API's request handler: routing, body checks and error responses.
#include "blockdev/api/ebs/ebs_protocol.h"

#include <nlohmann/json.hpp>

#include "blockdev/api/ebs/ebs_errors.h"
#include "blockdev/api/ebs/ebs_operations.h"
#include "common/base/codec/json.h"

namespace strata::cloud {

class EbsProtocol::Handler final : public AwsApiHandler {
 public:
  Handler(gateway::Request& request, EbsProtocol& protocol)
      : AwsApiHandler(request, gateway::kEbsApi, "EBS", protocol.deps_),
        call_{request.head,        body_,           request.caller, connection_, request.summary,
              protocol.snapshots_, protocol.blocks_} {}

  async::Task<Status> identify() override {
    // Reserve two blocks: the body, and its copy on the way to or from the drives.
    CO_TRY(co_await read_body(repository::kChunkBytes, 2 * repository::kChunkBytes));
    operation_ = find_ebs_operation(call_);
    if (operation_ != nullptr) {
      row_ = operation_;
      call_.action = gateway::kEbsApi.action_of(*operation_);
      request_.summary.resource = call_.snapshot;
    }
    co_return Status();
  }

  [[nodiscard]] gateway::ApiError map_error(const Error& error) const override {
    return map_ebs_error(error);
  }

  [[nodiscard]] gateway::Response render(const gateway::ApiError& error,
                                         const http::Headers& /*headers*/) const override {
    nlohmann::json body = {{"Message", error.message}};
    if (!error.detail.empty()) body["Reason"] = error.detail;
    gateway::Response out = ebs_response(error.status, codec::dump_json(body));
    out.head.headers.add("x-amzn-errortype", std::string(error.code));
    return out;
  }

 private:
  Result<gateway::Response> work() override {
    if (operation_ == nullptr) return ebs_error(ebs::kNoOperation, "There is no such operation.");
    // The checksum of a block is signed, and verified; other bodies have none.
    const bool trusted = operation_->run == put_snapshot_block || body_.empty() ||
                         request_.head.headers.get("x-amz-content-sha256") != "UNSIGNED-PAYLOAD";
    if (!trusted) return ebs_error(ebs::kValue, "The body of this call has to be signed.");
    TRY_ASSIGN(call_.query, gateway::Parameters::parse(request_.head.query));
    return operation_->run(call_);
  }

  EbsCall call_;
  const EbsOperation* operation_ = nullptr;
};

std::unique_ptr<gateway::Handler> EbsProtocol::begin(gateway::Request& request) {
  return std::make_unique<Handler>(request, *this);
}

}  // namespace strata::cloud
