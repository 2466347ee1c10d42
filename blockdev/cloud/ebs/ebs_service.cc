#include "blockdev/cloud/ebs/ebs_service.h"

#include <nlohmann/json.hpp>

#include "blockdev/cloud/disks/cloud_errors.h"
#include "blockdev/cloud/ebs/ebs_errors.h"
#include "blockdev/cloud/ebs/ebs_operations.h"
#include "common/base/log.h"
#include "common/codec/json.h"

namespace strata::cloud {
namespace {

constexpr std::string_view kUnsigned = "UNSIGNED-PAYLOAD";

}  // namespace

s3::ServiceBounds EbsService::bounds() const noexcept {
  // A block, and once more on its way to or from the drives.
  return {.body_bytes_max = chunks::kChunkBytes,
          .memory_bytes = 2 * chunks::kChunkBytes,
          .unsigned_bodies = true};
}

s3::ServiceAnswer EbsService::refuse(const Error& why, std::string_view request_id) {
  const EbsFailure failure = ebs_failure(why);
  if (failure.status == 500) {
    log::error("ebs.call_failed", {{"request_id", request_id}, {"error", why.to_string()}});
  }
  nlohmann::json body = {{"Message", failure.message}};
  if (!failure.reason.empty()) body["Reason"] = failure.reason;
  s3::ServiceAnswer out;
  out.head.status = failure.status;
  out.head.fields.add("content-type", "application/json");
  out.head.fields.add("x-amzn-errortype", std::string(failure.type));
  out.body = codec::dump_json(body);
  return out;
}

s3::ServiceAnswer EbsService::answer_now(const s3::ServiceCall& request) {
  EbsCall call{request, snapshots_, blocks_, {}, {}};
  const EbsOperation* const operation =
      find_ebs_operation(request.head.method, request.head.path, call);
  Result<s3::ServiceAnswer> done = ebs_error(ebs::kNoOperation, "There is no such operation.");
  if (operation != nullptr) {
    // The checksum of a block is signed, and verified; other bodies have none.
    const bool trusted = operation->run == put_snapshot_block || request.body.empty() ||
                         request.head.fields.get("x-amz-content-sha256") != kUnsigned;
    done = trusted ? operation->run(call)
                   : ebs_error(ebs::kValue, "The body of this call has to be signed.");
  }
  s3::ServiceAnswer out = done.ok() ? std::move(*done) : refuse(done.error(), request.request_id);
  out.operation = operation == nullptr ? "EBS" : operation->name;
  return out;
}

async::Task<s3::ServiceAnswer> EbsService::answer(const s3::ServiceCall& call) {
  auto work = [this, &call] { return answer_now(call); };
  s3::ServiceAnswer out = co_await pool_.run(std::move(work));
  co_return std::move(out);
}

}  // namespace strata::cloud
