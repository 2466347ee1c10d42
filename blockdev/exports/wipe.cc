// wipe_volumes(): removes exports and volumes, retrying until their clients have gone.
#include "blockdev/exports/wipe.h"

#include "common/base/wait_until.h"

namespace strata::exports {
namespace {

// For requests in flight of connections that are closed.
constexpr std::chrono::seconds kWipeLeavingTime{20};

Status unless_gone(Status status) {
  return !status.ok() && status.error().code == Code::kNotFound ? Status() : status;
}

// kConflict while somebody is still there.
Status try_wipe(const WipeGround& ground) {
  for (const UblkStatus& one : ground.devices.list()) {
    TRY(unless_gone(ground.devices.remove(one.record.volume, true)));
  }
  for (const VhostExport& one : ground.machines.list()) {
    TRY(unless_gone(ground.machines.remove(one.volume, one.socket, true)));
  }
  ground.disconnect_all();
  ground.snapshots.jobs().clear();
  for (const volume::VolumeKey& one : ground.catalog.keys()) {
    TRY(unless_gone(ground.catalog.remove(one.name)));
  }
  TRY(ground.in_memory.zero());
  return ground.snapshots.forget_own();
}

}  // namespace

Status wipe_volumes(const WipeGround& ground) {
  TRY(ground.uploads.abandon_all());
  TRY(ground.instances.clear());
  Status wiped;
  const auto settled = [&] {
    wiped = try_wipe(ground);
    return wiped.ok() || wiped.error().code != Code::kConflict;
  };
  (void)wait_until(settled, kWipeLeavingTime);  // `wiped` says who stayed
  return wiped;
}

}  // namespace strata::exports
