"""The job of a large backlog: events wait for a webhook that is down, survive a kill, and must all arrive."""

import contextlib
import re
import selectors
import socket
import time

from bench.common.processes import BenchError
from bench.object.aws_call import AwsCaller
from bench.object.scratch_server import ACCESS_KEY, BUCKET
from bench.scale import keys
from bench.scale.trial import SAMPLE_SECONDS, Setting, Step, Trial, started
from bench.scale.turns import Turns

PUTS_PER_RUN = 10_000  # so that the smaller size has ten turns
STALL_SECONDS_MAX = 120
POST_BYTES_MAX = 64 << 10
RULES = (b"<NotificationConfiguration><QueueConfiguration><Queue>arn:minio:sqs::scale:webhook</Queue>"
         b"<Event>s3:ObjectCreated:*</Event></QueueConfiguration></NotificationConfiguration>")
ACCEPTED = b"HTTP/1.1 200 OK\r\nContent-Length: 0\r\n\r\n"

_LENGTH = re.compile(rb"\ncontent-length: *(\d{1,9})", re.IGNORECASE)
_KEY = re.compile(rb'"key": *"key-(\d{12})"')


class Webhook:
    """Notes which keys have had their event. It holds its port from the start, but refuses connections until
    listen(). The server posts one event at a time, so a post costs here as little as it can."""

    def __init__(self, count: int) -> None:
        self.arrived = bytearray(count)
        self.missing = count
        self._selector = selectors.DefaultSelector()
        self._partial: dict[socket.socket, bytes] = {}
        self._listener = socket.socket()
        self._listener.bind(("127.0.0.1", 0))
        self.url = f"http://127.0.0.1:{self._listener.getsockname()[1]}/"

    def close(self) -> None:
        self._selector.close()
        for opened in (self._listener, *self._partial):
            opened.close()

    def listen(self) -> None:
        self._listener.listen()
        self._selector.register(self._listener, selectors.EVENT_READ, self._listener)

    def serve(self, seconds: float) -> bool:
        """Handles what comes first within this time. False if nothing came."""
        ready = self._selector.select(seconds)
        for key, _ in ready:
            if key.data is self._listener:
                connection = self._listener.accept()[0]
                self._partial[connection] = b""
                self._selector.register(connection, selectors.EVENT_READ, connection)
            else:
                self._receive(key.data)
        return bool(ready)

    def _receive(self, connection: socket.socket) -> None:
        piece = connection.recv(POST_BYTES_MAX)
        post = self._partial[connection] = self._partial[connection] + piece
        if not piece:
            self._selector.unregister(connection)
            del self._partial[connection]
            connection.close()
            return
        if len(post) > POST_BYTES_MAX:
            raise BenchError("a post to the webhook is too long")
        head, gap, body = post.partition(b"\r\n\r\n")
        length = _LENGTH.search(head)
        if not gap or (length and len(body) < int(length[1])):
            return
        connection.sendall(ACCEPTED)
        self._partial[connection] = b""
        key = _KEY.search(body)
        if not key or (number := int(key[1])) >= len(self.arrived):
            raise BenchError(f"the webhook got an event that no PUT caused: {post[:1000]!r}")
        self.missing -= not self.arrived[number]  # a repetition is allowed
        self.arrived[number] = 1


def subscribe(trial: Trial) -> None:
    AwsCaller(trial.server.host, "s3", ACCESS_KEY, trial.server.secret).call(
        "PUT", f"/{BUCKET}", {"notification": ""}, RULES, {"x-amz-skip-destination-validation": "true"})


def expect_waiting(trial: Trial, count: int) -> None:
    if (waiting := trial.status()["events"]["waiting"]) != count:
        raise BenchError(f"{waiting:,} events wait, not {count:,}")


def drain(trial: Trial, webhook: Webhook) -> Turns:
    """Until nothing waits. Fails if an event has not come by then."""
    yield trial  # no post is to be in flight during the other size's start
    webhook.listen()
    trial.command("events", "retry")
    fewest, progressed = webhook.missing, time.monotonic()
    while webhook.serve(SAMPLE_SECONDS) or trial.status()["events"]["waiting"]:
        if webhook.missing < fewest:
            fewest, progressed = webhook.missing, time.monotonic()
        elif time.monotonic() - progressed > STALL_SECONDS_MAX:
            raise BenchError(f"the backlog does not drain: {trial.status()['events']}")
        trial.done = len(webhook.arrived) - webhook.missing
        trial.tick()
        yield trial
    if webhook.missing:
        raise BenchError(f"{webhook.missing:,} events never came, the first for "
                         + keys.KEY_FORMAT % webhook.arrived.index(0))


def run(setting: Setting, count: int, steps: list[Step]) -> Turns:
    with contextlib.closing(Webhook(count)) as webhook:
        with started(setting, f"{count:,} events", steps, "--webhook", f"scale={webhook.url}") as trial:
            subscribe(trial)
            with trial.step("PUT, webhook down", "event", count):
                yield from keys.load(trial, "put", count, per_run=PUTS_PER_RUN)
                expect_waiting(trial, count)
            # A start counts the events that wait, so its cost is per event.
            trial.restart(lambda: expect_waiting(trial, count), "event", count)
            with trial.step("drain", "event", count):
                yield from drain(trial, webhook)
