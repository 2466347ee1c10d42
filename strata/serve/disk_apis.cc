// Connects the disk APIs to authentication, master keys, buckets and host attachment.
#include "strata/serve/disk_apis.h"

#include "blockdev/api/resources/cloud_errors.h"
#include "objstore/api/s3/s3_protocol.h"
#include "objstore/object/bucket_config/cache/encryption_choice.h"
#include "objstore/object/encryption/volume_keys.h"
#include "strata/attach/host_attach.h"
#include "strata/serve/bucket_files.h"

namespace strata::app {

static_assert(cloud::kDefaultMasterKey == encryption::kVolumeKeyName);

cloud::ServerCallbacks server_callbacks(const bucket_config::KeyContext& keys,
                                        const std::string& data) {
  cloud::ServerCallbacks out;
  out.master_key = [keys](const std::string& key) {
    return bucket_config::master_key_name(keys, key);
  };
  out.attach = [data](const std::string& volume, const std::string& link, bool read_only) {
    return attach_to_host({data, volume, link, read_only});
  };
  out.detach = [data](const std::string& volume, const std::string& link) {
    return detach_from_host({data, volume, link});
  };
  return out;
}

Result<std::unique_ptr<DiskApis>> DiskApis::open(const cloud::CloudDeps& deps,
                                                 ObjectServer& objects, async::LoopThreads& loops,
                                                 async::BlockingPool& pool,
                                                 const std::string& region) {
  std::unique_ptr<DiskApis> self(new DiskApis(deps, pool, region));
  self->files_ = bucket_files(objects.service(), loops, pool);
  TRY_ASSIGN(self->tasks_, cloud::ImageTasks::open(self->snapshots_, *self->files_));
  const auto api_deps = [&](std::string_view service, bool unsigned_bodies) {
    return cloud::ApiDeps{objects.s3().authenticate_for(service, unsigned_bodies), pool,
                          objects.clock(), objects.service().memory,
                          objects.s3().checks() == s3::Checks::kStrict};
  };
  self->ec2_ =
      std::make_unique<cloud::Ec2Protocol>(self->volumes_, self->snapshots_, self->images_,
                                           *self->tasks_, api_deps(gateway::kEc2Api.name, false));
  self->ebs_ =
      std::make_unique<cloud::EbsProtocol>(self->snapshots_, api_deps(gateway::kEbsApi.name, true));
  return self;
}

std::unique_ptr<gateway::Protocol> DiskApis::compute_engine(gateway::Authenticate authenticate,
                                                            MemoryAccount* memory) {
  auto made = std::make_unique<cloud::GceProtocol>(
      volumes_, snapshots_, images_, region_,
      cloud::ApiDeps{std::move(authenticate), pool_, snapshots_.deps().clock, memory});
  gce_ = made.get();
  return made;
}

Result<std::unique_ptr<worker::PeerLock>> DiskApis::lock_if_unused(const std::string& snapshot_id) {
  auto lock = images_.lock_if_unused(cloud::cloud_id(cloud::kSnapshotPrefix, snapshot_id));
  if (lock.ok() || lock.error().reason != cloud::kSnapshotInUse) return lock;
  return Error(Code::kConflict, lock.error().message);
}

void DiskApis::forget() {
  snapshots_.forget_all();
  if (gce_ != nullptr) gce_->forget_operations();
}

}  // namespace strata::app
