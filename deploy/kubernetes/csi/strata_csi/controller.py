"""The service Controller: volumes and snapshots by EC2's calls, and which node has a volume."""

import contextlib
import hashlib
from typing import Any

import csi_pb2 as pb

from .attachments import Attachments
from .ec2 import Ec2
from .errors import CallError, Code, invalid, need
from .listing import page
from .rpc import Pending
from .snapshots import NAME_TAG, Snapshots, tag, tags_for, with_tag
from .wishes import (FS_TYPE, GIB, TAG_VALUE_MAX, Wish, check_capabilities, differences, fits, gib_for, refusal, speed,
                     wish)

SOURCE_TAG = "csi-source"
RPC = pb.ControllerServiceCapability.RPC
CAPABILITIES = (RPC.CREATE_DELETE_VOLUME, RPC.PUBLISH_UNPUBLISH_VOLUME, RPC.LIST_VOLUMES, RPC.CREATE_DELETE_SNAPSHOT,
                RPC.LIST_SNAPSHOTS, RPC.CLONE_VOLUME, RPC.EXPAND_VOLUME, RPC.SINGLE_NODE_MULTI_WRITER,
                RPC.MODIFY_VOLUME, RPC.LIST_VOLUMES_PUBLISHED_NODES)


class Controller(Attachments, Snapshots):
    def __init__(self, ec2: Ec2, nbd: str) -> None:
        Snapshots.__init__(self, ec2, Pending())
        Attachments.__init__(self, ec2, self.pending, nbd)

    def controller_get_capabilities(self, _: Any) -> Any:
        kind = pb.ControllerServiceCapability
        return pb.ControllerGetCapabilitiesResponse(
            capabilities=[kind(rpc=kind.RPC(type=one)) for one in CAPABILITIES])

    def create_volume(self, request: Any) -> Any:
        name = need(request.name, "the volume's name", TAG_VALUE_MAX)
        check_capabilities(request.volume_capabilities)
        wanted = wish(request.parameters, request.mutable_parameters)
        source = request.volume_content_source
        source_id = source.snapshot.snapshot_id or source.volume.volume_id
        if request.HasField("volume_content_source"):
            need(source_id, "the volume's source")
        cloning = self.cloning(name) if source.volume.volume_id else contextlib.nullcontext()
        with self.pending.hold(f"the volume {name}"), cloning:
            known = self.ec2.pages("describe_volumes", "Volumes", Filters=with_tag(NAME_TAG, name))
            volume = next((one for one in known if tag(one, NAME_TAG) == name), None)
            if volume is None:
                volume = self.make(name, request, wanted, source_id)
            elif not fits(volume["Size"], request.capacity_range) or tag(volume, SOURCE_TAG) != source_id:
                raise CallError(Code.ALREADY_EXISTS, f"there is a volume {name} of {volume['Size']} GiB made of "
                                                     f"{tag(volume, SOURCE_TAG) or 'nothing'}")
        if volume["State"] == "error":
            raise CallError(Code.INTERNAL, f"the volume {name} ({volume['VolumeId']}) has failed: see `strata status`")
        if why := differences(volume, wanted):
            raise CallError(Code.ALREADY_EXISTS, f"there is a volume {name} with other parameters: {why}")
        if source_id and volume["State"] == "creating":  # on Ceph; the orchestrator asks again
            raise CallError(Code.ABORTED, f"the volume {name} ({volume['VolumeId']}) is being filled from {source_id}")
        out = described(volume)
        if wanted.filesystem:
            out.volume_context[FS_TYPE] = wanted.filesystem
        if source_id:
            out.content_source.CopyFrom(source)
        return pb.CreateVolumeResponse(volume=out)

    def make(self, name: str, request: Any, wanted: Wish, source_id: str) -> dict[str, Any]:
        source = request.volume_content_source
        arguments = dict(wanted.ec2)
        at_least = 1
        if source.volume.volume_id:
            at_least = self.volume(source_id)["Size"]
        elif source_id:
            at_least = self.show(source_id)["VolumeSize"]
        arguments["Size"] = gib_for(request.capacity_range, at_least)
        if source.volume.volume_id:
            arguments["SnapshotId"] = self.for_clone(name, source_id)
        elif source_id:
            arguments["SnapshotId"] = source_id
        tags = {NAME_TAG: name, **wanted.tags}
        if source_id:
            tags[SOURCE_TAG] = source_id
        # The token makes the server answer a call that is sent twice with the same volume.
        return self.ec2.call("create_volume", AvailabilityZone=self.ec2.zone(),
                             ClientToken=hashlib.sha256(name.encode()).hexdigest(),
                             TagSpecifications=tags_for("volume", tags), **arguments)

    def delete_volume(self, request: Any) -> Any:
        volume_id = need(request.volume_id, "the volume's id")
        with self.pending.hold(volume_id):
            try:
                self.ec2.call("delete_volume", VolumeId=volume_id)
            except CallError as error:
                if error.code != Code.NOT_FOUND:
                    raise
        return pb.DeleteVolumeResponse()

    def validate_volume_capabilities(self, request: Any) -> Any:
        volume_id = need(request.volume_id, "the volume's id")
        if not request.volume_capabilities:
            raise invalid("the volume capabilities are missing")
        volume = self.volume(volume_id)
        why = refusal(request.volume_capabilities)
        try:
            why = why or differences(volume, wish(request.parameters, request.mutable_parameters, volume["VolumeType"]))
        except CallError as error:
            why = why or error.message
        if why:
            return pb.ValidateVolumeCapabilitiesResponse(message=why)
        return pb.ValidateVolumeCapabilitiesResponse(confirmed=pb.ValidateVolumeCapabilitiesResponse.Confirmed(
            volume_context=request.volume_context, volume_capabilities=request.volume_capabilities,
            parameters=request.parameters, mutable_parameters=request.mutable_parameters))

    def list_volumes(self, request: Any) -> Any:
        found = self.ec2.pages("describe_volumes", "Volumes")
        entries, token = page(found, "VolumeId", "vol-", request.starting_token, request.max_entries)
        nodes = self.node_ids() if any(one.get("Attachments") for one in entries) else {}
        out = pb.ListVolumesResponse(next_token=token)
        for one in entries:
            attached = [nodes[a["InstanceId"]] for a in one.get("Attachments", []) if a["InstanceId"] in nodes]
            out.entries.add(volume=described(one),
                            status=pb.ListVolumesResponse.VolumeStatus(published_node_ids=attached))
        return out

    def controller_expand_volume(self, request: Any) -> Any:
        volume_id = need(request.volume_id, "the volume's id")
        if not request.HasField("capacity_range"):
            raise invalid("the size is missing")
        with self.pending.hold(volume_id):
            gib = max(gib_for(request.capacity_range), self.volume(volume_id)["Size"])
            # Also if it seems to have that size: EC2 shows a volume of 1.5 GiB as one of 2.
            self.ec2.call("modify_volume", VolumeId=volume_id, Size=gib)
        return pb.ControllerExpandVolumeResponse(capacity_bytes=gib * GIB, node_expansion_required=True)

    def controller_modify_volume(self, request: Any) -> Any:
        volume_id = need(request.volume_id, "the volume's id")
        wanted = speed(request.mutable_parameters)
        with self.pending.hold(volume_id):
            there = self.volume(volume_id)
            if any(there.get(key) != value for key, value in wanted.items()):
                self.ec2.call("modify_volume", VolumeId=volume_id, **wanted)
        return pb.ControllerModifyVolumeResponse()


def described(volume: dict[str, Any]) -> Any:
    return pb.Volume(capacity_bytes=volume["Size"] * GIB, volume_id=volume["VolumeId"])
