// Pairs each path of the control API with its route from strata/control.
#include "strata/serve/start_steps.h"

#include <fmt/format.h>

#include "objstore/api/s3/s3_protocol.h"
#include "strata/base/nbd_address.h"
#include "strata/control/control_volumes.h"
#include "strata/control/object_routes.h"
#include "strata/routes/drives.h"
#include "strata/routes/workers.h"
#include "strata/serve/banner.h"

namespace strata::app {
namespace {

// On Ceph these routes are refused: the cluster looks after its own drives.
void mount_drives(Runtime& runtime, Services& services, ControlApi& control) {
  store::local::ReplicaSet* const drives = services.objects->drives();
  if (drives != nullptr) {
    const bool temporary = runtime.options.temporary;
    add_verify_route(control.router(), drives->inspector(), runtime.draining, temporary);
    add_scrub_routes(control.router(), *services.scheduler, drives->scrub());
    add_drive_routes(control.router(), *drives, runtime.files, *runtime.drive_list, temporary);
    return;
  }
  const Error why(Code::kUnsupported,
                  "the objects are in a Ceph cluster, which looks after its drives and "
                  "copies itself: see `ceph status`");
  for (const auto& info :
       {routes::kVerify.info, routes::kGetScrub.info, routes::kListDrives.info}) {
    control.router().refuse(std::string(info.path), why);
  }
}

void add_block_routes(gateway::Router& router, const Runtime& runtime, Services& services) {
  BlockServer& blocks = *services.blocks;
  const volume::Catalog& catalog = blocks.catalog();
  add_volume_routes(router, blocks.volumes(), [&](const std::string& name) {
    const char* const scheme = runtime.options.nbd_tls == nbd::TlsMode::kRequired ? "nbds" : "nbd";
    routes::NbdUris out;
    if (blocks.tcp()) out.uri = fmt::format("{}://{}/{}", scheme, reachable(*blocks.tcp()), name);
    if (blocks.socket()) out.unix_uri = nbd_unix_uri(name, *blocks.socket());
    return out;
  });
  add_power_cut_routes(router, catalog, *blocks.volumes().power_cuts());
  add_snapshot_routes(router, catalog, blocks.snapshots(), *services.scheduler,
                      std::bind_front(&DiskApis::lock_if_unused, services.disk_apis.get()),
                      services.objects->s3().checks() == s3::Checks::kStrict);
  add_export_routes(router, blocks.vhost_exports());
  add_ublk_routes(router, blocks.ublk_devices());
  add_attachment_route(router, catalog, [&](const std::string& name) { blocks.disconnect(name); });
  const std::string owner = services.objects->directory().owner_account();
  add_instance_routes(router, catalog, blocks.instances(), owner);
}

}  // namespace

void mount_control_routes(Runtime& runtime, Services& services, ControlApi& control) {
  add_block_routes(control.router(), runtime, services);
  mount_drives(runtime, services, control);
  const AccessDeps access = services.access_deps();
  add_explain_access_route(control.router(), access, runtime.emulator.faults.operations());
  add_account_routes(control.router(), access);
  add_worker_routes(control.router(), *services.scheduler);
  add_key_routes(control.router(), services.objects->keys());
  add_bucket_routes(
      control.router(), access,
      runtime.options.new_buckets_open ? s3::NewBuckets::kOpen : s3::NewBuckets::kClosed);
}

}  // namespace strata::app
