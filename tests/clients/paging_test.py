"""Every listing of every API: for any page size, prefix, delimiter and start, the pages hold each entry once and in
order, also while the client deletes or overwrites what it was given."""

import json
import random
import subprocess
import unittest

from emulated import Emulated
from paging import aws, buckets, compute
from paging.listing import check_listing
from parameters import aws_model
from seeds import seed_from
from strata_server import BINARY

LISTINGS = buckets.LISTINGS * 3 + aws.LISTINGS + compute.LISTINGS  # the first have random names
ALWAYS_EMPTY = {"ListAccountAliases", "ListInstanceProfiles", "ListInstanceProfilesForRole", "ListMFADevices",
                "ListSSHPublicKeys", "ListServiceSpecificCredentials", "ListSigningCertificates",
                "ListVirtualMFADevices", "storage.folders.list"}
# A topic has at most 100 subscriptions, there are two types, and Google's XML API does not page buckets.
ONE_PAGE = {"ListSubscriptionsByTopic", "DescribeInstanceTypes", "GET Service"}


class Paging(Emulated):
    arguments = ("--replicas", "1", "--durability", "relaxed")
    maxDiff = None

    def check(self, *apis):
        seed = seed_from()
        for number, (api, operation, make) in enumerate(LISTINGS):
            if api in apis:
                with self.subTest(operation, number=number, seed=seed):
                    self.control("POST", "reset")
                    chance = random.Random(f"{seed} {number}")
                    check_listing(self, make(self, chance), chance)
                    self.assertTrue(self.control("POST", "requests/find", {"operation": operation})["count"])

    def test_s3(self):
        self.check("s3")

    def test_gcs(self):
        self.check("gcs")

    def test_azure(self):
        self.check("azure")

    def test_iam(self):
        self.check("iam")

    def test_sqs_and_sns(self):
        self.check("sqs", "sns")

    def test_ec2_and_ebs(self):
        self.check("ec2", "ebs")

    def test_gce(self):
        self.check("gce")

    def test_tags_go_on_when_the_next_one_is_removed(self):
        iam, user = self.aws("iam"), {"UserName": "tagged"}
        iam.create_user(**user, Tags=[{"Key": key, "Value": ""} for key in "dcba"])
        marker = iam.list_user_tags(**user, MaxItems=2)["Marker"]
        iam.untag_user(**user, TagKeys=["b"])
        self.assertEqual(iam.list_user_tags(**user, Marker=marker)["Tags"], [{"Key": "a", "Value": ""}])

    def test_no_listing_is_left_out(self):
        rows = json.loads(subprocess.check_output([BINARY, "operations", "--json"], timeout=60))["operations"]
        rows = [row for row in rows if row["served"]]
        paged = {row["name"] for row in rows if row["api"] in ("gcs", "azure", "gce") and row["kind"] == "list"}
        for service in aws.PAGING:
            described = aws_model.described(service, {row["name"] for row in rows if row["api"] == service})
            paged |= {operation for operation, parameters in described.items() for path in parameters.values()
                      if path[0].endswith(("Marker", "NextToken", "ContinuationToken"))}
        self.assertEqual(paged - {operation for _, operation, _ in LISTINGS}, ALWAYS_EMPTY | ONE_PAGE)


if __name__ == "__main__":
    unittest.main()
