// wipe_volumes(): removes exports and volumes, retrying until their clients have gone.
#include "blockdev/export/registry/wipe.h"

#include "common/base/wait_until.h"

namespace strata::exports {
namespace {

// How long to wait for the in-flight requests of closed connections.
constexpr std::chrono::seconds kWipeLeavingTime{20};

Status unless_gone(Status status) {
  return !status.ok() && status.error().code == Code::kNotFound ? Status() : status;
}

// kConflict while a volume is still in use.
Status try_wipe(const WipeDeps& deps) {
  for (const UblkStatus& one : deps.devices.list()) {
    TRY(unless_gone(deps.devices.remove(one.record.volume, true)));
  }
  for (const VhostExport& one : deps.machines.list()) {
    TRY(unless_gone(deps.machines.remove(one.volume, one.socket, true)));
  }
  deps.disconnect_all();
  deps.snapshots.jobs().clear();
  for (const volume::VolumeKey& one : deps.catalog.keys()) {
    TRY(unless_gone(deps.catalog.remove(one.name)));
  }
  TRY(deps.in_memory.zero());
  return deps.snapshots.forget_own();
}

}  // namespace

Status wipe_volumes(const WipeDeps& deps) {
  TRY(deps.uploads.abandon_all());
  TRY(deps.instances.clear());
  Status wiped;
  const auto settled = [&] {
    wiped = try_wipe(deps);
    return wiped.ok() || wiped.error().code != Code::kConflict;
  };
  (void)wait_until(settled, kWipeLeavingTime);  // on timeout, `wiped` has the error
  return wiped;
}

}  // namespace strata::exports
