"""Debian's boto3, which reads no AWS_ENDPOINT_URL, is led to the emulator too. Runs with Debian's Python."""

import unittest

import boto3_redirect


class Boto3(boto3_redirect.Redirect):
    pass


if __name__ == "__main__":
    unittest.main(verbosity=2)
