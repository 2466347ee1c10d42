// QueueProtocol: plugs the SQS or the SNS API into the request pipeline.
//
// Thread rule: as gateway::Protocol.
#pragma once

#include "common/gateway/protocol.h"
#include "objstore/api/sqs_sns/deps.h"

namespace strata::queues {

class QueueProtocol final : public gateway::Protocol {
 public:
  // service: "sqs" or "sns", static. `deps` and `memory` (null: no limit) outlive this.
  QueueProtocol(std::string_view service, const Deps& deps, gateway::Authenticate authenticate,
                MemoryAccount* memory)
      : service_(service), deps_(deps), authenticate_(std::move(authenticate)), memory_(memory) {}

  [[nodiscard]] std::unique_ptr<gateway::Handler> begin(gateway::Request& request) override;

 private:
  class Handler;

  const std::string_view service_;
  const Deps& deps_;
  const gateway::Authenticate authenticate_;
  MemoryAccount* const memory_;
};

// The prefix of X-Amz-Target in SQS's JSON protocol.
inline constexpr std::string_view kSqsTarget = "AmazonSQS.";

}  // namespace strata::queues
