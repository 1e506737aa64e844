"""Checks with invented figures that the limits can fail the benchmark. The stage `linters` runs these tests."""

import math
import unittest
from pathlib import Path

from builtin_join import Results, grid, verdicts
from harness import Settings
from lookups import Cost, ec2_rows
from results import Report, Row, Target
from scenario_table import SCENARIOS, Scenario


def results(scenario: Scenario, sidecars: list[float], built_in: list[float]) -> Results:
    return {(scenario.part, setup): [sidecars if setup.has_sidecars else built_in] for setup in scenario.setups}


def fails(figures: Results) -> bool:
    return bool(Report("Dkron", [], grid_rows=verdicts(figures)).failures)


def scenario_named(part: str) -> Scenario:
    return next(scenario for scenario in SCENARIOS if scenario.part == part)


class LimitTests(unittest.TestCase):
    def test_each_figure_beside_dkron_fails_at_100_times_the_built_in_join(self) -> None:
        for scenario in SCENARIOS:
            for index, figure in enumerate(scenario.figures):
                with self.subTest(part=scenario.part, figure=figure.meaning):
                    built_in = [1.0] * len(scenario.figures)
                    sidecars = [0.0] * len(scenario.figures)
                    self.assertFalse(fails(results(scenario, sidecars, built_in)))
                    sidecars[index] = 100
                    self.assertTrue(fails(results(scenario, sidecars, built_in)))

    def test_one_merge_fails_the_failover(self) -> None:
        scenario = scenario_named("failover")
        for setup in scenario.setups:
            with self.subTest(setup=str(setup)):
                figures = results(scenario, sidecars=[0], built_in=[0])
                figures[scenario.part, setup] += [[1], [0]]
                self.assertEqual(fails(figures), setup.has_sidecars)

    def test_only_the_sidecars_have_to_recover(self) -> None:
        scenario = scenario_named("replaced")
        self.assertFalse(fails(results(scenario, sidecars=[12], built_in=[math.inf])))
        self.assertTrue(fails(results(scenario, sidecars=[math.inf], built_in=[12])))

    def test_workers_that_exit_with_the_built_in_join_are_a_result(self) -> None:
        scenario = scenario_named("large-cluster")
        figures = results(scenario, sidecars=[0], built_in=[3])
        self.assertFalse(fails(figures))
        self.assertEqual(grid([scenario], figures)[1][2:], ["0 of 3", "not run", "3 of 3", "not run"])
        figures[scenario.part, scenario.setups[0]] += [[0], [1]]
        self.assertTrue(fails(figures))

    def test_each_go_discover_has_its_own_limit(self) -> None:
        costs = Cost(cpu_ms=200, peak_mb=27, private_mb=5), Cost(cpu_ms=1000, peak_mb=100, private_mb=90)
        for is_debian in (True, False):
            with self.subTest(is_debian=is_debian):
                settings = Settings(Path(), Path(), Path(), has_debian_discover=is_debian)
                self.assertEqual(any(row.is_failure for row in ec2_rows(settings, 10_000, costs)), is_debian)

    def test_a_row_fails_if_it_prints_that_it_misses_its_limit(self) -> None:
        for figure, verdict, is_failure in [(3, "1.5x: yes", False), (3.1, "1.5x: NO", True)]:
            with self.subTest(figure=figure):
                row = Row("work", "s", figure, 2, target=Target(must=1.5, goal=0.5, is_ratio=True))
                self.assertEqual((row.cells()[-2], row.is_failure), (verdict, is_failure))
