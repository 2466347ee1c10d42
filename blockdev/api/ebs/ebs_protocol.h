// EbsProtocol: the EBS direct API, for clients that send all their calls to the S3 port.
//
// Paths and JSON; a block is the body of a request or a response. Source: EBS direct APIs reference
// (2019-11-02). Thread rule: as gateway::Protocol.
#pragma once

#include "blockdev/api/resources/cloud_snapshots.h"
#include "blockdev/api/shared/cloud_api_handler.h"
#include "common/base/buffer_pool.h"

namespace strata::cloud {

class EbsProtocol final : public gateway::Protocol {
 public:
  // `snapshots` outlives this. The authenticator must accept unsigned bodies, because clients send
  // blocks unsigned.
  EbsProtocol(CloudSnapshots& snapshots, ApiDeps deps)
      : snapshots_(snapshots), deps_(std::move(deps)) {}

  [[nodiscard]] std::unique_ptr<gateway::Handler> begin(gateway::Request& request) override;

 private:
  class Handler;
  static constexpr size_t kBlocksKept = 16;  // 8 MiB

  CloudSnapshots& snapshots_;
  const ApiDeps deps_;
  BufferPool blocks_{repository::kChunkBytes, kBlocksKept};
};

}  // namespace strata::cloud
