// CloudFront: the clouds' APIs for volumes and snapshots, on the S3 port: EC2 and EBS direct.
#pragma once

#include <memory>

#include "blockdev/cloud/disks/cloud_images.h"
#include "blockdev/cloud/disks/cloud_snapshots.h"
#include "blockdev/cloud/disks/cloud_volumes.h"
#include "blockdev/cloud/ebs/ebs_service.h"
#include "blockdev/cloud/ec2/ec2_service.h"
#include "blockdev/cloud/images/image_tasks.h"
#include "strata/serve/object_half.h"

namespace strata::roof {

// Thread rule: made before the S3 port serves, started and stopped with it, destroyed after.
class CloudFront {
 public:
  // All that is handed in outlives this.
  [[nodiscard]] static Result<std::unique_ptr<CloudFront>> open(const cloud::CloudGround& ground,
                                                                ObjectHalf& objects,
                                                                async::LoopThreads& loops,
                                                                async::BlockingPool& pool,
                                                                const std::string& region) {
    std::unique_ptr<CloudFront> self(new CloudFront(ground));
    TRY_ASSIGN(self->tasks_,
               cloud::ImageTasks::open(self->snapshots_,
                                       BucketFiles({objects.objects(), loops, pool, objects.keys(),
                                                    region, ground.owner})));
    self->ec2_ = std::make_unique<cloud::Ec2Service>(self->volumes_, self->snapshots_,
                                                     self->images_, *self->tasks_, pool);
    self->ebs_ = std::make_unique<cloud::EbsService>(self->snapshots_, pool);
    objects.add_service(*self->ec2_);
    objects.add_service(*self->ebs_);
    return self;
  }
  void start() { tasks_->start(); }
  void stop() { tasks_->stop(); }

  [[nodiscard]] cloud::CloudVolumes& volumes() noexcept { return volumes_; }
  [[nodiscard]] cloud::CloudSnapshots& snapshots() noexcept { return snapshots_; }
  [[nodiscard]] cloud::CloudImages& images() noexcept { return images_; }

 private:
  explicit CloudFront(const cloud::CloudGround& ground)
      : snapshots_(ground), volumes_(ground, snapshots_), images_(ground, snapshots_) {}

  cloud::CloudSnapshots snapshots_;
  cloud::CloudVolumes volumes_;
  cloud::CloudImages images_;
  std::unique_ptr<cloud::ImageTasks> tasks_;
  std::unique_ptr<cloud::Ec2Service> ec2_;
  std::unique_ptr<cloud::EbsService> ebs_;
};

}  // namespace strata::roof
