"""Two containers on one Ceph cluster, with the variables and files that strata-ceph.yaml gives its pods."""

import os
import pathlib
import re
import sys
import tempfile
import unittest

import boto3
import yaml

from artefacts import OWNER, ROOT, answers, build, free_port, run, wait_until
from image_test import PODMAN, RUN

sys.path.insert(0, str(ROOT / "tests/ceph"))
from ceph_cluster import CephCluster  # noqa: E402

MANIFEST = {one["kind"]: one for one in yaml.safe_load_all((ROOT / "deploy/kubernetes/strata-ceph.yaml").read_text())}
CONTAINER = MANIFEST["Deployment"]["spec"]["template"]["spec"]["containers"][0]


class Pod:
    """A container with the manifest's variables and mounts. `files` has a folder for each mount but the data folder."""

    def __init__(self, image, files):
        self.ports = {name: free_port() for name in ("S3", "ADMIN", "NBD")}
        self.name = f"strata-test-{os.getpid()}-{self.ports['S3']}"
        variables = {**OWNER, **{one["name"]: one["value"] for one in CONTAINER["env"] if "value" in one},
                     **{f"STRATA_{name}": f"127.0.0.1:{port}" for name, port in self.ports.items()},
                     **{f"STRATA_{name}": "off" for name in ("GCS", "AZURE", "GCE")}}
        options = [f"--env={name}={value}" for name, value in variables.items()]
        options += [f"--volume={files / mount['name']}:{mount['mountPath']}:ro"
                    for mount in CONTAINER["volumeMounts"] if mount["name"] != "data"]
        run(*PODMAN, *RUN, "--name", self.name, "--read-only", "--cap-drop=all", *options, image)

    def wait(self):
        url = f"http://127.0.0.1:{self.ports['ADMIN']}{CONTAINER['readinessProbe']['httpGet']['path']}"
        try:
            wait_until(lambda: answers(url), 60, "the container to be ready")
        except TimeoutError as late:
            raise AssertionError(run("sh", "-c", '"$@" 2>&1', "sh", *PODMAN, "logs", self.name)) from late

    def remove(self):
        run(*PODMAN, "rm", "--force", "--time=0", "--ignore", "--volumes", self.name)

    def client(self, service):
        return boto3.client(service, endpoint_url=f"http://127.0.0.1:{self.ports['S3']}", region_name="us-east-1",
                            aws_access_key_id=OWNER["STRATA_ROOT_USER"],
                            aws_secret_access_key=OWNER["STRATA_ROOT_PASSWORD"])

    def qemu_io(self, volume, command):
        run("qemu-io", "-f", "raw", "-c", command, f"nbd://127.0.0.1:{self.ports['NBD']}/{volume}")


class OnCeph(unittest.TestCase):
    def setUp(self):
        self.image = re.search(r"Loaded image.*?: (\S+)", run(*PODMAN, "load", "-i", build("image")))[1]
        self.addCleanup(run, *PODMAN, "rmi", "-f", self.image)
        ceph = self.enterContext(CephCluster(auth="cephx"))
        self.files = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        keyring = ceph.ceph("auth", "get-or-create", "client.strata", "mon", "profile rbd",
                            "osd", "allow rwx pool=strata")
        for name, text in (("ceph/ceph.conf", ceph.ceph("config", "generate-minimal-conf")),
                           ("ceph/ceph.client.strata.keyring", keyring),
                           ("init/init.toml", MANIFEST["ConfigMap"]["data"]["init.toml"])):
            (self.files / name).parent.mkdir(exist_ok=True)
            (self.files / name).write_text(text)

    def pods(self, count):
        pods = [Pod(self.image, self.files) for _ in range(count)]
        for pod in pods:
            self.addCleanup(pod.remove)
        for pod in pods:
            pod.wait()
        return pods

    def test_objects_and_volumes_outlive_the_pod_that_took_them(self):
        first, second = self.pods(2)
        body = os.urandom(5_000_000)
        first.client("s3").put_object(Bucket="uploads", Key="file", Body=body)
        volume = first.client("ec2").create_volume(AvailabilityZone="us-east-1a", Size=1)["VolumeId"]
        first.qemu_io(volume, "write -P 7 0 1M")
        first.remove()
        for pod in (second, *self.pods(1)):
            self.assertEqual(pod.client("s3").get_object(Bucket="uploads", Key="file")["Body"].read(), body)
            pod.qemu_io(volume, "read -P 7 0 1M")


if __name__ == "__main__":
    unittest.main(verbosity=2)
