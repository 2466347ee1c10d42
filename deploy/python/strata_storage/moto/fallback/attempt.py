"""One run of a test, whose reports are held back until it is known to be the one that counts."""

import contextlib
import re
import sys
from collections.abc import Iterator
from typing import Any

from strata_storage.moto import backends, mode, notes
from strata_storage.moto.notes import Note
from strata_storage.patches import wrapped

REPORT = "pytest_runtest_logreport"
MESSAGE_CHARACTERS_MAX = 200


class _HeldHook:
    def __init__(self, hook: Any, held: list[tuple[Any, dict[str, Any]]]) -> None:
        self._hook, self._held = hook, held

    def __call__(self, **arguments: Any) -> None:
        self._held.append((self._hook, arguments))

    def call_historic(self, **arguments: Any) -> None:
        self._held.append((self._hook.call_historic, arguments))


class _Hooks:
    """pytest's hooks during an attempt."""

    def __init__(self, hooks: Any, attempt: "Attempt") -> None:
        self._hooks, self._attempt = hooks, attempt

    def __getattr__(self, name: str) -> Any:
        hook, attempt = getattr(self._hooks, name), self._attempt
        if name in (REPORT, "pytest_runtest_logfinish", "pytest_warning_recorded") and attempt.is_running:
            return _HeldHook(hook, attempt.held)
        is_second_start = name == "pytest_runtest_logstart" and not attempt.is_first
        is_needless_pdb = name == "pytest_exception_interact" and attempt.may_move and attempt.need()
        return _HeldHook(hook, []) if is_second_start or is_needless_pdb else hook


def _forget_earlier_run(item: Any) -> None:
    item._report_sections.clear()
    if getattr(item, "_excinfo", None):  # a unittest.TestCase can have more errors than phases
        item._excinfo.clear()
    if vars(item).pop("_instance", None) is not None:  # a method gets a new object
        item._obj = None
    if key := getattr(sys.modules.get("_pytest.subtests"), "failed_subtests_key", None):
        item.config.stash.get(key, {}).pop(getattr(item, "id", item.nodeid), None)


class Attempt:
    def __init__(self, item: Any, is_first: bool = False, may_move: bool = False) -> None:
        self.item, self.is_first, self.may_move = item, is_first, may_move
        self.on_moto = bool(notes.get(Note.ON_MOTO))
        self.is_running = False
        self.held: list[tuple[Any, dict[str, Any]]] = []
        self._notes: dict[Note, str] = {}

    @contextlib.contextmanager
    def running(self) -> Iterator[None]:
        if not self.is_first:
            _forget_earlier_run(self.item)
        properties = len(self.item.user_properties)
        notes.take()
        notes.put(Note.MAY_MOVE, self.may_move)
        self.is_running = True
        try:
            with wrapped("_pytest.main", "Session.gethookproxy", lambda get, *path: _Hooks(get(*path), self)):
                yield
        finally:
            backends.read_trace()
            self.is_running, self._notes = False, notes.take()
            self._properties = self.item.user_properties[properties:]
            del self.item.user_properties[properties:]

    def noted(self, note: Note) -> str:
        return notes.get(note) if self.is_running else self._notes.get(note, "")

    def need(self) -> str:
        return "" if self.on_moto else next(filter(None, map(self.noted, notes.NEEDS)), "")

    def reports(self) -> list[Any]:
        return [arguments["report"] for _, arguments in self.held if "report" in arguments]

    def failure(self) -> str:
        """The first line of the first failure's message."""
        for report in self.reports():
            if report.failed:
                crash = getattr(report.longrepr, "reprcrash", None)
                text = crash.message if crash else str(report.longrepr)
                return text.strip().partition("\n")[0][:MESSAGE_CHARACTERS_MAX] or "no message"
        return ""

    def rejection(self) -> str:
        """The request that AWS would refuse too, if the failure names its error. A test may have expected others."""
        if not self.noted(Note.REJECTED):
            return ""
        status, code, operation = self.noted(Note.REJECTED).split(" ", 2)
        traces = "\n".join(report.longreprtext for report in self.reports() if report.failed)
        messages = "\n".join([self.failure(), *re.findall(r"(?m)^E .*", traces)])
        # What Strata lacks is refused with the same codes, but without the advice to be lenient.
        if (self.noted(Note.WRONG) or self.noted(Note.REFUSED)) and mode.LENIENT_VARIABLE not in messages:
            return ""
        is_named = re.search(rf"\b({status}|{re.escape(code)})\b", messages)
        return f"{operation}, which Strata refuses with {code}" if is_named else ""

    def passed(self) -> bool:
        return not self.failure() and any(report.when == "call" and report.passed for report in self.reports())

    def fail(self, message: str) -> None:
        """Puts the message before the test's own failure, if it has one. An expected failure stays one."""
        reports = self.reports()
        failed = [report for report in reports if report.failed]
        for report in failed[:1] or [report for report in reports if report.when != "teardown"][-1:]:
            if not (report.skipped and hasattr(report, "wasxfail")):
                report.longrepr = f"{message}\n\n{report.longrepr}" if failed else message
                report.outcome = "failed"

    def add_property(self, name: str, value: str) -> None:
        for report in self.reports():
            report.user_properties.append((name, value))

    def publish(self) -> None:
        self.item.user_properties.extend(self._properties)
        for hook, arguments in self.held:
            hook(**arguments)
