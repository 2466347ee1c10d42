"""Runs `strata fault-test` with a queue, and with consumers that are shell functions."""

import json

from fault_test_rig import FUNCTIONS, FaultTestCase

# receive prints "HANDLE BODY ID" for each message. drain and serve call their argument with BODY and ID.
QUEUE_FUNCTIONS = r"""
aws() { curl -sSf --aws-sigv4 aws:amz:us-east-1:$1 -u $AWS_ACCESS_KEY_ID:$AWS_SECRET_ACCESS_KEY \
  -d "Action=$2" $AWS_ENDPOINT_URL/; }
sqs() { aws sqs "$1&QueueUrl=$AWS_ENDPOINT_URL/123456789012/${2:-pay}"; }
send() { for body; do sqs "SendMessage&MessageBody=$body" > /dev/null; done; }
field() { value=${2#*<$1>}; printf '%s ' "${value%%<*}"; }
receive() {
  rest=$(sqs "ReceiveMessage$1" $2) || return
  while [ "$rest" != "${rest#*<Message>}" ]; do
    rest=${rest#*<Message>}
    for name in ReceiptHandle Body MessageId; do field $name "$rest"; done; echo
  done
}
handle() {
  echo "$batch" | while read -r receipt body id; do
    [ -n "$id" ] && $1 $body $id && sqs "DeleteMessage&ReceiptHandle=$receipt" > /dev/null
  done
}
drain() { while batch=$(retry receive "$2") || exit; [ -n "$batch" ]; do handle $1; done; true; }
serve() { while :; do batch=$(receive '&WaitTimeSeconds=20'); handle $1; done; }
log() { printf %s $1 >> $FAULT_DIR/log; }
store() { put $1 $2; }
left() { sqs 'GetQueueAttributes&AttributeName.1=All' $1 | grep -o 'OfMessages[A-Za-z]*</Name><Value>[0-9]*' |
  awk -F'>' '{ sum += $NF } END { print sum }'; }
"""
LOG = "cat $FAULT_DIR/log; printf ' '; left"


class QueueCase(FaultTestCase):
    """The queue `pay` hides a message for an hour, and moves it to `dead` after three receives."""

    def setUp(self):
        super().setUp()
        (self.folder / "functions").write_text(FUNCTIONS + QUEUE_FUNCTIONS)
        redrive = {"deadLetterTargetArn": "arn:aws:sqs:us-east-1:123456789012:dead", "maxReceiveCount": 3}
        pay = {"name": "pay", "attributes": {"VisibilityTimeout": "3600", "RedrivePolicy": json.dumps(redrive)}}
        (self.folder / "init.json").write_text(json.dumps({
            "queues": [{"name": "dead"}, pay], "topics": [{"name": "news", "subscribers": ["pay"], "raw": True}]}))

    def command(self, *options, **commands):
        return super().command("--init", "init.json", "--account", "123456789012", *options, **commands)
