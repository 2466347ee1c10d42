"""Decides whether a failed run shows a mistake in the code under test, and in which function.

An ordinary test expects a good day, so it also fails when the code reports a fault as it should."""

import re
import traceback
from typing import Optional

import pytest

from strata_storage.fault_run import chain_of, status_of
from strata_storage.fault_suite.calls import Call
from strata_storage.fault_suite.findings import FAILING, family_of
from strata_storage.fault_suite.origin import Frame, Role
from strata_storage.fault_suite.plan import Fault
from strata_storage.fault_suite.rerun import Rerun

REPORTED = "the code passed the error on"
COUNTS = "the test counts requests"
INHERENT = "any client's retry may repeat a message or a version, delay a message, or undo a later write"
SENDS = ("SendMessage", "SendMessageBatch", "Publish", "PublishBatch")
ERROR_STATUS = re.compile(r"\b(?:40[13]|429|50[0234])\b")
EXIT_STATUS = re.compile(r"returncode|exit_?code|exit_status")
Signature = tuple[type, Optional[int]]


def _signature(error: BaseException) -> Signature:
    return type(error), status_of(error)


def _code_of(error: BaseException) -> Optional[str]:
    """As in "AccessDenied", from botocore."""
    response = getattr(error, "response", None)
    return response.get("Error", {}).get("Code") if isinstance(response, dict) else None


def usual_errors(baseline: Rerun) -> set[Signature]:
    raised = [*baseline.expected, *(call.error for call in baseline.recorder.calls)]
    return {_signature(one) for error in raised for one in chain_of(error)}


class Blame:
    """hit: the call that got the fault, as the run without faults had it. usual: that run's errors."""

    def __init__(self, run: Rerun, fault: Fault, hit: Optional[Call], usual: set[Signature]) -> None:
        self._run = run
        self._fault = fault
        self._hit = hit
        self._usual = usual
        # A function beside the test that uses an installed package answers for the errors that it catches.
        self._lowest_catcher = Role.HELPER if run.tested == Role.LIBRARY else run.tested
        self._errors = [call.error for call in run.recorder.calls
                        if call.error is not None and not run.is_own(call) and self._is_of_fault(call.error)]

    def _is_of_fault(self, error: BaseException) -> bool:
        return any(_signature(one) not in self._usual and status_of(one) not in (404, 412)
                   and not isinstance(one, (AssertionError, LookupError)) for one in chain_of(error))

    def _frames(self, error: BaseException) -> list[Frame]:
        """From the one that caught it last to the one that raised it."""
        return [self._run.recorder.roles.frame(*entry) for entry in traceback.walk_tb(error.__traceback__)]

    def catcher(self) -> Optional[Frame]:
        """The function of the code under test in which the fault's error ended, unless it only wraps the request."""
        sender = self._hit.sender() if self._hit else None
        frames = self._frames(self._errors[-1]) if self._errors else []
        if sender is None or all(frame.code is not sender.code for frame in frames):
            return None
        return frames[0] if frames[0].role >= self._lowest_catcher else None

    def _reached_test(self, error: BaseException) -> bool:
        """By pytest.raises, as a value that it compares, or by the test's own `except` or `finally`."""
        if any(map(self._is_of_fault, [*self._run.expected, *chain_of(error)[1:2]])):
            return True
        if any(code and re.search(rf"['(]{re.escape(code)}[')]", str(error)) for code in map(_code_of, self._errors)):
            return True
        return any(0 < frame.role < self._lowest_catcher for one in self._errors for frame in self._frames(one))

    def _was_returned(self, error: BaseException, text: str) -> bool:
        """As a status, or as any result of a failed write that the test has seen without another look at storage.
        A failed read that changes the result stays a finding: that is how an error becomes "missing"."""
        if EXIT_STATUS.search(text) or ("status" in text.lower() and ERROR_STATUS.search(str(error))):
            return True
        if self._hit is None or not self._fault.line.get("writes"):
            return False
        if not (self._errors or self._fault.kind == "partial"):
            return False
        last = next((call for call in reversed(self._run.recorder.calls) if call.in_body), self._hit)
        return not self._run.is_own(last) and last.callers[-1:] == self._hit.callers[-1:] and not self._run.body_passed

    def _is_inherent(self) -> bool:
        """Whether a request that was done twice has had the effect that the cloud documents."""
        fault, calls = self._fault, self._run.recorder.calls
        family = family_of(fault.kinds[0])
        if family not in ("lost-answer", "late-write") or "condition" in fault.line:
            return False
        if fault.operation == "ReceiveMessage":
            return True
        tested = [call for call in calls if not self._run.is_own(call)]
        if fault.operation in SENDS:
            return ".fifo" not in fault.line.get("resource", "") and all(
                call.operation != "ReceiveMessage" for call in tested)
        if any(call.operation == "ListObjectVersions" for call in calls):
            return True
        if family != "late-write" or self._hit is None:
            return False
        # The code can order only the writes that one line of the test asks for.
        keys = [call.target for call in tested if call.callers[-1:] == self._hit.callers[-1:]
                and call.operation == self._hit.operation]
        return len(keys) == len(set(keys))

    def excuse(self, text: str) -> Optional[str]:
        """For a failed check. text: its source and message."""
        if self._is_inherent():
            return INHERENT
        error = self._run.error
        if not isinstance(error, (AssertionError, LookupError, pytest.fail.Exception)):
            return None
        if self._run.read_journal or "RetryAttempts" in text or f"'{self._fault.operation}'" in str(error):
            return COUNTS
        if family_of(self._fault.kind) in FAILING and (self._reached_test(error) or self._was_returned(error, text)):
            return REPORTED
        return None
