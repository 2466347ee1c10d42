"""The console's queues, topics, notifications and waiting events in a real browser, checked with boto3."""

import http.server
import json
import queue
import threading
import unittest

from console_case import MARKUP, ConsoleCase
from strata_server import wait_for


class Endpoint(http.server.BaseHTTPRequestHandler):
    def do_POST(self):
        self.server.posts.put(json.loads(self.rfile.read(int(self.headers["content-length"]))))
        self.send_response(400 if self.path == "/refuses" else 204)
        self.send_header("content-length", "0")
        self.end_headers()

    def log_message(self, *_):
        pass


class ConsoleQueuesTest(ConsoleCase):
    @classmethod
    def setUpClass(cls):
        cls.endpoint = cls.enterClassContext(http.server.ThreadingHTTPServer(("127.0.0.1", 0), Endpoint))
        cls.endpoint.posts = queue.Queue()
        threading.Thread(target=cls.endpoint.serve_forever, args=(0.05,), daemon=True).start()
        cls.addClassCleanup(cls.endpoint.shutdown)
        cls.url = f"http://127.0.0.1:{cls.endpoint.server_port}"
        cls.ARGUMENTS = ["--webhook", f"picky={cls.url}/refuses"]
        super().setUpClass()
        cls.sqs, cls.sns = cls.client("sqs"), cls.client("sns")

    def make_queue(self, name, **attributes):
        url = self.sqs.create_queue(QueueName=name, Attributes=attributes)["QueueUrl"]
        return url, self.sqs.get_queue_attributes(QueueUrl=url, AttributeNames=["QueueArn"])["Attributes"]["QueueArn"]

    def receive(self, url, **options):
        return self.sqs.receive_message(QueueUrl=url, MaxNumberOfMessages=10, AttributeNames=["All"],
                                        MessageAttributeNames=["All"], **options).get("Messages", [])

    def post(self, path, form):
        """As the page calls; returns the status and the body."""
        return self.browser.run(
            f"fetch({json.dumps(path)}, {{method: 'POST', headers: {{'X-Strata-Console': '1'}}, "
            f"body: {json.dumps(form)}}}).then(async (response) => [response.status, await response.text()])")

    def test_a_queue_is_made_filled_purged_and_deleted(self):
        browser = self.browser
        self.go("#/queues")
        browser.click("New queue")
        browser.fill("Name", "made")
        browser.fill("Visibility timeout", "90")
        browser.click("Make queue")
        browser.see("1 min 30 s")
        url = self.sqs.get_queue_url(QueueName="made")["QueueUrl"]
        browser.see(url)
        browser.click("Send a message")
        browser.fill("Body", "a+b & ä\n%41")
        browser.click("Add")
        browser.fill("Attributes: name 1", "kind")
        browser.fill("Attributes: value 1", "test")
        browser.click("Send")
        browser.see("1 visible, 0 in flight")
        [message] = self.receive(url)
        self.assertEqual(message["Body"], "a+b & ä\n%41")
        self.assertEqual(message["MessageAttributes"]["kind"]["StringValue"], "test")
        browser.click("Queues")
        browser.fill("Find a queue", "made")
        self.see_all(".counts td", ["made", "0", "1", "0"])
        browser.click("made")
        browser.click("Purge")
        browser.click("Delete all messages")
        browser.see("0 visible, 0 in flight")
        browser.click("Delete")
        browser.click("Delete the queue")
        browser.see("made is deleted")
        self.assertNotIn(url, self.sqs.list_queues().get("QueueUrls", []))

    def test_looking_at_messages_leaves_them_as_they_are(self):
        dead_url, dead = self.make_queue("dead")
        url, _ = self.make_queue("seen", RedrivePolicy=json.dumps({"deadLetterTargetArn": dead, "maxReceiveCount": 1}))
        body = '{"id":12345678901234567890}'
        self.sqs.send_message(QueueUrl=url, MessageBody=body,
                              MessageAttributes={"note": {"DataType": "String", "StringValue": MARKUP}})
        self.sqs.send_message(QueueUrl=url, MessageBody=MARKUP)
        self.go("#/queues/sqs/seen")
        self.see_all(".beginning", [body, MARKUP])
        self.browser.click(body)
        self.see_all("dialog pre", ['{\n  "id": 12345678901234567890\n}'])
        self.browser.see(MARKUP + " String")
        messages = self.receive(url, VisibilityTimeout=0)
        self.assertEqual([one["Attributes"]["ApproximateReceiveCount"] for one in messages], ["1", "1"])
        # The next receive would make dead letters of them.
        status, text = self.post("/console/queues/peek", "Action=ReceiveMessage&QueueUrl=seen")
        self.assertEqual((status, text.count("<Body>"), text.count("ReceiptHandle")), (200, 2, 0))
        self.assertEqual(self.receive(dead_url), [])

    def test_queues_of_another_region(self):
        self.client("sqs", "eu-west-1").create_queue(QueueName="far")
        self.go("#/queues")
        self.browser.click("Region: us-east-1")
        self.browser.fill("Region", "eu-west-1")
        self.browser.click("Show it")
        self.browser.click("far")
        self.browser.see("arn:aws:sqs:eu-west-1:")
        self.assertEqual(self.post("/console/queues/sqs?region=a%2Fs3", "Action=ListQueues")[0], 400)
        self.assertEqual(self.post("/console/queues/ec2", "Action=DescribeVolumes")[0], 404)

    def test_a_topic_delivers_to_its_subscriptions(self):
        browser = self.browser
        url, _ = self.make_queue("reader")
        self.go("#/queues/sns")
        browser.click("New topic")
        browser.fill("Name", "news")
        browser.click("Make topic")
        browser.click("New subscription")
        browser.fill("Queue", "raeder")
        browser.click("Subscribe")
        browser.see("There is no such queue")
        browser.fill("Queue", "reader")
        browser.run("T.field('Raw messages').click()")
        browser.click("Subscribe")
        browser.see("queue reader raw")
        browser.click("Publish a message")
        browser.fill("Body", "hello")
        browser.click("Publish")
        browser.see("The message is published")
        self.assertEqual([one["Body"] for one in self.receive(url)], ["hello"])
        browser.click("Unsubscribe")
        browser.click("End it")
        browser.see("There are none")

        browser.click("New subscription")
        browser.choose("Deliver to", "http")
        browser.fill("URL", self.url + "/takes")
        browser.click("Subscribe")
        browser.see("not confirmed yet")
        posts = iter(lambda: self.endpoint.posts.get(timeout=30), None)
        link = next(one["SubscribeURL"] for one in posts if "SubscribeURL" in one)
        self.assertTrue(link.startswith(self.server.endpoint + "/"), link)
        browser.click("Delete")
        browser.click("Delete the topic")
        browser.see("No topics in us-east-1")

    def test_a_notification_is_added_and_removed_beside_another(self):
        browser = self.browser
        url, arn = self.make_queue("uploads")
        self.s3.create_bucket(Bucket="photos")
        other = {"Id": MARKUP, "QueueArn": arn, "Events": ["s3:ObjectRemoved:Delete"]}
        self.s3.put_bucket_notification_configuration(
            Bucket="photos", NotificationConfiguration={"QueueConfigurations": [other]})
        self.go("#/buckets/photos?view=settings&tab=notifications")
        browser.click("New notification")
        browser.fill("Name", "uploads")
        browser.fill("Key begins with", "a+b c/")
        browser.click("Add it")
        browser.see("prefix a+b c/")
        self.sqs.purge_queue(QueueUrl=url)
        self.s3.put_object(Bucket="photos", Key="a+b c/cat")
        self.assertIn("cat", self.receive(url, WaitTimeSeconds=20)[0]["Body"])
        self.sqs.delete_queue(QueueUrl=url)
        browser.click("Remove notification 2")
        browser.click("Remove it")
        browser.until("!T.has('a+b c/')")
        self.assertEqual(self.s3.get_bucket_notification_configuration(Bucket="photos")["QueueConfigurations"], [other])

    def test_stuck_events_are_shown_with_their_error_and_dropped(self):
        browser = self.browser
        self.s3.create_bucket(Bucket="stuck")
        self.go("#/buckets/stuck?view=settings&tab=notifications")
        browser.click("New notification")
        browser.choose("Send to", "webhook")
        browser.fill("Name", "picky")
        browser.click("Add it")
        browser.see("arn:minio:sqs::picky:webhook")
        for key in (MARKUP, "b", "c"):
            self.s3.put_object(Bucket="stuck", Key=key)
        wait_for(lambda: self.server.status()["events"]["parked"] == 3, 30, "three parked events")
        browser.click("waiting events")
        browser.until("T.has('webhook:picky') && T.has('3 events') && T.has('400')")
        browser.click(f"Drop the event for {MARKUP}")
        browser.click("Drop it")
        browser.see("2 parked")
        browser.click("Drop…")
        browser.click("Drop them")
        browser.see("2 events dropped")
        # On Ceph another server may have dropped them. This one learns of it at its next count.
        wait_for(lambda: self.server.status()["events"]["waiting"] == 0, 30, "no event to wait")

    def test_a_user_can_do_only_what_the_policies_allow(self):
        url, allowed = self.make_queue("allowed")
        secret_url, _ = self.make_queue("secret")
        self.sqs.send_message(QueueUrl=url, MessageBody="for ann")
        self.sqs.send_message(QueueUrl=secret_url, MessageBody="not for ann")
        topic = self.sns.create_topic(Name="anns")["TopicArn"]
        self.addCleanup(self.sns.delete_topic, TopicArn=topic)
        iam = self.client("iam")
        iam.create_user(UserName="ann")
        iam.put_user_policy(UserName="ann", PolicyName="own", PolicyDocument=json.dumps({
            "Version": "2012-10-17", "Statement": [
                {"Effect": "Allow", "Action": ["sqs:ReceiveMessage", "sns:*"], "Resource": [allowed, topic]}]}))
        key = iam.create_access_key(UserName="ann")["AccessKey"]
        self.addCleanup(self.sign_in, self.server)
        self.sign_in(self.server, key["AccessKeyId"], key["SecretAccessKey"])
        self.go("#/queues")
        self.browser.fill("Find a queue", "allowed")
        self.assertFalse(self.browser.run("T.has('Waiting events')"))
        self.browser.click("Open the queue allowed")
        self.browser.see("for ann")
        for path, form in (("queues/peek", "Action=ReceiveMessage&QueueUrl=secret"),
                           ("queues/peek", "Action=PurgeQueue&QueueUrl=allowed"),
                           ("queues/sqs", "Action=SendMessage&QueueUrl=allowed&MessageBody=x"),
                           ("queues/sns", f"Action=Subscribe&TopicArn={topic}&Protocol=http&Endpoint={self.url}"),
                           ("control/v1/events/drop", '{"target": "webhook:picky"}'),
                           ("control/v1/reset", "{}")):
            self.assertEqual(self.post("/console/" + path, form)[0], 403, form)
        self.browser.click("Sign out")
        self.browser.see("Secret key")
        self.assertEqual(self.post("/console/queues/peek", "Action=ReceiveMessage&QueueUrl=allowed")[0], 401)


if __name__ == "__main__":
    unittest.main()
