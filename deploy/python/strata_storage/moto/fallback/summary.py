"""The end of the run says which tests ran on moto, and why. It reads the reports, so it works under xdist too."""

from typing import Any

# Properties of a test's reports, and so of its entry in a JUnit file.
NEED = "strata_moto_need"
FAILURE = "strata_moto_failure"
GAP = "strata_moto_gap"

HEADINGS = {NEED: "These need moto, where nothing is checked against AWS's rules:",
            FAILURE: "These FAILED on Strata and passed on moto. They may fail on AWS; "
                     "--strata-moto-fallback=needs shows the failures:",
            GAP: "These passed without some data of earlier tests:"}
TESTS_SHOWN_MAX = 20  # for each reason, without -v


class Summary:
    def __init__(self) -> None:
        self._tests: dict[str, dict[str, set[str]]] = {name: {} for name in HEADINGS}  # by property and reason

    def pytest_runtest_logreport(self, report: Any) -> None:
        for name, reason in getattr(report, "user_properties", ()):
            if name in HEADINGS:
                self._tests[name].setdefault(reason, set()).add(report.nodeid)

    def pytest_terminal_summary(self, terminalreporter: Any) -> None:
        if not any(self._tests.values()):
            return
        moved = sum(len(tests) for name in (NEED, FAILURE) for tests in self._tests[name].values())
        terminalreporter.section(f"strata: {moved} test{'s' * (moved != 1)} ran on moto")
        for name, by_reason in self._tests.items():
            if by_reason:
                terminalreporter.write_line(HEADINGS[name], yellow=name == FAILURE)
            for reason, tests in sorted(by_reason.items()):
                shown = sorted(tests)[:None if terminalreporter.verbosity > 0 else TESTS_SHOWN_MAX]
                if len(shown) < len(tests):
                    shown.append(f"and {len(tests) - len(shown)} more, which -v lists")
                terminalreporter.write_line("\n    ".join([f"  {reason}", *shown]))
