"""What suites do to start, await and reset LocalStack."""

import json
import os
import pathlib
import subprocess
import sys
import unittest

import boto3
from botocore.exceptions import ClientError
from launched import Launched, ask, free_port
from sanitizers import SANITIZER_OPTIONS
from strata_server import wait_for

LIKE = ("serve", "--like", "localstack", "--admin", "off", "--gcs", "off", "--azure", "off", "--gce", "off")
ANY_PORT = ("--s3", "127.0.0.1:0")
PATH = f"{os.path.dirname(sys.executable)}:{os.environ['PATH']}"
MAKE_BUCKET = 'curl -sfX PUT --aws-sigv4 aws:amz:us-east-1:s3 -u test:test -H x-amz-content-sha256:UNSIGNED-PAYLOAD ' \
              '"$AWS_ENDPOINT_URL/seeded"'


class LocalStack(Launched):
    def start(self, *words, until="Ready.\n", data="--temporary", **variables):
        self.launch(*LIKE, data, *words, **variables)
        self.await_output(until)
        self.endpoint = self.await_output(r"S3 +(http\S+)")[1]

    def client(self, service):
        client = boto3.client(service, endpoint_url=self.endpoint, region_name="us-east-1", aws_access_key_id="any",
                              aws_secret_access_key="any")
        self.addCleanup(client.close)
        return client

    def get(self, path):
        status, body = ask(self.endpoint + path)
        self.assertEqual(status, 200, body)
        self.assertEqual(json.dumps(json.loads(body)), body, "scripts grep for Python's spacing")
        return json.loads(body)

    def states(self, *names):
        return [self.get("/_localstack/health")["services"][name] for name in names]

    def buckets(self):
        return [bucket["Name"] for bucket in self.client("s3").list_buckets()["Buckets"]]

    def act(self, action, **headers):
        return ask(self.endpoint + "/_localstack/health", "POST", json.dumps({"action": action}), **headers)[0]


class Status(LocalStack):
    def test_a_service_runs_after_its_first_use(self):
        self.start(*ANY_PORT)
        self.await_output("Ready.\n", "err")
        for path in ("/_localstack/health/", "/_localstack/health?reload", "/health?reload", "/_localstack/info",
                     "/_localstack/init/", "/_localstack/init/READY", "/"):
            self.get(path)
            self.assertEqual(ask(self.endpoint + path, "HEAD"), (200, ""))
        self.assertEqual(ask(self.endpoint + "/_localstack/init/never")[0], 404)
        self.assertLessEqual({"version", "session_id", "uptime"}, set(self.get("/_localstack/info")))
        self.assertEqual(self.states("s3", "sqs"), ["available", "available"])
        self.client("sqs").list_queues()
        self.client("sts").get_caller_identity()
        self.assertEqual(self.states("s3", "sqs", "sts"), ["available", "running", "running"])
        self.client("s3").create_bucket(Bucket="health")
        self.assertEqual(self.states("s3"), ["running"])
        self.assertEqual(ask(self.endpoint + "/health")[0], 403)

    def test_listed_services_are_loaded_eagerly(self):
        self.start(*ANY_PORT, LOCALSTACK_SERVICES="s3:4572, sqs,dynamodb", EAGER_SERVICE_LOADING="1")
        self.assertEqual(self.states("s3", "sqs", "sns", "dynamodb"), ["running", "running", "disabled", "disabled"])
        self.await_output("missing=dynamodb", "err")
        self.client("sns").list_topics()
        self.start(*ANY_PORT, SERVICES="s3", STRICT_SERVICE_LOADING="0")
        self.assertEqual(self.states("s3", "sqs"), ["available", "available"])

    def test_the_listen_address(self):
        for name, form in (("GATEWAY_LISTEN", "0.0.0.0:{}"), ("GATEWAY_LISTEN", ":{},:443"), ("EDGE_PORT", "{}")):
            port = free_port()
            self.start(**{name: form.format(port)})
            self.assertEqual(json.loads(self.command("status", "--json").stdout)["listeners"]["s3"],
                             f"127.0.0.1:{port}")
        self.start(*ANY_PORT, EDGE_PORT="tcp://nonsense")

    def test_host_names_and_resets(self):
        self.start(*ANY_PORT, LOCALSTACK_HOST="aws.example.org:4566", HOSTNAME_EXTERNAL="older")
        for host, path in (("aws.example.org", "reset/"), ("older", "s3/reset?now"), ("older", "sns/reset"),
                           ("localhost.localstack.cloud:4566", "sqs/reset")):
            self.client("s3").create_bucket(Bucket="demo")
            self.client("s3").put_object(Bucket="demo", Key="health", Body=b"mine", ACL="public-read")
            self.assertEqual(ask(self.endpoint + "/health", Host="demo.s3." + host), (200, "mine"))
            self.assertEqual(ask(f"{self.endpoint}/_localstack/state/{path}", "POST", Host=host)[0], 200)
            self.assertEqual(self.buckets(), [])

    def test_nothing_is_reset_or_stopped_without_testing(self):
        self.start(*ANY_PORT, STRATA_TESTING="off")
        self.assertEqual(self.act("kill"), 404)
        self.assertIn("--testing", ask(self.endpoint + "/_localstack/state/reset", "POST")[1])

    def test_a_server_whose_data_may_be_real(self):
        self.start(*ANY_PORT, data="--data=kept")
        self.assertEqual(self.get("/_localstack/init"), {"completed": True, "scripts": []})
        self.start(*ANY_PORT, "--testing", data="--data=kept")
        self.assertEqual([self.act("restart"), self.act("kill")], [403, 403])

    def test_restores_are_slow_only_under_a_profile(self):
        at = {"Bucket": "cold", "Key": "k"}
        for data, more, ongoing in (("--temporary", (), "false"), ("--data=kept", (), "false"),
                                    ("--temporary", ("--object-profile", "s3-express"), "true")):
            self.start(*ANY_PORT, "--testing", "--buckets", "cold", *more, data=data)
            s3 = self.client("s3")
            s3.put_object(**at, StorageClass="GLACIER")
            self.assertRaisesRegex(ClientError, "InvalidObjectState", s3.get_object, **at)
            s3.restore_object(**at, RestoreRequest={"Days": 1})
            self.assertIn(f'ongoing-request="{ongoing}"', s3.head_object(**at)["Restore"])


