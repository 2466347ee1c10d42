"""Three clouds for tests: a server on throwaway data, with clients, faults, a journal, a clock and a bill."""

import contextlib
import os
import threading
from collections.abc import Iterator, Mapping
from typing import Any, Optional, Union

from strata_storage import aws_redirect, clients, refusals
from strata_storage.clock import Clock
from strata_storage.control import Control, StrataError
from strata_storage.cost import Meter
from strata_storage.events import Watch
from strata_storage.faults import Fault, Profile
from strata_storage.journal import Journal
from strata_storage.server import FREE_PORTS, Server
from strata_storage.states import States

BUILT_IN_KEY = "test"  # of --like localstack and --like moto; the secret too
LISTENERS = ("--s3", "--admin", "--nbd", "--website", "--gcs", "--azure", "--gce")


class Emulator(Server):
    """A Server with --testing, always in a temporary folder. arguments: more of `strata serve`, as "--init", FILE.
    With "--temporary" it is cheap enough to start for each test.

    requests(...) lists the journal, and has count(), wait() and clear(). cost() is the bill, and has mark().
    clock has now() and advance(). states() lists the saved states, and has save(), restore() and remove()."""

    requests: Journal
    cost: Meter
    clock: Clock
    states: States
    reset_state: Optional[str] = None  # the saved state to which reset() returns

    def __init__(self, *arguments: str, port: Optional[int] = None, access_key: Optional[str] = None,
                 secret_key: Optional[str] = None) -> None:
        super().__init__(*arguments, port=port, access_key=access_key, secret_key=secret_key)
        if access_key is None and secret_key is None and self._can_take_any_key():
            self.access_key = self.secret_key = BUILT_IN_KEY
        if self._option("--tls-cert") is not None:
            raise ValueError("the clients of an Emulator speak plain HTTP; for TLS use Server")
        self.region = self._option("--region") or Server.region
        self._aws = clients.AwsClients()
        self._watches: list[Watch] = []
        self._pause_lock = threading.Lock()
        self._pauses = 0  # open blocks of no_faults(), which may overlap
        self._was_paused = True  # before the first of them, as during fixtures
        self._failed_check: Optional[Exception] = None  # the last exception that left no_faults()

    def __enter__(self) -> "Emulator":
        super().__enter__()
        self._control = Control(self._data)
        # Not /dev/null: programs that load it themselves, as DVC does, need a regular file.
        self._aws_config = self._data / "aws-config"
        self._aws_config.touch()
        self.requests = Journal(self._control)
        self.cost = Meter(self._control)
        self.clock = Clock(self._control)
        self.states = States(self._control)
        return self

    def _defaults(self) -> dict[str, str]:
        storage = {} if self._is_temporary() else {"STRATA_REPLICAS": "1", "STRATA_DURABILITY": "relaxed"}
        return {**FREE_PORTS, **storage, "STRATA_TESTING": "on",
                "STRATA_GCS_CLIENTS": "local", "STRATA_AZURE_CLIENTS": "local"}

    def _can_take_any_key(self) -> bool:
        """The server does so with its built-in keys, which it refuses if other machines can reach it."""
        if self._option("--like") not in ("localstack", "moto"):
            return False
        if self._option("--weak-credentials") == "anywhere":
            return True
        addresses = [address for address in map(self._option, LISTENERS) if address and ":" in address]
        return (all(address.startswith(("127.", "localhost:", "[::1]:")) for address in addresses)
                and not any(map(self._option, ("--config", "--public-url", "--trusted-proxy"))))

    def _keys(self) -> dict[str, str]:
        built_in = self.access_key == self.secret_key == BUILT_IN_KEY and self._can_take_any_key()
        return {} if built_in else super()._keys()

    def s3(self, **options: Any) -> Any:
        """A boto3 client of S3. options: those of boto3.client()."""
        return self.aws("s3", **options)

    def aws(self, service: str, **options: Any) -> Any:
        """A boto3 client of any service, such as "iam", "sts", "ec2" or "ebs"."""
        return self._aws.make(self, service, options)

    def gcs(self, **options: Any) -> Any:
        """A google.cloud.storage.Client."""
        return clients.gcs_client(self, options)

    def azure(self, **options: Any) -> Any:
        """An azure.storage.blob.BlobServiceClient."""
        return clients.azure_client(self, options)

    def environment(self, base: Optional[Mapping[str, str]] = None) -> dict[str, str]:
        """A copy of os.environ, or of base, in which the clouds' clients find this server: for subprocess's env."""
        return clients.environment_for(self, os.environ if base is None else base, str(self._aws_config))

    @contextlib.contextmanager
    def exported(self) -> Iterator[None]:
        """For a `with` block, environment() is the environment of this process, and all its botocore clients without
        an endpoint_url use this server. Google's and Azure's raise RealCloudError before they reach real storage."""
        with aws_redirect.redirected(self, self._user_keys), refusals.google_refused(), refusals.azure_refused():
            with clients.exported(self.environment()):
                yield

    def _user_keys(self) -> set[str]:
        return {key for user in self._control.call("GET", "users/-")["users"] for key in user["access_keys"]}

    def fault(self, effect: str = "error", **settings: Any) -> Fault:
        """Adds a rule, as in fault("error", error="SlowDown", operation="PutObject", times=2).

        The effects and settings are those of docs/reference/faults.md. delay and p99 are texts such as "250ms",
        seconds or timedeltas; api and operation may be lists."""
        return Fault(self._control, effect, settings)

    @contextlib.contextmanager
    def no_faults(self) -> Iterator[None]:
        """For a test's own checks: in this block, the marker strata_fault_test leaves requests alone. Late writes and
        held events land before it begins, and any exception in it fails the run. Rules of fault() still apply."""
        with self._pause_lock:
            if self._pauses == 0:
                self._was_paused = self._pause_trial(True)
            self._pauses += 1
        try:
            yield
        except Exception as error:
            self._failed_check = error
            raise
        finally:
            with self._pause_lock:
                self._pauses -= 1
                if self._pauses == 0:
                    self._pause_trial(self._was_paused)

    def _pause_trial(self, paused: bool) -> bool:
        try:
            return bool(self._control.call("POST", "trial/pause", {"paused": paused})["paused"])
        except StrataError as error:
            if error.status != 404:
                raise
            return True  # the test is not being explored

    def profile(self, profile: Union[str, Mapping[str, Any]], bucket: Optional[str] = None) -> Profile:
        """Makes one bucket, or all, as slow as a cloud: a name such as "s3-standard" or "none", or a profile of your
        own in the form of docs/reference/profiles.md."""
        return Profile(self._control, profile, bucket)

    def events(self, bucket: str) -> Watch:
        """Collects the bucket's events from now on, until the end of a `with` block or the next reset: see wait()."""
        self._watches.append(Watch(self._control, bucket))
        return self._watches[-1]

    def reset(self) -> None:
        """Returns to the state after --init, or to reset_state. Addresses, keys and clients stay valid."""
        while self._watches:
            self._watches.pop().close()
        if self.reset_state is None:
            self._control.call("POST", "reset")
        else:
            self.states.restore(self.reset_state)
        # `aws configure` may have written to it. A test may have made it a link to a file that must not be emptied.
        with contextlib.suppress(FileNotFoundError):
            status = os.lstat(self._aws_config)
            if status.st_size > 0 or status.st_nlink > 1:
                self._aws_config.unlink()
                self._aws_config.touch()
