// Serves the block server's routes. Whatever is passed by reference outlives the router.
#pragma once

#include <functional>
#include <nlohmann/json_fwd.hpp>
#include <string>

#include "blockdev/export/registry/volume_service.h"
#include "blockdev/volume/snapshot/service.h"
#include "common/gateway/router.h"
#include "common/runtime/worker/peers.h"
#include "common/runtime/worker/scheduler.h"
#include "strata/routes/volumes.h"

namespace strata::app {

using FindNbdUris = std::function<routes::NbdUris(const std::string& volume)>;
// Closes the NBD connections that asked for this export, without waiting for that.
using DisconnectExport = std::function<void(const std::string& export_name)>;
// Keeps new machine images from using the snapshot. kConflict if one does.
using LockIfUnused =
    std::function<Result<std::unique_ptr<worker::PeerLock>>(const std::string& snapshot_id)>;

void add_volume_routes(gateway::Router& router, const exports::VolumeService& volumes,
                       FindNbdUris find_uris);
void add_power_cut_routes(gateway::Router& router, const volume::Catalog& catalog,
                          exports::PowerCuts& cuts);
// strict: deleting a snapshot that an image uses is an error, not a warning.
void add_snapshot_routes(gateway::Router& router, const volume::Catalog& catalog,
                         snapshot::SnapshotService& snapshots, worker::Scheduler& scheduler,
                         LockIfUnused lock_if_unused, bool strict);
void add_export_routes(gateway::Router& router, exports::VhostExports& machines);
void add_ublk_routes(gateway::Router& router, exports::UblkDevices& devices);
void add_attachment_route(gateway::Router& router, const volume::Catalog& catalog,
                          DisconnectExport disconnect);
// owner: the account of the instances that are registered here.
void add_instance_routes(gateway::Router& router, const volume::Catalog& catalog,
                         exports::Instances& instances, const std::string& owner);

[[nodiscard]] routes::Volume describe_volume(const volume::VolumeInfo& info);

// kPermissionDenied on the network, whose callers get at nothing but the server's own storage.
[[nodiscard]] Status check_not_network(gateway::Channel channel, std::string_view what);
// The same if the volume is a device or file of the host. It need not exist.
[[nodiscard]] Status check_volume_access(const volume::Catalog& catalog, const std::string& name,
                                         gateway::Channel channel);
// Checks the name, and loads what peers have done to that volume if the cluster responds.
[[nodiscard]] Status refresh_volume(const volume::Catalog& catalog, const std::string& name);
// Checks the settings, and creates the data key of an encrypted volume.
[[nodiscard]] Result<volume::CreateOptions> create_options(const volume::Catalog& catalog,
                                                           const routes::VolumeSettings& settings,
                                                           gateway::Channel channel);

}  // namespace strata::app
