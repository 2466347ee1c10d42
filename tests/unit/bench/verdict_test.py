"""The rule of the comparison: intervals, when a limit counts as missed, what is out, ties, and which run comes next."""

import pathlib
import random
import sys
import tempfile
import types
import unittest
import unittest.mock

ROOT = pathlib.Path(__file__).resolve().parents[3]
sys.path.insert(0, str(ROOT))

from bench.common import nbd_wire  # noqa: E402
from bench.common.processes import BenchError  # noqa: E402
from bench.compare import answers, flips, paced, page, results, schedule, spread, stability, watch  # noqa: E402
from bench.compare.model import CLOUD, MACHINE, METHOD, MIB, OBJECT, RAW, VOLUME, Measurement  # noqa: E402
from bench.compare.numbers import Pen  # noqa: E402
from bench.compare.rows import ROWS  # noqa: E402
from bench.compare.store import Store  # noqa: E402
from bench.compare.trial import CLOSE, DISTURBED, MEETS, MISSES, Run, Trial  # noqa: E402
from bench.compare.verdict import ABILITY, COST, LATENCY, NEITHER, TIE, UNKNOWN, Half, Met, decide  # noqa: E402
from filled_store import Stage, at_full_speed, at_rate, fill  # noqa: E402

BY_NAME = {row.name: row for row in ROWS}


def run(over=0, count=400, disturbed=False, slightly=False, slow=50):
    """With so many samples above a limit of 10."""
    return Run([1] * (count - over) + [slow] * over, disturbed, slightly)


def met(value, name="write", state=None, median_state=MEETS):
    return Met(name, f"a {name}", 10, state or (MISSES if value > 10 else MEETS), median_state, value, value / 2)


def half(side, *needs, cost=None, excluded=None):
    return Half(side, needs, cost, excluded)


class Intervals(unittest.TestCase):
    def test_a_percentile_needs_enough_samples(self):
        for name, least in (("50", 6), ("90", 36), ("99", 368)):
            self.assertIsNone(spread.interval(list(range(least - 1)), name))
            self.assertEqual(spread.interval(list(range(least)), name)["high_us"], least - 1)

    def test_the_interval_holds_the_true_percentile_19_times_in_20(self):
        choose = random.Random(1)
        found = [spread.interval(sorted(choose.random() for _ in range(1000)), "99") for _ in range(400)]
        self.assertTrue(375 <= sum(one["low_us"] <= 0.99 <= one["high_us"] for one in found) < 400)


class Trials(unittest.TestCase):
    def test_states(self):
        stall, slow = run(over=30), run(over=400)
        for runs, state, settled in (
                ([run()], MEETS, True),
                ([run(disturbed=True)], MEETS, True),
                ([run(disturbed=True), run(over=30, disturbed=True)], MEETS, True),
                ([run(over=5)], DISTURBED, False),  # more than 1 in 100, but within chance
                ([run(over=5), run()], CLOSE, True),
                ([stall], DISTURBED, False),
                ([stall, stall], DISTURBED, False),
                ([stall, run()], CLOSE, False),
                ([stall, run(), run(), run()], CLOSE, True),
                ([stall] * 3, MISSES, True),
                ([slow], DISTURBED, False),
                ([slow, slow], MISSES, True),
                ([run(over=4, count=4)] * 2, DISTURBED, False),
                ([run(over=4, count=4)] * 3, MISSES, True),
                ([run(over=400, disturbed=True)] * 9, DISTURBED, False),
                ([run(over=400, disturbed=True, slightly=True)] * 2, MISSES, True),
                ([run(over=400, disturbed=True, slightly=True, slow=15)] * 9, DISTURBED, False),
                ([run(over=30, disturbed=True, slightly=True)] * 9, DISTURBED, False),
                ([run(over=400, disturbed=True), run()], MEETS, True)):
            trial = Trial(runs, 10)
            self.assertEqual((trial.state(), trial.settled()), (state, settled), runs)

    def test_too_few_samples_give_a_lower_percentile_or_none(self):
        self.assertEqual([Trial([run(count=count)], 10).describe()["shown"] for count in (3, 40, 400, 4000)],
                         [None, "90", "99", "99"])


