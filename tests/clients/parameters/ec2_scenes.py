"""The scenes of EC2's served parameters; see scenes.py."""

from parameters.disk_stages import COPY, EXPORT, FRIEND, IMAGE, IMPORT, LAUNCH, SECOND_DISK, VOLUME
from parameters.scenes import Scene

INVALID = "InvalidParameterValue"
NO_VOLUME = "vol-0123!InvalidVolume.NotFound"
NO_SNAPSHOT = "snap-0123!InvalidSnapshot.NotFound"
NO_INSTANCE = "i-0123!InvalidInstanceID.NotFound"
CLONE = "CopyVolumes SourceVolumeId={volume}"
SNAPSHOTS = "CreateSnapshots InstanceSpecification.InstanceId={instance}"
OF_INSTANCE = "CreateImage Name={name} InstanceId={instance}"
SEE_IMAGE = "DescribeImages ImageId.1={made}"
SEE_SNAPSHOT = "DescribeSnapshots SnapshotId.1={made}"
SEE_DISK = ("DescribeVolumes Filter.1.Name=attachment.instance-id Filter.1.Value.1={made} "
            "Filter.2.Name=attachment.device Filter.2.Value.1=/dev/sdf")
PERMISSION = "Attribute=createVolumePermission"
ENDED = ("IncorrectState", "InvalidConversionTaskId")  # a task ends before it can be cancelled

# Each list with a filter that some entry passes, and the changes that select entries.
LISTS = [
    ("AvailabilityZones", "state=available", "ZoneName.1=us-east-1b ZoneId.1=use1-az3"),
    ("Regions", "region-name=us-east-1", f"RegionName.1=eu-west-1!{INVALID}"),
]
PAGED_LISTS = [
    ("ExportImageTasks", "task-state=completed", "ExportImageTaskId.1={export}"),
    ("FastSnapshotRestores", "state=enabled", ""),
    ("Images", "state=available", f"ImageId.1={{image}} Owner.1={FRIEND} ExecutableBy.1=self"),
    ("ImportSnapshotTasks", "task-state=completed", "ImportTaskId.1={import}"),
    ("InstanceStatus", "system-status.reachability=passed", "InstanceId.1={instance} IncludeAllInstances=true"),
    ("InstanceTypes", "bare-metal=true", "InstanceType.1=strata.host"),
    ("Instances", "monitoring-state=disabled", "InstanceId.1={instance}"),
    ("SnapshotTierStatus", "snapshot-id={snapshot}", ""),
    ("Snapshots", "status=completed", f"SnapshotId.1={{snapshot}} Owner.1={FRIEND} RestorableBy.1={FRIEND}"),
    ("Tags", "resource-type=volume", ""),
    ("VolumeStatus", "tag:a=1", "VolumeId.1={grown}"),
    ("Volumes", "size=2", "VolumeId.1={grown}"),
    ("VolumesModifications", "tag:a=1", "VolumeId.1={grown}"),
]


def fill_lists(stage):
    """Makes two pages of each list, and the shared resources that must be there from the start."""
    for kind in "grown", "fast", "image", "machine", "import", "export":
        for _ in range(6):
            stage.shared[kind] = stage.make(kind)
    for kind in "data", "stopped":
        stage.shared[kind] = stage.make(kind)


def lists():
    for name, passed, changes in LISTS + PAGED_LISTS:
        yield Scene("Describe" + name, changes)
        key, value = passed.split("=")
        for item in ["Filter.1", "Filters.1"] if name == "ImportSnapshotTasks" else ["Filter.1"]:
            yield Scene(f"Describe{name} {item}.Name={key} {item}.Value.1={value}",
                        f"{item}.Name=tag:other {item}.Value.1=other")
    for name, _, _ in PAGED_LISTS:
        size = 1 if name == "InstanceTypes" else 5
        yield Scene("Describe" + name, f"MaxResults={size} NextToken={{new_Describe{name}}}")


