// Removes all volumes of this host with their exports and reservations, even if they are in use.
// Block devices and images that back volumes keep their data; other servers keep their snapshots.
//
// Thread rule: from any thread that may block, one at a time.
#pragma once

#include <functional>

#include "blockdev/exports/instances.h"
#include "blockdev/exports/memory_exports.h"
#include "blockdev/exports/ublk_devices.h"
#include "blockdev/exports/vhost_exports.h"
#include "blockdev/snapshot/service.h"
#include "blockdev/snapshot/uploads.h"

namespace strata::exports {

struct WipeDeps {
  volume::Catalog& catalog;
  snapshot::SnapshotService& snapshots;
  snapshot::SnapshotUploads& uploads;
  Instances& instances;
  UblkDevices& devices;
  VhostExports& machines;
  MemoryExports& in_memory;
  std::function<void()> disconnect_all;  // NBD's clients; need not wait for that
};

// The snapshots themselves are objects: the caller removes them afterwards.
[[nodiscard]] Status wipe_volumes(const WipeDeps& deps);

}  // namespace strata::exports
