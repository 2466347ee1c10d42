"""S3's table of parameters, held against botocore's description and a running server."""

import functools
import unittest

from emulated import Emulated
from parameters import aws_model, s3_buckets, s3_minio, s3_objects, s3_stack
from parameters.check import Failure, TableCheck
from parameters.s3_calls import AMZ, CONTROL
from parameters.s3_trials import ACCOUNT, OTHER_ACCOUNT, WITH_LOCK, Row, Trial
from plain_http import Line

EXPECTED_OWNER = AMZ + "expected-bucket-owner"
# Refusals that use the name that users know.
REFUSED_AS = {"body:AccessControlList.Grant.Grantee.EmailAddress": "email address",
              "body:CloudFunctionConfiguration": "Lambda", "body:EventBridgeConfiguration": "EventBridge"}


@functools.cache
def description():
    return aws_model.described("s3") | aws_model.described("s3control", CONTROL)


class S3(TableCheck, Emulated):
    api = "s3"
    unprobed = {
        **s3_minio.UNPROBED,
        **{("ListParts", f"{s3_objects.SSE}-customer-{end}"): "takes strict checks: s3_ignored_values_test.py"
           for end in ("algorithm", "key", "key-md5")},
        **{("RestoreObject", "body:" + path): "takes restores that last: s3_ignored_values_test.py"
           for path in ("Tier", "GlacierJobParameters.Tier")},
        **{(s3_buckets.LIFECYCLE, "body:Rule." + path): "takes lenient checks: s3_bucket_settings_test.py"
           for path in ("Expiration.ExpiredObjectAllVersions", "DelMarkerExpiration.Days")},
    }

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        with Line(cls.server.s3_address) as line:
            Trial(line).prepare([("CreateBucket", WITH_LOCK), ("DeletePublicAccessBlock", {})])

    def described(self):
        return description()

    def expected_owners(self):
        for operation, name in self.described_pairs():
            if name == EXPECTED_OWNER and not operation.endswith("Replication"):
                error = "403" if operation.startswith("Head") else "AccessDenied"
                yield Row(operation, name, OTHER_ACCOUNT, ACCOUNT, error)

    def probes(self):
        line = self.enterContext(Line(self.server.s3_address))
        for row in *s3_objects.rows(), *s3_buckets.rows(), *self.expected_owners():
            yield from (row.probe(line, operation) for operation in row.operations.split())
        yield from s3_minio.probes(self)
        yield from s3_stack.probes(self)

    def check(self, probe, entry):
        if entry.name not in REFUSED_AS:
            super().check(probe, entry)
            return
        self.assertEqual(entry.use, "refused")
        self.assertNotIsInstance(probe.run(probe.control), Failure)
        self.assertIn(REFUSED_AS[entry.name], probe.run(probe.value).text)


if __name__ == "__main__":
    unittest.main()
