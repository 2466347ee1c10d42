"""libcurl is loaded at the first request to another server, and a failure to load it loses nothing."""

import pathlib
import tempfile
import unittest

import boto3

from strata_server import ACCESS_KEY, BINARY, SECRET_KEY, StrataServer, wait_for
from webhook_receiver import Receiver


def subscribe(server, url):
    sns = boto3.client("sns", endpoint_url=server.endpoint, region_name="us-east-1", aws_access_key_id=ACCESS_KEY,
                       aws_secret_access_key=SECRET_KEY)
    sns.subscribe(TopicArn=sns.create_topic(Name="news")["TopicArn"], Protocol="http", Endpoint=url)
    sns.close()


@unittest.skipIf(b"/build/conda/lib" in pathlib.Path(BINARY).read_bytes(), "its RPATH comes before LD_LIBRARY_PATH")
class Libcurl(unittest.TestCase):
    def hide_library(self):
        """A file that the linker finds first, and cannot load; and the variables for that."""
        folder = self.enterContext(tempfile.TemporaryDirectory())
        broken = pathlib.Path(folder, "libcurl.so.4")
        broken.write_text("no library")
        return broken, {"LD_LIBRARY_PATH": folder}

    def test_a_post_waits_until_it_can_be_loaded(self):
        broken, variables = self.hide_library()
        with Receiver() as hook, StrataServer(environment=variables) as server:
            subscribe(server, hook.url)
            wait_for(lambda: "libcurl.so.4 cannot be loaded" in server.log(), 30, "the log to name the library")
            broken.unlink()
            self.assertEqual(hook.next().json()["Type"], "SubscriptionConfirmation")

    def test_a_start_that_needs_it_names_what_to_install(self):
        for arguments, variables in ((["--webhook=hook=http://127.0.0.1:1"], {}),
                                     ([], {"PUBSUB_EMULATOR_HOST": "127.0.0.1:1"})):
            server = StrataServer(self.enterContext(tempfile.TemporaryDirectory()),
                                  environment=self.hide_library()[1] | variables)
            started = server.run_verb("serve", *arguments, check=False)
            self.assertNotEqual(started.returncode, 0)
            self.assertIn("apt-get install libcurl4", started.stderr)


if __name__ == "__main__":
    unittest.main(verbosity=2)
