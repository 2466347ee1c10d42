// The EBS direct API's request handler: routing, body checks and error responses.
#include "blockdev/cloud/ebs/ebs_dialect.h"

#include <nlohmann/json.hpp>

#include "blockdev/cloud/ebs/ebs_errors.h"
#include "blockdev/cloud/ebs/ebs_operations.h"
#include "common/codec/json.h"

namespace strata::cloud {

class EbsDialect::Steps final : public AwsSteps {
 public:
  Steps(front::Request& request, EbsDialect& dialect)
      : AwsSteps(request, kService, "EBS", dialect.wiring_),
        call_{request.head,       body_,          request.caller, connection_,
              dialect.snapshots_, dialect.blocks_} {}

  async::Task<Status> identify() override {
    // A block, and once more on its way to or from the drives.
    CO_TRY(co_await read_body(chunks::kChunkBytes, 2 * chunks::kChunkBytes));
    operation_ = find_ebs_operation(call_);
    if (operation_ != nullptr) {
      name_ = operation_->name;
      request_.summary.resource = call_.snapshot;
    }
    co_return Status();
  }

  [[nodiscard]] front::WireError word(const Error& error) const override {
    return ebs_failure(error);
  }

  [[nodiscard]] front::Answer render(const front::WireError& error,
                                     const http::Fields& /*told*/) const override {
    nlohmann::json body = {{"Message", error.message}};
    if (!error.detail.empty()) body["Reason"] = error.detail;
    front::Answer out = ebs_answer(error.status, codec::dump_json(body));
    out.head.fields.add("x-amzn-errortype", std::string(error.code));
    return out;
  }

 private:
  Result<front::Answer> work() override {
    if (operation_ == nullptr) return ebs_error(ebs::kNoOperation, "There is no such operation.");
    // The checksum of a block is signed, and verified; other bodies have none.
    const bool trusted = operation_->run == put_snapshot_block || body_.empty() ||
                         request_.head.fields.get("x-amz-content-sha256") != "UNSIGNED-PAYLOAD";
    if (!trusted) return ebs_error(ebs::kValue, "The body of this call has to be signed.");
    TRY_ASSIGN(call_.query, front::Parameters::parse(request_.head.query));
    return operation_->run(call_);
  }

  EbsCall call_;
  const EbsOperation* operation_ = nullptr;
};

std::unique_ptr<front::Steps> EbsDialect::begin(front::Request& request) {
  return std::make_unique<Steps>(request, *this);
}

}  // namespace strata::cloud
