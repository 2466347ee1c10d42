"""The controller's calls that give a volume to a node. A node is a registered instance of the server, which then keeps
the volume for it."""

import threading
from typing import Any

import csi_pb2 as pb

from .ec2 import Ec2
from .errors import CallError, Code, invalid, need, not_found
from .node_name import EXPORT, NBD, NodeName
from .rpc import Pending
from .wishes import check_capabilities


class Attachments:
    def __init__(self, ec2: Ec2, pending: Pending, nbd: str) -> None:
        self.ec2 = ec2
        self.pending = pending
        self.nbd = nbd
        # An instance is forgotten with its last volume, but not while it gets another one.
        self.instances = threading.Lock()

    def volume(self, volume_id: str) -> dict[str, Any]:
        return dict(self.ec2.call("describe_volumes", VolumeIds=[volume_id])["Volumes"][0])

    def instance(self, node: NodeName) -> str:
        address = {"PrivateIpAddress": node.address} if node.address else {}
        return self.ec2.own_call("RegisterInstance", Name=node.name, **address)["instanceId"]

    def node_ids(self) -> dict[str, str]:
        """Of the instances that are nodes, by the instance's id."""
        out = {}
        for reservation in self.ec2.pages("describe_instances", "Reservations"):
            for one in reservation["Instances"]:
                name = next((tag["Value"] for tag in one.get("Tags", []) if tag["Key"] == "Name"), "")
                if name:  # the server's own host has none
                    out[one["InstanceId"]] = NodeName(name, one.get("PrivateIpAddress", "")).node_id()
        return out

    def controller_publish_volume(self, request: Any) -> Any:
        volume_id = need(request.volume_id, "the volume's id")
        node_id = need(request.node_id, "the node's id")
        check_capabilities([request.volume_capability] if request.HasField("volume_capability") else [])
        if request.readonly:
            raise invalid("volumes are attached for writing; a pod can mount them read-only")
        with self.pending.hold(volume_id):
            self.volume(volume_id)
            node = NodeName.parse(node_id)
            if node is None:
                raise not_found(f"there is no node {node_id[:80]}")
            with self.instances:
                instance = self.instance(node)
                attached = [one["InstanceId"] for one in self.volume(volume_id).get("Attachments", [])]
                if instance not in attached:
                    self.ec2.call("attach_volume", VolumeId=volume_id, InstanceId=instance,
                                  Device="/dev/" + volume_id.replace("-", ""))
        return pb.ControllerPublishVolumeResponse(publish_context={NBD: self.nbd, EXPORT: volume_id})

    def controller_unpublish_volume(self, request: Any) -> Any:
        volume_id = need(request.volume_id, "the volume's id")
        node = NodeName.parse(request.node_id) if request.node_id else None
        if node is None and request.node_id:
            return pb.ControllerUnpublishVolumeResponse()
        with self.pending.hold(volume_id), self.instances:
            try:
                attached = [one["InstanceId"] for one in self.volume(volume_id).get("Attachments", [])]
            except CallError as error:
                if error.code != Code.NOT_FOUND:
                    raise
                attached = []
            # By name alone: the id may have an address that the node has given up, and registering that
            # would close the connections of its other volumes.
            only = self.instance(NodeName(node.name)) if node else None
            for instance in attached:
                if only in (None, instance):
                    # The orchestrator calls this when the node has let go of the volume, or is lost.
                    self.ec2.call("detach_volume", VolumeId=volume_id, InstanceId=instance, Force=True)
            if only:
                self.forget(only)
        return pb.ControllerUnpublishVolumeResponse()

    def forget(self, instance: str) -> None:
        """If it has no other volumes."""
        try:
            self.ec2.own_call("DeregisterInstance", InstanceId=instance)
        except CallError as error:
            if error.code not in (Code.NOT_FOUND, Code.FAILED_PRECONDITION):
                raise
