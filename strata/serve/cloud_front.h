// DiskApis: owns the cloud APIs for volumes and snapshots: EC2 and EBS direct on the S3 port, and
// Compute Engine.
#pragma once

#include <memory>

#include "blockdev/cloud/ebs/ebs_dialect.h"
#include "blockdev/cloud/ec2/ec2_dialect.h"
#include "blockdev/cloud/gce/gce_dialect.h"
#include "strata/serve/object_half.h"

namespace strata::roof {

// The keys outlive the result. data: the server's folder.
[[nodiscard]] cloud::CloudHelp cloud_help(const rules::KeyPlace& keys, const std::string& data);

// Thread rule: made before the S3 port serves, started and stopped with it, destroyed after.
class CloudFront {
 public:
  // The arguments outlive this.
  [[nodiscard]] static Result<std::unique_ptr<CloudFront>> open(const cloud::CloudGround& ground,
                                                                ObjectHalf& objects,
                                                                async::LoopThreads& loops,
                                                                async::BlockingPool& pool,
                                                                const std::string& region);

  void start() {
    tasks_->start();
    volumes_.start();
  }
  void stop() {
    tasks_->stop();
    volumes_.stop();
  }
  // For a reset: two steps before volumes and snapshots are removed, and one after.
  [[nodiscard]] Status detach_from_host() { return volumes_.detach_all_here(); }
  [[nodiscard]] Status end_tasks() {
    volumes_.end_errands();
    return tasks_->clear();
  }
  void forget();

  // The API for a request on the S3 port; null if it is neither EC2 nor EBS. Only the signature's
  // service can tell, since any path could be a bucket's. Callable on any loop.
  [[nodiscard]] front::Dialect* dialect_for(const http::RequestHead& /*head*/,
                                            std::string_view signed_service) const noexcept {
    if (signed_service == cloud::Ec2Dialect::kService) return ec2_.get();
    return signed_service == cloud::EbsDialect::kService ? ebs_.get() : nullptr;
  }
  // This outlives the result. memory: null for no limit.
  [[nodiscard]] std::unique_ptr<front::Dialect> compute_engine(front::Authenticate authenticate,
                                                               MemoryAccount* memory);

 private:
  CloudFront(const cloud::CloudGround& ground, async::BlockingPool& pool, std::string region)
      : pool_(pool),
        region_(std::move(region)),
        snapshots_(ground),
        volumes_(ground, snapshots_),
        images_(ground, snapshots_) {}

  async::BlockingPool& pool_;
  const std::string region_;
  cloud::CloudSnapshots snapshots_;
  cloud::CloudVolumes volumes_;
  cloud::CloudImages images_;
  std::unique_ptr<cloud::BucketFiles> files_;
  std::unique_ptr<cloud::ImageTasks> tasks_;
  std::unique_ptr<cloud::Ec2Dialect> ec2_;
  std::unique_ptr<cloud::EbsDialect> ebs_;
  cloud::GceDialect* gce_ = nullptr;  // null: not served
};

}  // namespace strata::roof