class Verdicts(unittest.TestCase):
    def test_a_half_that_misses_one_need_loses_whatever_it_costs(self):
        made = decide(half(OBJECT, met(9, "read"), met(50), cost=1), half(VOLUME, met(5), cost=1000))
        self.assertEqual((made.winner, made.decided_by, made.margin), (VOLUME, LATENCY, 2))
        self.assertEqual(made.operations, {OBJECT: "write", VOLUME: "write"})
        self.assertEqual((made.agrees(VOLUME), made.agrees(OBJECT)), (True, False))
        self.assertEqual(decide(half(OBJECT, met(5), cost=9), half(VOLUME, met(50), cost=1)).winner, OBJECT)

    def test_if_both_meet_it_only_a_price_can_part_them(self):
        for prices, winner, by in (((None, None), TIE, LATENCY), ((1, 2), OBJECT, COST), ((2, 1), VOLUME, COST),
                                   ((100, 105), TIE, COST)):
            made = decide(half(OBJECT, met(11, state=CLOSE), cost=prices[0]), half(VOLUME, met(0.1), cost=prices[1]))
            self.assertEqual((made.winner, made.decided_by), (winner, by))

    def test_if_both_miss_it_the_far_nearer_is_named(self):
        made = decide(half(OBJECT, met(500)), half(VOLUME, met(20)))
        self.assertEqual((made.winner, made.nearer), (NEITHER, VOLUME))
        self.assertIsNone(decide(half(OBJECT, met(20)), half(VOLUME, met(25))).nearer)

    def test_the_only_able_half_wins_unless_its_median_is_too_slow(self):
        unable = half(VOLUME, cost=1, excluded="the second is refused")
        made = decide(half(OBJECT, met(12), cost=100), unable)
        self.assertEqual((made.winner, made.decided_by), (OBJECT, ABILITY))
        self.assertRegex(" ".join(made.steps), "the second is refused.*the slowest do not")
        made = decide(half(OBJECT, met(500, median_state=MISSES)), unable)
        self.assertEqual((made.winner, made.nearer), (NEITHER, OBJECT))
        self.assertTrue(decide(half(OBJECT, met(500, median_state=DISTURBED)), unable).busy)
        self.assertEqual(decide(half(OBJECT, excluded="no"), unable).winner, NEITHER)

    def test_what_was_not_measured_or_not_confirmed_is_not_judged(self):
        made = decide(half(OBJECT), half(VOLUME, met(1)))
        self.assertEqual((made.winner, made.busy, made.agrees(VOLUME)), (UNKNOWN, False, None))
        made = decide(half(OBJECT, met(50)), half(VOLUME, met(50, state=DISTURBED)))
        self.assertEqual((made.winner, made.busy, made.decided_by), (UNKNOWN, True, None))


class Paced(unittest.TestCase):
    def test_a_late_operation_is_timed_from_when_it_was_due(self):
        timetable = paced.Timetable(10, 1, types.SimpleNamespace(value=100))
        with unittest.mock.patch.object(paced, "time") as clock:
            clock.monotonic.side_effect = [99, 100.01, 100.5, 101]
            self.assertEqual([timetable.next() for _ in range(3)], [100.01, 100.1, None])
            clock.sleep.assert_called_once_with(1)

    def test_a_durable_write_is_all_its_pieces_and_a_flush(self):
        with unittest.mock.patch.object(nbd_wire, "Wire") as wire:
            stream = {"target": {"socket": "", "export": ""}, "bytes": 33 * MIB, "durable": True}
            paced.KINDS["nbd"](stream, 0)(False, 1)
        self.assertEqual([(one.args[0], one.kwargs.get("offset"), len(one.kwargs.get("data", b"")))
                          for one in wire.return_value.request.call_args_list],
                         [(nbd_wire.WRITE, 33 * MIB, 32 * MIB), (nbd_wire.WRITE, 65 * MIB, MIB),
                          (nbd_wire.FLUSH, None, 0)])


class Watched(unittest.TestCase):
    def test_others_traffic_on_the_disk_disturbs_and_a_journal_does_not(self):
        self.assertTrue(watch.too_much(100e6, 5e6, 1))
        self.assertFalse(watch.too_much(10e6, 5e6, 1))
        self.assertFalse(watch.too_much(100e6, 900e6, 1))


