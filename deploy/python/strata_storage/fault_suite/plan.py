"""The search of `strata fault-test` for one test, in a form that lets the caller choose the next fault.

The search wants its runs in its own order. So it is played anew whenever its opinion is needed: it gets the stored
result of each run that was made, and "not reached" for the others, which are then known to be pending."""

import dataclasses
import fnmatch
import json
from typing import Any, Optional

from strata_storage.fault_search import RunRequest, RunResult, SearchError, search

# "*" adds the stalls. An outage with a set length ends after 50 tries, which come at once without a back-off.
OPTIONS: dict[str, Any] = {"only": "*", "skip": "corrupt,conflict", "outage": "130s", "keep_going": True}
REASONS = {"skipped": "wrong bits, which TLS makes rare, and conflicts, which need another writer"}


@dataclasses.dataclass
class Fault:
    """One fault, or a pair: then `kind` is that of the second, and the rest is about the first."""

    request: RunRequest
    line: dict[str, Any]  # its request in the run without faults

    def __post_init__(self) -> None:
        trial = self.request["trial"]
        self.id = id_of(self.request)
        self.kinds: tuple[str, ...] = (trial["fault"], *([trial["then"]["kind"]] if trial.get("then") else []))
        self.kind = self.kinds[-1]
        self.operation: str = trial["point"]["operation"].replace(" ", "")


def id_of(request: RunRequest) -> str:
    return json.dumps(request["trial"], sort_keys=True)


class Plan:
    """baselines: two results without a fault. only, again: as for search()."""

    def __init__(self, baselines: list[RunResult], only: Optional[str], again: str) -> None:
        self.pending: list[Fault] = []
        self.not_tried: dict[str, int] = {}  # what the search itself leaves out, by reason
        self.unplayed = 0  # results that the search has not seen; they may lead to further faults
        self._baselines = baselines
        self._options = {**OPTIONS, "only": only, "skip": None} if only else OPTIONS
        self._again = again
        self._results: dict[str, RunResult] = {}
        self._faults: dict[str, Fault] = {}
        self.play()

    def _line_at(self, point: dict[str, Any]) -> dict[str, Any]:
        pattern = point["pattern"].replace("[", "[[]")
        equal = [line for line in self._baselines[0]["trace"]["lines"]
                 if (line["api"], line["operation"]) == (point["api"], point["operation"])
                 and ("condition" in line) == point["conditional"]
                 and fnmatch.fnmatchcase(line.get("shape", ""), pattern)]
        return equal[point["occurrence"] - 1] if point["occurrence"] <= len(equal) else {}

    def play(self) -> dict[str, Any]:
        """Renews `pending`, and returns the search's report."""
        pending: dict[str, Fault] = {}
        baselines = iter(self._baselines)

        def run(request: RunRequest) -> RunResult:
            if not request["trial"].get("fault"):
                return next(baselines, self._baselines[0])
            key = id_of(request)
            if key not in self._faults:
                self._faults[key] = Fault(request, self._line_at(request["trial"]["point"]))
            if key not in self._results:
                pending[key] = self._faults[key]
            # The report gives a failure's mark back. A search that reaches no fault would give no report.
            return {**self._results.get(key, {"trace": {"fired": len(pending) == 1}}), "last_mark": key}

        try:
            report = search(self._options, self._again, run)
        except SearchError:
            # A pair that is asked for by name is unknown until its first fault has run.
            if not pending:
                raise
            report = {"not_tried": {}, "failures": []}
        self.pending, self.unplayed = list(pending.values()), 0
        self.not_tried = {REASONS.get(reason, reason): count for reason, count in report["not_tried"].items()}
        return report

    def record(self, fault: Fault, result: RunResult) -> Optional[dict[str, Any]]:
        """The search's failure, with its `text`, if it takes the result for one."""
        self.pending = [one for one in self.pending if one is not fault]
        self.unplayed += 1
        failure = None
        if "workload" in result or "checker" in result:
            self._results[fault.id] = result
            report = self.play()
            failure = next(({**one, "text": report["text"]} for one in report["failures"]
                            if one["last_mark"] == fault.id), None)
        # Without it, the next report has only the next failure.
        self._results[fault.id] = result if failure is None and result["trace"]["fired"] else {"trace": {"fired": True}}
        return failure
