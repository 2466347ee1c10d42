// Pairs each path of the control API with its route from strata/control.
#include "strata/serve/control_routes.h"

#include <fmt/format.h>

#include "objstore/api/s3/s3_protocol.h"
#include "strata/base/control_paths.h"
#include "strata/base/nbd_address.h"
#include "strata/control/control_access.h"
#include "strata/control/control_buckets.h"
#include "strata/control/control_drives.h"
#include "strata/control/control_keys.h"
#include "strata/control/control_scrub.h"
#include "strata/control/control_verify.h"
#include "strata/control/control_volumes.h"
#include "strata/control/control_workers.h"
#include "strata/serve/banner.h"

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
  add_snapshot_routes(router, catalog, blocks.snapshots(), *services.scheduler);
  add_export_routes(router, blocks.vhost_exports());
  add_ublk_routes(router, blocks.ublk_devices());
  add_attachment_route(router, catalog, [&](const std::string& name) { blocks.disconnect(name); });
  const std::string owner = services.objects->directory().owner_account();
  add_instance_routes(router, catalog, blocks.instances(), owner);
}

}  // namespace

void mount_control_routes(Runtime& runtime, Services& services, ControlApi& control) {
  add_block_routes(control.router(), runtime, services);
  control.mount(kWorkersPath, workers_route(*services.scheduler));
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
