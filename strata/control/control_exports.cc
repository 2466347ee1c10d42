// Handles /v1/exports, /v1/ublk, /v1/attachments and /v1/instances.
#include <algorithm>

#include "blockdev/export/registry/instances.h"
#include "blockdev/volume/export_name.h"
#include "blockdev/volume/metadata.h"
#include "common/base/wait_until.h"
#include "strata/control/control_volumes.h"
#include "strata/routes/exports.h"

namespace strata::app {
namespace {

// How long the disk may take to finish the requests of closed connections.
constexpr std::chrono::seconds kAttachmentEndTime{10};

routes::UblkDevice describe_ublk(const exports::UblkStatus& one) {
  return {one, ublk::block_path(one.record.number)};
}

// The names of the attached volumes, by the id of their instance.
auto attached_volumes(const volume::Catalog& catalog, const exports::Instances& instances) {
  std::map<std::string, std::vector<std::string>> out;
  bool ask_cluster = instances.is_shared();  // until it fails to respond
  for (const exports::Reservation& one : instances.reservations()) {
    const volume::VolumeRef wanted{.id = one.volume};
    if (ask_cluster) ask_cluster = catalog.catch_up(wanted, volume::kClusterShortTimeout).ok();
    if (const auto key = catalog.key(wanted)) out[one.instance].push_back(key->name);
  }
  return out;
}

}  // namespace

void add_export_routes(gateway::Router& router, exports::VhostExports& machines) {
  router.add(routes::kListExports, [&] {
    routes::ExportList out;
    for (const exports::VhostExport& one : machines.list()) out.exports.push_back({one});
    return out;
  });
  router.add(routes::kAddExport, [&](const exports::VhostExport& wanted) -> Result<routes::Export> {
    TRY_ASSIGN(const exports::VhostExport made, machines.add(wanted));
    return routes::Export{made};
  });
  router.add(routes::kEndExport, [&](const routes::ExportEnd& request) {
    return machines.remove(request.volume, request.socket, request.in_use);
  });
}

void add_ublk_routes(gateway::Router& router, exports::UblkDevices& devices) {
  router.add(routes::kListUblk, [&] {
    routes::UblkList out;
    for (const exports::UblkStatus& one : devices.list()) out.devices.push_back(describe_ublk(one));
    return out;
  });
  router.add(routes::kAddUblk, [&](const exports::UblkSpec& wanted) -> Result<routes::UblkDevice> {
    TRY_ASSIGN(const exports::UblkStatus made, devices.add(wanted));
    return describe_ublk(made);
  });
  router.add(routes::kEndUblk,
             [&](const routes::UblkEnd& end) { return devices.remove(end.volume, end.force); });
}

void add_attachment_route(gateway::Router& router, const volume::Catalog& catalog,
                          DisconnectExport disconnect) {
  router.add(routes::kEndAttachment, [&, disconnect](const routes::AttachmentEnd& end) -> Status {
    TRY(volume::check_volume_name(end.volume));
    if (!volume::is_volume_id(end.token)) {
      return Error(Code::kInvalidArgument, "an attachment's token has 32 hexadecimal digits");
    }
    const auto has_ended = [&] {
      const auto connected = catalog.attachments(end.volume);
      if (std::ranges::count(connected, volume::short_token(end.token)) == 0) return true;
      // Disconnect on every poll, because a connection may have been in its handshake.
      for (const bool read_only : {false, true}) {
        disconnect(volume::attachment_export(end.volume, end.token, read_only));
      }
      return false;
    };
    if (wait_until(has_ended, kAttachmentEndTime)) return {};
    return Error(Code::kTimeout, "the disk still holds requests of the attachment; try again");
  });
}

void add_instance_routes(gateway::Router& router, const volume::Catalog& catalog,
                         exports::Instances& instances, const std::string& owner) {
  router.add(routes::kListInstances, [&]() -> Result<routes::InstanceList> {
    TRY(instances.refresh());
    auto attached = attached_volumes(catalog, instances);
    routes::InstanceList out;
    for (const auto& one : instances.list()) out.instances.push_back({one, attached[one.id]});
    return out;
  });
  router.add(routes::kAddInstance,
             [&, owner](const routes::NewInstance& request) -> Result<routes::Instance> {
               TRY(instances.refresh());
               // First, since a new address affects the volumes that this loads.
               auto attached = attached_volumes(catalog, instances);
               TRY_ASSIGN(const auto made, instances.add(owner, request.name, request.address));
               return routes::Instance{made, attached[made.id]};
             });
  router.add(routes::kRemoveInstance, [&, owner](const gateway::Named& request) -> Status {
    TRY(instances.refresh());
    if (instances.is_shared()) (void)catalog.catch_up(volume::kClusterShortTimeout);
    for (const exports::Instance& one : instances.list()) {
      if (one.id == request.name || (one.name == request.name && one.account == owner)) {
        return instances.remove(one.id, catalog);
      }
    }
    return Error(Code::kNotFound, "there is no instance " + request.name);
  });
}

}  // namespace strata::app
