// Parses the parameters of RunInstances into a LaunchSpec.
#include <algorithm>

#include "blockdev/api/ec2/ec2_instances.h"
#include "blockdev/api/ec2/ec2_zones.h"
#include "blockdev/api/resources/cloud_errors.h"

namespace strata::cloud {
namespace {

constexpr std::string_view kBadMapping = "InvalidBlockDeviceMapping";
constexpr std::string_view kLaunchMappingParts =
    "DeviceName Ebs.DeleteOnTermination Ebs.Encrypted Ebs.Iops Ebs.KmsKeyId Ebs.SnapshotId "
    "Ebs.Throughput Ebs.VolumeSize Ebs.VolumeType NoDevice VirtualName";
constexpr uint64_t kLaunchedAtOnceMax = 100;
constexpr size_t kLaunchDisksMax = 40;
constexpr size_t kLaunchTextMax = 255;
constexpr uint64_t kUsualRootGib = 8;

Status add_image_disks(const Ec2Call& call, LaunchSpec& spec) {
  exports::Launch& launch = spec.launch;
  TRY_ASSIGN(launch.image, call.need("ImageId"));
  if (!launch.image.starts_with(kImagePrefix)) {
    return cloud::error("InvalidAMIID.Malformed", "Invalid id: \"" + launch.image.substr(0, 64) +
                                                      "\" (expecting \"ami-...\")");
  }
  const auto image = call.images.find(call.account(), launch.image);
  if (!image.ok()) {
    if (image.error().reason != cloud::kNoImage) return image.error();
    // Treat the id as one of AWS's public images, whose data is not available here.
    launch.architecture = "x86_64";
    launch.root_device = "/dev/sda1";
    spec.disks.push_back({.device = launch.root_device});
    spec.disks.back().volume.type.gib = kUsualRootGib;
    return {};
  }
  launch.architecture = image->info().architecture;
  launch.root_device = image->info().root_device;
  for (const ImageDevice& one : image->info().devices) {
    LaunchDisk disk{.device = one.device, .ends_with_instance = one.ends_with_machine};
    disk.volume.snapshot = one.snapshot;
    disk.volume.type.gib = one.gib;
    if (!one.type.empty()) disk.volume.type.type = one.type;
    if (one.iops != 0) disk.volume.type.iops = one.iops;
    if (one.throughput != 0) disk.volume.type.throughput = one.throughput;
    spec.disks.push_back(std::move(disk));
  }
  return {};
}

// prefix: "BlockDeviceMapping.1.Ebs."
Status apply_ebs(const Ec2Call& call, const std::string& prefix, LaunchDisk& disk) {
  CloudVolumeSpec& volume = disk.volume;
  if (const std::string snapshot = call.text(prefix + "SnapshotId"); !snapshot.empty()) {
    volume.snapshot = snapshot;
    volume.type.gib = 0;
  }
  TRY_ASSIGN(const auto gib, call.number(prefix + "VolumeSize"));
  volume.type.gib = gib.value_or(volume.type.gib);
  // The image's speeds belong to its type.
  const std::string type = call.text(prefix + "VolumeType", volume.type.type);
  if (type != volume.type.type) volume.type = {.type = type, .gib = volume.type.gib};
  TRY_ASSIGN(const auto iops, call.number(prefix + "Iops"));
  if (iops) volume.type.iops = iops;
  TRY_ASSIGN(const auto throughput, call.number(prefix + "Throughput"));
  if (throughput) volume.type.throughput = throughput;
  TRY_ASSIGN(volume.encryption, call.encryption_spec(prefix));
  TRY_ASSIGN(disk.ends_with_instance,
             call.flag(prefix + "DeleteOnTermination", disk.ends_with_instance));
  if (volume.type.gib != 0 || !volume.snapshot.empty()) return {};
  return cloud::error(kBadMapping, "The device " + disk.device + " needs a size or a snapshot.");
}

Status apply_mappings(const Ec2Call& call, LaunchSpec& spec) {
  TRY(call.check_members("BlockDeviceMapping", kLaunchMappingParts));
  std::vector<std::string> seen;
  for (size_t i = 1;; ++i) {
    const std::string item = "BlockDeviceMapping." + std::to_string(i) + ".";
    const auto first = call.parameters.lower_bound(item);
    if (first == call.parameters.end() || !first->first.starts_with(item)) return {};
    const std::string device = call.text(item + "DeviceName");
    TRY(check_device_name(device));
    if (std::ranges::count(seen, device) != 0 || i > kLaunchDisksMax) {
      return cloud::error(kBadMapping, "There are at most 40 devices, and each is named once.");
    }
    seen.push_back(device);
    auto disk = std::ranges::find(spec.disks, device, &LaunchDisk::device);
    // EC2, too, leaves out instance store disks that the instance's type does not have.
    if (call.find(item + "NoDevice") != nullptr || !call.text(item + "VirtualName").empty()) {
      if (device == spec.launch.root_device) {
        return cloud::error(kBadMapping, "The root device " + device + " is an EBS volume.");
      }
      if (disk != spec.disks.end()) spec.disks.erase(disk);
      continue;
    }
    if (disk == spec.disks.end()) disk = spec.disks.insert(disk, {.device = device});
    TRY(apply_ebs(call, item + "Ebs.", *disk));
  }
}

// A setting of the instance, or else of its first network interface. It has no other interfaces.
std::string network_setting(const Ec2Call& call, const std::string& name) {
  std::string value = call.text(name, call.text("NetworkInterface.1." + name));
  const std::string member = "." + name;
  for (const auto& [field, given] : call.parameters) {
    const bool of_interface = field.starts_with("NetworkInterface.") && field.ends_with(member) &&
                              std::ranges::count(field, '.') == 2;
    if (of_interface && !given.empty() && given != value) {
      call.note_ignored("NetworkInterface" + member);
    }
  }
  return value;
}

Result<uint64_t> launch_count(const Ec2Call& call) {
  TRY(call.need("MinCount"));
  TRY(call.need("MaxCount"));
  TRY_ASSIGN(const auto least, call.number("MinCount"));
  TRY_ASSIGN(const auto most, call.number("MaxCount"));
  if (least.value_or(0) == 0 || least > most) {
    return cloud::error(cloud::kValue, "MinCount is from 1 to MaxCount.");
  }
  if (least > kLaunchedAtOnceMax) {
    return cloud::error(cloud::kInstanceLimit, "One call launches at most 100 instances.");
  }
  return std::min(most.value_or(1), kLaunchedAtOnceMax);
}

}  // namespace

Result<LaunchSpec> launch_spec(const Ec2Call& call) {
  LaunchSpec spec;
  exports::Launch& launch = spec.launch;
  TRY_ASSIGN(spec.count, launch_count(call));
  TRY_ASSIGN(launch.zone, find_zone(call, call.text("Placement.AvailabilityZone"),
                                    call.text("Placement.AvailabilityZoneId"), cloud::kValue));
  TRY(add_image_disks(call, spec));
  TRY(apply_mappings(call, spec));
  launch.type = call.text("InstanceType", "m1.small");
  launch.key_name = call.text("KeyName");
  launch.subnet = network_setting(call, "SubnetId");
  launch.token = call.text("ClientToken");
  launch.request = call.digest();
  for (const std::string& text :
       {launch.image, launch.type, launch.key_name, launch.subnet, launch.token}) {
    if (text.size() <= kLaunchTextMax) continue;
    return cloud::error(cloud::kValue, "Value (" + text.substr(0, 64) + ") is too long.");
  }
  TRY_ASSIGN(launch.no_termination, call.flag("DisableApiTermination"));
  TRY_ASSIGN(launch.no_stop, call.flag("DisableApiStop"));
  spec.address = network_setting(call, "PrivateIpAddress");
  if (!spec.address.empty() && (!exports::client_at(spec.address) || spec.count > 1)) {
    return cloud::error(cloud::kValue, "PrivateIpAddress is the IP address of a single instance.");
  }
  TRY_ASSIGN(spec.tags, call.new_tags("instance", "network-interface volume"));
  TRY_ASSIGN(const CloudTags of_volumes, call.new_tags("volume", "instance network-interface"));
  for (const std::string& item : call.items("TagSpecification", ".ResourceType")) {
    if (call.text(item + ".ResourceType") != "network-interface") continue;
    call.note_ignored("TagSpecification.ResourceType");
  }
  for (LaunchDisk& disk : spec.disks) {
    disk.volume.tags = of_volumes;
    disk.volume.region = call.region();
    disk.volume.zone = launch.zone;
  }
  return spec;
}

}  // namespace strata::cloud