def volumes():
    yield Scene(VOLUME, "AvailabilityZone=us-east-1b SnapshotId={snapshot}")
    yield Scene("CreateVolume Size=1 AvailabilityZoneId=use1-az1", "AvailabilityZoneId=use1-az2")
    yield Scene(CLONE, "SourceVolumeId={grown}")
    for call in VOLUME, CLONE, "ModifyVolume VolumeId={new_volume}":
        yield Scene(call + " VolumeType=gp3 Size=8", "Size=9 VolumeType=gp2 Iops=3500 Throughput=200")
    yield Scene("ModifyVolume VolumeId={new_volume} Size=3", "VolumeId={new_grown}")
    yield Scene("DeleteVolume VolumeId={new_volume}", "VolumeId={new_grown}", "DescribeVolumes VolumeId.1={new_volume}")
    yield Scene("AttachVolume VolumeId={new_volume} InstanceId={new_machine} Device=/dev/sdf",
                "VolumeId={data}!VolumeInUse InstanceId={machine} Device=/dev/sdg")
    yield Scene("DetachVolume VolumeId={new_attached}", f"VolumeId={NO_VOLUME} "
                "Device=/dev/sdg!InvalidAttachment.NotFound InstanceId={machine}!InvalidAttachment.NotFound")
    yield Scene("DescribeVolumeAttribute VolumeId={volume} Attribute=autoEnableIO",
                "VolumeId={grown} Attribute=productCodes")
    for call in "CreateTags Tag.1.Value=3", "DeleteTags":
        yield Scene(call + " ResourceId.1={new_grown} Tag.1.Key=a",
                    "ResourceId.1={new_volume} Tag.1.Key=b Tag.1.Value=4", "DescribeVolumes VolumeId.1={new_grown}")


def snapshots():
    yield Scene("CreateSnapshot VolumeId={volume}", "VolumeId={grown}")
    yield Scene(SNAPSHOTS, "CopyTagsFromSource=volume InstanceSpecification.InstanceId={stopped} "
                "InstanceSpecification.ExcludeBootVolume=true InstanceSpecification.ExcludeDataVolumeId.1={data}")
    yield Scene(COPY, f"SourceSnapshotId={NO_SNAPSHOT} SourceRegion=eu-west-1!InvalidSnapshot.NotFound "
                f"DestinationRegion=eu-west-1!{INVALID}", SEE_SNAPSHOT)
    yield Scene("DeleteSnapshot SnapshotId={new_copy}", "SnapshotId={new_public}",
                "DescribeSnapshots SnapshotId.1={new_copy}")
    see = f"DescribeSnapshotAttribute {PERMISSION} "
    private, public = "SnapshotId={new_copy}", "SnapshotId={new_public}"
    add, remove = "CreateVolumePermission.Add.1", "CreateVolumePermission.Remove.1"
    yield Scene(see + public, f"{private} Attribute=productCodes")
    yield Scene(f"ResetSnapshotAttribute {PERMISSION} {public}", f"{private} Attribute=productCodes!{INVALID}",
                see + public)
    yield Scene(f"ModifySnapshotAttribute {private} OperationType=Add UserId.1={FRIEND}",
                f"{public} OperationType=remove UserId.1=444455556666 UserGroup.1=all "
                "Attribute=productCodes!UnsupportedOperation", see + private)
    yield Scene(f"ModifySnapshotAttribute {private} {add}.UserId={FRIEND}",
                f"{add}.UserId=444455556666 {add}.Group=all", see + private)
    yield Scene(f"ModifySnapshotAttribute {public}", f"{remove}.UserId={FRIEND} {remove}.Group=all", see + public)
    yield Scene(f"ModifySnapshotTier {private}", f"{public}!IncorrectState StorageTier=cold!{INVALID}")
    yield Scene("RestoreSnapshotTier SnapshotId={new_archived} TemporaryRestoreDays=1",
                f"{private}!IncorrectState TemporaryRestoreDays=2")
    yield Scene("RestoreSnapshotTier SnapshotId={new_archived}", "PermanentRestore=true")
    see = "DescribeFastSnapshotRestores Filter.1.Name=snapshot-id Filter.1.Value.1={new_fast}"
    for verb in "Enable", "Disable":
        yield Scene(verb + "FastSnapshotRestores SourceSnapshotId.1={new_fast}",
                    "SourceSnapshotId.1={new_copy} AvailabilityZone.1=us-east-1b AvailabilityZoneId.1=use1-az2", see)


