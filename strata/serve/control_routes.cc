// Pairs each path of the control API with its route from strata/control.
#include "strata/serve/control_routes.h"

#include "objstore/api/s3/s3_protocol.h"
#include "strata/base/control_paths.h"
#include "strata/control/control_access.h"
#include "strata/control/control_attachments.h"
#include "strata/control/control_buckets.h"
#include "strata/control/control_drives.h"
#include "strata/control/control_exports.h"
#include "strata/control/control_instances.h"
#include "strata/control/control_keys.h"
#include "strata/control/control_scrub.h"
#include "strata/control/control_snapshots.h"
#include "strata/control/control_ublk.h"
#include "strata/control/control_verify.h"
#include "strata/control/control_volumes.h"
#include "strata/control/control_workers.h"

namespace strata::app {
namespace {

// On Ceph these routes are refused: the cluster looks after its own drives.
void mount_drives(Runtime& runtime, Services& services, ControlApi& control) {
  store::local::ReplicaSet* const drives = services.objects->drives();
  if (drives != nullptr) {
    control.mount(kVerifyPath, verify_route(drives->inspector(), runtime.draining));
    control.mount(kScrubPath, scrub_route(*services.scheduler, drives->scrub()));
    control.mount(kDrivesPath, drives_route(*drives, runtime.files, *runtime.drive_list));
    return;
  }
  const ControlRoute refuse = [](const std::string&, const std::string&, const std::string&) {
    return control_error(
        Error(Code::kUnsupported,
              "the objects are in a Ceph cluster, which looks after its drives and "
              "copies itself: see `ceph status`"));
  };
  for (const auto& path : {kVerifyPath, kScrubPath, kDrivesPath}) {
    control.mount(std::string(path), refuse);
  }
}

void mount_volumes(Services& services, ControlApi& control) {
  const std::string owner = services.objects->directory().owner_account();
  control.mount(kVolumesPath, volumes_route(services.blocks->volumes()));
  control.mount(kImageFilesPath, image_files_route(services.blocks->catalog()));
  const auto disconnect = [&](const std::string& name) { services.blocks->disconnect(name); };
  control.mount(kAttachmentsPath, attachments_route(services.blocks->catalog(), disconnect));
  control.mount(kInstancesPath,
                instances_route(services.blocks->instances(), services.blocks->catalog(), owner));
  control.mount(kUblkPath, ublk_route(services.blocks->ublk_devices()));
  control.mount(kExportsPath, exports_route(services.blocks->vhost_exports()));
  control.mount(kSnapshotsPath, snapshots_route(services.blocks->snapshots(), *services.scheduler));
  control.mount(kWorkersPath, workers_route(*services.scheduler));
}

}  // namespace

void mount_control_routes(Runtime& runtime, Services& services, ControlApi& control) {
  mount_volumes(services, control);
  mount_drives(runtime, services, control);
  const AccessDeps access = services.access_deps();
  control.mount(kExplainAccessPath, explain_access_route(access));
  control.mount(kAccountsPath, accounts_route(access));
  control.mount(kUsersPath, users_route(access));
  add_key_routes(control.router(), services.objects->keys());
  control.mount(kBucketsPath,
                buckets_route({services.objects->objects(), *runtime.loops, runtime.options.region,
                               runtime.options.new_buckets_open ? s3::NewBuckets::kOpen
                                                                : s3::NewBuckets::kClosed}));
}

}  // namespace strata::app
