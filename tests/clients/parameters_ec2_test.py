"""EC2's table of parameters against botocore's model and a running server."""

import dataclasses
import unittest

from emulated import Emulated
from parameters import aws_model
from parameters.check import TableCheck
from parameters.disk_stages import SECOND_DISK, Ec2Stage
from parameters.ec2_scenes import SCENES, fill_lists
from parameters.scenes import with_other_entries
from plain_http import Line


def turned_on(field):
    return field.replace("BlockDeviceMapping", SECOND_DISK) + "=true"


class Ec2Parameters(TableCheck, Emulated):
    api = "ec2"
    unprobed = {("DetachVolume", "body:Force"): "It needs an NBD client; see handover_test.py."}

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        cls.server.run_verb("key", "create", "finance")
        for bucket, key in ("box", "a.raw"), ("box", "b.raw"), ("other", "a.raw"):
            cls.s3.put_object(Bucket=bucket, Key=key, Body=bytes(4096))
        cls.stage = Ec2Stage(cls.enterClassContext(Line(cls.server.s3_address)))
        fill_lists(cls.stage)

    def described(self):
        return aws_model.described("ec2", self.served)

    def probes(self):
        seen = set()
        for scene in with_other_entries(SCENES, self.table, turned_on):
            if scene.operation not in seen:
                seen.add(scene.operation)
                scene = dataclasses.replace(scene, changes=scene.changes + " DryRun=true!DryRunOperation")
            yield from self.stage.probes([scene])


if __name__ == "__main__":
    unittest.main()
