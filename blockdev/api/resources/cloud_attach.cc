// CloudVolumes: attaching, detaching, and editing metadata.
#include <fmt/format.h>

#include <algorithm>

#include "blockdev/api/resources/cloud_errors.h"
#include "blockdev/api/resources/cloud_volumes.h"
#include "blockdev/volume/export_name.h"
#include "common/base/log.h"
#include "common/base/strings.h"
#include "common/base/wait_until.h"

namespace strata::cloud {
namespace {

constexpr size_t kDeviceNameMax = 64;

// EC2's name in /dev/disk/by-id for the volume with this id.
std::string ec2_device_link(std::string id) {
  std::erase(id, '-');
  return "nvme-Amazon_Elastic_Block_Store_" + id;
}

Status forget_device(CloudMetadata& metadata) {
  metadata.device.clear();
  metadata.link.clear();
  metadata.attached_ms = 0;
  return {};
}

// An attachment whose server was killed is still recorded but broken; attaching again repairs it.
bool works(const CloudVolume& volume) {
  return volume.attached &&
         is_one_of(volume::short_token(volume.attached->token), volume.info.attachments);
}

// The server notices a client's disconnect only after a moment.
constexpr std::chrono::seconds kLeavingTime{1};
constexpr std::chrono::seconds kLeavingClusterTime{3};
// Time for the in-flight requests of closed connections.
constexpr std::chrono::seconds kClosingTime{20};

Error device_in_use(const std::string& device) {
  return cloud::error(cloud::kDeviceInUse,
                      fmt::format("Invalid value '{0}' for unixDevice. Attachment point {0} is "
                                  "already in use",
                                  device));
}

Status check_attached(const CloudVolume& volume) {
  if (volume.attachment && volume.attachment->state != AttachmentState::kDetaching) return {};
  return cloud::error(cloud::kIncorrectState,
                      "Volume '" + volume.id + "' is in the 'available' state.");
}

exports::HostOrder order_for(const std::string& server, const std::string& account,
                             const std::string& id, const AttachOptions& spec) {
  return {.id = {},
          .server = server,
          .account = account,
          .volume = id,
          .device = spec.device,
          .link = spec.link,
          .read_only = spec.read_only};
}

}  // namespace

Status check_device_name(const std::string& name) {
  const bool good =
      !name.empty() && name.size() <= kDeviceNameMax &&
      std::ranges::all_of(name, [](char c) { return is_lower(c) || is_digit(c) || c == '/'; });
  if (good) return {};
  return cloud::error(cloud::kValue, "Value (" + name.substr(0, kDeviceNameMax) +
                                         ") for parameter device is invalid. It is not a valid "
                                         "EBS device name.");
}

Result<CloudVolume> CloudVolumes::attach(const std::string& account, const std::string& id,
                                         const std::string& device, const std::string& instance) {
  TRY(check_device_name(device));
  return attach(account, id, AttachOptions{.device = device, .link = {}, .instance = instance});
}

Result<CloudVolume> CloudVolumes::attach(const std::string& account, const std::string& id,
                                         const AttachOptions& spec) {
  const std::string server = hosts_.server_of(spec.instance);
  if (server.empty()) {
    TRY(attach_now(account, id, spec));
  } else {
    TRY_ASSIGN(const CloudVolume found, find(account, id));
    if (!found.info.in_cluster && !found.creating) {
      return cloud::error(cloud::kIncorrectState,
                          found.id + " is local to the instance " + deps_.host_instance() + ".");
    }
    TRY(hosts_.send(order_for(server, account, found.id, spec)));
  }
  TRY_ASSIGN(CloudVolume attached, find(account, id));
  if (attached.attachment) return attached;
  return cloud::error(cloud::kIncorrectState, attached.id + " was detached again meanwhile.");
}

Status CloudVolumes::execute_order(const exports::HostOrder& order) {
  if (!order.device.empty()) {
    return attach_now(order.account, order.volume,
                      {.device = order.device, .link = order.link, .read_only = order.read_only});
  }
  TRY_ASSIGN(const Lock use, lock_use(order.volume));
  TRY_ASSIGN(const CloudVolume found, find(order.account, order.volume));
  if (found.attached) return detach_now(found, false);
  // It was detached here by the command line a moment ago.
  return deps_.instances.release(found.info.id, deps_.host_instance());
}

Status CloudVolumes::attach_now(const std::string& account, const std::string& id,
                                const AttachOptions& spec) {
  const std::string& device = spec.device;
  const std::string wanted = spec.instance.empty() ? deps_.host_instance() : spec.instance;
  TRY_ASSIGN(const Lock use, lock_use(id));
  UniqueLock one_at_a_time(attaching_, std::defer_lock);
  if (wanted == deps_.host_instance()) one_at_a_time.lock();
  TRY_ASSIGN(const CloudVolume found, find(account, id));
  if (!found.info.health.usable()) {
    return cloud::error(cloud::kIncorrectState,
                        found.id + " cannot be used: " + found.info.health.problem);
  }
  if (found.creating && !spec.at_launch) {
    return cloud::error(cloud::kIncorrectState, found.id + " is not 'available'.");
  }
  // A broken attachment to this host is repaired by attaching again.
  if (works(found) || (found.attachment && !(found.attached && wanted == deps_.host_instance()))) {
    return cloud::error(cloud::kVolumeInUse, found.id + " is already attached to an instance");
  }
  TRY_ASSIGN(const auto others, attached_to(account, wanted, device));
  for (const CloudVolume& one : others) {
    if (one.id != id) return device_in_use(device);
  }
  TRY(wanted == deps_.host_instance() ? attach_local(found, spec) : keep_for(found, spec));
  deps_.instances.handovers().forget(found.info.id);
  return {};
}

Status CloudVolumes::attach_local(const CloudVolume& volume, const AttachOptions& spec) {
  if (!volume.info.writer.empty() && !spec.read_only) {
    return cloud::error(cloud::kVolumeInUse, volume.id + " is written to by " + volume.info.writer);
  }
  const auto update_metadata = [&](CloudMetadata& metadata) {
    metadata.device = spec.device;
    metadata.link = spec.link;
    metadata.attached_ms = deps_.now_ms();
    return Status();
  };
  TRY(metadata_.change(volume.id, volume.metadata, update_metadata));
  const bool listed = volume.info.in_cluster && deps_.instances.is_shared();
  if (listed) TRY(reserve(volume, spec));
  const std::string link = spec.link.empty() ? ec2_device_link(volume.id) : spec.link;
  const auto real = deps_.callbacks.attach(volume.info.name, link, spec.read_only);
  if (!real.ok()) {
    (void)metadata_.change(volume.id, volume.metadata, forget_device);
    if (listed) (void)deps_.instances.release(volume.info.id, deps_.host_instance());
    return real.error();
  }
  log::info("disks.attached", {{"volume", volume.id}, {"device", *real}});
  return {};
}

Status CloudVolumes::wait_for_clients(const CloudVolume& volume, bool closing) const {
  const bool shared = volume.info.in_cluster && deps_.peers().shared();
  std::string user;
  Status known;
  const auto nobody = [&] {
    // Repeated, because a client may have had its lease while still in the handshake.
    if (closing) deps_.disconnect(volume.info.name);
    if (shared) known = deps_.catalog.catch_up({.id = volume.info.id});
    const auto now = deps_.catalog.show(volume.info.name);
    if (!now.ok() || (now->clients == 0 && (!shared || now->user_elsewhere.empty()))) return true;
    user = now->clients == 0 ? "a client of " + now->user_elsewhere : "a client that reads";
    if (!now->writer.empty()) user = now->writer;
    return false;
  };
  const std::chrono::seconds leaving = shared ? kLeavingClusterTime : kLeavingTime;
  if (wait_until(nobody, closing ? kClosingTime : leaving)) return known;
  return cloud::error(cloud::kVolumeInUse, volume.id + " is still used by " + user);
}

Status CloudVolumes::end_clients(const CloudVolume& volume) const {
  if (deps_.peers().shared()) TRY(deps_.catalog.evict(volume.info.name));
  return wait_for_clients(volume, true);
}

Status CloudVolumes::reserve(const CloudVolume& volume, const AttachOptions& spec) {
  exports::Instances& instances = deps_.instances;
  const bool local = instances.is_shared() && !volume.info.in_cluster && !volume.metadata.copy;
  const exports::Reservation wanted{
      .volume = volume.info.id,
      .instance = spec.instance.empty() ? deps_.host_instance() : spec.instance,
      .device = spec.device,
      .since_ms = deps_.now_ms(),
      .ends_with_instance = spec.ends_with_instance,
      .read_only = spec.read_only,
      .server = local ? deps_.host : ""};
  // Clear stale reservations that are in the way.
  const auto list = instances.now();
  for (const exports::Reservation& one : list->reservations) {
    bool holds = one.volume != wanted.volume || !instances.is_for_this_host(one);
    if (holds && one.instance == wanted.instance && one.device == wanted.device) {
      TRY_ASSIGN(holds, instances.has_volume(one, *list, deps_.catalog));
    }
    if (!holds) TRY(instances.release(one.volume, one.instance));
  }
  if (const Status kept = instances.reserve(wanted); !kept.ok()) {
    const Error& error = kept.error();
    if (error.code == Code::kAlreadyExists) return device_in_use(spec.device);
    if (error.code == Code::kNotFound) return cloud::no_instance(wanted.instance);
    return error.code == Code::kConflict ? cloud::error(cloud::kVolumeInUse, error.message) : error;
  }
  // From here on `strata volume delete` on any server sees the reservation, or fails.
  Status claimed = volume.info.in_cluster ? deps_.catalog.claim(volume.info.name) : Status();
  if (claimed.ok()) return {};
  (void)instances.release(wanted.volume, wanted.instance);
  return claimed.error().code == Code::kNotFound ? cloud::no_volume(volume.id) : claimed;
}

Status CloudVolumes::keep_for(const CloudVolume& volume, const AttachOptions& spec) {
  TRY(reserve(volume, spec));
  // Checked after reserving: only that machine can connect now (anyone, if it has no address).
  Status alone = wait_for_clients(volume);
  if (!alone.ok() && deps_.instances.handovers().was_forced(volume.info.id)) {
    // The force-detached machine has reconnected. The new reservation's address will keep it out.
    const auto now = deps_.catalog.show(volume.info.name);
    if (now.ok() && !deps_.instances.admits(volume.info.id, now->writer)) {
      alone = end_clients(volume);
    }
  }
  if (!alone.ok()) {
    TRY(deps_.instances.release(volume.info.id, spec.instance));
    return alone;
  }
  log::info("disks.kept", {{"volume", volume.id}, {"instance", spec.instance}});
  return {};
}

Status CloudVolumes::release(const CloudVolume& volume, bool force) {
  exports::Instances& instances = deps_.instances;
  // A client that reconnects would be back before it is seen to have left.
  std::optional<exports::Handovers::Refusal> refusal;
  if (force) refusal.emplace(instances.handovers(), volume.info.id);
  Status left = wait_for_clients(volume);
  const bool closes = !left.ok() && force;
  if (closes) left = end_clients(volume);
  if (!left.ok()) return cloud::error(cloud::kIncorrectState, left.error().message);
  const std::string client = instances.client_of(volume.attachment->instance);
  TRY(instances.release(volume.info.id, volume.attachment->instance));
  if (closes) instances.handovers().record_forced_detach(volume.info.id, client);
  log::info("disks.released", {{"volume", volume.id}, {"force", force}});
  return {};
}

Status CloudVolumes::discard(const std::string& account, const std::string& id) {
  std::optional<exports::Handovers::Refusal> refusal;  // until it is gone
  {
    TRY_ASSIGN(const Lock use, lock_use(id));
    TRY_ASSIGN(const CloudVolume found, find(account, id));
    refusal.emplace(deps_.instances.handovers(), found.info.id);
    if (found.attachment && !found.attached) TRY(release(found, true));
  }
  return remove_released(account, id);
}

Status CloudVolumes::take_from(const std::string& account, const std::string& id,
                               const std::string& instance) {
  TRY_ASSIGN(Lock use, lock_use(id));
  const Result<CloudVolume> found = find(account, id);
  if (!found.ok()) return found.error().code == Code::kNotFound ? Status() : found.error();
  if (!check_attached(*found).ok() || found->attachment->instance != instance) return {};
  if (!found->attachment->ends_with_instance) return detach_now(*found, true);
  const exports::Handovers::Refusal until_gone(deps_.instances.handovers(), found->info.id);
  TRY(release(*found, true));
  use.reset();
  return remove_released(account, id);
}

Status CloudVolumes::remove_released(const std::string& account, const std::string& id) {
  if (remove(account, id).ok()) return {};
  TRY_ASSIGN(const Lock use, lock_use(id));
  TRY_ASSIGN(const CloudVolume used, find(account, id));
  const bool taken = used.attachment && used.attachment->state != AttachmentState::kDetaching;
  return taken ? Status() : mark_deleted(used);
}

Result<CloudVolume> CloudVolumes::detach(const std::string& account, const std::string& id,
                                         bool force, const std::string& instance) {
  TRY_ASSIGN(Lock use, lock_use(id));
  TRY_ASSIGN(CloudVolume found, find(account, id));
  TRY(check_attached(found));
  if (!instance.empty() && found.attachment->instance != instance) {
    return cloud::error(cloud::kIncorrectState,
                        found.id + " was attached to another instance meanwhile.");
  }
  const std::string server = hosts_.server_of(found.attachment->instance);
  if (server.empty()) {
    TRY(detach_now(found, force));
  } else {
    use.reset();
    TRY(hosts_.send(order_for(server, account, found.id, {})));
  }
  return found;
}

Status CloudVolumes::detach_now(const CloudVolume& volume, bool force) {
  if (volume.attached) {
    const MutexLock one_at_a_time(attaching_);
    // A volume that this host has mounted is never detached, not even by force.
    const std::string& link = volume.metadata.link;
    TRY(deps_.callbacks.detach(volume.info.name, link.empty() ? ec2_device_link(volume.id) : link));
    TRY(deps_.instances.release(volume.info.id, deps_.host_instance()));
  } else {
    TRY(release(volume, force));
  }
  const bool shown = deps_.state_delay.count() != 0;
  if (!volume.attached && !shown) return {};
  const CloudAttachment& was = *volume.attachment;
  return metadata_.change(volume.id, volume.metadata, [&](CloudMetadata& metadata) {
    if (shown) metadata.ended = {was.instance, was.device, was.since_ms, deps_.now_ms()};
    return forget_device(metadata);
  });
}

Status CloudVolumes::list_attachments() {
  if (!attaching_.try_lock()) return {};
  const MutexLock one_at_a_time(attaching_, std::adopt_lock);
  exports::Instances& instances = deps_.instances;
  const auto here = host::AttachmentStore(deps_.files, deps_.data).all();
  for (const exports::Reservation& one : instances.reservations()) {
    if (!instances.is_for_this_host(one)) continue;
    if (std::ranges::count(here, one.volume, &host::Attachment::volume_id) != 0) continue;
    TRY(instances.release(one.volume, one.instance));
  }
  for (const host::Attachment& one : here) {
    if (one.device.empty() || instances.reservation(one.volume_id)) continue;
    const auto shared = deps_.catalog.in_cluster(one.volume);
    if (!shared.ok() || shared->metadata.id != one.volume_id) continue;
    TRY_ASSIGN(const auto metadata, metadata_.find(cloud_id(kVolumePrefix, one.volume_id)));
    const bool named = metadata && !metadata->device.empty();
    // The reservation may be refused, as when another host also reads the volume.
    (void)instances.reserve(
        {.volume = one.volume_id,
         .instance = deps_.host_instance(),
         .device = named ? metadata->device : one.device,
         .since_ms = named ? metadata->attached_ms : shared->metadata.created_ms,
         .read_only = one.read_only});
  }
  return {};
}

Status CloudVolumes::detach_all_local() {
  const MutexLock one_at_a_time(attaching_);
  for (const host::Attachment& one : host::AttachmentStore(deps_.files, deps_.data).all()) {
    const std::string id = cloud_id(kVolumePrefix, one.volume_id);
    TRY_ASSIGN(const std::shared_ptr<const CloudMetadata> metadata, metadata_.find(id));
    const bool named = metadata != nullptr && !metadata->link.empty();
    const Status detached =
        deps_.callbacks.detach(one.volume, named ? metadata->link : ec2_device_link(id));
    if (!detached.ok()) return Error(Code::kConflict, detached.error().message);
  }
  return {};
}

Status CloudVolumes::edit(const std::string& account, const std::string& id,
                          const std::function<Status(CloudMetadata& metadata)>& change) {
  TRY_ASSIGN(const CloudVolume found, find(account, id));
  return metadata_.change(found.id, found.metadata, change);
}

}  // namespace strata::cloud
