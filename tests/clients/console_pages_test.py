"""The console's trace, clock, reset, archives, power cuts, layers and lists in a real browser."""

import json
import re
import unittest

from botocore.exceptions import ClientError
from console_case import MARKUP, ConsoleCase
from nbd_leaving_test import BLOCK, FLUSH, NEW, OLD, READ, WRITE, Client
from strata_server import StrataServer, wait_for

ROWS = ".objects a.what .name"


class ConsolePagesTest(ConsoleCase):
    ARGUMENTS = ["--testing", "--like", "aws", "--buckets", "first", "--gcs", "127.0.0.1:0", "--gce", "127.0.0.1:0"]

    def volume(self, *arguments):
        return json.loads(self.server.run_verb("volume", *arguments, "--json").stdout)

    def test_a_request_opens_to_all_that_the_trace_has(self):
        with self.assertRaises(ClientError):
            self.s3.get_object(Bucket="first", Key=MARKUP)
        record = json.loads(self.server.run_verb("trace", "--kept", "--json", "--error", "NoSuchKey").stdout)
        self.go("#/server/requests?filter=NoSuchKey")  # the address of earlier releases
        self.browser.click(f"Details of request {record['id']}")
        facts = self.browser.until("document.querySelector('dialog .facts')?.innerText")
        for name in set(record) - {"id", "time_ms", "api", "elapsed_us", "held_us", "bytes_in", "bytes_out"}:
            self.assertIn(str(record[name]), facts, name)
        self.assertEqual(json.loads(self.browser.run("document.querySelector('dialog pre').textContent")), record)
        self.go(f"#/server/trace?request={record['id']}")
        self.browser.see(record["request_id"])
        self.go("#/server/trace?request=99999999")
        self.browser.see("does not have this request")

    def test_an_archived_object_is_restored_as_the_clock_advances_and_a_reset_erases_it(self):
        browser = self.browser
        self.s3.create_bucket(Bucket="cold")
        self.s3.put_object(Bucket="cold", Key="old.txt", Body=b"from the archive", StorageClass="GLACIER")
        self.go("#/buckets/cold?object=old.txt")
        browser.see("archived in GLACIER")
        browser.fill("Days", "30")
        browser.choose("Tier", "Expedited")
        browser.click("Start the restore")
        browser.see("is being restored")
        self.go("#/emulation/clock")
        browser.fill("Advance by", "6")
        browser.choose("Unit", "60")
        browser.click("Advance the clock")
        browser.see("The clock is 6 min ahead")
        self.go("#/buckets/cold?object=old.txt")
        browser.see("from the archive")
        until = re.search('expiry-date="(.*)"', self.s3.head_object(Bucket="cold", Key="old.txt")["Restore"])[1]
        self.assertIn(browser.run(f"Math.round((Date.parse('{until}') - Date.now()) / 864e5)"), (30, 31))
        browser.see("Restored from GLACIER until " + browser.run(
            f"new Date('{until}').toLocaleDateString('en-GB', {{dateStyle: 'medium'}})"))

        browser.click("The clock is 6 min ahead")
        browser.click("Reset the server…")
        browser.see("Type reset to confirm")
        self.assertFalse(browser.run("Boolean(T.button('Erase everything'))"))
        browser.fill("Type reset to confirm", "reset")
        browser.click("Erase everything")
        browser.until("T.has('The server is reset') && !T.has('ahead')")
        self.assertEqual([one["Name"] for one in self.s3.list_buckets()["Buckets"]], ["first"])

    def written_anew(self, bucket, key):
        """Restores the older of two versions, then saves its metadata. Yields after each."""
        for tab, button, done in (("versions", "Restore", "the latest one again"),
                                  ("labels", "Save metadata", "Metadata saved")):
            before = self.s3.head_object(Bucket=bucket, Key=key)["VersionId"]
            self.go(f"#/buckets/{bucket}?object={key}&tab={tab}")
            self.browser.click(button)
            self.browser.see(done)  # it may still stand there from an earlier copy
            wait_for(lambda: self.s3.head_object(Bucket=bucket, Key=key)["VersionId"] != before, 30, "the copy")
            yield tab

    def versioned(self, bucket, **more):
        self.s3.create_bucket(Bucket=bucket, **more)
        self.s3.put_bucket_versioning(Bucket=bucket, VersioningConfiguration={"Status": "Enabled"})

    def test_an_object_that_is_written_anew_keeps_its_class_and_encryption(self):
        self.versioned("kept")
        self.s3.put_object(Bucket="kept", Key="k", Body=b"old", StorageClass="STANDARD_IA",
                           ServerSideEncryption="aws:kms", BucketKeyEnabled=True)
        self.s3.put_object(Bucket="kept", Key="k", Body=b"newer")
        for tab in self.written_anew("kept", "k"):
            head = self.s3.head_object(Bucket="kept", Key="k")
            self.assertEqual((head["ContentLength"], head.get("StorageClass"), head["ServerSideEncryption"],
                              head.get("BucketKeyEnabled")), (3, "STANDARD_IA", "aws:kms", True), tab)

    def test_an_object_that_is_written_anew_has_the_readers_that_it_had(self):
        self.versioned("granted", ObjectOwnership="ObjectWriter")
        self.s3.delete_public_access_block(Bucket="granted")
        for key, acls in (("opened", ("private", "public-read")), ("closed", ("public-read", "private"))):
            for acl in acls:
                self.s3.put_object(Bucket="granted", Key=key, ACL=acl)
            grants = self.s3.get_object_acl(Bucket="granted", Key=key)["Grants"]
            for tab in self.written_anew("granted", key):
                self.assertCountEqual(self.s3.get_object_acl(Bucket="granted", Key=key)["Grants"], grants, (key, tab))

    def test_objects_do_not_get_the_cache_control_of_the_browser(self):
        self.versioned("cached")
        for key, given in (("plain", {}), ("lasting", {"CacheControl": "max-age=60"})):
            for _ in range(2):
                self.s3.put_object(Bucket="cached", Key=key, **given)
            for tab in self.written_anew("cached", key):
                self.assertEqual(self.s3.head_object(Bucket="cached", Key=key).get("CacheControl"),
                                 given.get("CacheControl"), tab)

    def test_uploads_do_not_get_the_cache_control_of_the_browser(self):
        self.s3.create_bucket(Bucket="uploaded")
        files = {self.browser.folder / "whole": 1, self.browser.folder / "in-parts": 17 << 20}
        for path, size in files.items():
            path.write_bytes(bytes(size))
        self.go("#/buckets/uploaded")
        self.browser.see("Drop files")
        self.browser.give_files("Files to upload", list(map(str, files)))
        self.see_all(ROWS, ["in-parts", "whole"])
        heads = [self.s3.head_object(Bucket="uploaded", Key=path.name) for path in files]
        self.assertEqual([("-" in one["ETag"], one.get("CacheControl")) for one in heads],
                         [(False, None), (True, None)])

    def test_without_testing_the_page_says_how_to_get_clock_and_reset(self):
        self.addCleanup(self.sign_in, self.server)
        with StrataServer(arguments=["--replicas", "1"]) as server:
            for reason in ("strata serve --testing", "without reset and clock"):
                self.sign_in(server)
                self.go("#/emulation/clock")
                self.browser.see(reason)
                self.assertFalse(self.browser.run("T.has('Advance the clock') || T.has('Reset the server')"))
                if "--testing" not in server.arguments:  # then on the same data, which may be real
                    server.stop()
                    server.arguments.append("--testing")
                    server.start()

    def test_the_menu_has_every_layer_of_the_server(self):
        self.volume("create", "layered", "1M")
        refusal = self.server.run_verb("volume", "set", "layered", "--layer", "?", check=False).stderr
        layers = re.split(", | and ", re.search(r"there are ([a-z, -]+)", refusal)[1])
        self.go("#/volumes/layered?tab=limits")
        offered = self.browser.until("T.field('Add a layer') && "
                                     "[...T.field('Add a layer').options].map((one) => one.value).filter(Boolean)")
        self.assertCountEqual([one.partition(":")[0] for one in offered], layers)
        for one in offered:
            self.browser.choose("Add a layer", one)
        self.browser.click("Save")
        self.browser.see("The limits are in force")
        self.assertCountEqual([one.partition(":")[0] for one in self.volume("show", "layered")["layers"]], layers)

    def test_a_power_cut_loses_what_was_not_flushed(self):
        browser = self.browser
        self.volume("create", "db", "1M")
        self.go("#/volumes/db?tab=power")
        browser.click("Add the layer")
        browser.choose("When", "flush")
        browser.click("Arm the cut")
        browser.click("Arm it")
        browser.click("Cancel the cut")
        browser.see("The last cut was cancelled")
        with Client(self.server, "db") as disk:
            disk.call(WRITE, data=OLD)
            disk.call(FLUSH)
            disk.call(WRITE, data=NEW)
            browser.choose("When", "now")
            browser.click("Cut the power")
            browser.click("Cut it")
            browser.see("1 dropped, 0 torn, 0 kept")
        with Client(self.server, "db") as disk:
            self.assertEqual(disk.call(READ, 0, BLOCK), OLD)

    def test_objects_sort_with_folders_first(self):
        self.s3.create_bucket(Bucket="sorted")
        for key, size in (("a", 100), ("b/x", 1), ("c", 99), ("d", 1000)):
            self.s3.put_object(Bucket="sorted", Key=key, Body=bytes(size))
        self.go("#/buckets/sorted")
        self.see_all(ROWS, ["b", "a", "c", "d"])
        self.assertFalse(self.browser.run("T.has('are loaded')"))
        self.browser.click("Size")
        self.see_all(ROWS, ["b", "c", "a", "d"])
        self.browser.click("Size")
        self.see_all(ROWS, ["b", "d", "a", "c"])
        self.browser.run("document.querySelectorAll('.objects .pick input')[2].click()")
        self.browser.click("Delete")
        self.browser.until("document.querySelector('dialog[open]') !== null")
        self.browser.run("document.querySelector('dialog button[type=submit]').click()")
        self.see_all(ROWS, ["b", "a", "c"])
        self.go("#/buckets?sort=-size")
        self.browser.until("document.querySelector('tbody .name')?.textContent === 'sorted'")

    def test_json_is_laid_out_and_versions_have_their_ids(self):
        self.s3.create_bucket(Bucket="kept")
        self.s3.put_bucket_versioning(Bucket="kept", VersioningConfiguration={"Status": "Enabled"})
        text = '{"id":9007199254740993}'
        ids = [self.s3.put_object(Bucket="kept", Key="a.json", Body=body)["VersionId"] for body in ("", text)]
        self.go("#/buckets/kept?object=a.json")
        self.see_all(".text_preview", ['{\n  "id": 9007199254740993\n}'])
        self.browser.click("Show as stored")
        self.see_all(".text_preview", [text])
        self.browser.click("Versions")
        self.see_all(".versions code", ids[::-1])
        self.s3.put_bucket_policy(Bucket="kept", Policy=(
            '{"Statement":[{"Effect":"Deny","Principal":"*","Action":"s3:ListBucket","Resource":"arn:aws:s3:::kept",'
            '"Condition":{"NumericGreaterThan":{"s3:max-keys":9007199254740993}}}]}'))
        self.go("#/buckets/kept?view=settings&tab=policy")
        self.browser.until("document.querySelector('.both_text textarea')?.value"
                           ".includes('  \"s3:max-keys\": 9007199254740993\\n')")

    def test_the_server_names_products_and_drives_that_share_a_disk(self):
        self.go("#/server")
        self.browser.until("T.has('Google Cloud Storage') && T.has('Google Compute Engine')")
        self.browser.click("Drives")
        self.browser.until("T.has('All 3 drives share one disk') && T.has('A local volume has one copy')")


if __name__ == "__main__":
    unittest.main()
