"""Every API gives a caller what S3 gives it, and no more.

Each rule of access_rules.py is one test: every caller tries every action in every way of access_ways.py.
owner_table_test.py has what only the owner may do, such as calling the routes for tests.
"""

import collections
import json
import re
import unittest

import boto3
from access_rules import ALL, CALLERS, RULES, allow
from access_ways import TARGET, Action, Version, ways_of
from plain_http import AMAZON, GOOGLE, OWNER, Keys, Line, Request
from strata_server import StrataServer

S3_REFUSES = (403,)
OTHERS_REFUSE = (401, 403, 404)


class AccessTable(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        server = StrataServer(arguments=[
            "--gcs", "127.0.0.1:0", "--azure", "127.0.0.1:0", "--website", "127.0.0.1:0", "--gce", "off",
            "--new-buckets", "open", "--buckets", TARGET, "--replicas", "1", "--durability", "relaxed",
            "--log-level", "warning"])
        cls.addClassCleanup(server.__exit__)
        server.start()
        listeners = server.status()["listeners"]
        cls.lines = {name: cls.enterClassContext(Line(listeners[name]))
                     for name in ("s3", "gcs", "azure", "website", "admin")}
        cls.s3 = server.boto3()
        cls.iam = boto3.client("iam", endpoint_url=server.endpoint, region_name="us-east-1",
                               aws_access_key_id=OWNER.name, aws_secret_access_key=OWNER.secret)
        user = cls.iam.create_user(UserName="user")["User"]
        cls.iam.put_user_policy(UserName="user", PolicyName="for-delegation-keys", PolicyDocument=json.dumps(
            {"Version": "2012-10-17", "Statement": [allow("s3:ListAllMyBuckets", None, "*")]}))
        key = cls.iam.create_access_key(UserName="user")["AccessKey"]
        cls.other = json.loads(server.run_verb("account", "create", "other", "--json").stdout)
        cls.names = {"USER": user["Arn"], "OTHER": f"arn:aws:iam::{cls.other['id']}:root", "TARGET": TARGET}
        cls.ways = {"anonymous": ways_of(None, cls.lines),
                    "user": ways_of(Keys(key["AccessKeyId"], key["SecretAccessKey"]), cls.lines),
                    "other": ways_of(Keys(cls.other["access_key"], cls.other["secret"]), cls.lines)}

    def as_owner(self, listener, request):
        line = self.lines[listener]
        answer = line.send((AMAZON if listener == "s3" else GOOGLE).in_header(request, line.host, OWNER))
        self.assertLess(answer.status, 300, answer.body)
        return answer.headers

    def put(self, key, body=b"spare", **headers):
        return self.as_owner("s3", Request("PUT", f"/{self.bucket}/{key}", {}, headers, body))["x-amz-version-id"]

    def put_version(self, key, body=b"spare", **headers):
        return Version(self.put(key, body, **headers),
                       self.as_owner("gcs", Request("HEAD", f"/{self.bucket}/{key}"))["x-goog-generation"])

    def make_bucket(self):
        self.bucket = self._testMethodName.replace("_", "-")
        self.s3.create_bucket(Bucket=self.bucket)
        self.s3.put_bucket_versioning(Bucket=self.bucket, VersioningConfiguration={"Status": "Enabled"})
        self.s3.put_bucket_website(Bucket=self.bucket, WebsiteConfiguration={"IndexDocument": {"Suffix": "index"}})
        self.old = self.put_version("doc", b"old bytes", **{"x-amz-tagging": "age=old"})
        self.put("doc", b"current bytes", **{"x-amz-tagging": "age=new"})
        self.put("dossier")
        deleted = self.put_version("gone", b"deleted bytes")
        self.as_owner("s3", Request("DELETE", f"/{self.bucket}/gone"))
        self.actions = {
            "current": Action("get", self.bucket, "doc", shows=b"current bytes"),
            "head": Action("head", self.bucket, "doc"),
            "tags": Action("tags", self.bucket, "doc", shows=b">new<"),
            "old": Action("get", self.bucket, "doc", self.old, b"old bytes"),
            "deleted": Action("get", self.bucket, "gone", deleted, b"deleted bytes"),
            "copy": Action("copy", self.bucket, "doc"),
            "copy old": Action("copy", self.bucket, "doc", self.old),
            "list": Action("list", self.bucket, shows=b"dossier"),
            "list prefix": Action("list", self.bucket, "do", shows=b"dossier"),
            "list versions": Action("versions", self.bucket, shows=b"gone"),
            "write": Action("put", self.bucket, "written"),
        }
        self.put_back("delete")
        self.put_back("delete old")

    def put_back(self, name):
        """Gives the next caller something to delete."""
        if name == "delete":
            self.put("spare")
            self.actions[name] = Action("delete", self.bucket, "spare")
        elif name == "delete old":
            self.actions[name] = Action("delete", self.bucket, "worn", self.put_version("worn"))
            self.put("worn")

    def policy(self, statements):
        names = {**self.names, "BUCKET": self.bucket, "OLD": self.old.id}
        text = json.dumps({"Version": "2012-10-17", "Statement": list(statements)})
        return re.sub("|".join(names), lambda found: names[found[0]], text)

    def apply(self, rule):
        for where, acl in rule.acls.items():
            grant = {"GrantRead": "id=" + self.other["canonical_id"]} if acl == "other" else {"ACL": acl}
            if where == "bucket":
                self.s3.put_bucket_acl(Bucket=self.bucket, **grant)
            else:
                version = {"VersionId": self.old.id} if where == "old" else {}
                self.s3.put_object_acl(Bucket=self.bucket, Key="doc", **version, **grant)
        if rule.bucket_policy:
            self.s3.put_bucket_policy(Bucket=self.bucket, Policy=self.policy(rule.bucket_policy))
        if rule.user_policy:
            self.iam.put_user_policy(UserName="user", PolicyName="rule", PolicyDocument=self.policy(rule.user_policy))
            self.addCleanup(self.iam.delete_user_policy, UserName="user", PolicyName="rule")
        if rule.block:
            self.s3.put_public_access_block(Bucket=self.bucket, PublicAccessBlockConfiguration={rule.block: True})
        writable = allow("s3:PutObject*", on="arn:aws:s3:::TARGET/*")
        self.s3.put_bucket_policy(Bucket=TARGET, Policy=self.policy([writable, *rule.target_policy]))

    def outcome(self, way, name, refusals):
        action = self.actions[name]
        answer = way.ask(action)
        if answer is None:
            return None
        if answer.status in (200, 201, 202, 204) and action.shows in answer.body:
            self.put_back(name)
            return "allowed"
        if answer.status in refusals and not (action.shows and action.shows in answer.body):
            return "denied"
        return f"answered {answer.status} {answer.body[:200]!r}"

    def check(self, rule):
        self.make_bucket()
        self.apply(rule)
        wrong = collections.defaultdict(list)
        for caller in CALLERS:
            for name in sorted(ALL):
                expected = "allowed" if name in rule.allowed.get(caller, ()) else "denied"
                for way_name, way in self.ways[caller].items():
                    seen = self.outcome(way, name, S3_REFUSES if way_name.startswith("S3") else OTHERS_REFUSE)
                    # Google's copies cannot leave the tags behind, and so need the right to read them.
                    takes_tags = way_name.startswith("GCS") and name.startswith("copy")
                    if takes_tags and seen == "denied" and rule.allowed.get(caller) != ALL:
                        continue
                    if seen not in (None, expected):
                        wrong[f"{caller}, {name}: should be {expected}, but is {seen}"].append(way_name)
        if wrong:
            self.fail("".join(f"\n{cell} by {', '.join(ways)}" for cell, ways in wrong.items()))

    def test_a_website_shows_no_old_version(self):
        self.make_bucket()
        self.apply(RULES["bucket policy allows the plain actions"])
        for action in (self.actions["old"], self.actions["deleted"]):
            for query in ({}, action.by_id("versionId")):
                answer = self.lines["website"].send(Request("GET", f"/{self.bucket}/{action.key}", query))
                self.assertLess(answer.status, 500)
                self.assertNotIn(action.shows, answer.body)


for title, row in RULES.items():
    setattr(AccessTable, "test_" + title.replace(" ", "_"), lambda self, rule=row: self.check(rule))

if __name__ == "__main__":
    unittest.main(verbosity=2)
