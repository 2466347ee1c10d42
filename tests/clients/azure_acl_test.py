"""Owners, permissions and ACLs of Data Lake paths, and the signatures that may change them."""

import json
import pathlib
import tempfile
import unittest

from azure.core import MatchConditions
from azure.storage.filedatalake import generate_directory_sas, generate_file_sas, generate_file_system_sas

from entra_tokens import entra_token, new_signer
from lake_case import LakeCase, in_days
from plain_http import DEVELOPMENT, Line, Request

BASE = "user::rwx,group::r-x,other::---"
WITH_ANN = "user::rwx,user:ann:rw-,group::r-x,mask::rwx,other::---"
MISMATCH = "AuthorizationPermissionMismatch"


def as_default(acl):
    return ",".join("default:" + entry for entry in acl.split(","))


def counts(result):
    return result.counters.directories_successful, result.counters.files_successful, result.counters.failure_count


class WithPaths(LakeCase):
    def path(self, name):
        return self.lake.get_directory_client(name)

    def access(self, name, *fields):
        got = self.path(name).get_access_control()
        return [got[field] for field in fields or ("permissions", "acl")]


class Changes(WithPaths):
    def test_an_acl_is_completed_and_the_mode_shows_its_mask(self):
        path = self.lake.create_directory("d", permissions="1750")
        version = self.access("d", "etag", "last_modified")
        path.set_access_control(acl="default:user:ann:rw-,other::---,user:ann:rw-")
        self.assertEqual(self.access("d"), ["rwxrwx--T+", f"{WITH_ANN},{as_default(WITH_ANN)}"])
        path.set_access_control(permissions="r--r--r--+")
        self.assertEqual(self.access("d"), [
            "r--r--r--+", "user::r--,user:ann:rw-,group::r-x,mask::r--,other::r--," + as_default(WITH_ANN)])
        path.set_access_control(acl=BASE)
        self.assertEqual(self.access("d"), ["rwxr-x---", BASE])
        self.assertEqual(self.access("d", "etag", "last_modified"), version)

    def test_a_refused_change_changes_nothing(self):
        file = self.lake.create_file("f")
        for code, change in (
                ("DefaultAclOnFileNotAllowed", {"acl": as_default(BASE)}),
                ("InvalidHeaderValue", {"acl": ",".join(f"user:u{number}:r--" for number in range(29))}),
                ("InvalidHeaderValue", {"acl": "mask:ann:r--"}), ("InvalidHeaderValue", {"group": "g" * 257}),
                ("InvalidHeaderValue", {"acl": BASE, "permissions": "0700"}),
                ("ConditionNotMet", {"etag": "0x1", "match_condition": MatchConditions.IfNotModified})):
            self.refused(code, file.set_access_control, "ann", **change)
        for acl in "user:", "user:ann:r--":
            self.refused("InvalidHeaderValue", file.remove_access_control_recursive, acl)
        self.refused("FeatureNotSupported", file.set_access_control_recursive, BASE, headers={"If-Match": "0x1"})
        self.refused("FeatureNotSupported", file.flush_data, 0, headers={"x-ms-owner": "ann"})
        self.refused("PathNotFound", self.path("none").set_access_control, "ann")
        file.acquire_lease()
        self.refused("LeaseIdMissing", file.set_access_control, "ann")
        self.assertEqual(self.access("f", "owner", "permissions"), ["$superuser", "rw-r-----"])

    def test_new_paths_and_blobs_inherit_the_group_and_the_default_acl(self):
        self.path("/").set_access_control("ann", "staff", acl=as_default(WITH_ANN))
        self.lake.create_directory("d", umask="0777")
        self.assertEqual(self.access("d"), ["rwxrwx---+", f"{WITH_ANN},{as_default(WITH_ANN)}"])
        self.path("d").set_access_control(group="team")
        self.lake.create_file("d/deep/file")
        put, blocks, copy, read = (self.blobs.get_blob_client(self.name, f"d/{number}") for number in range(4))
        put.upload_blob(b"x")
        blocks.commit_block_list([])
        copy.start_copy_from_url(put.url)
        read.upload_blob_from_url(put.url)
        for name in "deep/file", *"0123":
            self.assertEqual(self.access("d/" + name, "owner", "group", "acl"),
                             ["$superuser", "team", WITH_ANN.replace("rwx", "rw-")])

    def test_every_batch_size_reaches_each_path_once(self):
        for size in 1, 2, 3, 9:
            top = f"t{size}"
            self.put(*(top + name for name in ("/a.1", "/a/b/f", "/a/g", "/empty/", "/z", "-beside")))
            batches = []
            result = self.path(top).set_access_control_recursive(f"{WITH_ANN},{as_default(BASE)}", batch_size=size,
                                                                 progress_hook=batches.append)
            self.assertEqual((counts(result), len(batches)), ((4, 4, 0), len(range(0, 8, size))))
            self.assertEqual(self.access(top + "/a/b", "acl"), [f"{WITH_ANN},{as_default(BASE)}"])
            self.assertEqual(self.access(top + "/z", "acl"), [WITH_ANN])
            self.assertEqual(self.access(top + "-beside", "permissions"), ["rw-r-----"])
        token = self.path("t1").set_access_control_recursive(BASE, batch_size=1, max_batches=1).continuation
        self.refused("InvalidQueryParameterValue", self.path("t2").set_access_control_recursive, BASE,
                     continuation_token=token)

    def test_modify_and_remove_leave_other_entries(self):
        self.lake.create_file("f", acl="user:bob:r--")
        root = self.path("/")
        self.assertEqual(counts(root.update_access_control_recursive("user:ann:--x", batch_size=1)), (1, 1, 0))
        self.assertEqual(self.access("f")[1], "user::rw-,user:ann:--x,user:bob:r--,group::r--,mask::r-x,other::---")
        root.remove_access_control_recursive("user:ann")
        self.assertEqual(self.access("f")[1], "user::rw-,user:bob:r--,group::r--,mask::r--,other::---")
        self.path("f").set_access_control(permissions="0600")
        root.remove_access_control_recursive("user:absent")
        self.assertEqual(self.access("f")[0], "rw-------+")

    def test_a_denied_path_stops_the_change_unless_it_is_forced(self):
        self.put("d/a", "d/b", "d/c")
        self.s3.put_bucket_policy(Bucket=self.name, Policy=json.dumps({"Version": "2012-10-17", "Statement": [
            {"Effect": "Deny", "Principal": "*", "Action": "s3:PutObjectAcl",
             "Resource": f"arn:aws:s3:::{self.name}/d/b"}]}))
        for force, expected in (False, (1, 1, 1)), (True, (1, 2, 1)):
            batches = []
            self.assertEqual(counts(self.path("d").set_access_control_recursive(
                BASE, continue_on_failure=force, progress_hook=batches.append)), expected)
            self.assertEqual([(one.name, one.is_directory) for one in batches[0].batch_failures], [("d/b", False)])
            self.assertEqual([self.access(name)[1] == BASE for name in ("d/b", "d/c")], [False, force])

    def test_a_policy_sees_the_root_as_the_empty_prefix(self):
        self.put("d/f")
        self.s3.put_bucket_policy(Bucket=self.name, Policy=json.dumps({"Version": "2012-10-17", "Statement": [
            {"Effect": "Deny", "Principal": "*", "Action": "s3:ListBucket", "Resource": f"arn:aws:s3:::{self.name}",
             "Condition": {"StringEquals": {"s3:prefix": ""}}}]}))
        self.path("d").set_access_control_recursive(BASE)
        self.refused("AuthorizationFailure", self.path("/").set_access_control_recursive, BASE)

    def test_a_change_leaves_implied_parents_as_they_were(self):
        self.put("a/b/f")
        self.path("/").set_access_control(acl=as_default(WITH_ANN))
        self.path("a/b").set_access_control("ann")
        self.assertEqual(self.access("a"), ["rwxr-x---", BASE])


