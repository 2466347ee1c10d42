// EC2 calls that create, copy, describe, delete, attach and detach volumes.
#include "blockdev/api/ec2/ec2_filters.h"
#include "blockdev/api/ec2/ec2_operations.h"
#include "blockdev/api/ec2/ec2_responses.h"
#include "blockdev/api/ec2/ec2_zones.h"
#include "blockdev/api/resources/cloud_errors.h"
#include "blockdev/api/resources/cloud_instances.h"

namespace strata::cloud {
namespace {

// Worth waiting for: a client that sees "creating" polls again only after 15 seconds.
constexpr std::chrono::seconds kCopyWait{2};

FilterAttributes volume_attributes(const Ec2Call& call, const CloudVolume& volume) {
  const VolumeModification::Values type = type_values(volume.info);
  const std::string zone = call.zone_of(volume.metadata.zone);
  FilterAttributes out{.values = {{"availability-zone", zone},
                                  {"availability-zone-id", zone_id(zone)},
                                  {"multi-attach-enabled", "false"},
                                  {"operator.managed", "false"},
                                  {"size", std::to_string(type.gib)},
                                  {"snapshot-id", volume.metadata.source},
                                  {"status", std::string(ec2_volume_state(volume))},
                                  {"volume-id", volume.id},
                                  {"volume-type", type.type}},
                       .tags = &volume.metadata.tags};
  out.add_time("create-time", volume.info.created_ms);
  out.add_flag("encrypted", volume.info.data_key.has_value());
  out.add_flag("fast-restored", volume.metadata.fast_ms != 0);
  if (const auto& attachment = volume.attachment) {
    out.add_time("attachment.attach-time", attachment->since_ms);
    out.add_flag("attachment.delete-on-termination", attachment->ends_with_instance);
    out.add("attachment.device", attachment->device);
    out.add("attachment.instance-id", attachment->instance);
    out.add("attachment.status", codec::json_name(attachment->state));
  }
  return out;
}

// Parses the parameters that CreateVolume and CopyVolumes share.
Result<CloudVolumeSpec> volume_spec(const Ec2Call& call) {
  TRY_ASSIGN(const bool shared, call.flag("MultiAttachEnabled"));
  if (shared) {
    return cloud::error(
        cloud::kUnsupported,
        "MultiAttachEnabled is not supported: a volume is attached to one instance at a time.");
  }
  CloudVolumeSpec spec;
  TRY_ASSIGN(spec.encryption, call.encryption_spec());
  TRY_ASSIGN(const auto size, call.number("Size"));
  if (size && *size == 0) return invalid_value("size", "0");
  spec.type.gib = size.value_or(0);
  spec.type.type = call.text("VolumeType", kDefaultVolumeType);
  TRY_ASSIGN(spec.type.iops, call.number("Iops"));
  TRY_ASSIGN(spec.type.throughput, call.number("Throughput"));
  TRY_ASSIGN(spec.tags, call.new_tags("volume"));
  spec.token = call.text("ClientToken");
  spec.request = call.digest();
  spec.region = call.region();
  return spec;
}

// The root volume of a running instance cannot be detached.
Status check_not_root(const Ec2Call& call, const CloudVolume& volume) {
  if (!volume.attachment) return {};
  const auto user = find_instance(call.deps(), call.account(), volume.attachment->instance);
  const bool root = user.ok() && user->launch && user->launch->root_device == volume.device();
  if (!root || user->state() != exports::InstanceState::kRunning) return {};
  return cloud::error(cloud::kIncorrectState, "Unable to detach root volume '" + volume.id +
                                                  "' from instance '" + user->id + "'");
}

}  // namespace

Status create_volume(Ec2Call& call) {
  const std::string zone = call.text("AvailabilityZone");
  const std::string id = call.text("AvailabilityZoneId");
  if (zone.empty() && id.empty()) return missing_parameter("availabilityZone");
  TRY_ASSIGN(CloudVolumeSpec spec, volume_spec(call));
  TRY_ASSIGN(spec.zone, find_zone(call, zone, id, "InvalidZone.NotFound"));
  spec.snapshot = call.text("SnapshotId");
  if (spec.type.gib == 0 && spec.snapshot.empty()) return missing_parameter("size/snapshot");
  TRY_ASSIGN(const CloudVolume made, call.volumes.create(call.account(), spec));
  write_volume(call, made);
  return {};
}

Status copy_volumes(Ec2Call& call) {
  TRY_ASSIGN(const std::string id, call.need("SourceVolumeId"));
  TRY_ASSIGN(CloudVolumeSpec spec, volume_spec(call));
  // A repeated call needs no source: if that is missing, copy() says so.
  const auto source = call.volumes.find(call.account(), id);
  if (!source.ok() && source.error().code != Code::kNotFound) return source.error();
  spec.zone = call.zone_of(source.ok() ? source->metadata.zone : "");
  TRY_ASSIGN(const CloudVolume made, call.volumes.copy(call.account(), id, spec, kCopyWait));
  call.xml.open("volumeSet").open("item");
  write_volume(call, made);
  call.xml.close().close();
  return {};
}

Status delete_volume(Ec2Call& call) {
  TRY_ASSIGN(const std::string id, call.need("VolumeId"));
  return acknowledge(call, call.volumes.remove(call.account(), id));
}

Status describe_volumes(Ec2Call& call) {
  TRY_ASSIGN(const Ec2Filters filters, Ec2Filters::parse(call, kVolumeFilters));
  TRY_ASSIGN(auto all, call.volumes_in_region(call.list("VolumeId")));
  std::erase_if(all, [&](const CloudVolume& one) {
    return !filters.matches_all(volume_attributes(call, one));
  });
  return write_page(call, "volumeSet", all, &CloudVolume::id, as_item(write_volume));
}

Status attach_volume_call(Ec2Call& call) {
  TRY_ASSIGN(const std::string id, call.need("VolumeId"));
  TRY_ASSIGN(const std::string instance, call.need("InstanceId"));
  TRY_ASSIGN(const std::string device, call.need("Device"));
  TRY_ASSIGN(const CloudInstance to, find_instance(call.deps(), call.account(), instance));
  if (to.state() >= exports::InstanceState::kShuttingDown) {
    return cloud::error(cloud::kIncorrectState, "Instance '" + to.id + "' is not 'running'.");
  }
  TRY_ASSIGN(const CloudVolume volume, call.volumes.find(call.account(), id));
  if (call.zone_of(volume.metadata.zone) != call.zone_of(to.zone())) {
    return cloud::error(cloud::kZoneMismatch,
                        "The volume '" + volume.id +
                            "' is not in the same availability zone as instance '" + to.id + "'");
  }
  TRY_ASSIGN(const CloudVolume attached, call.volumes.attach(call.account(), id, device, to.id));
  write_attachment(call, *attached.attachment, attached.id);
  return {};
}

Status detach_volume_call(Ec2Call& call) {
  TRY_ASSIGN(const std::string id, call.need("VolumeId"));
  const std::string instance = call.text("InstanceId");
  const std::string device = call.text("Device");
  if (!instance.empty()) TRY(find_instance(call.deps(), call.account(), instance));
  TRY_ASSIGN(const bool force, call.flag("Force"));
  TRY_ASSIGN(const CloudVolume before, call.volumes.find(call.account(), id));
  // Whether the call names a wrong attachment. If detached: whether it gives both parameters.
  const bool other = before.attachment
                         ? (!device.empty() && before.attachment->device != device) ||
                               (!instance.empty() && before.attachment->instance != instance)
                         : !device.empty() && !instance.empty();
  if (other) {
    return cloud::error(cloud::kNoAttachment, "Volume '" + before.id +
                                                  "' is not attached to that instance, or as "
                                                  "another device");
  }
  TRY(check_not_root(call, before));
  const std::string& from = before.attachment ? before.attachment->instance : instance;
  TRY_ASSIGN(const CloudVolume detached, call.volumes.detach(call.account(), id, force, from));
  const bool over = call.deps().state_delay.count() == 0;
  write_attachment(call, *detached.attachment, detached.id, over ? "detached" : "detaching");
  return {};
}

}  // namespace strata::cloud
