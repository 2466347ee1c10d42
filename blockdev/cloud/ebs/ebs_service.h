// EbsService: the EBS direct API, for clients that send all their calls to the S3 port.
//
// Paths and JSON; a block is the body of a request or an answer. Source: EBS direct APIs reference
// (2019-11-02). Thread rule: as s3::OtherService.
#pragma once

#include "blockdev/cloud/disks/cloud_snapshots.h"
#include "common/async/blocking_pool.h"
#include "objstore/s3/request/other_service.h"

namespace strata::cloud {

class EbsService final : public s3::OtherService {
 public:
  // Both outlive this.
  EbsService(CloudSnapshots& snapshots, async::BlockingPool& pool)
      : snapshots_(snapshots), pool_(pool) {}

  [[nodiscard]] std::string_view name() const noexcept override { return "ebs"; }
  [[nodiscard]] s3::ServiceBounds bounds() const noexcept override;
  [[nodiscard]] async::Task<s3::ServiceAnswer> answer(const s3::ServiceCall& call) override;
  [[nodiscard]] s3::ServiceAnswer refuse(const Error& why, std::string_view request_id) override;

 private:
  static constexpr size_t kBlocksKept = 16;  // 8 MiB

  // On a thread that may block.
  [[nodiscard]] s3::ServiceAnswer answer_now(const s3::ServiceCall& request);

  CloudSnapshots& snapshots_;
  async::BlockingPool& pool_;
  BufferPool blocks_{chunks::kChunkBytes, kBlocksKept};
};

}  // namespace strata::cloud