def second_disk(call, look):
    ebs = SECOND_DISK + ".Ebs"
    return Scene(f"{call} {SECOND_DISK}.DeviceName=/dev/sdf {ebs}.SnapshotId={{snapshot}} {ebs}.VolumeType=gp3 "
                 f"{ebs}.VolumeSize=8",
                 f"{SECOND_DISK}.DeviceName=/dev/sdg {ebs}.SnapshotId={{copy}} {ebs}.VolumeType=gp2 {ebs}.VolumeSize=9 "
                 f"{ebs}.Iops=3500 {ebs}.Throughput=200 {ebs}.DeleteOnTermination=false", look)


def images():
    two_disks = second_disk(IMAGE, SEE_IMAGE)
    yield two_disks
    yield Scene(two_disks.call, "Name=other Architecture=arm64 RootDeviceName=/dev/sdf BootMode=uefi EnaSupport=true "
                "ImdsSupport=v2.0 SriovNetSupport=simple TpmSupport=v2.0", SEE_IMAGE)
    yield Scene(f"{OF_INSTANCE} {SECOND_DISK}.DeviceName=/dev/sdf",
                f"Name=another InstanceId={NO_INSTANCE} {SECOND_DISK}.Ebs.DeleteOnTermination=true "
                f"{SECOND_DISK}.NoDevice= {SECOND_DISK}.DeviceName=/dev/sdg!InvalidBlockDeviceMapping", SEE_IMAGE)
    yield Scene("DeregisterImage ImageId={new_image}",
                "ImageId=ami-0123!InvalidAMIID.NotFound DeleteAssociatedSnapshots=true")
    yield Scene(IMPORT, "DiskContainer.Description=text DiskContainer.Format=VHD DiskContainer.UserBucket.S3Key=b.raw "
                "DiskContainer.UserBucket.S3Bucket=other")
    yield Scene("ImportSnapshot DiskContainer.Url=s3://box/a.raw", "DiskContainer.Url=s3://box/b.raw")
    yield Scene(EXPORT, "ImageId={new_image} DiskImageFormat=VHD S3ExportLocation.S3Bucket=other "
                "S3ExportLocation.S3Prefix=out/")
    yield Scene("CancelImportTask ImportTaskId={import}", "ImportTaskId=import-snap-0123", usual_errors=ENDED)
    yield Scene("CancelExportTask ExportTaskId={export}", "ExportTaskId=export-ami-0123", usual_errors=ENDED)


