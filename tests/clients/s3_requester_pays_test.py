"""Requester Pays: other accounts must accept the charges, and anonymous callers cannot."""

import unittest

from deliveries import Deliveries, admit, new_account, new_bucket
from emulated import call

OBJECT = {"Bucket": "box", "Key": "key"}


class RequesterPays(Deliveries):
    def test_who_may_read_a_public_bucket(self):
        other, user = new_account(self)[1], self.user({"Action": "s3:*", "Resource": "*"})
        self.s3.delete_public_access_block(Bucket="box")
        admit(self.s3, "box", "*", "s3:GetObject")
        self.s3.put_object(**OBJECT)
        copy = {"Bucket": new_bucket(other), "Key": "copy", "CopySource": OBJECT}
        for payer, unpaid, anonymous, charged in (("Requester", "AccessDenied", 403, "requester"),
                                                  ("BucketOwner", "ok", 200, None)):
            self.s3.put_bucket_request_payment(Bucket="box", RequestPaymentConfiguration={"Payer": payer})
            self.assertEqual(self.s3.get_bucket_request_payment(Bucket="box")["Payer"], payer)
            self.assertNotIn("RequestCharged", user.get_object(**OBJECT))
            self.assertEqual(self.outcome(other.get_object, **OBJECT), unpaid)
            self.assertEqual(self.outcome(other.copy_object, **copy), unpaid)
            other.copy_object(**copy, RequestPayer="requester")
            self.assertEqual(other.get_object(**OBJECT, RequestPayer="requester").get("RequestCharged"), charged)
            self.assertEqual(self.outcome(other.put_object, **OBJECT, RequestPayer="requester"), "AccessDenied")
            self.assertEqual(call("GET", self.server.endpoint + "/box/key?x-amz-request-payer=requester")[0], anonymous)


if __name__ == "__main__":
    unittest.main()
