"""A slip on the command line is refused or understood, and never misread with status 0."""

import json
import shlex
import subprocess
import unittest

import boto3
from botocore.config import Config
from botocore.exceptions import ClientError

from strata_server import ACCESS_KEY, BINARY, SECRET_KEY, StrataServer
from watched_server import begin_control, end_control

MIB = 1 << 20


class Slips(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.server = cls.enterClassContext(StrataServer(arguments=["--testing", "--buckets", "demo"]))
        cls.s3 = cls.server.boto3(config={"retries": {"total_max_attempts": 1}})
        cls.s3.put_object(Bucket="demo", Key="dir/a", Body=b"x")
        cls.server.run_verb("volume", "create", "db", "10M", "--layer", "volatile-cache")

    def strata(self, line):
        return subprocess.run([BINARY, *shlex.split(line.replace("DATA", str(self.server.data)))], text=True,
                              env=self.server.environment | {"STRATA_DATA": str(self.server.data)},
                              cwd=self.server.folder, capture_output=True, timeout=60, check=False)

    def done(self, line):
        run = self.strata(line)
        self.assertEqual(run.returncode, 0, f"{line}: {run.stderr}")
        return run.stdout

    def each(self, status, cases):
        """Each command ends with that status, and has the words on standard error."""
        for line, words in cases.items():
            with self.subTest(line):
                run = self.strata(line)
                self.assertEqual(run.returncode, status, run.stdout + run.stderr)
                self.assertIn(words, run.stderr)

    def test_a_plus_adds_to_a_volumes_size(self):
        self.done("volume create grows 10M")
        for size, wanted in (("+20M", 30), ("40M", 40), ("+1.5M", 41.5)):
            self.assertEqual(json.loads(self.done(f"volume resize grows {size} --json"))["size_bytes"], wanted * MIB)
        self.each(2, {"volume resize grows -1M": "only grow", "volume resize grows 1M": "only grow",
                      "volume resize grows +18446744073709551615": "64 TiB"})

    def test_a_plus_is_refused_where_it_adds_nothing(self):
        self.each(2, dict.fromkeys(["volume set db --iops +500", "volume set db --throughput +50M",
                                    "worker rate scrub +10M", "volume create c +5G --from-snapshot s",
                                    "volume import c disk.raw --size +5G"], "not an increase"))

    def test_an_empty_value_does_not_select_the_default(self):
        self.each(2, dict.fromkeys([
            "reset --data ''", "health --data ''", "volume create e 1M --profile ''", "volume create e 1M --iops ''",
            "volume create e 1M --from-snapshot ''", "snapshot create db --to ''", "snapshot create db --name ''",
            "user create e --access-key '' --secret-key ''", "instance add e --address ''", "move --to ''",
            "clock advance ''", "events retry ''", "events drop t --bucket ''", "fault add error --bucket ''",
            "crash-test --run true --check ''", "fault-test --run true --check true --junit ''",
            "drive salvage old ''", "inspect DATA/drive1 --table ''"], "is empty"))
        self.done("watch demo --prefix '' --timeout 1ms")

    def test_numbers_are_decimal_and_not_negative(self):
        self.assertEqual(json.loads(self.done("volume create octal 1M --iops 0100 --json"))["limits"]["iops"], 100)
        self.each(2, {"volume create e 1M --iops -1": "negative", "events parked --limit -1": "negative"})

    def test_a_url_names_its_bucket(self):
        self.done("bucket create s3://by-url/")
        self.assertIn("by-url", self.done("profile set s3-standard --bucket gs://by-url"))
        self.done("profile set none --bucket by-url/")
        self.assertIn("1 object, 1 B, ", self.done("verify s3://demo/"))
        self.assertIn("demo/dir/a", self.done("verify gs://demo/dir/a"))
        self.assertIn("dir/a", self.done("inspect DATA/drive1 --table rows --key s3://demo/dir"))
        self.each(2, {"bucket delete s3://demo/dir --force": "path within", "bucket public local/demo": "path within",
                      "bucket create Demo": "'Demo' is not a valid bucket name: use lower-case",
                      "profile set gcs --bucket s3://demo/dir": "path within", "profile set gcs --bucket x": "3 or",
                      "profile set gcs --bucket Demo": "capitals",
                      "trace --kept --bucket http://host/demo": "not a bucket", "move --to s3://demo": "not a URL",
                      "volume export db s3://demo/db.raw": "local file"})
        self.done("bucket delete gs://by-url")

    def test_watch_takes_a_url_and_a_star(self):
        command = [BINARY, "watch", "s3://demo/logs/*", "--suffix", "*.gz", "--count", "1", "--timeout", "60s"]
        with subprocess.Popen([*command, "--data", self.server.data], text=True, stdout=subprocess.PIPE,
                              stderr=subprocess.PIPE) as watch:
            self.assertEqual(watch.stderr.readline(), "watching demo\n")
            for key in ("other.gz", "logs/a.txt", "logs/a.gz"):
                self.s3.put_object(Bucket="demo", Key=key, Body=b"")
                self.s3.delete_object(Bucket="demo", Key=key)
            self.assertIn("demo/logs/a.gz", watch.stdout.read())
        self.each(2, {"watch demo --prefix '*.gz'": "not patterns", "watch demo --prefix s3://demo/a": "without s3",
                      "watch demo/a --prefix b": "twice"})

    def test_a_fault_rule_hits_what_it_was_meant_for(self):
        for options in ("--bucket s3://demo", "--bucket demo/", "--caller root", "--region US-EAST-1",
                        "--api s3 --bucket Demo"):
            with self.subTest(options):
                self.done("fault add error --times 1 " + options)
                self.addCleanup(self.done, "fault remove --all")
                self.assertRaises(ClientError, self.s3.head_bucket, Bucket="demo")

    def test_a_fault_rule_finds_an_account_by_its_name(self):
        number = json.loads(self.done("account create team --json"))["id"]
        self.addCleanup(self.done, "fault remove --all")
        self.assertEqual(json.loads(self.done("fault add error --caller team --json"))["caller"], number)

    def test_a_pattern_for_the_names_of_users_does_not_hit_every_user(self):
        self.done("user create carol --policy AmazonS3ReadOnlyAccess --access-key CAROLKEY --secret-key carols-secret")
        carol = boto3.client("s3", "us-east-1", endpoint_url=self.server.endpoint, aws_access_key_id="CAROLKEY",
                             aws_secret_access_key="carols-secret", config=Config(retries={"total_max_attempts": 1}))
        self.addCleanup(self.done, "fault remove --all")
        self.done("fault add error --caller 'user*'")
        self.done("fault add error --caller 'ro*'")
        carol.head_bucket(Bucket="demo")
        self.s3.head_bucket(Bucket="demo")
        self.done("fault add error --caller 'user/c*'")
        self.assertRaisesRegex(ClientError, "503", carol.head_bucket, Bucket="demo")

    def test_an_unknown_caller_or_region_gets_a_note(self):
        self.done("account create others")
        self.done("user create dorothy --account others --access-key DOROTHYKEY --secret-key dorothys-secret")
        self.addCleanup(self.done, "fault remove --all")
        self.each(0, {"fault add error " + options: words for options, words in {
            "--caller dorothi": "did you mean dorothy?", "--caller user/Dorothy": "did you mean user/dorothy?",
            "--caller anonymus": "did you mean anonymous?", "--caller 'x*'": "no user or account",
            "--region us-esat-1": "did you mean us-east-1?", "--region 'ue-*'": "no region"}.items()})
        for options in [*(f"--caller '{name}'" for name in ("dorothy", "user/d*", "DOROTHYKEY", "others", "root", "*",
                                                            "anonymous", "nobody", "role/deploy", ACCESS_KEY)),
                        "--region EU-WEST-1", "--region 'ap-*'", "--region auto"]:
            with self.subTest(options):
                run = self.strata("fault add error " + options)
                self.assertEqual((run.returncode, run.stderr), (0, ""))
        with StrataServer(arguments=["--region", "home"]) as other:
            self.assertEqual(other.run_verb("fault", "add", "--region", "home").stderr, "")
            self.assertIn("region is home", other.run_verb("fault", "add", "--region", "us-east-1").stderr)

    def test_a_fault_rule_that_cannot_fire_is_refused(self):
        self.each(2, {"fault add": "name an effect", "fault add slowdown": "no effect"} | {
            "fault add " + options: words for options, words in {
                "error --bucket s3://demo/dir": "--key",
                "error --operation PutObject --bucket ab": "3 or",
                "error --bucket one,two": "one name", "error --api s3 --bucket demo-": "ends with",
                "duplicate --bucket A": "3 or",
                "error --key s3://demo/dir/a": "not a key",
                "error --probability 0": "is 0", "error --probability 1e-9": "is 0", "error --probability 10": "5%",
                "error --api iam --bucket demo": "no bucket", "error --api ec2 --bucket demo": "no bucket",
                "error --operation storage.buckets.delete --key k": "no key",
                "error --api website --caller a": "no caller",
                "error --region us-east-1a": "zone", "error --region a,b": "one name",
                "error --caller anonymous --region us-east-1": "no signature",
                "cut --operation putobject": "no response body", "cut --operation SelectObjectContent": "not served",
            }.items()})
        self.assertEqual(self.done("fault list"), "no fault rules\n")
        self.addCleanup(self.done, "fault remove --all")
        for options in ("--bucket not-yet", "--bucket '*'", "--api sqs --bucket Q", "--operation Publish --bucket T",
                        "--key '?dir/a'", "--key 'https://example.com/*'"):
            self.done("fault add error " + options)

    def test_capitals_and_a_leading_slash_hit_what_they_hit_before_and_what_was_meant(self):
        sqs = boto3.client("sqs", "us-east-1", endpoint_url=self.server.endpoint, aws_access_key_id=ACCESS_KEY,
                           aws_secret_access_key=SECRET_KEY, config=Config(retries={"total_max_attempts": 1}))
        queue = sqs.create_queue(QueueName="Demo")["QueueUrl"]
        self.addCleanup(self.done, "fault remove --all")
        self.done("fault add error --bucket Demo")
        self.assertRaises(ClientError, sqs.send_message, QueueUrl=queue, MessageBody="m")
        self.assertRaises(ClientError, self.s3.head_object, Bucket="demo", Key="dir/a")
        self.done("fault remove --all")
        self.done("fault add error --key '/*'")
        self.done("fault add error --key '/**'")
        self.s3.head_object(Bucket="demo", Key="dir/a")
        self.done("fault remove --all")
        self.done("fault add error --key '/dir/*'")
        for key in ("dir/a", "/dir/a"):
            self.assertRaisesRegex(ClientError, "503", self.s3.head_object, Bucket="demo", Key=key)

    def test_a_layer_that_cannot_fire_is_refused(self):
        self.each(2, {"volume set db --layer fault:times=0": "at least 1",
                      "volume set db --layer fault:probability=0": "never fire",
                      "volume set db --layer delay:2ms,probability=0": "never fire",
                      "volume set db --layer fault:from=10M": "never fire",
                      "volume create e 1M --layer fault:from=1G": "never fire",
                      "volume set db --layer read-only --layer fault:on=write": "never fire",
                      "volume set db --layer fault:on=read,on=write": "once"})

    def test_filters_of_the_trace(self):
        for options in ("--api S3", "--operation putobject", "--bucket s3://demo/", "--caller root"):
            with self.subTest(options):
                self.assertIn("PutObject demo/dir/a", self.done("trace --kept " + options))
        self.assertRaises(ClientError, self.s3.get_object, Bucket="demo", Key="missing")
        self.assertIn("demo/missing", self.done("trace --kept --error nosuchkey"))
        self.assertEqual(self.done("trace --kept --caller alice"), "")
        self.done("trace --kept --operation 'Get Cloud Metadata'")
        self.each(2, {"trace --kept " + options: words for options, words in {
            "--api s4": "no API", "--operation PutObjekt": "did you mean PutObject", "--error 404": "--status",
            "--api sqs --operation PutObject": "no operation of sqs", "--error throttle": "SlowDown",
            "--key s3://demo/a": "not a key", "--api iam --key a": "no key"}.items()})

    def test_explain_access_is_asked_what_a_request_would_ask(self):
        self.done("user create reader --policy AmazonS3ReadOnlyAccess")
        for question in ("GetObject gs://demo/a", "s3:getobjectversion demo/a", "s3:ListAllMyBuckets ''",
                         "s3:ListAllMyBuckets '*'"):
            self.assertTrue(json.loads(self.done("explain-access --json reader " + question))["allowed"], question)
        self.assertIn("the action s3:ListBucket\n", self.done("explain-access reader s3:ListObjectsV2 demo"))
        self.each(2, {"explain-access reader " + question: words for question, words in {
            "s3:GetObjct demo/a": "did you mean s3:GetObject",
            "'s3:*' demo": "one action", "s3:GetObject demo": "BUCKET/KEY", "s3:GetObject /demo/a": "BUCKET/KEY",
            "s3:GetObject demo/a --with aws:SecureTransport=no": "true or false",
            "s3:GetObject demo/a --with aws:SourceIp=10.0.0.0/8": "one IP address",
            "s3:ListBucket demo/a": "without a key"}.items()})

    def test_a_size_of_0_is_the_snapshots_and_a_flush_is_in_every_range(self):
        self.done("volume create origin 2M --layer fault:on=flush,from=1G,after=1000")
        self.done("snapshot create origin --name of-origin")
        made = json.loads(self.done("volume create same 0 --from-snapshot of-origin --json"))
        self.assertEqual(made["size_bytes"], 2 * MIB)
        self.each(2, {"volume create e 0": "4 KiB"})

    def test_ceph_and_a_tilde_do_not_become_folders(self):
        self.each(2, {"move --to ceph": "ceph:POOL", "drive add ceph:pool": "strata move --to ceph:pool",
                      "drive replace 0a ceph:pool": "strata move"})
        home = self.server.folder / "home"
        with StrataServer() as other:
            added = subprocess.run([BINARY, "drive", "add", "~/second", "--data", other.data], text=True,
                                   env=other.environment | {"HOME": str(home)}, cwd=other.folder,
                                   capture_output=True, timeout=60, check=True)
        self.assertIn(f"{home}/second joins", added.stdout)

    def test_refusals_say_what_to_write(self):
        self.each(2, {"trace --kept --count 0": "--count: write a whole number from 1\n",
                      "trace --kept --after 1h": "--after: write a whole number from 0\n",
                      "volume export db -O qcow2 db.qcow2": "did you mean --format",
                      "volume export db --output db.raw": "FILE is an argument",
                      "volume export db -o db.raw": "FILE is an argument", "manual --output man": "did you mean --into",
                      "volume import e -f raw disk.raw": "did you mean --format",
                      "watch http://localhost/demo": "is not a bucket",
                      "snapshot list --from s3://demo/a%b": "a snapshot repository is",
                      "snapshot list --from demo": "no snapshot repository"})

    def test_usage_errors_exit_with_2(self):
        self.each(2, {"volume create e 1M --profile gp4": "gp3", "volume create e 10": "4096",
                      "volume create e --from-image disk.raw --profile gp4": "gp3", "clock advance 30": "duration",
                      "volume set db --latency 5": "unit", "key create a:b": "characters", "profile set gp3": "gcs",
                      "status --config nope.toml": "nope.toml", "durability --afr 1.5": "1.5%",
                      "volume power-cut db --seed 5": "--keep", "volume power-cut db --sector-size 512": "--keep",
                      "inspect DATA/drive1 --key demo": "--table", "inspect DATA/volumes/db --verify": "fsck",
                      "inspect DATA/keys --table rows": "drive"})

    def test_what_does_not_exist_is_a_failure(self):
        self.done("volume power-cut db")
        self.each(1, {"volume detach nope": "no volume", "snapshot gc --from s3://nope": "no bucket nope",
                      "bucket delete nope": "there is no bucket nope\n", "volume resize nope +1G": "no volume",
                      "volume power-cut db nope --cancel": "nope is not in", "volume import e nope.raw": "nope.raw"})

    def test_valid_but_unlikely_input_gets_a_note(self):
        self.addCleanup(self.done, "fault remove --all")
        self.each(0, {"volume create tiny 20480": "20480M", "worker rate orphans 20": "20 bytes",
                      "volume create slow 1M --layer throttle:throughput=125": "125 B", "volume resize db 10M": "+SIZE",
                      "bucket create demo --public --if-absent": "stays private", "clock advance 1M": "minutes",
                      "snapshot list --from s3://nope": "no bucket", "events parked nope": "named nope",
                      "instance add 192.0.2.7": "--address", "durability --table --replicas 2": "no effect",
                      "fault add error --bucket none --key logs/": "'logs/*'", "trace --kept --bucket ''": "empty",
                      "fault add error --bucket none --key '[ab]*'": "regular expression"})

    def test_a_snapshot_without_waiting_has_its_instant_when_the_command_returns(self):
        self.done("volume create busy 1M")
        self.done("snapshot create busy --name taken")
        self.each(1, {"snapshot create busy --name taken --no-wait": "taken"})
        job = json.loads(self.done("snapshot create busy --no-wait --json"))["job"]
        _, shown = end_control(begin_control(self.server, "POST", "/v1/snapshots/job", {"job": job}))
        self.assertTrue(shown["instant"])


if __name__ == "__main__":
    unittest.main(verbosity=2)
