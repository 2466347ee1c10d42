"""The web console in a real browser: what people do there, checked with S3's own clients and the command line."""

import concurrent.futures
import io
import pathlib
import shutil
import socket
import tempfile
import unittest
import urllib.parse
import urllib.request
import zipfile

from browser import MANY_SECONDS, PROGRAM, Browser
from strata_server import ACCESS_KEY, SECRET_KEY, StrataServer, wait_for

LARGE_BYTES = 6 << 30
ODD_KEYS = ["<img src=x onerror=alert(1)>", "a/../b", "=1+1", "//x", "space at the end ", "line\nbreak",
            "\u202eright to left", "%2e%2e", "?query#hash"]


@unittest.skipUnless(PROGRAM, "chromium is not installed")
class ConsoleTest(unittest.TestCase):
    def setUp(self) -> None:
        # One copy, unflushed: what is tried here is the page.
        self.server = StrataServer(arguments=["--replicas", "1", "--durability", "relaxed",
                                              "--buckets", "full:public-write"])
        self.addCleanup(self.server.__exit__)
        self.server.start()
        self.s3 = self.server.boto3()
        self.browser = Browser()
        self.addCleanup(self.browser.close)
        self.files = pathlib.Path(tempfile.mkdtemp(prefix="strata-files-"))
        self.addCleanup(shutil.rmtree, self.files, True)

    def tearDown(self) -> None:
        self.assertEqual(self.browser.problems, [], "the page threw")

    def sign_in(self) -> None:
        self.browser.open(self.server.admin)
        self.browser.fill("Access key", ACCESS_KEY)
        self.browser.fill("Secret key", SECRET_KEY)
        self.browser.click("Sign in")
        self.browser.until("!T.field('Secret key')")

    def go(self, place: str) -> None:
        self.browser.run(f"location.hash = {place!r}")

    def test_only_the_right_secret_opens_it_and_signing_out_closes_it(self) -> None:
        self.browser.open(self.server.admin)
        self.browser.fill("Access key", ACCESS_KEY)
        self.browser.fill("Secret key", "not-the-secret")
        self.browser.click("Sign in")
        self.browser.see("secret is wrong")
        self.sign_in()
        self.assertEqual(self.browser.run("document.cookie"), "", "scripts see no session")
        kept = self.browser.run("JSON.stringify([{...localStorage}, {...sessionStorage}])")
        self.assertNotIn(SECRET_KEY, str(kept))
        self.browser.click("Sign out")
        self.browser.see("Secret key")
        self.assertEqual(self.browser.run("fetch('/console/session').then((answer) => answer.status)"), 401)

    def test_a_bucket_gets_200_files_by_the_page(self) -> None:
        self.sign_in()
        self.go("#/buckets")
        self.browser.click("New bucket")
        self.browser.fill("Name", "made-here")
        self.browser.click("Make bucket")
        self.browser.see("This folder is empty")
        names = [f"file {number:03}.txt" for number in range(199)] + ["<b>=1+1.txt"]
        for name in names:
            (self.files / name).write_text(f"this is {name}")
        self.browser.give_files("Files to upload", [str(self.files / name) for name in names])
        wait_for(lambda: self.s3.list_objects_v2(Bucket="made-here")["KeyCount"] == 200, MANY_SECONDS, "200 objects")
        got = self.s3.get_object(Bucket="made-here", Key="<b>=1+1.txt")["Body"].read()
        self.assertEqual(got, b"this is <b>=1+1.txt")
        self.browser.see("200 items")

    def test_a_file_of_6_gib_goes_up_in_parts(self) -> None:
        if shutil.disk_usage(self.server.folder).free < 2 * LARGE_BYTES:
            self.skipTest("there is no room for 6 GiB")
        self.s3.create_bucket(Bucket="large")
        large = self.files / "large.bin"
        with open(large, "wb") as file:
            file.truncate(LARGE_BYTES)
            file.seek(LARGE_BYTES - 3)
            file.write(b"end")
        self.sign_in()
        self.go("#/buckets/large")
        self.browser.see("This folder is empty")
        self.browser.give_files("Files to upload", [str(large)])
        wait_for(lambda: self.s3.list_objects_v2(Bucket="large")["KeyCount"] == 1, 900, "the upload's end")
        head = self.s3.head_object(Bucket="large", Key="large.bin")
        self.assertEqual(head["ContentLength"], LARGE_BYTES)
        last = self.s3.get_object(Bucket="large", Key="large.bin", Range="bytes=-3")["Body"].read()
        self.assertEqual(last, b"end")

    def test_names_are_text_whatever_they_hold(self) -> None:
        self.s3.create_bucket(Bucket="odd")
        for key in ODD_KEYS:
            self.s3.put_object(Bucket="odd", Key=key, Body=b"content of " + key.encode(), ContentType="text/plain")
        self.sign_in()
        for key in ODD_KEYS:
            place = "#/buckets/odd?" + urllib.parse.urlencode({"deep": "1", "object": key})
            self.go(place)
            # Line breaks are shown in a way of their own.
            self.browser.see("content of " + key.split("\n")[0].strip())
        self.assertEqual(self.browser.run("document.querySelectorAll('img[src=x], b').length"), 0)

    def test_a_link_works_without_a_key_and_an_old_version_comes_back(self) -> None:
        self.s3.create_bucket(Bucket="kept")
        self.s3.put_bucket_versioning(Bucket="kept", VersioningConfiguration={"Status": "Enabled"})
        for text in (b"the first text", b"the second text"):
            self.s3.put_object(Bucket="kept", Key="note.txt", Body=text, ContentType="text/plain")
        self.sign_in()
        self.go("#/buckets/kept?object=note.txt")
        self.browser.see("the second text")
        self.browser.click("Share")
        self.browser.click("Make a link")
        link = self.browser.until("document.body.innerText.match(/http\\S+X-Amz-Signature=[0-9a-f]+/)?.[0] || "
                                  "[...document.querySelectorAll('input')].map((one) => one.value)"
                                  ".find((one) => one.includes('X-Amz-Signature'))")
        with urllib.request.urlopen(str(link), timeout=20) as answer:
            self.assertEqual(answer.read(), b"the second text")
        self.browser.click("Versions")
        self.browser.click("Restore")
        wait_for(lambda: self.s3.get_object(Bucket="kept", Key="note.txt")["Body"].read() == b"the first text", 30,
                 "the first version to be the latest")

    def test_a_selection_comes_as_a_zip(self) -> None:
        self.s3.create_bucket(Bucket="many")
        for key in ("docs/a.txt", "docs/deep/b.txt", "docs/a/../c.txt", "other.txt"):
            self.s3.put_object(Bucket="many", Key=key, Body=key.encode())
        self.sign_in()
        self.go("#/buckets/many")
        self.browser.see("other.txt")
        self.browser.run("document.querySelector('[aria-label=\"Choose all that are loaded\"]').click()")
        self.browser.click("Download as zip")
        archive = self.browser.downloads / "many.zip"
        # Chromium makes an empty file of that name, and then renames the finished download over it.
        wait_for(lambda: archive.exists() and archive.stat().st_size > 0, 30, "the download")
        with zipfile.ZipFile(io.BytesIO(archive.read_bytes())) as files:
            self.assertIsNone(files.testzip())
            self.assertEqual(files.read("docs/deep/b.txt"), b"docs/deep/b.txt")
            self.assertEqual(sorted(files.namelist()),
                             ["docs/a.txt", "docs/a/%2E%2E/c.txt", "docs/deep/b.txt", "other.txt"])

    def test_a_volume_is_made_and_has_a_snapshot(self) -> None:
        self.sign_in()
        self.go("#/volumes")
        self.browser.click("New volume")
        self.browser.fill("Name", "disk")
        self.browser.fill("Size", "64M")
        self.browser.click("Make volume")
        self.browser.until("location.hash === '#/volumes/disk'")
        self.assertEqual(self.server.status()["volumes"][0]["size_bytes"], 64 << 20)
        self.browser.click("Snapshots")
        self.browser.click("Take the first one")
        self.browser.fill("Name", "monday")
        self.browser.click("Take it")
        wait_for(lambda: "monday" in self.server.run_verb("snapshot", "list").stdout, 60, "the snapshot")
        self.browser.see("Restore")

    def test_a_drive_that_fails_is_shown_and_comes_back(self) -> None:
        self.sign_in()
        self.go("#/server/drives")
        self.browser.until("document.body.innerText.match(/in service/g)?.length === 3")
        drive = self.server.data / "drive2"
        away = self.server.folder / "away"
        drive.rename(away)
        self.browser.see("out of service", 60)
        if drive.exists():  # what the server may have made in its place is empty
            shutil.rmtree(drive)
        away.rename(drive)
        self.browser.until("document.body.innerText.match(/in service/g)?.length === 3", 60)

    def test_100_000_keys_scroll_to_their_end(self) -> None:
        self.fill("full", 100_000)
        self.sign_in()
        self.go("#/buckets/full")
        self.browser.see("key-000000")
        self.browser.see("are loaded, so more folders may follow")
        self.browser.click("Size")
        self.browser.see("are loaded, so only these are sorted")
        self.browser.click("Name")
        # As fast as the page follows, and no faster: each step waits for its rows.
        self.browser.run("""(async () => {
          const frame = () => new Promise((done) => requestAnimationFrame(done));
          const list = () => [...document.querySelectorAll("[role=grid], [role=grid] *, main, html")].find((one) =>
            one.scrollHeight > one.clientHeight + 100 && /auto|scroll/.test(getComputedStyle(one).overflowY)) ??
            document.scrollingElement;
          while (!document.querySelector("[role=grid]").innerText.includes("key-099999")) {
            list().scrollTop = list().scrollHeight;
            await frame();
          }
        })()""")
        rows = self.browser.run("document.querySelectorAll('[role=row]').length")
        self.assertLess(rows, 500, "only what can be seen is in the page")

    def fill(self, bucket: str, count: int) -> None:
        """Empty objects, by nobody in particular; many at a time, so that they share their flushes."""
        connections = 50
        with concurrent.futures.ThreadPoolExecutor(connections) as pool:
            list(pool.map(self.fill_part, [bucket] * connections, [count // connections] * connections,
                          range(0, count, count // connections)))

    def fill_part(self, bucket: str, count: int, first: int) -> None:
        host, _, port = self.server.s3_address.rpartition(":")
        with socket.create_connection((host, int(port)), timeout=60) as wire, wire.makefile("rb") as answers:
            wire.sendall(b"".join(
                f"PUT /{bucket}/key-{number:06} HTTP/1.1\r\nHost: localhost\r\nContent-Length: 0\r\n\r\n".encode()
                for number in range(first, first + count)))
            for _ in range(count):
                self.assertIn(b" 200 ", answers.readline())
                while answers.readline() != b"\r\n":
                    pass


if __name__ == "__main__":
    unittest.main(verbosity=2)
