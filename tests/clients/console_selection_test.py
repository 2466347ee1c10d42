"""The console's actions on large selections, and for users who are refused."""

import concurrent.futures
import http.client
import io
import json
import unittest
import zipfile

from browser import MANY_SECONDS
from console_objects_case import CHOOSE_ALL, PANEL_DELETE, ObjectsCase

MANY = 1050  # more than a page of a listing, and than one request deletes
REFUSED = "may not do that"


class ConsoleSelectionTest(ObjectsCase):
    ARGUMENTS = [*ObjectsCase.ARGUMENTS, "--buckets", "large:public-write,refused:public-write"]

    def fill(self, prefix):
        """Without a key, which is many times quicker."""
        def part(numbers):
            connection = http.client.HTTPConnection(self.server.s3_address, timeout=60)
            for number in numbers:
                connection.request("PUT", f"/{self.bucket}/{prefix}{number:04}")
                response = connection.getresponse()
                self.assertEqual((response.status, response.read()), (200, b""))
            connection.close()
        with concurrent.futures.ThreadPoolExecutor(10) as pool:
            list(pool.map(part, [range(first, MANY, 10) for first in range(10)]))

    def delete_all(self, loaded):
        self.browser.see(loaded)
        self.click_on(CHOOSE_ALL)
        self.browser.click("Delete")
        self.agree()

    def test_more_than_a_page_is_deleted_restored_and_emptied(self):
        self.bucket = "large"
        self.versioning("Enabled")
        self.fill("key")
        self.show()
        self.delete_all("1,050 items")
        self.outcome("good", "1,050 objects deleted", MANY_SECONDS)
        self.assertEqual(self.keys(), [])
        self.show(view="deleted")
        self.browser.click("Restore all 500")
        self.outcome("good", "500 objects restored", MANY_SECONDS)
        self.assertEqual(len(self.keys()), 500)
        self.browser.run(f"location.hash = '{self.address(view='settings', tab='delete')}'")
        self.browser.click("Empty it")
        self.browser.fill("Type large to confirm", "large")
        self.agree()
        self.outcome("good", "deleted", MANY_SECONDS)
        self.assertEqual(self.versions(), [])

    def test_more_than_a_page_of_markers_is_restored(self):
        self.versioning("Enabled")
        keys = ["a", "b"]
        for key in keys:
            self.put(key)
        for _ in range(2):
            for key in keys:
                self.s3.delete_objects(Bucket=self.bucket, Delete={"Objects": [{"Key": key}] * 300})
        self.assertGreater(len(self.versions()), 1000)
        self.show(view="deleted")
        self.browser.click("Restore all 2")
        self.outcome("good", "2 objects restored", MANY_SECONDS)
        self.assertEqual(self.keys(), keys)

    def test_a_deletion_gets_past_a_page_of_refusals_and_counts_them(self):
        self.bucket = "refused"
        self.fill("folder/kept")
        for key in ("folder/z", "free", "kept\x01"):
            self.put(key)
        self.sign_in_refused({"Action": "s3:DeleteObject", "Resource": "arn:aws:s3:::*kept*"})
        self.show()
        self.delete_all("3 items")
        self.outcome("error", "1,051 items could not be deleted", MANY_SECONDS)
        self.assertEqual([key for key in self.keys() if "kept" not in key], [])
        self.browser.see("2 items chosen")

    def test_a_selection_and_its_question_end_with_their_list(self):
        for key in ("one/a", "two/a", "two/b"):
            self.put(key)
        for elsewhere, there in (({"folder": "two/"}, "2 items"), ({"folder": "one/", "search": "a"}, "1 item")):
            self.show("one/")
            self.click_on("[aria-label='Choose a']")
            self.browser.click("Delete")
            self.question()
            self.move(**elsewhere)
            self.browser.until(f"T.has('{there}') && !T.has('chosen') && "
                               "!document.querySelector('dialog[open], .row.cursor')")

    def test_a_key_that_ends_in_a_slash_is_not_its_folder(self):
        self.put("folder/inside")
        for query, ready, button in (({}, "[aria-label='Choose folder/']", ".chosen .danger"),
                                     ({"object": "folder/"}, ".panel_title p", PANEL_DELETE)):
            self.put("folder/")
            self.show(deep="1", **query)
            self.click_on(ready)
            self.click_on(button)
            self.agree()
            self.outcome("good", "1 object deleted")
            self.assertEqual(self.keys(), ["folder/inside"])

    def test_a_refused_download_says_so(self):
        for key in ("closed/a", "open", "secret"):
            self.put(key, "text")
        self.sign_in_refused({"Action": "s3:GetObject", "Resource": "arn:aws:s3:::*/secret"},
                             {"Action": "s3:ListBucket", "Condition": {"StringEquals": {"s3:prefix": "closed/"}}})
        for name, button in (("secret", "Download"), ("closed/", "Download as zip")):
            self.show()
            self.click_on(f"[aria-label='Choose {name}']")
            self.browser.click(button)
            self.outcome("error", REFUSED)
        self.click_on(CHOOSE_ALL)
        self.browser.click("Download as zip")
        self.outcome("error", "will lack objects")
        with zipfile.ZipFile(io.BytesIO(self.downloaded(f"{self.bucket}.zip"))) as files:
            self.assertEqual(files.read("open"), b"text")
            self.assertEqual(files.read("NOT IN THIS ARCHIVE.txt").decode().splitlines(),
                             ["secret: may not be read", "closed/: may not be listed"])

    def test_refused_changes_of_an_object_say_so(self):
        self.versioning("Enabled")
        old, _ = self.put("a.txt", "old text"), self.put("a.txt", "new text")
        self.put("gone")
        self.s3.delete_object(Bucket=self.bucket, Key="gone")
        before = self.versions()
        self.sign_in_refused({"Action": ["s3:Put*", "s3:Delete*", "s3:GetBucketVersioning"]})
        for tab, button in (("labels", "Save tags"), ("labels", "Save metadata"), ("versions", "Restore")):
            self.show(object="a.txt", tab=tab)
            self.browser.click(button)
            self.outcome("error", REFUSED)
        for query, question in (({}, "not known whether"), ({"version": old}, old)):
            self.show(object="a.txt", **query)
            self.click_on(PANEL_DELETE)
            self.assertIn(question, self.agree())
            self.outcome("error", "could not be deleted")
            self.browser.see("old text" if query else "new text")
        self.browser.click("Deleted")
        self.browser.click("Restore")
        self.outcome("error", "could not be restored")
        self.assertEqual(self.versions(), before)

    def test_a_user_who_may_only_write_replaces_nothing_and_sees_the_refusals(self):
        self.put("large", "there")
        self.sign_in_refused({"Action": ["s3:GetObject", "s3:ListBucket", "s3:AbortMultipartUpload"]})
        self.go("#/buckets")
        self.browser.see("cannot be listed")
        path = self.browser.folder / "large"
        path.write_bytes(bytes(17 << 20))  # it goes in parts
        self.show()
        self.browser.see(REFUSED)
        self.browser.give_files("Files to upload", [str(path)])
        self.browser.click("Keep the old ones")
        self.outcome("error", "could not be removed")
        self.assertEqual(self.text("large"), "there")

    def test_a_refused_change_of_a_policy_costs_no_version(self):
        iam = self.client("iam")
        text = json.dumps({"Version": "2012-10-17",
                           "Statement": [{"Effect": "Allow", "Action": "s3:GetObject", "Resource": "*"}]})
        arn = iam.create_policy(PolicyName="used", PolicyDocument=text)["Policy"]["Arn"]
        for _ in range(4):
            iam.create_policy_version(PolicyArn=arn, PolicyDocument=text, SetAsDefault=True)
        iam.create_user(UserName="reader")
        iam.attach_user_policy(UserName="reader", PolicyArn=arn)

        def ids():
            return {one["VersionId"] for one in iam.list_policy_versions(PolicyArn=arn)["Versions"]}

        for document, kind in (("{}", "error"), (text.replace("Get", "Put"), "good")):
            self.assertEqual(ids(), {"v1", "v2", "v3", "v4", "v5"})
            self.go("#/server/policies/used")
            self.browser.until("document.querySelector('.both_text textarea')?.value")
            self.browser.run("(area => { area.focus(); area.select(); })"
                             "(document.querySelector('.both_text textarea'))")
            self.browser.call("Input.insertText", text=document)
            self.browser.click("Save")
            self.outcome(kind, "")
        self.go("#/server/policies/used")
        self.browser.click("Delete")
        self.agree()
        self.outcome("error", "is in use")
        self.assertEqual(ids(), {"v2", "v3", "v4", "v5", "v6"})
        iam.detach_user_policy(UserName="reader", PolicyArn=arn)
        self.browser.click("Delete")
        self.agree()
        self.browser.until("location.hash === '#/server/policies'")
        self.assertEqual(iam.list_policies(Scope="Local")["Policies"], [])


if __name__ == "__main__":
    unittest.main()
