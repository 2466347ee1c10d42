// The table of EC2 actions, with their accepted parameters and policy resources.
#include "blockdev/api/ec2/ec2_operations.h"

namespace strata::cloud {
namespace {

using namespace gateway::presets;
using enum Ec2Target;

// clang-format off
constexpr Ec2Operation kEc2Operations[] = {
    {{"AttachVolume", kFreeWrite}, attach_volume_call, "Device InstanceId VolumeId", {kVolume, kInstance}},
    {{"CancelExportTask", kFreeWrite}, cancel_export_task, "ExportTaskId"},
    {{"CancelImportTask", kFreeWrite}, cancel_import_task, "CancelReason ImportTaskId"},
    {{"CopySnapshot", kFreeWrite.not_idempotent()}, copy_snapshot,
     "Description DestinationRegion Encrypted KmsKeyId PresignedUrl SourceRegion SourceSnapshotId TagSpecification",
     {kSnapshot, kNewSnapshot}},
    {{"CopyVolumes", kFreeWrite.not_idempotent()}, copy_volumes,
     "ClientToken Encrypted Iops KmsKeyId MultiAttachEnabled Size SourceVolumeId TagSpecification Throughput VolumeType",
     {kVolume, kNewVolume}},
    {{"CreateImage", kFreeWrite}, create_image,
     "BlockDeviceMapping Description InstanceId Name NoReboot TagSpecification", {kInstance, kInstanceImage}},
    {{"CreateSnapshot", kFreeWrite.not_idempotent()}, create_snapshot, "Description Location TagSpecification VolumeId", {kVolume, kNewSnapshot}},
    {{"CreateSnapshots", kFreeWrite.not_idempotent()}, create_snapshots,
     "CopyTagsFromSource Description InstanceSpecification Location TagSpecification", {kInstance, kInstanceVolumes, kNewSnapshot}},
    {{"CreateTags", kFreeWrite}, create_tags, "ResourceId Tag", {kTagged}},
    {{"CreateVolume", kFreeWrite.not_idempotent()}, create_volume,
     "AvailabilityZone AvailabilityZoneId ClientToken Encrypted Iops KmsKeyId MultiAttachEnabled Size SnapshotId TagSpecification Throughput VolumeType",
     {kNewVolume, kSnapshot}},
    {{"DeleteSnapshot", kDeletes}, delete_snapshot, "SnapshotId", {kSnapshot}},
    {{"DeleteTags", kDeletes}, delete_tags, "ResourceId Tag", {kTagged}},
    {{"DeleteVolume", kDeletes}, delete_volume, "VolumeId", {kVolume}},
    {{"DeregisterImage", kDeletes}, deregister_image, "DeleteAssociatedSnapshots ImageId", {kImage}},
    // A Strata extension, like RegisterInstance.
    {{"DeregisterInstance", kDeletes}, deregister_instance_call, "InstanceId", {kInstance}},
    {{"DescribeAccountAttributes", kFreeList}, describe_account_attributes, "AttributeName"},
    {{"DescribeAvailabilityZones", kFreeList}, describe_availability_zones, "AllAvailabilityZones Filter ZoneId ZoneName"},
    {{"DescribeExportImageTasks", kFreeList}, describe_export_image_tasks, "ExportImageTaskId Filter MaxResults NextToken"},
    {{"DescribeFastSnapshotRestores", kFreeList}, describe_fast_snapshot_restores, "Filter MaxResults NextToken"},
    {{"DescribeImages", kFreeList}, describe_images, "ExecutableBy Filter ImageId IncludeDeprecated IncludeDisabled MaxResults NextToken Owner"},
    {{"DescribeImportSnapshotTasks", kFreeList}, describe_import_snapshot_tasks, "Filter Filters ImportTaskId MaxResults NextToken"},
    {{"DescribeInstanceAttribute", kFreeGet}, describe_instance_attribute, "Attribute InstanceId", {kInstance}},
    {{"DescribeInstanceStatus", kFreeList}, describe_instance_status, "Filter IncludeAllInstances IncludeManagedResources InstanceId MaxResults NextToken"},
    {{"DescribeInstanceTypes", kFreeList}, describe_instance_types, "Filter IncludeUnsupportedInRegion InstanceType MaxResults NextToken"},
    {{"DescribeInstances", kFreeList}, describe_instances, "Filter IncludeManagedResources InstanceId MaxResults NextToken"},
    {{"DescribeRegions", kFreeList}, describe_regions, "AllRegions Filter RegionName"},
    {{"DescribeSnapshotAttribute", kFreeGet}, describe_snapshot_attribute, "Attribute SnapshotId", {kSnapshot}},
    {{"DescribeSnapshotTierStatus", kFreeList}, describe_snapshot_tier_status, "Filter MaxResults NextToken"},
    {{"DescribeSnapshots", kFreeList}, describe_snapshots, "Filter MaxResults NextToken Owner RestorableBy SnapshotId"},
    {{"DescribeTags", kFreeList}, describe_tags, "Filter MaxResults NextToken"},
    {{"DescribeVolumeAttribute", kFreeGet}, describe_volume_attribute, "Attribute VolumeId", {kVolume}},
    {{"DescribeVolumeStatus", kFreeList}, describe_volume_status, "Filter IncludeManagedResources MaxResults NextToken VolumeId"},
    {{"DescribeVolumes", kFreeList}, describe_volumes, "Filter IncludeManagedResources MaxResults NextToken VolumeId"},
    {{"DescribeVolumesModifications", kFreeList}, describe_volumes_modifications, "Filter IncludeManagedResources MaxResults NextToken VolumeId"},
    {{"DetachVolume", kFreeWrite}, detach_volume_call, "Device Force InstanceId VolumeId", {kVolume, kInstance}},
    {{"DisableEbsEncryptionByDefault", kFreeWrite}, disable_encryption},
    {{"DisableFastSnapshotRestores", kFreeWrite}, disable_fast_snapshot_restores, "AvailabilityZone AvailabilityZoneId SourceSnapshotId", {kSnapshot}},
    {{"DisableSnapshotBlockPublicAccess", kFreeWrite}, disable_snapshot_block_public_access},
    {{"EnableEbsEncryptionByDefault", kFreeWrite}, enable_encryption},
    {{"EnableFastSnapshotRestores", kFreeWrite}, enable_fast_snapshot_restores, "AvailabilityZone AvailabilityZoneId SourceSnapshotId", {kSnapshot}},
    {{"EnableSnapshotBlockPublicAccess", kFreeWrite}, enable_snapshot_block_public_access, "State"},
    {{"ExportImage", kFreeWrite.not_idempotent()}, export_image,
     "ClientToken Description DiskImageFormat ImageId RoleName S3ExportLocation TagSpecification", {kImage}},
    {{"GetEbsDefaultKmsKeyId", kFreeGet}, get_default_key},
    {{"GetEbsEncryptionByDefault", kFreeGet}, get_encryption},
    {{"GetSnapshotBlockPublicAccessState", kFreeGet}, get_snapshot_block_public_access_state},
    {{"ImportSnapshot", kFreeWrite.not_idempotent()}, import_snapshot,
     "ClientData ClientToken Description DiskContainer Encrypted KmsKeyId RoleName TagSpecification", {kNewSnapshot}},
    {{"ModifyEbsDefaultKmsKeyId", kFreeWrite}, modify_default_key, "KmsKeyId"},
    {{"ModifyInstanceAttribute", kFreeWrite}, modify_instance_attribute,
     "Attribute BlockDeviceMapping DisableApiStop DisableApiTermination InstanceId InstanceType Value", {kInstance}},
    {{"ModifySnapshotAttribute", kFreeWrite}, modify_snapshot_attribute,
     "Attribute CreateVolumePermission OperationType SnapshotId UserGroup UserId", {kSnapshot}},
    {{"ModifySnapshotTier", kFreeWrite}, modify_snapshot_tier, "SnapshotId StorageTier", {kSnapshot}},
    {{"ModifyVolume", kFreeWrite}, modify_volume, "Iops MultiAttachEnabled Size Throughput VolumeId VolumeType", {kVolume}},
    {{"RegisterImage", kFreeWrite}, register_image,
     "Architecture BlockDeviceMapping BootMode Description EnaSupport ImdsSupport Name RootDeviceName "
     "SriovNetSupport TagSpecification TpmSupport VirtualizationType", {kNewImage, kMappedSnapshots}},
    {{"RegisterInstance", kFreeWrite}, register_instance_call, "Name PrivateIpAddress"},
    {{"ResetEbsDefaultKmsKeyId", kFreeWrite}, reset_default_key},
    {{"ResetSnapshotAttribute", kFreeWrite}, reset_snapshot_attribute, "Attribute SnapshotId", {kSnapshot}},
    {{"RestoreSnapshotTier", kFreeWrite}, restore_snapshot_tier, "PermanentRestore SnapshotId TemporaryRestoreDays", {kSnapshot}},
    {{"RunInstances", kFreeWrite.not_idempotent()}, run_instances,
     "BlockDeviceMapping ClientToken DisableApiStop DisableApiTermination ImageId InstanceType "
     "KeyName MaxCount MinCount Placement PrivateIpAddress SubnetId TagSpecification "
     // Accepted and ignored: no virtual machine runs.
     "CapacityReservationSpecification CpuOptions CreditSpecification EbsOptimized IamInstanceProfile "
     "InstanceInitiatedShutdownBehavior MaintenanceOptions MetadataOptions Monitoring NetworkInterface "
     "PrivateDnsNameOptions SecurityGroup SecurityGroupId UserData",
     {kLaunch}},
    {{"StartInstances", kFreeWrite}, start_instances, "InstanceId", {kInstance}},
    {{"StopInstances", kFreeWrite}, stop_instances, "Force Hibernate InstanceId SkipOsShutdown", {kInstance}},
    {{"TerminateInstances", kDeletes}, terminate_instances, "Force InstanceId SkipOsShutdown", {kInstance}},
    {{"CopyImage", kFreeWrite.not_idempotent()}},
    {{"CreateReplaceRootVolumeTask", kFreeWrite.not_idempotent()}},
    {{"DescribeImageAttribute", kFreeGet}},
    {{"DescribeLockedSnapshots", kFreeList}},
    {{"DescribeReplaceRootVolumeTasks", kFreeList}},
    {{"EnableVolumeIO", kFreeWrite}},
    {{"FailoverVolumes", kFreeWrite}},
    {{"ImportVolume", kFreeWrite.not_idempotent()}},
    {{"ListSnapshotsInRecycleBin", kFreeList}},
    {{"ListVolumesInRecycleBin", kFreeList}},
    {{"LockSnapshot", kFreeWrite}},
    {{"ModifyImageAttribute", kFreeWrite}},
    {{"ModifyVolumeAttribute", kFreeWrite}},
    {{"RestoreSnapshotFromRecycleBin", kFreeWrite}},
    {{"RestoreVolumeFromRecycleBin", kFreeWrite}},
    {{"UnlockSnapshot", kFreeWrite}},
};
// clang-format on

}  // namespace

std::span<const Ec2Operation> ec2_operations() noexcept {
  return kEc2Operations;
}

}  // namespace strata::cloud
