// EC2 calls that register, create, describe and deregister machine images.
#include <algorithm>

#include "blockdev/api/ec2/ec2_filters.h"
#include "blockdev/api/ec2/ec2_operations.h"
#include "blockdev/api/ec2/ec2_responses.h"
#include "blockdev/api/resources/cloud_errors.h"
#include "blockdev/api/resources/cloud_images.h"
#include "blockdev/api/resources/cloud_instances.h"
#include "common/base/strings.h"

namespace strata::cloud {
namespace {

constexpr std::string_view kMapping = "BlockDeviceMapping";
constexpr std::string_view kMappingParts =
    "DeviceName Ebs.DeleteOnTermination Ebs.Iops Ebs.SnapshotId Ebs.Throughput Ebs.VolumeSize "
    "Ebs.VolumeType";
constexpr std::string_view kArchitectures[] = {"i386", "x86_64", "arm64"};

// A property of an image's operating system.
struct ImageFeature {
  const char* parameter;
  const char* element;
  std::string_view filter;  // empty: it has none
  std::string_view values;
};

constexpr ImageFeature kImageFeatures[] = {
    {"BootMode", "bootMode", "boot-mode", "legacy-bios uefi uefi-preferred"},
    {"EnaSupport", "enaSupport", "ena-support", "false true"},
    {"ImdsSupport", "imdsSupport", "", "v2.0"},
    {"SriovNetSupport", "sriovNetSupport", "sriov-net-support", "simple"},
    {"TpmSupport", "tpmSupport", "", "v2.0"}};

Status add_image_features(const Ec2Call& call, MachineImageInfo& info) {
  for (const ImageFeature& feature : kImageFeatures) {
    const std::string value = call.text(feature.parameter);
    if (value.empty()) continue;
    if (!has_word(feature.values, value)) return invalid_value(feature.parameter, value);
    info.features[feature.element] = value;
  }
  return {};
}

std::string_view image_state(const CloudImage& image) {
  if (image.state == SnapshotState::kCompleted) return "available";
  return image.state == SnapshotState::kPending ? "pending" : "failed";
}

bool is_public(const CloudImage& image) {
  return is_one_of("all", image.metadata.shared_with);
}

// Whether RunInstances could make a volume of that size with the device's speeds.
Status check_device_speeds(const ImageDevice& device, uint64_t gib) {
  VolumeTypeSpec spec{.type = device.type, .gib = gib};
  if (device.iops != 0) spec.iops = device.iops;
  if (device.throughput != 0) spec.throughput = device.throughput;
  TRY(provision_of(spec));
  return {};
}

Result<std::vector<ImageDevice>> mapped_devices(const Ec2Call& call) {
  TRY(call.check_members(kMapping, kMappingParts));
  std::vector<ImageDevice> out;
  for (const std::string& item : call.items(kMapping, ".DeviceName")) {
    ImageDevice one;
    one.device = call.text(item + ".DeviceName");
    one.snapshot = call.text(item + ".Ebs.SnapshotId");
    if (one.snapshot.empty()) {
      return cloud::error("InvalidBlockDeviceMapping",
                          "Each device of an image here has a snapshot.");
    }
    TRY_ASSIGN(const auto size, call.number(item + ".Ebs.VolumeSize"));
    one.gib = size.value_or(0);
    one.type = call.text(item + ".Ebs.VolumeType", kDefaultVolumeType);
    TRY_ASSIGN(one.ends_with_machine,
               call.flag(item + ".Ebs.DeleteOnTermination", one.ends_with_machine));
    TRY_ASSIGN(const auto iops, call.number(item + ".Ebs.Iops"));
    one.iops = iops.value_or(0);
    TRY_ASSIGN(const auto throughput, call.number(item + ".Ebs.Throughput"));
    one.throughput = throughput.value_or(0);
    if (one.iops != 0 || one.throughput != 0) {
      TRY_ASSIGN(const CloudSnapshot data, call.snapshots.find(call.account(), one.snapshot));
      TRY(check_device_speeds(one, std::max(one.gib, gib_of(data.size_bytes))));
    }
    out.push_back(std::move(one));
  }
  return out;
}

// The device of a new image for an attached volume, as yet without its snapshot.
ImageDevice device_like(const CloudInstance& machine, const CloudVolume& attached) {
  ImageDevice out;
  out.device = attached.device();
  out.type = type_values(attached.info).type;
  if (machine.launch) out.ends_with_machine = attached.attachment->ends_with_instance;
  const volume::Provision& provision = attached.info.provision;
  if (provision.profile != out.type) return out;
  ImageDevice with_speeds = out;
  with_speeds.iops = provision.iops;
  if (out.type == "gp3") with_speeds.throughput = provision.bytes_per_second / kMiB;
  // `strata volume` allows speeds that EC2 refuses.
  const bool valid = check_device_speeds(with_speeds, gib_of(attached.info.size_bytes)).ok();
  return valid ? with_speeds : out;
}

// CreateImage's mappings leave out devices, or change whether they end with their instance.
Status change_image_devices(const Ec2Call& call, MachineImageInfo& info) {
  TRY(call.check_members(kMapping, "DeviceName Ebs.DeleteOnTermination NoDevice"));
  for (const std::string& item : call.items(kMapping, ".DeviceName")) {
    const std::string name = call.text(item + ".DeviceName");
    const auto device = std::ranges::find(info.devices, name, &ImageDevice::device);
    const bool left_out = call.find(item + ".NoDevice") != nullptr;
    if (left_out ? name == info.root_device : device == info.devices.end()) {
      return cloud::error(
          "InvalidBlockDeviceMapping",
          "The device " + name.substr(0, 64) + (left_out ? " is the root." : " has no volume."));
    }
    if (!left_out) {
      TRY_ASSIGN(device->ends_with_machine,
                 call.flag(item + ".Ebs.DeleteOnTermination", device->ends_with_machine));
    } else {
      std::erase_if(info.devices, [&](const ImageDevice& one) { return one.device == name; });
    }
  }
  return {};
}

FilterAttributes image_attributes(const Ec2Call& call, const CloudImage& image) {
  const MachineImageInfo& info = image.info();
  FilterAttributes out{.values = {{"architecture", info.architecture},
                                  {"description", image.metadata.description},
                                  {"image-id", image.id},
                                  {"image-type", "machine"},
                                  {"is-public", is_public(image) ? "true" : "false"},
                                  {"name", info.name},
                                  {"owner-id", call.deps().owner_of(image.metadata)},
                                  {"root-device-name", info.root_device},
                                  {"root-device-type", "ebs"},
                                  {"state", std::string(image_state(image))},
                                  {"virtualization-type", "hvm"}},
                       .tags = &image.metadata.tags};
  out.add_time("creation-date", image.metadata.made_ms);
  out.add("manifest-location", call.deps().owner_of(image.metadata) + "/" + info.name);
  for (const ImageFeature& feature : kImageFeatures) {
    const auto found = info.features.find(feature.element);
    if (found != info.features.end()) out.add(feature.filter, found->second);
  }
  for (const ImageDevice& one : info.devices) {
    out.values.emplace_back("block-device-mapping.device-name", one.device);
    out.values.emplace_back("block-device-mapping.snapshot-id", one.snapshot);
    out.add("block-device-mapping.volume-size", std::to_string(one.gib));
    out.add("block-device-mapping.volume-type", one.type);
    out.add_flag("block-device-mapping.delete-on-termination", one.ends_with_machine);
    out.add_flag("block-device-mapping.encrypted", image.encrypted.contains(one.snapshot));
  }
  return out;
}

void write_image_item(const Ec2Call& call, const CloudImage& image) {
  codec::XmlWriter& xml = call.xml;
  const MachineImageInfo& info = image.info();
  const std::string& owner = call.deps().owner_of(image.metadata);
  xml.open("item").element("imageId", image.id).element("imageState", image_state(image));
  xml.element("imageLocation", owner + "/" + info.name).element("imageOwnerId", owner);
  xml.element("creationDate", ec2_time(image.metadata.made_ms))
      .element("isPublic", is_public(image));
  xml.element("architecture", info.architecture).element("imageType", "machine");
  xml.element("name", info.name).element("description", image.metadata.description);
  xml.element("rootDeviceType", "ebs").element("rootDeviceName", info.root_device);
  xml.open("blockDeviceMapping");
  for (const ImageDevice& one : info.devices) {
    xml.open("item").element("deviceName", one.device).open("ebs");
    xml.element("snapshotId", one.snapshot).element("volumeSize", one.gib);
    xml.element("volumeType", one.type).element("deleteOnTermination", one.ends_with_machine);
    if (one.iops != 0) xml.element("iops", one.iops);
    if (one.throughput != 0) xml.element("throughput", one.throughput);
    xml.element("encrypted", image.encrypted.contains(one.snapshot)).close().close();
  }
  xml.close().element("virtualizationType", "hvm");
  for (const auto& [element, value] : info.features) xml.element(element, value);
  write_tags(xml, image.metadata.tags);
  xml.close();
}

bool wants_image(const Ec2Call& call, const CloudImage& image) {
  const std::string& owner = call.deps().owner_of(image.metadata);
  const auto names = [&](const std::vector<std::string>& list, const std::string& account) {
    return is_one_of(account, list) || (account == call.account() && is_one_of("self", list));
  };
  const std::vector<std::string> owners = call.list("Owner");
  const std::vector<std::string> users = call.list("ExecutableBy");
  const auto& shared = image.metadata.shared_with;
  return (owners.empty() || names(owners, owner)) &&
         (users.empty() ||
          std::ranges::any_of(shared, [&](const std::string& one) { return names(users, one); }));
}

// Deletes a snapshot of a deregistered image, unless another image uses it. Returns EC2's code.
std::string_view delete_associated(const Ec2Call& call, const std::string& snapshot) {
  if (!may_delete_snapshot(call, snapshot)) return "missing-permissions";
  const Status removed = call.images.remove_snapshot(call.account(), snapshot);
  if (removed.ok()) return "success";
  return removed.error().reason == cloud::kSnapshotInUse ? "skipped" : "internal-error";
}

}  // namespace

Status register_image(Ec2Call& call) {
  CloudImageSpec spec;
  TRY_ASSIGN(spec.info.name, call.need("Name"));
  TRY_ASSIGN(spec.info.devices, mapped_devices(call));
  if (spec.info.devices.empty()) return missing_parameter("blockDeviceMapping with a snapshot");
  if (call.text("VirtualizationType", "hvm") != "hvm") {
    return cloud::error(cloud::kUnsupported, "The VirtualizationType of images is hvm.");
  }
  spec.info.architecture = call.text("Architecture", "x86_64");
  if (!is_one_of(spec.info.architecture, kArchitectures)) {
    return cloud::error(cloud::kValue, "The architecture is i386, x86_64 or arm64.");
  }
  TRY(add_image_features(call, spec.info));
  spec.info.root_device = call.text("RootDeviceName", spec.info.devices.front().device);
  const auto& devices = spec.info.devices;
  if (std::ranges::find(devices, spec.info.root_device, &ImageDevice::device) == devices.end()) {
    return cloud::error("InvalidBlockDeviceMapping", "Snapshot required for root device");
  }
  spec.description = call.text("Description");
  TRY_ASSIGN(spec.tags, call.new_tags("image"));
  TRY_ASSIGN(const CloudImage made, call.images.create(call.account(), std::move(spec)));
  call.xml.element("imageId", made.id);
  return {};
}

Status create_image(Ec2Call& call) {
  TRY_ASSIGN(const std::string id, call.need("InstanceId"));
  CloudImageSpec spec;
  TRY_ASSIGN(spec.info.name, call.need("Name"));
  TRY_ASSIGN(spec.tags, call.new_tags("image", "snapshot"));
  SnapshotSpec each{
      .description = "Created by CreateImage(" + id + ")", .tags = {}, .timeout = kEc2SnapshotWait};
  TRY_ASSIGN(each.tags, call.new_tags("snapshot", "image"));
  TRY_ASSIGN(const CloudInstance machine, find_instance(call.deps(), call.account(), id));
  TRY_ASSIGN(const auto all, call.volumes.attached_to(call.account(), machine.id));
  for (const CloudVolume& one : all) {
    spec.info.devices.push_back(device_like(machine, one));
    if (machine.starts_from(one.device())) spec.info.root_device = one.device();
  }
  if (spec.info.root_device.empty()) {
    return cloud::error(cloud::kUnsupported,
                        "The instance does not start from a volume of this server: none is "
                        "attached to it as /dev/sda1 or /dev/xvda.");
  }
  TRY(change_image_devices(call, spec.info));
  std::vector<volume::VolumeInfo> volumes;
  for (const CloudVolume& one : all) {
    if (std::ranges::count(spec.info.devices, one.device(), &ImageDevice::device) == 0) continue;
    volumes.push_back(one.info);
  }
  spec.info.architecture = machine.launch ? machine.launch->architecture : "x86_64";
  spec.description = call.text("Description");
  TRY_ASSIGN(const auto made, call.snapshots.create_together(call.account(), volumes, each));
  for (size_t i = 0; i < made.size(); ++i) spec.info.devices[i].snapshot = made[i].id;
  const auto image = call.images.create(call.account(), std::move(spec));
  if (!image.ok()) {
    for (const CloudSnapshot& one : made) (void)call.snapshots.remove(call.account(), one.id);
    return image.error();
  }
  call.xml.element("imageId", image->id);
  return {};
}

Status describe_images(Ec2Call& call) {
  TRY_ASSIGN(const Ec2Filters filters, Ec2Filters::parse(call, kImageFilters));
  TRY_ASSIGN(auto all, call.images.list(call.account()));
  const std::vector<std::string> wanted = call.list("ImageId");
  for (const std::string& id : wanted) TRY(call.images.find(call.account(), id));
  std::erase_if(all, [&](const CloudImage& one) {
    return (!wanted.empty() && !is_one_of(one.id, wanted)) || !wants_image(call, one) ||
           !filters.matches_all(image_attributes(call, one));
  });
  return write_page(call, "imagesSet", all, &CloudImage::id, write_image_item);
}

Status deregister_image(Ec2Call& call) {
  TRY_ASSIGN(const std::string id, call.need("ImageId"));
  TRY_ASSIGN(const bool snapshots_too, call.flag("DeleteAssociatedSnapshots"));
  TRY_ASSIGN(const CloudImage image, call.images.find_own(call.account(), id));
  TRY(call.images.remove(call.account(), id));
  call.xml.element("return", true);
  if (!snapshots_too) return {};
  call.xml.open("deleteSnapshotResultSet");
  for (const ImageDevice& one : image.info().devices) {
    call.xml.open("item").element("snapshotId", one.snapshot);
    call.xml.element("returnCode", delete_associated(call, one.snapshot));
    call.xml.close();
  }
  call.xml.close();
  return {};
}

}  // namespace strata::cloud
