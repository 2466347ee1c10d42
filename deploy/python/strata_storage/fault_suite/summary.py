"""The text with which the run ends."""

import re
import textwrap
from collections.abc import Iterator, Mapping

from strata_storage.fault_suite.findings import Cause, Finding, Results

NAMES_MAX = 3
COMMAND_HINT = re.compile(r" \(--[^)]*\)")  # the search names options that only `strata fault-test` has


def counted(count: int, noun: str) -> str:
    return f"{count} {noun}{'s' * (count != 1)}"


def findings_text(label: str, findings: Mapping[Cause, Finding], in_full: bool) -> Iterator[str]:
    for cause, finding in sorted(findings.items(), key=lambda entry: (entry[0].function, entry[0])):
        yield f"{label}: {cause}  ({counted(len(finding.tests), 'test')})"
        yield textwrap.indent(finding.report if in_full else "\n".join([*finding.lines, finding.command]), "  ")
        yield ""


def remarks_text(remarks: Mapping[Cause, Finding], in_full: bool) -> Iterator[str]:
    if in_full:
        yield from findings_text("Remark", remarks, False)
    elif remarks:
        yield f"No finding: {counted(len(remarks), 'remark')} on requests that tests send themselves (-v shows all)"
        yield from (f"  {cause}" for cause in sorted(remarks)[:NAMES_MAX])


def limits_text(results: Results, in_full: bool) -> Iterator[str]:
    """What the findings do not cover."""
    for reason, count in sorted(results.excused.items()):
        yield f"No finding: {counted(count, 'failed run')}: {reason}"
    for reason, count in sorted(results.not_tried.items()):
        yield f"Not tried: {counted(count, 'fault')}: {COMMAND_HINT.sub('', reason)}"
    for reason in sorted(set(results.unexplored.values())):
        tests = sorted(test for test, why in results.unexplored.items() if why == reason)
        yield f"Not explored: {counted(len(tests), 'test')}: {reason}"
        yield from (f"  {test}" for test in (tests if in_full else tests[:NAMES_MAX]))
        if len(tests) > NAMES_MAX and not in_full:
            yield "  ... (-v names all)"
