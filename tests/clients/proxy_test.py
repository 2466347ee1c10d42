"""Who is calling, and under which address: behind a real nginx, and without one.

Names below example.com are only ever sent in Host. Clients differ by the loopback address that they call from.
"""

import json
import subprocess
import unittest
import uuid

from azure.storage.blob import generate_container_sas
from nginx_proxy import Nginx, documented_options
from plain_http import AMAZON, AZURE_VERSION, DEVELOPMENT, GOOGLE, OWNER, Line, Request, shared_key
from strata_server import StrataServer

FREE_PORTS = ["--gcs", "127.0.0.1:0", "--azure", "127.0.0.1:0", "--gce", "127.0.0.1:0", "--replicas", "1"]
BUILT_IN = {"STRATA_ROOT_USER": "", "STRATA_ROOT_PASSWORD": ""}
HOSTS = {"s3": "s3.example.com", "admin": "console.example.com", "website": "www.example.com",
         "gcs": "gcs.example.com", "azure": "azure.example.com", "gce": "gce.example.com"}
FRIEND, STRANGER, OUTER_PROXY = "127.0.0.5", "127.0.0.6", "127.0.1.7"
REFUSED = (401, 403, 404)
JSON = {"Content-Type": "application/json"}
GCS_BUCKETS = Request("GET", "/storage/v1/b", {"project": "any"})
GCE_DISKS = Request("GET", "/compute/v1/projects/any/zones/us-central1-a/disks")


def azure_containers(keys):
    return shared_key(Request("GET", f"/{keys.name}", {"comp": "list"}), keys)


def send(request, *where, **how):
    with Line(*where, **how) as line:
        return line.send(request)


def readable_if(bucket, condition):
    return json.dumps({"Version": "2012-10-17", "Statement": [{
        "Effect": "Allow", "Principal": "*", "Action": "s3:GetObject", "Resource": f"arn:aws:s3:::{bucket}/*",
        "Condition": condition}]})


