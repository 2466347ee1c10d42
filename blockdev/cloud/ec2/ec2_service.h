// Ec2Service: EC2's API for volumes and snapshots, for clients that send all their calls to the S3
// port.
//
// A form with Action=..., an XML document back. Source: EC2 API reference (2016-11-15). Thread
// rule: as s3::OtherService.
#pragma once

#include "blockdev/cloud/disks/cloud_images.h"
#include "blockdev/cloud/disks/cloud_snapshots.h"
#include "blockdev/cloud/disks/cloud_volumes.h"
#include "blockdev/cloud/images/image_tasks.h"
#include "common/async/blocking_pool.h"
#include "objstore/s3/request/other_service.h"

namespace strata::cloud {

class Ec2Service final : public s3::OtherService {
 public:
  // All outlive this.
  Ec2Service(CloudVolumes& volumes, CloudSnapshots& snapshots, CloudImages& images,
             ImageTasks& tasks, async::BlockingPool& pool)
      : volumes_(volumes), snapshots_(snapshots), images_(images), tasks_(tasks), pool_(pool) {}

  [[nodiscard]] std::string_view name() const noexcept override { return "ec2"; }
  [[nodiscard]] s3::ServiceBounds bounds() const noexcept override;
  [[nodiscard]] async::Task<s3::ServiceAnswer> answer(const s3::ServiceCall& call) override;
  [[nodiscard]] s3::ServiceAnswer refuse(const Error& why, std::string_view request_id) override;

 private:
  // On a thread that may block.
  [[nodiscard]] s3::ServiceAnswer answer_now(const s3::ServiceCall& call);
  [[nodiscard]] Result<std::string> carry_out(const s3::ServiceCall& call,
                                              std::string_view& operation);

  CloudVolumes& volumes_;
  CloudSnapshots& snapshots_;
  CloudImages& images_;
  ImageTasks& tasks_;
  async::BlockingPool& pool_;
};

}  // namespace strata::cloud
