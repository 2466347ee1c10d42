"""The console's fault rules, profiles, trace and cost in a real browser, checked with boto3 and the command line."""

import json
import unittest

import boto3
from botocore.config import Config
from botocore.exceptions import BotoCoreError, ClientError
from browser import PROGRAM, Browser
from strata_server import ACCESS_KEY, SECRET_KEY, StrataServer


@unittest.skipUnless(PROGRAM, "chromium is not installed")
class ConsoleEmulationTest(unittest.TestCase):
    def setUp(self) -> None:
        self.server = self.enterContext(StrataServer(arguments=["--testing", "--buckets", "orders"]))
        self.s3 = boto3.client("s3", "us-east-1", endpoint_url=self.server.endpoint, aws_access_key_id=ACCESS_KEY,
                               aws_secret_access_key=SECRET_KEY, config=Config(retries={"total_max_attempts": 1}))
        self.browser = Browser()
        self.addCleanup(self.browser.close)
        self.browser.open(self.server.admin)
        self.browser.fill("Access key", ACCESS_KEY)
        self.browser.fill("Secret key", SECRET_KEY)
        self.browser.click("Sign in")
        self.browser.click("Emulation")

    def tearDown(self) -> None:
        self.assertEqual(self.browser.problems, [], "the page threw")

    def see_requests(self, *texts: str) -> None:
        """The list has exactly one row for each text, the newest first."""
        self.browser.until(f"((rows, texts) => rows.length === texts.length && texts.every((text, at) => "
                           f"rows[at].innerText.includes(text)))"
                           f"(document.querySelectorAll('.requests tbody tr'), {json.dumps(texts)})")

    def test_rules_are_added_found_in_the_trace_and_removed(self) -> None:
        browser = self.browser
        browser.click("New rule")
        browser.until("document.querySelector('option[value=PutObject]') !== null")
        browser.fill("Error", "throttle")
        browser.fill("Key", "slow/*")
        browser.fill("Operation", "PutObjekt")
        browser.click("Add rule")
        browser.see("There is no operation")
        browser.fill("Operation", "PutObject")
        browser.click("Add rule")
        browser.see("1 fault rule is active")
        self.server.run_verb("fault", "add", "reset", "--key", "gone")
        self.server.run_verb("fault", "add", "delay", "--key", "late", "--delay", "5ms")
        with self.assertRaisesRegex(ClientError, "SlowDown"):
            self.s3.put_object(Bucket="orders", Key="slow/ä b")
        browser.click("1 hit")
        with self.assertRaises(BotoCoreError):
            self.s3.get_object(Bucket="orders", Key="gone")
        self.s3.put_object(Bucket="orders", Key="late")
        self.see_requests("orders/slow/ä b")
        browser.fill("Filter", "bucket:orders rule:")
        self.see_requests("rule 3", "rule 2", "rule 1")
        browser.fill("Filter", "is:held")
        self.see_requests("held")
        browser.fill("Filter", "is:reset")
        self.see_requests("orders/gone")

        browser.click("3 fault rules are active")
        browser.click("Remove rule 1")
        browser.see("2 fault rules are active")
        self.s3.put_object(Bucket="orders", Key="slow/a")
        browser.click("Remove all")
        browser.click("Remove the rules")
        browser.until("T.has('No fault rules') && !T.has('active')")
        self.assertEqual(self.server.status()["faults"], [])

    def test_profiles_and_a_moved_clock_show_on_every_page(self) -> None:
        browser = self.browser
        browser.click("Profiles")
        browser.click("For one bucket")
        browser.fill("Bucket", "orders")
        browser.click("Choose")
        browser.see("1 bucket has a profile")
        browser.choose("Profile of all buckets", "gcs")
        browser.see("Buckets have the profile gcs, except 1")
        self.assertEqual(self.server.status()["object_profiles"], {"*": "gcs", "orders": "s3-standard"})
        self.server.run_verb("clock", "advance", "3d")
        browser.click("Remove the choice for orders")
        browser.click("Buckets")
        browser.until("T.has('The clock is 3 days ahead') && T.has('the profile gcs') && !T.has('except')")

    def test_the_bill_has_traffic_since_the_mark_and_a_month_of_volumes(self) -> None:
        browser = self.browser
        for key in "ab":
            self.s3.put_object(Bucket="orders", Key=key, Body=b"x")
        browser.click("Cost")
        browser.see("PutObject 2 requests, write")
        browser.see("$0.0000100")  # AWS takes $5 for a million
        browser.see("current 2 objects")
        self.server.run_verb("volume", "create", "db", "10G")
        browser.click("Count from now")
        browser.until("!T.has('PutObject') && !T.has('10 GiB')")
        browser.click("Add up again")
        browser.see("$0.80")  # gp3
        browser.see("unchecked Azure Premium SSD v2")


if __name__ == "__main__":
    unittest.main()