class Comparison(unittest.TestCase):
    """The schedule and the report, over points whose measurements are made up and take a second each."""

    def compare(self, name, p99_ms, disturbance=lambda point, run: {}, quick=True):
        """p99_ms, disturbance: of a point and the number of its run. Gives the report's row."""
        folder = tempfile.TemporaryDirectory()
        self.addCleanup(folder.cleanup)
        self.store, self.order, row = Store(pathlib.Path(folder.name)), [], BY_NAME[name]
        self.store.begin({"method": METHOD, "rows": [name], "quick": quick, "runs": 3, "seconds": 0.5}, False)
        self.store.note(f"{name}-facts", [])
        stage = Stage()
        vars(stage).update(options=types.SimpleNamespace(runs=3, flips=False), seconds=0.5, quick=quick, say=str,
                           folder=None, enter=lambda *_: None, once=lambda *_: None)
        made = schedule.Schedule(stage, self.store, [row], lambda *_: None, 0, lambda: len(self.order) * self.each)

        def measure(point):
            self.order.append(point)
            p99 = p99_ms(point, self.order.count(point)) * 1000
            more = disturbance(point, self.order.count(point))
            return at_rate(row, lambda _: p99, **more) if point.paced else at_full_speed(point, p99, 1, **more)
        for task in made.tasks:
            object.__setattr__(task.point, "measure", lambda *_, point=task.point: measure(point))
        with unittest.mock.patch.object(watch, "Watch", lambda _: None):
            made.run()
        return results.report(self.store)["rows"][0]

    each = 1

    def answers(self, row):
        return row["verdict"]["winner"], row["cloud"]["winner"]

    @staticmethod
    def usual(point, _run):
        return 200 if (point.side, point.view) == (OBJECT, CLOUD) else 2

    def test_each_view_has_its_own_answer(self):
        row = self.compare("random-io", self.usual)
        self.assertEqual(self.answers(row), (TIE, VOLUME))
        self.assertNotIn("$", " ".join(row["verdict"]["steps"]))
        self.assertEqual([row["latency"][view][0]["sides"][OBJECT]["runs"] for view in (MACHINE, CLOUD)], [1, 2])

    def test_ceilings_are_searched_in_both_views_with_no_needless_run(self):
        row = self.compare("random-io", self.usual)
        self.assertEqual([[row["ceilings"][view][0][side]["bound"] for side in (OBJECT, VOLUME)]
                          for view in (MACHINE, CLOUD)], [["full speed", "full speed"], ["never", "full speed"]])
        self.assertEqual({point.concurrency for point in self.order if point.on_demand}, {1, 2, 32, 64})

    def test_a_cdn_counts_in_the_cloud_only(self):
        row = self.compare("website", lambda point, _: 150 if point.side == OBJECT else 1)
        self.assertEqual(self.answers(row), (VOLUME, OBJECT))

    def test_two_stalls_do_not_change_an_answer(self):
        row = self.compare("random-io", lambda point, run: 15 if point.side == VOLUME and run <= 2
                           else self.usual(point, run))
        self.assertEqual(self.answers(row), (TIE, VOLUME))

    def test_a_disturbed_run_is_replaced(self):
        row = self.compare("random-io", lambda point, run: 900 if run == 1 else self.usual(point, run),
                           lambda point, run: {"disk_disturbed": run == 1})
        self.assertEqual((*self.answers(row), row["trusted"]), (TIE, VOLUME, True))
        point = row["contests"][0]["points"][0]
        self.assertEqual((point["latency_us"]["99"]["max"], len(point["left_out"])), (2000, 1))

    def test_a_busy_machine_gives_the_same_answer_or_none(self):
        for how in ({"others_share": 0.5}, {"steal_share": 0.5}, {"disk_disturbed": True}):
            row = self.compare("random-io", self.usual, lambda *_: how)
            self.assertEqual((*self.answers(row), row["cloud"]["busy"], row["trusted"]), (TIE, UNKNOWN, True, False))

    def test_a_failure_rules_a_half_out_only_on_a_quiet_machine(self):
        row = self.compare("logs", self.usual)
        for others, answer in ((0, VOLUME), (0.5, UNKNOWN)):
            for point in self.order:
                for number in range(1, self.order.count(point) + 1) if point.side == OBJECT else ():
                    self.store.put(row["name"], point, number, Measurement(failed="timed out", others_share=others))
            self.assertEqual(results.report(self.store)["rows"][0]["verdict"]["winner"], answer)

    def test_the_quick_form_spends_its_last_seconds_on_what_is_undecided(self):
        self.each = 12
        row = self.compare("random-io", self.usual)
        self.assertEqual(self.answers(row), (TIE, VOLUME))
        self.assertEqual([point.id for point in self.order[len(set(self.order)):]], ["cloud-job-object-rate"])

    def test_a_side_that_beat_the_raw_disk_is_measured_again_beside_it_when_time_is_short(self):
        def p99_ms(point, run):
            return 3 if (point.id, run) == ("seal-raw-4", 1) else {OBJECT: 9, VOLUME: 2, RAW: 1}[point.side]
        self.each = 10  # there is time for four more runs
        row = self.compare("logs", p99_ms)
        self.assertEqual([point.id for point in self.order[len(set(self.order)):]], ["seal-volume-4", "seal-raw-4"] * 2)
        self.assertEqual(row["ratios"][0]["above_raw"], [])

    def test_the_full_form_runs_everything_as_often_as_asked(self):
        row = self.compare("logs", self.usual, quick=False)
        self.assertEqual({self.order.count(point) for point in self.order if point.view == MACHINE}, {3})
        self.assertTrue(row["cloud_contests"])

    def test_the_clouds_table_has_the_rates_that_were_measured_there(self):
        for quick, rates in ((False, [["log write/s, 4 at once", "5.00", "500", "1 : 100"],
                                      ["log read/s, 4 at once", "5.00", "500", "1 : 100"]]), (True, [])):
            self.compare("logs", self.usual, quick=quick)
            report = results.report(self.store)
            self.assertEqual([cells[1:] for cells in answers.rate_table(Pen(report), CLOUD)], rates)
            with unittest.mock.patch("bench.compare.charts.available", lambda: False):
                self.assertEqual(">1 : 100<" in page.render(report).split("</table>")[1], not quick)

    def test_a_point_that_fails_is_not_tried_again(self):
        def fail(point, _run):
            raise BenchError("not tried: no root")
        row = self.compare("filesystem", fail)
        self.assertEqual((*self.answers(row), len(self.order)), (UNKNOWN, UNKNOWN, len(set(self.order))))