def instances():
    two_disks = second_disk(LAUNCH, SEE_DISK)
    yield Scene(f"{LAUNCH} {SECOND_DISK}.DeviceName=/dev/sdf {SECOND_DISK}.NoDevice=",
                f"ImageId=ami-0123 InstanceType=t3.micro KeyName=key MaxCount=2 MinCount=2!{INVALID} SubnetId=subnet-1 "
                "PrivateIpAddress=127.0.0.2 Placement.AvailabilityZone=us-east-1b "
                "Placement.AvailabilityZoneId=use1-az2 NetworkInterface.1.SubnetId=subnet-1 "
                "NetworkInterface.1.PrivateIpAddress=127.0.0.3 NetworkInterface.1.AssociatePublicIpAddress=true")
    yield two_disks
    yield Scene(f"{two_disks.call} {SECOND_DISK}.Ebs.Encrypted=true",
                f"{SECOND_DISK}.Ebs.Encrypted=false {SECOND_DISK}.Ebs.KmsKeyId=finance {SECOND_DISK}.NoDevice=",
                SEE_DISK)
    modify = "ModifyInstanceAttribute InstanceId={new_stopped}"
    see = "DescribeInstances InstanceId.1={new_stopped}"
    yield Scene(f"{modify} {SECOND_DISK}.DeviceName=/dev/sda1",
                f"InstanceId={NO_INSTANCE} {SECOND_DISK}.Ebs.DeleteOnTermination=false "
                f"{SECOND_DISK}.DeviceName=/dev/sdg!InvalidInstanceAttributeValue "
                f"{SECOND_DISK}.Ebs.VolumeId={{volume}}!InvalidInstanceAttributeValue", see)
    yield Scene(modify + " Attribute=instanceType Value=true", "Attribute=disableApiStop Value=t3.micro", see)
    yield Scene(modify + " InstanceType.Value=t3.nano", "InstanceType.Value=t3.micro", see)
    for protection, verb in ("DisableApiStop", "Stop"), ("DisableApiTermination", "Terminate"):
        yield Scene(LAUNCH, protection + "=true", verb + "Instances InstanceId.1={made}")
        yield Scene(f"ModifyInstanceAttribute InstanceId={{new_instance}} {protection}.Value=false",
                    protection + ".Value=true", verb + "Instances InstanceId.1={new_instance}")
    for verb in "Start", "Stop", "Terminate":
        yield Scene(verb + "Instances InstanceId.1={new_instance}", "InstanceId.1={new_stopped}")
    yield Scene("DescribeInstanceAttribute InstanceId={instance} Attribute=instanceType",
                "InstanceId={machine} Attribute=rootDeviceName")
    yield Scene("RegisterInstance Name={name}", "Name=other PrivateIpAddress=127.0.0.4",
                "DescribeInstances InstanceId.1={made}")
    yield Scene("DeregisterInstance InstanceId={new_machine}", f"InstanceId={NO_INSTANCE}")


def new_resources():
    item = "TagSpecification.1"
    for call, kind, look in [
            (VOLUME, "volume", ""), (CLONE, "volume", ""), (LAUNCH, "instance", ""), (COPY, "snapshot", SEE_SNAPSHOT),
            ("CreateSnapshot VolumeId={volume}", "snapshot", ""), (SNAPSHOTS, "snapshot", ""),
            (IMAGE, "image", SEE_IMAGE), (OF_INSTANCE, "image", SEE_IMAGE), (IMPORT, "import-snapshot-task", ""),
            (EXPORT, "export-image-task", "")]:
        description = "" if kind in ("volume", "instance") else "Description=text"
        yield Scene(f"{call} {item}.ResourceType={kind} {item}.Tag.1.Key=a",
                    f"{item}.ResourceType=vpc!{INVALID} {item}.Tag.1.Key=b {item}.Tag.1.Value=1 {description}", look)
    for call in VOLUME, CLONE, LAUNCH, IMPORT, EXPORT:
        yield Scene(call, "ClientToken={uuid}", call)
    for call, look in (VOLUME, ""), (CLONE, ""), (IMPORT, ""), (COPY, SEE_SNAPSHOT):
        yield Scene(call + " Encrypted=true", "Encrypted=false KmsKeyId=finance", look)


def account():
    """Each look undoes its setting."""
    yield Scene("DescribeAccountAttributes", "AttributeName.1=default-vpc @x-amz-user-agent=test")
    for call, changes, undo in [
            ("EnableSnapshotBlockPublicAccess State=block-all-sharing", "State=block-new-sharing",
             "DisableSnapshotBlockPublicAccess"),
            ("ModifyEbsDefaultKmsKeyId KmsKeyId=alias/aws/ebs", "KmsKeyId=finance", "ResetEbsDefaultKmsKeyId"),
            ("EnableEbsEncryptionByDefault", "", "DisableEbsEncryptionByDefault")]:
        yield Scene(call, changes, undo)
        yield Scene(undo)
    yield from map(Scene, ["GetEbsDefaultKmsKeyId", "GetEbsEncryptionByDefault", "GetSnapshotBlockPublicAccessState"])


SCENES = [*lists(), *volumes(), *snapshots(), *images(), *instances(), *new_resources(), *account()]