class Scripts(LocalStack):
    def write(self, name, text, mode=0o755):
        path = self.folder / "init" / name
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_text(text + "\n")
        path.chmod(mode)

    def start_scripts(self, **more):
        self.start(*ANY_PORT, "--init-scripts", "init", PATH=PATH, **more)

    def test_stages_order_and_failures(self):
        for name in ("boot.d/z.sh", "start.d/y.sh", "ready.d/a/sub.sh", "ready.d/notes.txt", "ready.d/..data1/b.sh"):
            self.write(name, f"#!/bin/sh\necho ran {name}")
        self.write("ready.d/b.sh", "echo ran b; exit 3")
        self.write("ready.d/c.py", "print('ran c')", 0o644)
        self.write('ready.d/d "1".sh', "[[ -n $BASH ]] && echo ran d", 0o644)
        self.write("shutdown.d/x.sh", MAKE_BUCKET + " && echo ran x")
        self.start_scripts()
        self.assertEqual(self.get("/_localstack/init")["completed"],
                         {"BOOT": True, "START": True, "READY": True, "SHUTDOWN": False})
        self.assertEqual([tuple(one.values()) for one in self.get("/_localstack/init/ready")["scripts"]],
                         [("READY", "b.sh", "ERROR"),
                          *(("READY", name, "SUCCESSFUL") for name in ("c.py", 'd "1".sh', "sub.sh"))])
        self.await_output("b.sh.*exit status 3", "err")
        self.stop()
        self.assertEqual([line for line in self.output().splitlines() if line.startswith(("ran", "Ready"))],
                         ["ran boot.d/z.sh", "ran start.d/y.sh", "ran b", "ran c", "ran d", "ran ready.d/a/sub.sh",
                          "Ready.", "ran x"])
        self.assertCountEqual(os.listdir(self.folder), ["init", "out", "err"])

    def test_clients_in_scripts_reach_this_server(self):
        self.write("1.sh", "#!/bin/sh\nawslocal s3 mb s3://by-cli")
        self.write("2.py", "import boto3, os\nassert os.environ['AWS_ENDPOINT_URL']\ns3 = boto3.client('s3')\n"
                           "print(s3.meta.region_name, s3.list_buckets()['Buckets'][0]['Name'])")
        self.start_scripts(AWS_PROFILE="missing", AWS_ENDPOINT_URL_S3="nonsense", DEFAULT_REGION="eu-west-1",
                           AWS_EC2_METADATA_DISABLED="true")
        self.assertIn("eu-west-1 by-cli", self.output(), self.output("err"))

    def test_the_server_is_ready_only_after_them(self):
        os.mkfifo(self.folder / "gate")
        self.write("1.sh", "echo waiting; cat gate")
        self.start_scripts(until="waiting")
        self.assertEqual(self.get("/_localstack/init/ready"),
                         {"completed": False, "scripts": [{"stage": "READY", "name": "1.sh", "state": "RUNNING"}]})
        self.assertEqual(self.get("/health")["features"], {"initScripts": "initializing"})
        self.assertEqual((self.command("health").returncode, self.act("restart")), (1, 409))
        self.assertNotIn("Ready", self.output() + self.output("err"))
        (self.folder / "gate").write_text("")
        self.await_output("Ready.\n")
        self.assertEqual(self.command("health").returncode, 0)

    def test_a_stop_ends_a_script_with_its_children(self):
        os.mkfifo(self.folder / "gate")
        for stage in ("ready.d", "boot.d"):
            self.write(stage + "/1.sh", "(trap '' TERM; exec cat gate) & echo child $!.; wait")
            self.write(stage + "/2.sh", "echo second")
            self.launch(*LIKE, *ANY_PORT, "--temporary", "--init-scripts", "init")
            child = pathlib.Path("/proc", self.await_output(r"child (\d+)\.")[1], "cwd")
            self.stop()
            wait_for(lambda child=child: not os.path.exists(child), 20, "the child's end")
            self.assertNotRegex(self.output(), "second|Ready")

    def test_restart_erases_and_runs_them_again_and_kill_stops(self):
        self.write("1.sh", MAKE_BUCKET)
        self.start(*ANY_PORT, INIT_SCRIPTS_PATH="init", PATH=PATH)
        self.client("s3").create_bucket(Bucket="later")
        self.assertEqual([self.act("kill", Origin="http://localhost"), self.act("dance"), self.act("restart")],
                         [403, 400, 200])
        self.assertEqual((self.buckets(), self.output().count("Ready.\n")), (["seeded"], 2))
        ask(self.endpoint + "/_localstack/state/reset", "POST")
        self.assertEqual(self.buckets(), [])
        self.assertEqual((self.act("kill"), self.process.wait(40)), (200, 0))

    def test_a_missing_folder_is_refused(self):
        run = self.command(*LIKE, *ANY_PORT, "--init-scripts", "nowhere")
        self.assertEqual((run.returncode, run.stderr), (2, "strata: --init-scripts: nowhere is not a folder\n"))