class Killed(WithPaths):
    def test_the_root_an_implied_directory_and_a_file_keep_their_changes(self):
        self.put("d/f")
        for name in "/", "d", "d/f":
            self.path(name).set_access_control("ann", "staff", acl=WITH_ANN, etag=self.access(name, "etag")[0],
                                               match_condition=MatchConditions.IfNotModified)
        self.crash()
        for name in "/", "d", "d/f":
            self.assertEqual(self.access(name, "owner", "group", "acl"), ["ann", "staff", WITH_ANN])
        self.assertEqual(self.stored(), ["d", "d/f"])


class Signatures(WithPaths):
    @classmethod
    def setUpClass(cls):
        key_file = pathlib.Path(cls.enterClassContext(tempfile.TemporaryDirectory())) / "key.pem"
        cls.signer = new_signer(key_file)
        cls.arguments = (*cls.arguments, "--azure-token-key", str(key_file))
        super().setUpClass()

    def setUp(self):
        super().setUp()
        self.lake.create_directory("d").create_file("f", metadata={"a": "b"})

    def sas(self, letters, tenant=None, **terms):
        key = self.blobs.get_user_delegation_key(in_days(-1), in_days(1), delegated_user_tid=tenant)
        return generate_file_system_sas(DEVELOPMENT.name, self.name, key, letters, in_days(1), **terms)

    def send(self, method, target, sas, headers=()):
        with Line(self.listeners["azure"]) as line:
            return line.send(Request.to(method, f"/{DEVELOPMENT.name}/{self.name}{target}&{sas}",
                                        headers=dict(headers)))

    def test_each_action_needs_its_letter(self):
        for method, action, headers, letters in (
                ("PATCH", "setAccessControl", {"x-ms-group": "staff"}, "o"),
                ("PATCH", "setAccessControl", {"x-ms-permissions": "0700"}, "p"),
                ("PATCH", "setAccessControlRecursive&mode=set", {"x-ms-acl": BASE}, "p"),
                ("PATCH", "setProperties", {"x-ms-properties": "a=Yg=="}, "w"), ("HEAD", "getStatus", {}, "re")):
            allowed = [letter for letter in "racwdlmeop"
                       if self.send(method, f"/d/f?action={action}", self.sas(letter), headers).status == 200]
            self.assertEqual(allowed, list(letters), action)
        self.assertEqual(self.send("HEAD", "/d/f?action=getStatus", self.sas("e")).headers["x-ms-properties"], "")

    def test_a_directory_signature_reaches_only_what_is_below(self):
        terms = DEVELOPMENT.for_azure(), "rlpf", in_days(1)
        sas = generate_directory_sas(DEVELOPMENT.name, self.name, "d", *terms)
        paths, blobs = "?resource=filesystem&recursive=true&", "?restype=container&comp=list&"
        for target, status in ((paths + "directory=d", 200), (paths + "directory=d2", 403), (paths + "prefix=d/", 403),
                               (blobs + "prefix=d/", 200), (blobs + "prefix=d", 403), (blobs + "directory=d", 403),
                               ("?restype=container&comp=blobs&where=a='b'&prefix=d/&directory=d", 403)):
            self.assertEqual(self.send("GET", target, sas).status, status, target)
        change = "?action=setAccessControlRecursive&mode=set&directory=d"
        of_file = generate_file_sas(DEVELOPMENT.name, self.name, None, "d", *terms)
        for name, signature, status in ("/d", sas, 200), ("/", sas, 403), ("/d", of_file, 403):
            self.assertEqual(self.send("PATCH", name + change, signature, {"x-ms-acl": BASE}).status, status, name)

    def test_an_agent_is_bound_by_owners_and_acls(self):
        self.lake_as(self.sas("c", preauthorized_agent_object_id="ann")).create_file("d/own")
        sas = self.sas("rwop", agent_object_id="ann")
        own, other = map(self.lake_as(sas).get_file_client, ("d/own", "d/f"))
        for directory in "/", "d":
            self.refused(MISMATCH, own.set_access_control, acl=BASE)
            self.path(directory).set_access_control(acl="user:ann:--x")
        own.set_access_control(acl=BASE)
        self.refused(MISMATCH, own.set_access_control, "bob")
        self.refused(MISMATCH, other.set_access_control, acl=BASE)
        self.refused("FeatureNotSupported", other.download_file)
        self.path("d/f").set_access_control(acl="user:ann:rw-,mask::r-x")
        for rights, status in ("r--", 200), ("rw-", 403), ("--x", 403), ("read", 400):
            self.assertEqual(self.send("HEAD", f"/d/f?action=checkAccess&fsAction={rights}", sas).status, status)

    def test_an_agent_changes_nothing_in_a_closed_directory(self):
        self.path("/").set_access_control("ann")
        self.path("d/f").set_access_control("ann")
        root = self.lake_as(self.sas("p", agent_object_id="ann")).get_directory_client("/")
        for rights, expected in ("---", (1, 0, 2)), ("--x", (1, 1, 1)):
            self.path("d").set_access_control(acl="user:ann:" + rights)
            self.assertEqual(counts(root.set_access_control_recursive(BASE, continue_on_failure=True)), expected)

    def test_the_right_to_create_takes_over_no_directory(self):
        self.refused("UnauthorizedBlobOverwrite", self.lake_as(self.sas("c")).create_directory, "d", owner="ann")
        self.assertEqual(self.access("d", "owner"), ["$superuser"])

    def test_a_signature_for_one_user_needs_that_users_token(self):
        sas = self.sas("r", "home", user_delegation_oid="ann")
        self.assertEqual(self.send("GET", "/d/f?timeout=9", sas).status, 403)
        for method, user, tenant, status in (("GET", "ann", "home", 200), ("GET", "bob", "home", 403),
                                             ("GET", "ann", "away", 403), ("DELETE", "ann", "home", 403)):
            bearer = {"authorization": "Bearer " + entra_token(self.signer, oid=user, tid=tenant)}
            self.assertEqual(self.send(method, "/d/f?timeout=9", sas, bearer).status, status)

    def test_a_signature_binds_the_headers_and_parameters_that_it_names(self):
        sas = self.sas("r", request_headers={"City": "Rome"}, request_query_params={"timeout": "9"})
        for city, timeout, status in ("Rome", 9, 200), ("Oslo", 9, 403), ("Rome", 8, 403):
            self.assertEqual(self.send("GET", f"/d/f?timeout={timeout}", sas, {"city": city}).status, status)


if __name__ == "__main__":
    unittest.main()
