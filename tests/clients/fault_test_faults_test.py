"""Each fault of `strata fault-test`: what the client sees, and what is stored afterwards."""

import json
import sys
import unittest

from fault_test_rig import FaultTestCase

STATUS = "-o /dev/null -w '%{http_code} ' 2> /dev/null"
GCS = "$STORAGE_EMULATOR_HOST/storage/v1/b/shop/o"
AZURE = "$(echo $AZURE_STORAGE_CONNECTION_STRING | sed 's/.*BlobEndpoint=//; s/;//')/shop"


def by_kind(observed):
    return {name.partition(":")[0]: " ".join(line.split()) for name, line in observed.items()}


class Writes(FaultTestCase):
    def test_what_each_fault_does_to_a_conditional_write(self):
        seen = self.observed(run=f"put a new -H 'If-None-Match: *' {STATUS}; echo over > $FAULT_MARKS",
                             check="cat $FAULT_OUTPUT; echo $FAULT_STATUS $FAULT_LAST_MARK $(get a || echo none)")
        self.assertEqual(by_kind(seen), {
            "lost-answer": "000 0 over new", "late-write": "000 0 over new", "slow-write": "000 0 over new",
            "error-after-write": "500 0 over new", "denied": "403 0 over none", "reset": "000 0 over none",
            "throttle": "503 0 over none", "unavailable": "503 0 over none", "outage": "503 0 over none",
            "expired": "400 0 over none", "burst": "503 0 over none", "burst-after-body": "503 0 over none",
            "kill-after": "137 new", "kill-before": "137 none"})

    def test_a_late_write_undoes_later_ones_in_each_cloud(self):
        clouds = {
            "s3": "put a $1",
            "gcs": 'curl -sSf -o /dev/null -d $1 "$STORAGE_EMULATOR_HOST/upload/storage/v1/b/shop/o?name=a'
                   '&uploadType=media"',
            "azure": f'curl -sSf -X PUT -H x-ms-blob-type:BlockBlob -H x-ms-version:2021-08-06 -d $1 "{AZURE}/a"'}
        for cloud, write in clouds.items():
            with self.subTest(cloud):
                run = f"write() {{ {write}; }}; for n in 1 2 3; do retry write $n 2> /dev/null; done; get a"
                seen = self.observed("--only", "late-write", run=run, check="cat $FAULT_OUTPUT; get a")
                self.assertEqual(list(seen.values()), ["11", "22", "33"])

    def test_a_late_delete_removes_what_was_made_again(self):
        seen = self.observed("--only", "late-write:DeleteObject:*", setup="put lock 1",
                             run="retry del lock; put lock 2", check="get lock || echo none")
        self.assertEqual(list(seen.values()), ["none"])

    def test_a_slow_write_lands_between_a_look_and_the_retry(self):
        once = f"put a 1 -H 'If-None-Match: *' {STATUS}"
        seen = self.observed("--only", "slow-write,late-write", run=f"{once} || get a {STATUS} || {once}; true",
                             check="cat $FAULT_OUTPUT")
        self.assertEqual(by_kind(seen), {"slow-write": "000 404 412", "late-write": "000 404 200"})

    def test_a_large_late_body_is_stored_whole(self):
        (self.folder / "large").write_bytes(bytes(range(251)) * 20_000)
        related = (r"printf -- '--b\r\nContent-Type: application/json\r\n\r\n{\"name\":\"a\"}\r\n--b\r\n"
                   r"Content-Type: text/plain\r\n\r\n'; cat large; printf '\r\n--b--\r\n'").replace('\\"', '"')
        for run in ("put a @large",
                    f"({related}) | curl -sf -H 'Content-Type: multipart/related; boundary=b' --data-binary @- "
                    '"$STORAGE_EMULATOR_HOST/upload/storage/v1/b/shop/o?uploadType=multipart"'):
            with self.subTest(run):
                seen = self.observed("--only", "late-write", run=run, check="get a | cmp - large && echo same")
                self.assertEqual(list(seen.values()), ["same"])

    def test_a_reset_drops_a_late_write(self):
        seen = self.observed("--only", "late-write", run="put a 1; curl -sf -X POST $STRATA_CONTROL_URL/reset",
                             check="get a || echo none")
        self.assertEqual(list(seen.values()), ["none"])

    def test_errors_inside_a_200(self):
        keys = "<Delete><Object><Key>a</Key></Object><Object><Key>b</Key></Object></Delete>"
        (self.folder / "keys").write_text(keys)
        run = ("put c '' -H x-amz-copy-source:/shop/a; curl -sSf --data-binary @keys -H Content-Type:text/xml "
               '-H "Content-MD5: $(openssl md5 -binary keys | base64)" "$S3?delete"')
        seen = self.observed("--only", "partial,error-in-200", setup="put a a; put b b", run=run,
                             check="echo $FAULT_STATUS $(get a; get b; get c)")
        self.assertEqual(by_kind(seen), {"partial": "0 aa", "error-in-200": "0"})

    def test_an_outage_lasts_for_the_retries_of_one_request_only(self):
        seen = self.observed("--only", "outage:*:shop/a:1", check="cat $FAULT_OUTPUT",
                             run=f"put a 1 {STATUS}; put b 1 {STATUS}; put a 1 {STATUS}")
        self.assertEqual(by_kind(seen), {"outage": "503 200 503"})

    def test_a_client_that_outlasts_an_outage_gets_no_second(self):
        report = self.report("--only", "outage", "--outage", "1ms", "--must-succeed",
                             run="for key in x y; do until put $key 1; do :; done; done")
        self.assertEqual([one["outcome"] for one in report["faults"]], ["passed", "not_tried"])