class EntryPoint(Launched):
    """The full image's scripts, with a `strata` that prints its arguments."""

    def test_only_the_command_makes_it_localstack(self):
        scripts = pathlib.Path(__file__).resolve().parents[2] / "deploy/container/full"
        (self.folder / "localstack").symlink_to(scripts / "localstack.sh")
        (self.folder / "strata").write_text('#!/bin/sh\necho "$@" $AWS_ACCESS_KEY_ID\n')
        (self.folder / "strata").chmod(0o755)
        localstack = "serve --like localstack --temporary"
        for word, variables, expected in (
                ("serve", {"SERVICES": "s3"}, "serve"), ("", {}, localstack),
                ("localstack", {"AWS_ACCESS_KEY_ID": "for-clients"}, localstack),
                ("localstack", {"PERSISTENCE": "1"}, "serve --like localstack --data /var/lib/localstack/strata")):
            said = subprocess.check_output([scripts / "docker-entrypoint.sh", *word.split()], text=True, timeout=60,
                                           cwd=self.folder,
                                           env={"PATH": str(self.folder), "STRATA_DATA": "new", **SANITIZER_OPTIONS,
                                                **variables})
            self.assertEqual(said.strip(), expected, variables)


if __name__ == "__main__":
    unittest.main(verbosity=2)
