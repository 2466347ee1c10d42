"""A base for quick tests of the console's pages: the tests of a class share one server and one browser."""

import json
import unittest

import boto3
from botocore.config import Config
from browser import PROGRAM, Browser
from strata_server import ACCESS_KEY, SECRET_KEY, StrataServer

MARKUP = "<img src=x onerror=alert(1)>"


@unittest.skipUnless(PROGRAM, "chromium is not installed")
class ConsoleCase(unittest.TestCase):
    ARGUMENTS: list[str] = []

    @classmethod
    def setUpClass(cls):
        cls.server = cls.enterClassContext(StrataServer(arguments=["--durability", "relaxed", *cls.ARGUMENTS]))
        cls.s3 = cls.server.boto3()
        cls.browser = Browser()
        cls.addClassCleanup(cls.browser.close)
        cls.sign_in(cls.server)

    def tearDown(self):
        problems, self.browser.problems = self.browser.problems, []
        self.assertEqual(problems, [], "the page threw")
        self.assertFalse(self.browser.run("T.has('This page has failed')"))
        self.assertIsNone(self.browser.run("document.querySelector('img[src=x]')?.src"), "text became markup")

    @classmethod
    def sign_in(cls, server, key=ACCESS_KEY, secret=SECRET_KEY):
        cls.browser.call("Network.clearBrowserCookies")
        cls.browser.open(server.admin)
        cls.browser.fill("Access key", key)
        cls.browser.fill("Secret key", secret)
        cls.browser.click("Sign in")
        cls.browser.until("!T.field('Secret key')")

    @classmethod
    def client(cls, service, region="us-east-1"):
        return boto3.client(service, region, endpoint_url=cls.server.endpoint, aws_access_key_id=ACCESS_KEY,
                            aws_secret_access_key=SECRET_KEY, config=Config(retries={"total_max_attempts": 1}))

    def go(self, address):
        """By way of another page, so that this one loads anew."""
        self.browser.run("location.hash = '#/buckets/-?view=settings&tab=delete'")
        self.browser.see("Delete this bucket")
        self.browser.run(f"location.hash = {json.dumps(address)}")
        self.browser.until("!T.has('Delete this bucket')")

    def see_all(self, selector, texts):
        """The elements have exactly these texts, in this order."""
        self.browser.until(f"JSON.stringify([...document.querySelectorAll({json.dumps(selector)})]"
                           f".map((one) => one.textContent)) === JSON.stringify({json.dumps(texts)})")