class Reads(FaultTestCase):
    def test_a_wrong_bit_only_on_request(self):
        commands = {"setup": "put a 0000", "run": "get a 2> /dev/null",
                    "check": "echo $FAULT_STATUS $(cat $FAULT_OUTPUT)"}
        self.assertEqual(by_kind(self.observed(**commands)).keys(),
                         {"cut", "throttle", "reset", "unavailable", "outage", "denied", "expired", "burst"})
        self.assertEqual(by_kind(self.observed("--only", "cut,corrupt", **commands)),
                         {"cut": "18 00", "corrupt": "0 0010"})

    def test_pages_in_each_cloud(self):
        for url in ("$S3?list-type=2", GCS, AZURE + "?restype=container&comp=list"):
            with self.subTest(url):
                seen = self.observed("--only", "*-page", setup="put key1 1; put key2 2",
                                     run=f'curl -sSf -H x-ms-version:2021-08-06 "{url}"',
                                     check=r"""grep -oE '(Key>|Name>|"name": ?")key[12]' $FAULT_OUTPUT | wc -l""")
                self.assertEqual(by_kind(seen), {"empty-page": "0", "short-page": "1"})

    def test_no_page_fault_where_it_would_change_nothing(self):
        names = self.start("--list", setup="put one/a 1", run='curl -sf "$S3?prefix=one" "$S3?prefix=none"').stdout
        self.assertEqual([name for name in names.split() if "-page" in name], ["empty-page:ListObjects:shop/one:1"])

    def test_a_listing_of_uploads_gets_a_short_page(self):
        names = self.start("--list", setup='curl -sf -X POST "$S3/a?uploads" "$S3/b?uploads"',
                           run="aws s3api list-multipart-uploads --bucket shop").stdout
        self.assertIn("short-page:ListMultipartUploads:shop:1", names.split())

    def test_a_call_in_a_batch_fails_alone(self):
        (self.folder / "batch.py").write_text(
            "from google.cloud import storage\nclient = storage.Client()\nwith client.batch(raise_exception=False):\n"
            "    for name in 'ab':\n        client.bucket('shop').delete_blob(name)\n")
        seen = self.observed("--only", "unavailable:*.delete:shop/b:1", setup="put a a; put b b",
                             run=f"{sys.executable} batch.py", check="get a; get b")
        self.assertEqual(list(seen.values()), ["b"])


class Events(FaultTestCase):
    def test_events_come_twice_and_out_of_order(self):
        (self.folder / "init.json").write_text(json.dumps({
            "queues": [{"name": "uploads"}],
            "buckets": [{"name": "shop", "notifications": [{"queue": "uploads", "events": ["s3:ObjectCreated:*"]}]}]}))
        receive = ('curl -sSf --aws-sigv4 aws:amz:us-east-1:sqs -u $AWS_ACCESS_KEY_ID:$AWS_SECRET_ACCESS_KEY '
                   '-d "Action=ReceiveMessage&MaxNumberOfMessages=10&QueueUrl=$AWS_ENDPOINT_URL/123456789012/uploads" '
                   "$AWS_ENDPOINT_URL/")
        seen = self.observed("--init", "init.json", "--account", "123456789012", "--only", "duplicate,reorder",
                             setup="put keyS 0", run="put keyX 1; put keyY 2",
                             check=receive + " | grep -o 'key[SXY]' | xargs")
        self.assertEqual(seen, {"duplicate:Event:shop/keyS:1": "keyS keyS keyX keyY",
                                "duplicate:Event:shop/keyX:1": "keyS keyX keyX keyY",
                                "duplicate:Event:shop/keyY:1": "keyS keyX keyY keyY",
                                "reorder:Event:shop/keyX:1": "keyS keyY keyX"})
        run = "put keyX 1; put keyY 2; echo >> runs; test $(wc -l < runs) -gt 2 || put keyZ 3"
        report = self.report("--init", "init.json", "--only", "reorder", run=run, check="true")
        self.assertEqual([one["outcome"] for one in report["faults"]], ["passed", "not_reached"])


class TwoCopies(FaultTestCase):
    ADD = "put count $(($(get count) + 1))"
    COMMANDS = {"setup": "put count 0", "check": "test $(get count) = 2"}

    def test_a_lost_update_is_found(self):
        failure = self.report("--copies", "2", run=self.ADD, **self.COMMANDS)["failure"]
        self.assertEqual(failure["name"], "interleave:PutObject:shop/count:1:copy1")
        self.assertEqual([(line["copy"], line["operation"]) for line in failure["trace"]],
                         [(1, "GetObject"), (2, "GetObject"), (2, "PutObject"), (1, "PutObject")])

    def test_a_lock_passes_although_the_other_copy_waits(self):
        run = f"until put lock $FAULT_COPY -H 'If-None-Match: *'; do :; done; {self.ADD}; del lock"
        report = self.report("--copies", "2", "--only", "interleave:PutObject*:copy2", run=run, **self.COMMANDS)
        self.assertEqual([one["outcome"] for one in report["faults"]], ["passed", "passed"], report["text"])

    def test_the_other_copy_runs_after_a_kill(self):
        seen = self.observed("--copies", "2", "--only", "kill-after", setup="put count 0", run=self.ADD,
                             check="echo $FAULT_STATUS_1 $FAULT_STATUS_2 $FAULT_STATUS $(get count)")
        self.assertEqual(list(seen.values()), ["137 0 137 2", "0 137 137 2"])


if __name__ == "__main__":
    unittest.main(verbosity=2)