class BehindNginx(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.server = StrataServer(arguments=[*documented_options(), *FREE_PORTS, "--new-buckets", "open",
                                             "--trusted-proxy", "127.0.1.0/24,::1"])
        cls.addClassCleanup(cls.server.__exit__)
        cls.server.start()
        cls.listeners = cls.server.status()["listeners"]
        cls.nginx = cls.enterClassContext(Nginx(cls.listeners))
        cls.server.endpoint = "https://" + cls.nginx.secure
        cls.s3 = cls.server.boto3(verify=cls.nginx.authority)

    def setUp(self):
        self.bucket = uuid.uuid4().hex
        self.s3.create_bucket(Bucket=self.bucket)
        self.s3.put_object(Bucket=self.bucket, Key="k", Body=b"bytes")

    def by_tls(self, listener, request, source=FRIEND):
        return send(request, self.nginx.secure, HOSTS[listener], source, self.nginx.tls)

    def in_the_clear(self, listener, request, source=FRIEND):
        return send(request, self.nginx.plain, HOSTS[listener], source)

    def past_nginx(self, listener, request, source=FRIEND):
        return send(request, self.listeners[listener], HOSTS[listener], source)

    def as_owner(self, listener, request):
        answer = self.by_tls(listener, GOOGLE.in_header(request, HOSTS[listener], OWNER))
        self.assertLess(answer.status, 300, answer.body)
        return answer

    def anonymous_reads(self, condition):
        """Makes an object readable under the condition, and gives requests for it to each listener."""
        bucket = HOSTS["website"]  # a website is the bucket that has the name of its host
        self.s3.create_bucket(Bucket=bucket)
        self.s3.put_object(Bucket=bucket, Key="k", Body=b"bytes")
        self.s3.put_bucket_policy(Bucket=bucket, Policy=readable_if(bucket, condition))
        self.s3.put_bucket_website(Bucket=bucket, WebsiteConfiguration={"IndexDocument": {"Suffix": "index"}})
        path = f"/{bucket}/k"
        return [("s3", Request("GET", path)), ("website", Request("GET", "/k")), ("gcs", Request("GET", path)),
                ("gcs", Request("GET", f"/storage/v1/b/{bucket}/o/k", {"alt": "media"})),
                ("azure", Request("GET", f"/{OWNER.name}{path}", headers={"x-ms-version": AZURE_VERSION}))]

    def shared_access_read(self, **terms):
        signature = generate_container_sas(OWNER.name, self.bucket, OWNER.for_azure(), permission="r",
                                           expiry="2099-01-01T00:00:00Z", **terms)
        return [("azure", Request.to("GET", f"/{OWNER.name}/{self.bucket}/k?{signature}"))]

    def expect(self, reads, cases):
        for listener, request in reads:
            for allowed, route, source, headers in cases:
                with self.subTest(listener=listener, path=request.path, route=route.__name__, source=source, **headers):
                    answer = route(listener, request.having(headers=headers), source)
                    self.assertIn(answer.status, (200,) if allowed else REFUSED, answer.body)

    def expect_only_the_friend(self, reads):
        name = "X-Forwarded-For"
        self.expect(reads, [
            (True, self.by_tls, FRIEND, {}),
            (False, self.by_tls, STRANGER, {}),
            (True, self.by_tls, FRIEND, {name: STRANGER}),
            (False, self.by_tls, STRANGER, {name: FRIEND}),
            (True, self.by_tls, OUTER_PROXY, {name: f"{STRANGER}, {FRIEND}"}),
            (False, self.by_tls, OUTER_PROXY, {name: f"{FRIEND}, {STRANGER}"}),
            (False, self.by_tls, OUTER_PROXY, {name: f"{FRIEND}, unknown"}),
            (True, self.past_nginx, FRIEND, {name: STRANGER}),
            (False, self.past_nginx, STRANGER, {name: FRIEND})])

    def expect_only_tls(self, reads):
        claim = {"X-Forwarded-Proto": "https"}
        self.expect(reads, [
            (True, self.by_tls, FRIEND, {}),
            (False, self.in_the_clear, FRIEND, {}),
            (False, self.in_the_clear, FRIEND, claim),
            (False, self.past_nginx, FRIEND, {}),
            (False, self.past_nginx, FRIEND, claim)])

    def test_signed_requests_pass_unchanged(self):
        key, body = "a//b/../c +%2F é", bytes(3 << 20)
        self.s3.put_object(Bucket=self.bucket, Key=key, Body=body, Metadata={"a_b.c": "d"})
        found = self.s3.get_object(Bucket=self.bucket, Key=key)
        self.assertEqual((found["Body"].read(), found["Metadata"]), (body, {"a_b.c": "d"}))
        host = f"{self.bucket}.{HOSTS['s3']}"
        read = AMAZON.in_header(Request("GET", "/k"), host, OWNER)
        self.assertEqual(send(read, self.nginx.secure, host, tls=self.nginx.tls).body, b"bytes")

    def test_a_policy_sees_the_address_of_the_client(self):
        self.expect_only_the_friend(self.anonymous_reads({"IpAddress": {"aws:SourceIp": FRIEND}}))

    def test_a_policy_sees_whether_the_client_used_tls(self):
        self.expect_only_tls(self.anonymous_reads({"Bool": {"aws:SecureTransport": "true"}}))

    def test_a_shared_access_signature_sees_the_address_of_the_client(self):
        self.expect_only_the_friend(self.shared_access_read(ip=FRIEND))

    def test_a_shared_access_signature_sees_whether_the_client_used_tls(self):
        self.expect_only_tls(self.shared_access_read(protocol="https"))

    def test_links_of_s3(self):
        where = {"Bucket": self.bucket, "Key": "parts"}
        where["UploadId"] = self.s3.create_multipart_upload(**where)["UploadId"]
        part = {"PartNumber": 1, "ETag": self.s3.upload_part(**where, PartNumber=1, Body=b"x")["ETag"]}
        done = self.s3.complete_multipart_upload(**where, MultipartUpload={"Parts": [part]})
        self.assertEqual(done["Location"], f"https://s3.example.com/{self.bucket}/parts")
        fields = {**self.s3.generate_presigned_post(self.bucket, "form")["fields"], "file": "x"}
        form = "".join(f'--b\r\nContent-Disposition: form-data; name="{name}"\r\n\r\n{value}\r\n'
                       for name, value in fields.items()) + "--b--\r\n"
        posted = send(Request("POST", "/" + self.bucket, {}, {"Content-Type": "multipart/form-data; boundary=b"},
                              form.encode()), self.listeners["s3"])
        self.assertEqual(posted.headers["location"], f"https://s3.example.com/{self.bucket}/form", posted.body)

    def for_link(self, listener, request):
        """Asks past nginx and under another name, so that only the public URL can be where the link comes from."""
        address = self.listeners[listener]
        answer = send(request if listener == "azure" else GOOGLE.in_header(request, address, OWNER), address)
        self.assertEqual(answer.status, 200, answer.body)
        return answer

    def test_links_of_google_cloud_storage(self):
        objects = f"/storage/v1/b/{self.bucket}/o"
        told = json.loads(self.for_link("gcs", Request("GET", objects + "/k")).body)
        session = self.for_link("gcs", Request("POST", "/upload" + objects, {"uploadType": "resumable", "name": "new"},
                                               JSON, b"{}")).headers["location"]
        for link in (told["selfLink"], told["mediaLink"], session):
            self.assertRegex(link, r"^https://gcs\.example\.com/")
        self.assertEqual(self.as_owner("gcs", Request.to("GET", told["mediaLink"])).body, b"bytes")
        self.assertEqual(self.by_tls("gcs", Request.to("PUT", session, body=b"resumed")).status, 200)
        self.assertEqual(self.s3.get_object(Bucket=self.bucket, Key="new")["Body"].read(), b"resumed")

    def test_links_of_azure(self):
        for answer in (self.for_link("azure", azure_containers(OWNER)), self.by_tls("azure", azure_containers(OWNER))):
            self.assertRegex(answer.body.decode(), rf'ServiceEndpoint="https://azure\.example\.com/{OWNER.name}/?"')

    def test_links_of_compute_engine(self):
        for answer in (self.for_link("gce", GCE_DISKS), self.as_owner("gce", GCE_DISKS)):
            self.assertEqual(json.loads(answer.body)["selfLink"], "https://gce.example.com" + GCE_DISKS.path)

    def sign_in(self, route, **fields):
        fields = {"X-Strata-Console": "1", "Origin": "https://console.example.com", **fields}
        keys = json.dumps({"access_key": OWNER.name, "secret": OWNER.secret}).encode()
        answer = route("admin", Request("POST", "/console/session", {}, fields, keys))
        return answer, {**fields, "Cookie": answer.headers.get("set-cookie", "").partition(";")[0]}

    def test_the_console_signs_in_under_the_tls_of_the_proxy(self):
        answer, fields = self.sign_in(self.by_tls)
        self.assertEqual(answer.status, 200, answer.body)
        self.assertIn("Secure", answer.headers["set-cookie"].split("; "))
        read = Request("GET", "/console/s3", {"strata-path": f"/{self.bucket}/k"}, fields)
        self.assertEqual(self.by_tls("admin", read).body, b"bytes")

    def test_the_console_takes_no_secret_in_the_clear(self):
        for route in (self.in_the_clear, self.past_nginx):
            answer, _ = self.sign_in(route, **{"X-Forwarded-Proto": "https", "Sec-Fetch-Site": "same-origin"})
            self.assertEqual(answer.status, 403)
            self.assertIn(b"insecure_connection", answer.body)

    def test_calls_of_the_console_come_from_the_browser(self):
        policy = json.loads(readable_if(self.bucket, {"NotIpAddress": {"aws:SourceIp": FRIEND}}))
        policy["Statement"][0]["Effect"] = "Deny"
        self.s3.put_bucket_policy(Bucket=self.bucket, Policy=json.dumps(policy))
        read = Request("GET", "/console/s3", {"strata-path": f"/{self.bucket}/k"}, self.sign_in(self.by_tls)[1])
        self.assertEqual([self.by_tls("admin", read, source).status for source in (FRIEND, STRANGER)], [200, 403])

    def test_links_of_the_console(self):
        wish = json.dumps({"bucket": self.bucket, "key": "k"}).encode()
        answer = self.by_tls("admin", Request("POST", "/console/presign", {}, self.sign_in(self.by_tls)[1], wish))
        self.assertEqual(answer.status, 200, answer.body)
        link = json.loads(answer.body)["url"]
        self.assertEqual(link.partition("?")[0], f"https://s3.example.com/{self.bucket}/k")
        self.assertEqual(self.by_tls("s3", Request.to("GET", link)).body, b"bytes")


class WithoutCredentials(unittest.TestCase):
    SETTINGS = [(["--public-url", "https://s3.example.com"], {}), (["--trusted-proxy", "127.0.1.7"], {}),
                ([], {"STRATA_PUBLIC_URL": "admin=https://console.example.com"}),
                ([], {"STRATA_TRUSTED_PROXY": "127.0.1.0/24,::1"})]

    def server(self, arguments, environment):
        server = StrataServer(arguments=[*FREE_PORTS, "--website", "127.0.0.1:0", *arguments], environment=environment)
        self.addCleanup(server.__exit__)
        return server

    def listeners(self, *arguments, **environment):
        server = self.server(arguments, {**BUILT_IN, **environment})
        server.start()
        return server.status()["listeners"]

    def as_local_program(self, listeners, host=None):
        return [send(request, listeners[name], host) for name, request in (
            ("gcs", GCS_BUCKETS), ("azure", azure_containers(DEVELOPMENT)), ("gce", GCE_DISKS))]

    def refusal_at_start(self, arguments, environment):
        server = self.server(arguments, environment)
        run = subprocess.run(server.command(), env=server.environment, capture_output=True, text=True, timeout=10)
        self.assertEqual(run.returncode, 2, run.stderr)
        return run.stderr

    def test_a_bare_proxy_looks_like_a_local_program_until_it_is_named(self):
        for arguments, status in (([], 200), (["--trusted-proxy", "127.0.0.1", "--weak-credentials", "anywhere"], 401)):
            with self.subTest(arguments=arguments), Nginx(self.listeners(*arguments)) as nginx:
                self.assertEqual(send(GCS_BUCKETS, nginx.bare, HOSTS["gcs"], STRANGER).status, status)

    def test_nobody_is_the_owner_with_either_option(self):
        weak = ["--weak-credentials", "anywhere"]
        self.assertEqual([one.status for one in self.as_local_program(self.listeners(*weak))], [200] * 3)
        for arguments, environment in self.SETTINGS:
            with self.subTest(arguments=arguments, **environment):
                for answer in self.as_local_program(self.listeners(*weak, *arguments, **environment)):
                    self.assertIn(answer.status, (401, 403))

    def test_the_built_in_credentials_are_refused_with_either_option(self):
        for arguments, environment in self.SETTINGS:
            with self.subTest(arguments=arguments, **environment):
                self.assertIn("STRATA_ROOT_USER", self.refusal_at_start(arguments, {**BUILT_IN, **environment}))

    def test_local_clients_are_refused_with_either_option(self):
        for arguments, _ in self.SETTINGS[:2]:
            for option in ("--gcs-clients", "--azure-clients"):
                with self.subTest(arguments=arguments, option=option):
                    self.assertIn(option, self.refusal_at_start([*arguments, option, "local"], {}))

    def test_a_bad_value_is_named(self):
        for option, value, named in (("--public-url", "s3.example.com", "s3.example.com"),
                                     ("--public-url", "https://example.com/s3", "example.com/s3"),
                                     ("--public-url", "ftp=https://example.com", "ftp"),
                                     ("--trusted-proxy", "127.0.0.1/33", "127.0.0.1/33")):
            with self.subTest(value=value):
                self.assertIn(named, self.refusal_at_start([option, value], {}))

    def test_a_domain_passes_the_guard_against_rebinding(self):
        listeners = self.listeners("--domain", "strata.example.com")
        self.assertEqual([one.status for one in self.as_local_program(listeners, "strata.example.com")], [200] * 3)
        for host in ("other.example.com", "notstrata.example.com"):
            for answer in self.as_local_program(listeners, host):
                self.assertIn(answer.status, (401, 403))

    def test_the_guard_names_the_option(self):
        for answer in self.as_local_program(self.listeners(), "other.example.com")[:2]:
            self.assertIn(answer.status, (401, 403))
            self.assertIn(b"--domain", answer.body)


class OnIpv6(StrataServer):
    def command(self):
        words = super().command()
        words[words.index("--s3") + 1] = "[::ffff:127.0.0.1]:0"
        return words


class WithoutProxy(unittest.TestCase):
    def expect_only_the_friend(self, server):
        address = "127.0.0.1:" + server.s3_address.rpartition(":")[2]
        policy = readable_if("box", {"IpAddress": {"aws:SourceIp": FRIEND + "/32"}}).encode()
        for request in (Request("PUT", "/box"), Request("PUT", "/box/k", body=b"bytes"),
                        Request("PUT", "/box", {"policy": ""}, body=policy)):
            self.assertLess(send(AMAZON.in_header(request, address, OWNER), address).status, 300)
        read = Request("GET", "/box/k", headers={"X-Forwarded-For": FRIEND})
        self.assertEqual([send(read, address, source=source).status for source in (FRIEND, STRANGER, "127.0.0.1")],
                         [200, 403, 403])

    def test_no_proxy_is_trusted_by_default(self):
        with StrataServer(arguments=FREE_PORTS) as server:
            self.expect_only_the_friend(server)

    def test_an_ipv4_client_of_an_ipv6_listener_has_its_ipv4_address(self):
        with OnIpv6(arguments=FREE_PORTS) as server:
            self.expect_only_the_friend(server)


if __name__ == "__main__":
    unittest.main(verbosity=2)
