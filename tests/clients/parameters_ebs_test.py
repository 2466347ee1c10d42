"""The EBS direct API's table of parameters against botocore's model and a running server."""

import hashlib
import unittest

from emulated import Emulated
from parameters import aws_model
from parameters.check import TableCheck
from parameters.disk_stages import BLOCK, PUT, START, EbsStage, checksum
from parameters.scenes import Scene
from plain_http import Line

INVALID = "ValidationException"
WRONG_CHECKSUMS = f"@x-amz-checksum={checksum(b'')}!{INVALID} @x-amz-checksum-algorithm=MD5!{INVALID}"
SCENES = [
    Scene(START + " Tags.Key=a", "VolumeSize=2 Description=text Tags.Key=b Tags.Value=1 ParentSnapshotId={long} "
          f"Timeout=9!{INVALID} @x-amz-user-agent=test"),
    Scene(START + " Encrypted=true", "Encrypted=false KmsKeyArn=finance"),
    Scene(START, "ClientToken={uuid}", START),
    Scene(PUT + " snapshot={new_upload}", f"{WRONG_CHECKSUMS} @x-amz-data-length=1!{INVALID} @x-amz-progress=50",
          "DescribeSnapshots SnapshotId.1={new_upload}"),
    Scene("CompleteSnapshot snapshot={new_written} @x-amz-changedblockscount=1 @x-amz-checksum-algorithm=SHA256 "
          f"@x-amz-checksum={checksum(hashlib.sha256(BLOCK).digest())} @x-amz-checksum-aggregation-method=LINEAR",
          f"{WRONG_CHECKSUMS} @x-amz-changedblockscount=2!{INVALID} @x-amz-checksum-aggregation-method=TREE!{INVALID}"),
    *(Scene(name + " snapshot={long}", f"?maxResults=100 ?startingBlockIndex=7 ?pageToken={{{name}}}")
      for name in ("ListSnapshotBlocks", "ListChangedBlocks")),
    Scene("ListChangedBlocks snapshot={long}", "?firstSnapshotId={long}"),
    Scene("GetSnapshotBlock snapshot={long} block=0 ?blockToken={block_token}", f"?blockToken=AAAA!{INVALID}"),
]


class EbsParameters(TableCheck, Emulated):
    api = "ebs"

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        cls.server.run_verb("key", "create", "finance")
        cls.stage = EbsStage(cls.enterClassContext(Line(cls.server.s3_address)))

    def described(self):
        return aws_model.described("ebs")

    def probes(self):
        return self.stage.probes(SCENES)


if __name__ == "__main__":
    unittest.main()
