"""The scenes of Compute Engine's served parameters; see scenes.py."""

from parameters.disk_stages import DISKS, HYPERDISK, INSERT
from parameters.scenes import Scene

LISTS = [
    *(kind + ".aggregatedList" for kind in ("disks", "diskTypes", "globalOperations", "instances")),
    *(kind + ".list" for kind in ("disks", "diskTypes", "globalOperations", "images", "instances", "regions",
                                  "snapshots", "zoneOperations", "zones")),
]
NAMED = "name={name}-2 description=text labels=team:blue"
SPEEDS = "sizeGb=11 provisionedIops=4000 provisionedThroughput=200"
SNAPSHOT = "disks.createSnapshot /disk={disk} name={name}"
GLOBAL_SNAPSHOT = f"snapshots.insert name={{name}} sourceDisk={DISKS}/{{disk}}"
IMAGE = "images.insert name={name} sourceSnapshot={snapshot}"
UPDATE = "disks.update /disk={new_hyperdisk}"
RESIZE = "disks.resize /disk={new_disk} sizeGb=2"
ATTACH = "instances.attachDisk /instance={new_machine} source={new_disk} deviceName=data"
DETACH = "instances.detachDisk /instance={new_user} ?deviceName=data"
SEE_DISK = "disks.get /disk={made}"
SEE_IMAGE = "images.get /image={made}"
KINDS = ("disk", "image", "snapshot")


def fill_lists(stage):
    """Gives each list two entries whose order by name is not that from the newest."""
    for kind in KINDS:
        for name in "a", "b":
            stage.call(f"{stage.recipes[kind][0]} name={name}")
    for _ in range(2):
        stage.make("machine")


def relabel(kind):
    return f"{kind}s.setLabels /resource={{new_{kind}}} labelFingerprint={{fingerprint}} labels=team:red"


def scenes():
    for name in LISTS:
        yield Scene(name, "?filter=name=a ?maxResults=1 '?orderBy=creationTimestamp desc' "
                    f"?pageToken={{new_{name.replace('.', '-')}}}")
    yield Scene("zones.get", "?fields=name ?$fields=name @x-goog-fieldmask=name")
    yield Scene(INSERT, NAMED + " type=gp2 kind=compute#disk sourceDisk={disk} sourceSnapshot={snapshot} "
                "sourceImage={image} ?sourceImage={image}", SEE_DISK)
    yield Scene(HYPERDISK, SPEEDS, SEE_DISK)
    yield Scene(UPDATE, SPEEDS + " name={new_hyperdisk} kind=compute#disk", SEE_DISK)
    yield Scene(f"{UPDATE} {SPEEDS}", "?paths=sizeGb ?updateMask=size_gb,provisioned_iops", SEE_DISK)
    yield Scene(RESIZE, "sizeGb=3", SEE_DISK)
    yield Scene(ATTACH, "deviceName=other mode=READ_ONLY source={new_hyperdisk} type=PERSISTENT "
                "kind=compute#attachedDisk", "instances.get /instance={made}")
    yield Scene(DETACH, "?deviceName=other!invalid")
    yield Scene(SNAPSHOT, NAMED + " kind=compute#snapshot sourceDisk=a!invalid zone=us-east1-b!invalid",
                "snapshots.get /snapshot={name}")
    yield Scene(GLOBAL_SNAPSHOT, f"{NAMED} kind=compute#snapshot sourceDisk={DISKS}/a",
                "snapshots.get /snapshot={made}")
    yield Scene(IMAGE, NAMED + " kind=compute#image family=app sourceSnapshot=a sourceType=VHD!invalid", SEE_IMAGE)
    for source in f"sourceDisk={DISKS}/", "sourceImage=global/images/":
        yield Scene(f"images.insert name={{name}} {source}a", source + "b", SEE_IMAGE)
    for kind in KINDS:
        yield Scene(relabel(kind), "labels=team:blue labelFingerprint=AAAA!conditionNotMet",
                    f"{kind}s.get /{kind}={{made}}")
    for call in [INSERT, UPDATE, RESIZE, ATTACH, DETACH, SNAPSHOT, GLOBAL_SNAPSHOT, IMAGE, *map(relabel, KINDS),
                 *(f"{kind}s.delete /{kind}={{new_{kind}}}" for kind in KINDS)]:
        yield Scene(call, "?requestId={uuid}", call)


SCENES = list(scenes())
