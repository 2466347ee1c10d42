// The supported EC2 operations: volumes, snapshots, and the related calls that clients need.
//
// The table is the router. docs/reference/supported-operations.md is made from it. Source: EC2 API
// reference.
#pragma once

#include <array>
#include <span>
#include <string_view>

#include "blockdev/api/ec2/ec2_call.h"
#include "common/gateway/operation.h"

namespace strata::cloud {

// The resources that a call is authorized on.
enum class Ec2Target : uint8_t {
  kNone,
  kEverything,  // "*"
  kVolume,      // VolumeId or SourceVolumeId
  kNewVolume,   // with the tags that it is to have
  kSnapshot,    // each SnapshotId or SourceSnapshotId
  kNewSnapshot,
  kMappedSnapshots,  // those of BlockDeviceMapping
  kInstanceVolumes,  // those that InstanceSpecification selects
  kInstance,         // each InstanceId
  kLaunch,           // the new instance, its image, its volumes and their snapshots
  kImage,            // ImageId
  kNewImage,
  kInstanceImage,  // a new image of InstanceId, and its new snapshots
  kTagged,         // each ResourceId
};

struct Ec2Operation : gateway::Operation {
  Status (*run)(Ec2Call& call) = nullptr;  // null: UnsupportedOperation
  // The accepted parameters, up to the first dot of their names, separated by spaces. Any other is
  // refused rather than silently ignored.
  std::string_view parameters = {};
  std::array<Ec2Target, 3> targets = {Ec2Target::kEverything};
};

[[nodiscard]] std::span<const Ec2Operation> ec2_operations() noexcept;

// ec2_access.cc: authorizes the call on the operation's targets.
[[nodiscard]] Status check_ec2_access(const Ec2Call& call, const Ec2Operation& operation);
// Whether DeleteSnapshot would be allowed.
[[nodiscard]] bool may_delete_snapshot(const Ec2Call& call, const std::string& id);

// volume_calls.cc
[[nodiscard]] Status create_volume(Ec2Call& call);
[[nodiscard]] Status copy_volumes(Ec2Call& call);
[[nodiscard]] Status delete_volume(Ec2Call& call);
[[nodiscard]] Status describe_volumes(Ec2Call& call);
[[nodiscard]] Status attach_volume_call(Ec2Call& call);
[[nodiscard]] Status detach_volume_call(Ec2Call& call);
// volume_state_calls.cc
[[nodiscard]] Status modify_volume(Ec2Call& call);
[[nodiscard]] Status describe_volumes_modifications(Ec2Call& call);
[[nodiscard]] Status describe_volume_status(Ec2Call& call);
[[nodiscard]] Status describe_volume_attribute(Ec2Call& call);
// snapshot_calls.cc
[[nodiscard]] Status create_snapshot(Ec2Call& call);
// The volumes that InstanceSpecification selects.
[[nodiscard]] Result<std::vector<CloudVolume>> specified_volumes(const Ec2Call& call);
[[nodiscard]] Status create_snapshots(Ec2Call& call);
[[nodiscard]] Status copy_snapshot(Ec2Call& call);
[[nodiscard]] Status delete_snapshot(Ec2Call& call);
[[nodiscard]] Status describe_snapshots(Ec2Call& call);
[[nodiscard]] Status describe_snapshot_attribute(Ec2Call& call);
[[nodiscard]] Status modify_snapshot_attribute(Ec2Call& call);
[[nodiscard]] Status reset_snapshot_attribute(Ec2Call& call);
// image_calls.cc
[[nodiscard]] Status register_image(Ec2Call& call);
[[nodiscard]] Status create_image(Ec2Call& call);
[[nodiscard]] Status describe_images(Ec2Call& call);
[[nodiscard]] Status deregister_image(Ec2Call& call);
// image_task_calls.cc
[[nodiscard]] Status import_snapshot(Ec2Call& call);
[[nodiscard]] Status describe_import_snapshot_tasks(Ec2Call& call);
[[nodiscard]] Status cancel_import_task(Ec2Call& call);
[[nodiscard]] Status export_image(Ec2Call& call);
[[nodiscard]] Status describe_export_image_tasks(Ec2Call& call);
[[nodiscard]] Status cancel_export_task(Ec2Call& call);
// sharing_calls.cc
[[nodiscard]] Status enable_snapshot_block_public_access(Ec2Call& call);
[[nodiscard]] Status disable_snapshot_block_public_access(Ec2Call& call);
[[nodiscard]] Status get_snapshot_block_public_access_state(Ec2Call& call);
[[nodiscard]] Status enable_fast_snapshot_restores(Ec2Call& call);
[[nodiscard]] Status disable_fast_snapshot_restores(Ec2Call& call);
[[nodiscard]] Status describe_fast_snapshot_restores(Ec2Call& call);
// tier_calls.cc
[[nodiscard]] Status modify_snapshot_tier(Ec2Call& call);
[[nodiscard]] Status restore_snapshot_tier(Ec2Call& call);
[[nodiscard]] Status describe_snapshot_tier_status(Ec2Call& call);
// tag_calls.cc
[[nodiscard]] Status create_tags(Ec2Call& call);
[[nodiscard]] Status delete_tags(Ec2Call& call);
[[nodiscard]] Status describe_tags(Ec2Call& call);
// instance_calls.cc
[[nodiscard]] Status describe_instances(Ec2Call& call);
[[nodiscard]] Status describe_instance_status(Ec2Call& call);
[[nodiscard]] Status describe_instance_attribute(Ec2Call& call);
[[nodiscard]] Status describe_instance_types(Ec2Call& call);
[[nodiscard]] Status register_instance_call(Ec2Call& call);
[[nodiscard]] Status deregister_instance_call(Ec2Call& call);
// launch_calls.cc
[[nodiscard]] Status run_instances(Ec2Call& call);
[[nodiscard]] Status start_instances(Ec2Call& call);
[[nodiscard]] Status stop_instances(Ec2Call& call);
[[nodiscard]] Status terminate_instances(Ec2Call& call);
[[nodiscard]] Status modify_instance_attribute(Ec2Call& call);
// zone_calls.cc
[[nodiscard]] Status describe_account_attributes(Ec2Call& call);
[[nodiscard]] Status describe_availability_zones(Ec2Call& call);
[[nodiscard]] Status describe_regions(Ec2Call& call);
// encryption_calls.cc
[[nodiscard]] Status enable_encryption(Ec2Call& call);
[[nodiscard]] Status disable_encryption(Ec2Call& call);
[[nodiscard]] Status get_encryption(Ec2Call& call);
[[nodiscard]] Status get_default_key(Ec2Call& call);
[[nodiscard]] Status modify_default_key(Ec2Call& call);
[[nodiscard]] Status reset_default_key(Ec2Call& call);

}  // namespace strata::cloud