class Reported(unittest.TestCase):
    def report(self, *arguments, **more):
        with tempfile.TemporaryDirectory() as folder:
            store = fill(Store(pathlib.Path(folder)), *arguments, rows=[BY_NAME["database"]], **more)
            store.note("elapsed", {"seconds": 1})
            return results.report(store)

    def test_ratios_count_the_whole_file_that_objects_write_for_a_page(self):
        ratios = self.report(lambda side, _: 8 if side == OBJECT else 2)["rows"][0]["ratios"][0]
        self.assertEqual([round(ratios[name]["object_to_volume"], 2)
                          for name in ("operations_per_second", "latency_us", "written_bytes")], [0.25, 4, 2048])

    def test_a_folder_of_the_earlier_method_is_still_judged(self):
        report = self.report(lambda side, _: 900 if side == OBJECT else 1, old=True)
        row = report["rows"][0]
        self.assertEqual((report["method"], row["verdict"]["winner"], row["cloud"]["winner"]), (1, VOLUME, UNKNOWN))

    def test_curves_say_where_they_cross(self):
        size, change = self.report()["flips"][:2]
        self.assertEqual((size["faster_below"], change["flips_at_bytes"]), (VOLUME, None))
        self.assertTrue(3 * MIB < size["flips_at_bytes"] < 4 * MIB)  # the made-up times are equal at 3.7 MiB
        self.assertEqual(flips.crossing([{"bytes": 1, OBJECT: None, VOLUME: None}]), (None, None))

    def test_a_series_fails_on_another_answer_and_tells_a_missing_one(self):
        quiet, busy = self.report(), self.report(busy=["database"])
        other = self.report(lambda side, _: 900 if side == OBJECT else 1)
        self.assertEqual([stability.judge(some)[0] for some in ([quiet, quiet], [quiet, busy], [quiet, busy, other])],
                         [0, 2, 1])
        self.assertRegex("\n".join(stability.table([quiet, busy])), r"1 +1 +either 19.4\n2 +1 +disturbed")


if __name__ == "__main__":
    unittest.main(verbosity=2)
