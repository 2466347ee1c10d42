// GceHandler: Compute Engine's API for disks, snapshots and images. Route, identify, carry out,
// answer: in that order, each once.
//
// JSON in and out. Thread rule: as http::Handler, on any number of loops at once; the work itself
// is done on threads that may block.
#pragma once

#include <string>
#include <string_view>

#include "blockdev/cloud/gce/gce_call.h"
#include "common/async/blocking_pool.h"
#include "common/front/answer.h"
#include "common/http/server.h"
#include "common/io/clock.h"
#include "objstore/gcs/request/authenticator.h"

namespace strata::cloud {

class GceHandler final : public http::Handler {
 public:
  // What it stands on; outlives the handler.
  struct Parts {
    CloudVolumes& volumes;
    CloudSnapshots& snapshots;
    CloudImages& images;
    async::BlockingPool& pool;
    const access::CredentialSource& credentials;
    MemoryAccount* memory;  // null: no limit
  };
  // region: as S3 tells it.
  GceHandler(const Parts& parts, gcs::AuthenticatorOptions clients, const std::string& region);

  [[nodiscard]] async::Task<void> handle(http::Exchange& exchange) override;
  [[nodiscard]] std::string refusal(int status, std::string_view why, std::string_view request_id,
                                    http::Fields& fields) override;

 private:
  // One request, alone or of a batch. operation: is told which method it is. All outlives the task.
  struct Request {
    const http::RequestHead& head;
    std::string_view peer;
    const std::string& body;
    std::string_view& operation;
  };
  [[nodiscard]] async::Task<front::Answer> answer(Request request);
  [[nodiscard]] async::Task<front::Answer> answer_batch(Request request);
  // On a thread that may block.
  [[nodiscard]] front::Answer answer_now(const Request& request);
  [[nodiscard]] Result<nlohmann::json> carry_out(const Request& request, std::string& fields);

  GceOperations operations_;
  const GceGround ground_;
  async::BlockingPool& pool_;
  const gcs::Authenticator authenticator_;
  MemoryAccount* const memory_;
};

}  // namespace strata::cloud
