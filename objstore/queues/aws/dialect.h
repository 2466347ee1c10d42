// QueueProtocol: plugs the SQS or the SNS API into the request pipeline.
//
// Thread rule: as front::Dialect.
#pragma once

#include "common/front/dialect.h"
#include "objstore/queues/aws/ground.h"

namespace strata::queues {

class QueueDialect final : public front::Dialect {
 public:
  // service: "sqs" or "sns", static. `deps` and `memory` (null: no limit) outlive this.
  QueueDialect(std::string_view service, const Ground& ground, front::Authenticate authenticate,
               MemoryAccount* memory)
      : service_(service),
        ground_(ground),
        authenticate_(std::move(authenticate)),
        memory_(memory) {}

  [[nodiscard]] std::unique_ptr<front::Steps> begin(front::Request& request) override;

 private:
  class Steps;

  const std::string_view service_;
  const Ground& ground_;
  const front::Authenticate authenticate_;
  MemoryAccount* const memory_;
};

// The prefix of X-Amz-Target in SQS's JSON protocol.
inline constexpr std::string_view kSqsTarget = "AmazonSQS.";

}  // namespace strata::queues
