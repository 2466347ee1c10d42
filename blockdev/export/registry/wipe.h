// Removes all volumes of this host with their exports and reservations, even if they are in use.
// Block devices and images that back volumes keep their data; other servers keep their snapshots.
//
// Thread rule: from any thread that may block, one at a time.
#pragma once

#include <functional>

#include "blockdev/export/registry/instances.h"
#include "blockdev/export/registry/memory_exports.h"
#include "blockdev/export/registry/ublk_devices.h"
#include "blockdev/export/registry/vhost_exports.h"
#include "blockdev/volume/snapshot/service.h"
#include "blockdev/volume/snapshot/uploads.h"

namespace strata::exports {

struct WipeDeps {
  volume::Catalog& catalog;
  snapshot::SnapshotService& snapshots;
  snapshot::SnapshotUploads& uploads;
  Instances& instances;
  UblkDevices& devices;
  VhostExports& machines;
  MemoryExports& in_memory;
  std::function<void()> disconnect_all;  // closes all NBD connections; need not wait
};

// The snapshots themselves are objects: the caller removes them afterwards.
[[nodiscard]] Status wipe_volumes(const WipeDeps& deps);

}  // namespace strata::exports
