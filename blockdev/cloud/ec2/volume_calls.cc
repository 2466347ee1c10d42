// Volumes: create, describe, delete, attach, detach.
#include <algorithm>

#include "blockdev/cloud/disks/cloud_errors.h"
#include "blockdev/cloud/disks/cloud_instances.h"
#include "blockdev/cloud/ec2/ec2_answers.h"
#include "blockdev/cloud/ec2/ec2_filters.h"
#include "blockdev/cloud/ec2/ec2_operations.h"
#include "blockdev/cloud/ec2/ec2_places.h"

namespace strata::cloud {
namespace {

constexpr std::string_view kVolumeFilters[] = {"attachment.attach-time",
                                               "attachment.delete-on-termination",
                                               "attachment.device",
                                               "attachment.instance-id",
                                               "attachment.status",
                                               "availability-zone",
                                               "availability-zone-id",
                                               "create-time",
                                               "encrypted",
                                               "multi-attach-enabled",
                                               "size",
                                               "snapshot-id",
                                               "status",
                                               "volume-id",
                                               "volume-type"};

Ec2Facts volume_facts(const Ec2Call& call, const CloudVolume& volume) {
  const VolumeModification::Values type = type_values(volume.info);
  Ec2Facts out{.values = {{"availability-zone", call.zone()},
                          {"availability-zone-id", zone_id(call.region())},
                          {"create-time", ec2_time(volume.info.created_ms)},
                          {"encrypted", volume.info.data_key ? "true" : "false"},
                          {"multi-attach-enabled", "false"},
                          {"size", std::to_string(type.gib)},
                          {"snapshot-id", volume.note.source},
                          {"status", std::string(ec2_volume_state(volume))},
                          {"volume-id", volume.id},
                          {"volume-type", type.type}},
               .tags = &volume.note.tags};
  if (volume.attachment) {
    out.values.insert(
        out.values.end(),
        {{"attachment.attach-time", ec2_time(volume.attachment->since_ms)},
         {"attachment.delete-on-termination", "false"},
         {"attachment.device", volume.attachment->device},
         {"attachment.instance-id", volume.attachment->instance},
         {"attachment.status", std::string(ec2_attachment_state(volume.attachment->state))}});
  }
  return out;
}

Status check_zone(const Ec2Call& call) {
  const std::string zone = call.text("AvailabilityZone");
  const std::string id = call.text("AvailabilityZoneId");
  if (zone.empty() && id.empty()) {
    return cloud::error(cloud::kMissing, "The request must contain the parameter availabilityZone");
  }
  if ((zone.empty() || zone == call.zone()) && (id.empty() || id == zone_id(call.region()))) {
    return {};
  }
  return cloud::error(cloud::kValue, "Value (" + (zone.empty() ? id : zone).substr(0, 64) +
                                         ") for parameter availabilityZone is invalid: there "
                                         "is " +
                                         call.zone() + ".");
}

}  // namespace

Status create_volume(Ec2Call& call) {
  TRY(check_zone(call));
  TRY_ASSIGN(const bool shared, call.flag("MultiAttachEnabled"));
  if (shared) {
    return cloud::error(cloud::kUnsupported, "A volume is attached to one instance at a time.");
  }
  CloudVolumeWish wish;
  TRY_ASSIGN(wish.encryption, call.encryption_wish());
  TRY_ASSIGN(const auto size, call.number("Size"));
  wish.snapshot = call.text("SnapshotId");
  if (!size && wish.snapshot.empty()) {
    return cloud::error(cloud::kMissing,
                        "The request must contain the parameter size or snapshotId");
  }
  if (size && *size == 0) {
    return cloud::error(cloud::kValue, "Value (0) for parameter size is invalid.");
  }
  wish.type.gib = size.value_or(0);
  const std::string type = call.text("VolumeType");
  if (!type.empty()) wish.type.type = type;
  TRY_ASSIGN(wish.type.iops, call.number("Iops"));
  TRY_ASSIGN(wish.type.throughput, call.number("Throughput"));
  TRY_ASSIGN(wish.tags, call.new_tags("volume"));
  wish.token = call.text("ClientToken");
  wish.request = call.digest();
  TRY_ASSIGN(const CloudVolume made, call.volumes.create(call.account(), wish));
  write_volume(call, made);
  return {};
}

Status delete_volume(Ec2Call& call) {
  TRY_ASSIGN(const std::string id, call.need("VolumeId"));
  TRY(call.volumes.remove(call.account(), id));
  call.xml.element("return", true);
  return {};
}

Status describe_volumes(Ec2Call& call) {
  TRY_ASSIGN(const Ec2Filters filters, Ec2Filters::parse(call, kVolumeFilters));
  TRY_ASSIGN(const auto all, call.volumes.list(call.account()));
  const std::vector<std::string> wanted = call.list("VolumeId");
  for (const std::string& id : wanted) {
    if (std::ranges::find(all, id, &CloudVolume::id) == all.end()) {
      return cloud::no_volume(id.substr(0, 64));
    }
  }
  std::vector<const CloudVolume*> found;
  std::vector<std::string> ids;
  for (const CloudVolume& one : all) {
    if (!wanted.empty() && std::ranges::find(wanted, one.id) == wanted.end()) continue;
    if (!filters.hold(volume_facts(call, one))) continue;
    found.push_back(&one);
    ids.push_back(one.id);
  }
  TRY_ASSIGN(const Ec2Page page, page_of_list(call, ids));
  call.xml.open("volumeSet");
  for (size_t i = page.begin; i < page.end; ++i) {
    call.xml.open("item");
    write_volume(call, *found[i]);
    call.xml.close();
  }
  call.xml.close();
  write_next_token(call.xml, page.next);
  return {};
}

Status attach_volume_call(Ec2Call& call) {
  TRY_ASSIGN(const std::string id, call.need("VolumeId"));
  TRY_ASSIGN(const std::string instance, call.need("InstanceId"));
  TRY_ASSIGN(const std::string device, call.need("Device"));
  TRY_ASSIGN(const CloudInstance to, find_instance(call.ground(), call.account(), instance));
  TRY_ASSIGN(const CloudVolume attached, call.volumes.attach(call.account(), id, device, to.id));
  write_attachment(call, *attached.attachment, attached.id);
  return {};
}

Status detach_volume_call(Ec2Call& call) {
  TRY_ASSIGN(const std::string id, call.need("VolumeId"));
  const std::string instance = call.text("InstanceId");
  const std::string device = call.text("Device");
  if (!instance.empty()) TRY(find_instance(call.ground(), call.account(), instance));
  TRY_ASSIGN(const bool force, call.flag("Force"));
  TRY_ASSIGN(const CloudVolume before, call.volumes.find(call.account(), id));
  const bool other =
      before.attachment && ((!device.empty() && before.attachment->device != device) ||
                            (!instance.empty() && before.attachment->instance != instance));
  if (other) {
    return cloud::error(cloud::kNoAttachment, "Volume '" + before.id +
                                                  "' is not attached to that instance, or as "
                                                  "another device");
  }
  TRY_ASSIGN(const CloudVolume detached, call.volumes.detach(call.account(), id, force));
  const bool over = call.ground().state_delay.count() == 0;
  write_attachment(call, *detached.attachment, detached.id, over ? "detached" : "detaching");
  return {};
}

}  // namespace strata::cloud
