"""A queue can be emptied and deleted on a full disk, also when strict checks have to note the time of that."""

import sys
import unittest

from botocore.exceptions import ClientError

import small_disk
from deletes_only import leave_room_for_deletes_only
from ec2_test import client
from strata_server import StrataServer


class FullDisk(unittest.TestCase):
    def setUp(self):
        server = StrataServer(arguments=["--replicas", "1", "--buckets", "padding", "--s3-checks", "strict"])
        server.data = small_disk.mounted() / self._testMethodName
        self.s3 = self.enterContext(server).boto3()
        self.sqs = client(server, "sqs")
        self.url = self.sqs.create_queue(QueueName="jobs")["QueueUrl"]
        self.sqs.send_message(QueueUrl=self.url, MessageBody="one")
        self.others = small_disk.Others(small_disk.mounted())
        self.addCleanup(self.others.free)

    def test_a_purge(self):
        self.others.fill()
        with self.assertRaisesRegex(ClientError, "InsufficientStorage"):
            self.s3.put_object(Bucket="padding", Key="large", Body=bytes(2_000_000))
        self.sqs.purge_queue(QueueUrl=self.url)
        self.assertNotIn("Messages", self.sqs.receive_message(QueueUrl=self.url))

    def test_deletions_with_room_for_deletes_only(self):
        urls = [self.url, *(self.sqs.create_queue(QueueName=f"q{number}")["QueueUrl"] for number in range(20))]
        leave_room_for_deletes_only(self.s3, self.others)
        for url in urls:
            self.others.fill()
            self.sqs.delete_queue(QueueUrl=url)
        self.assertNotIn("QueueUrls", self.sqs.list_queues())


if __name__ == "__main__":
    if small_disk.mounted():
        unittest.main()
    sys.exit(small_disk.run_on("tmpfs", "100m", __file__))
