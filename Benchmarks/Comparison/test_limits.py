"""Checks with invented figures that the limits can fail the benchmark. The stage `linters` runs these tests."""

import math
import unittest
from pathlib import Path

from builtin_join import Results, grid, verdicts
from clean_clone import Minutes, rows
from cloud_figures import Figures, Usage
from cloud_table import SOURCES, Peer, Source
from harness import Settings
from host_lists import INVENTORY_RATIO, TABLE_RATIO, list_row
from host_names import names_row
from lookups import Cost, ec2_rows
from results import BenchmarkError, Report, Row, Target
from scenario_table import SCENARIOS, Scenario


def results(scenario: Scenario, sidecars: list[float], built_in: list[float]) -> Results:
    return {(scenario.part, setup): [sidecars if setup.has_sidecars else built_in] for setup in scenario.setups}


def fails(figures: Results) -> bool:
    return bool(Report("Dkron", [], grid_rows=verdicts(figures)).failures)


def scenario_named(part: str) -> Scenario:
    return next(scenario for scenario in SCENARIOS if scenario.part == part)


def usages(cpu_ms: tuple[float, float], growth_mb: float = 0) -> dict[int, Usage]:
    """`cpu_ms` is for 10 and for 1,000 machines, and `growth_mb` what 10,000 machines add to the peak memory."""
    return {10: Usage(cpu_ms[0], 30), 1_000: Usage(cpu_ms[1], 30), 10_000: Usage(9_000, 30 + growth_mb)}


def source_with(peer: Peer) -> Source:
    return next(source for source in SOURCES if source.peer is peer)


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

    def test_the_tests_fail_beyond_half_of_the_reference(self) -> None:
        for cpu in (20, 20.1):
            with self.subTest(cpu=cpu):
                figures = rows(Minutes(10, cpu), reference=Minutes(20, 40), after_change=Minutes(1, 1))
                self.assertEqual(any(row.is_failure for row in figures), cpu > 20)

    def test_a_row_fails_if_it_prints_that_it_misses_its_limit(self) -> None:
        for figure, verdict, is_failure in [(3, "1.5x: yes", False), (3.1, "1.5x: NO", True)]:
            with self.subTest(figure=figure):
                row = Row("work", "s", figure, 2, target=Target(must=1.5, goal=0.5, is_ratio=True))
                self.assertEqual((row.cells()[-2], row.is_failure), (verdict, is_failure))


class CloudLimitTests(unittest.TestCase):
    def test_each_cloud_of_the_manual_has_a_go_discover(self) -> None:
        clouds = "aws azure gce softlayer aliyun digitalocean os scaleway triton vsphere packet k8s"
        self.assertCountEqual([source.provider for source in SOURCES if source.peer is not Peer.PARSER], clouds.split())

    def test_each_source_fails_just_beyond_its_cpu_limit(self) -> None:
        for source in SOURCES:
            limit = 400 if source.peer is Peer.PARSER else 100
            for cpu_ms in (limit, limit + 1):
                with self.subTest(source=source.title, cpu_ms=cpu_ms):
                    row = Figures(source, usages((0, cpu_ms)), usages((0, 100))).cpu_row()
                    self.assertEqual(row.is_failure, cpu_ms > limit)

    def test_the_start_counts_only_if_the_peer_has_one(self) -> None:
        slow_start, peer = usages((90, 110)), usages((10, 100))
        self.assertTrue(Figures(source_with(Peer.DEBIAN), slow_start, peer).cpu_row().is_failure)
        self.assertFalse(Figures(source_with(Peer.CONSUL), slow_start, peer).cpu_row().is_failure)

    def test_noise_that_hides_the_added_cpu_is_an_error(self) -> None:
        for own, peer in [((50, 49), (10, 100)), ((10, 100), (50, 49))]:
            with self.subTest(own=own), self.assertRaises(BenchmarkError):
                Figures(source_with(Peer.CONSUL), usages(own), usages(peer)).cpu_row()

    def test_memory_may_grow_by_15_mb_or_by_four_replies(self) -> None:
        for source in SOURCES:
            reply_mb, limit = (20, 80) if source.whole_reply else (None, 15)
            for growth_mb in (limit, limit + 0.5):
                with self.subTest(source=source.title, growth_mb=growth_mb):
                    row = Figures(source, usages((1, 2), growth_mb), usages((1, 2)), reply_mb).memory_row()
                    self.assertEqual(row.is_failure, growth_mb > limit)

    def test_wide_lists_fail_beyond_their_limits(self) -> None:
        for target, limit in [(TABLE_RATIO, 300), (INVENTORY_RATIO, 200)]:
            self.assertFalse(list_row("", limit, 100, target).is_failure)
            self.assertTrue(list_row("", limit + 1, 100, target).is_failure)

    def test_names_in_a_list_fail_beyond_their_limit(self) -> None:
        self.assertFalse(names_row(in_list_ms=250, as_entries_ms=100).is_failure)
        self.assertTrue(names_row(in_list_ms=251, as_entries_ms=100).is_failure)
