"""A base for tests of what the console does to objects: buckets, users who are refused, questions and downloads."""

import json
import urllib.parse

from browser import WAIT_SECONDS
from console_case import ConsoleCase
from strata_server import wait_for

PANEL_DELETE = ".panel header [aria-label=Delete]"
CHOOSE_ALL = "[aria-label='Choose all that are loaded']"


class ObjectsCase(ConsoleCase):
    ARGUMENTS = ["--replicas", "1"]

    def setUp(self):
        self.bucket = self.id().rpartition(".test_")[2].replace("_", "-")[:60].strip("-")
        self.s3.create_bucket(Bucket=self.bucket)
        self.close_notes()

    def versioning(self, status):
        self.s3.put_bucket_versioning(Bucket=self.bucket, VersioningConfiguration={"Status": status})

    def put(self, key, text="", **more):
        made = self.s3.put_object(Bucket=self.bucket, Key=key, Body=text, ContentType="text/plain", **more)
        return made.get("VersionId", "null")

    def text(self, key, **more):
        return self.s3.get_object(Bucket=self.bucket, Key=key, **more)["Body"].read().decode()

    def listed(self, call, kinds, field):
        pages = self.s3.get_paginator(call).paginate(Bucket=self.bucket)
        return [one[field] for page in pages for kind in kinds for one in page.get(kind, [])]

    def keys(self):
        return self.listed("list_objects_v2", ["Contents"], "Key")

    def versions(self):
        return self.listed("list_object_versions", ["Versions", "DeleteMarkers"], "VersionId")

    def sign_in_refused(self, *denials):
        """As a user who may do everything but what these parts of statements deny."""
        iam = self.client("iam")
        iam.create_user(UserName=self.bucket)
        statements = [{"Effect": "Allow", "Action": "*", "Resource": "*"},
                      *({"Effect": "Deny", "Resource": "*", **one} for one in denials)]
        iam.put_user_policy(UserName=self.bucket, PolicyName="own",
                            PolicyDocument=json.dumps({"Version": "2012-10-17", "Statement": statements}))
        key = iam.create_access_key(UserName=self.bucket)["AccessKey"]
        self.addCleanup(self.sign_in, self.server)
        self.sign_in(self.server, key["AccessKeyId"], key["SecretAccessKey"])

    def address(self, folder="", **query):
        return f"#/buckets/{self.bucket}/{folder}?{urllib.parse.urlencode(query)}"

    def show(self, folder="", **query):
        self.go(self.address(folder, **query))

    def move(self, folder="", **query):
        """As a link does: the page stays loaded."""
        self.browser.run(f"location.hash = {json.dumps(self.address(folder, **query))}")

    def click_on(self, selector):
        found = f"document.querySelector({json.dumps(selector)})"
        self.browser.until(f"{found}?.isConnected && !{found}.disabled")
        self.browser.run(f"{found}.click()")

    def press(self, key):
        for kind in ("keyDown", "keyUp"):
            self.browser.call("Input.dispatchKeyEvent", type=kind, key=key)

    def question(self):
        return self.browser.until("document.querySelector('dialog[open]')?.innerText")

    def agree(self):
        """Returns the question."""
        question = self.question()
        self.click_on("dialog[open] button[type=submit]")
        return question

    def close_notes(self):
        self.browser.run("document.querySelectorAll('.notes button').forEach((one) => one.click())")
        self.browser.until("!document.querySelector('.notes .notice')")

    def outcome(self, kind, text, seconds=WAIT_SECONDS):
        """Waits for the message of an action, which has to be of this kind: good or error."""
        found = "document.querySelector('.notes .notice, .panel [role=alert], form [role=alert]')"
        good, said = self.browser.until(f"{found} && [{found}.matches('.good'), {found}.innerText]", seconds)
        self.assertEqual("good" if good else "error", kind, said)
        self.assertIn(text, said)
        self.close_notes()

    def downloaded(self, name):
        path = self.browser.downloads / name
        # Chromium makes an empty file of that name, and then renames the finished download over it.
        wait_for(lambda: path.exists() and path.stat().st_size > 0, 30, "the download")
        content = path.read_bytes()
        path.unlink()
        return content
