// Connects the disk APIs to authentication, master keys, buckets and host attachment.
#include "strata/serve/cloud_front.h"

#include "objstore/encryption/volume_keys.h"
#include "objstore/rules/encryption_choice.h"
#include "objstore/s3/s3_dialect.h"
#include "strata/attach/host_attach.h"
#include "strata/serve/bucket_files.h"

namespace strata::roof {

static_assert(cloud::kUsualMasterKey == encryption::kVolumeKeyName);

cloud::CloudHelp cloud_help(const rules::KeyPlace& keys, const std::string& data) {
  cloud::CloudHelp out;
  out.master_key = [keys](const std::string& key) { return rules::master_key_name(keys, key); };
  out.attach = [data](const std::string& volume, const std::string& link, bool read_only) {
    return attach_to_host({data, volume, link, read_only});
  };
  out.detach = [data](const std::string& volume, const std::string& link) {
    return detach_from_host({data, volume, link});
  };
  return out;
}

Result<std::unique_ptr<CloudFront>> CloudFront::open(const cloud::CloudGround& ground,
                                                     ObjectHalf& objects, async::LoopThreads& loops,
                                                     async::BlockingPool& pool,
                                                     const std::string& region) {
  std::unique_ptr<CloudFront> self(new CloudFront(ground, pool, region));
  self->files_ = bucket_files(objects.service(), loops, pool);
  TRY_ASSIGN(self->tasks_, cloud::ImageTasks::open(self->snapshots_, *self->files_));
  const auto wiring = [&](std::string_view service, bool unsigned_bodies) {
    return cloud::Wiring{objects.s3().authenticate_for(service, unsigned_bodies), pool,
                         objects.clock(), objects.service().memory};
  };
  self->ec2_ = std::make_unique<cloud::Ec2Dialect>(self->volumes_, self->snapshots_, self->images_,
                                                   *self->tasks_,
                                                   wiring(cloud::Ec2Dialect::kService, false));
  self->ebs_ = std::make_unique<cloud::EbsDialect>(self->snapshots_,
                                                   wiring(cloud::EbsDialect::kService, true));
  return self;
}

std::unique_ptr<front::Dialect> CloudFront::compute_engine(front::Authenticate authenticate,
                                                           MemoryAccount* memory) {
  auto made = std::make_unique<cloud::GceDialect>(
      volumes_, snapshots_, images_, region_,
      cloud::Wiring{std::move(authenticate), pool_, snapshots_.ground().clock, memory});
  gce_ = made.get();
  return made;
}

void CloudFront::forget() {
  snapshots_.forget_all();
  if (gce_ != nullptr) gce_->forget_operations();
}

}  // namespace strata::roof
