"""The group `counts`: figures that hardly depend on the machine's load, and so can have tight limits."""

import tempfile
import time
from collections.abc import Callable, Sequence
from functools import partial
from itertools import pairwise
from pathlib import Path
from statistics import median

from agents import WITHOUT_REJOIN_CHECKS, Agent, Agents, Dkron, Serf
from callgrind import CountedDkron, CountedSidecar, run_counted
from cloud import CREDENTIALS, local_cloud
from harness import Settings, say
from idle import idle_cluster
from joins import start_seed
from lookups import EC2_QUERY, bundle_variables, check_machines
from network import add_routes, addresses, in_own_network, private_network
from results import Report, Row, Target, number
from wire import exchange, state

START = Target(must=100, goal=60)
ROUTES_CPU = Target(must=1.5, goal=1.1)
ROUTES_INSTRUCTIONS = Target(must=1.5, goal=1.1)
# Each of these is about 10 % above the figure of the release program on x86-64. Lower it when the figure falls.
GROWTH = Target(must=13)
IDLE_INSTRUCTIONS = Target(must=365)
IDLE_WAKE_UPS = Target(must=10)
BUNDLE = Target(must=325)
IDLE_SIDECAR = Target(must=8)

RUNS = 4
ROUTES = 1_000
ROUTES_CPU_RUNS = 15
# With more, a read under Valgrind takes too long.
SIDECAR_MEMBERS = 1_000
SIDECAR_SECONDS = 60
NEW_MEMBERS = 100
SETTLING_SECONDS = 7
WINDOWS = 13
# A multiple of the probe interval, so that all windows have the same number of probes. Few have a push/pull.
WINDOW_SECONDS = 5


def start_joined(agents: Agents, program: Dkron, network: str) -> Agent:
    """Starts a Serf agent and a member in the network with these three bytes. Returns the member when it has joined."""
    seed, _ = start_seed(agents, f"{network}.1")
    agent = agents.start(f"{network}.2", [seed.address], program=program)
    agents.expect(agent, "joined", 180, lambda: agent.has_joined)
    return agent


def start_instructions(settings: Settings) -> float:
    """Returns the millions of instructions until a member has joined and settled.

    A slow start meets the first timers before its join, and a fast one after it. So both wait for them.
    """
    counted = CountedDkron(settings)
    with Agents(settings, Serf(), WITHOUT_REJOIN_CHECKS) as agents:
        agent = start_joined(agents, counted, "10.1.0")
        agents.watch(time.monotonic() + SETTLING_SECONDS)
        return counted.instructions(agent) / 1e6


def start_cpu(settings: Settings) -> float:
    """Returns the milliseconds of CPU until a member has joined."""
    with Agents(settings, Serf(), WITHOUT_REJOIN_CHECKS) as agents:
        return start_joined(agents, Dkron(settings), "10.1.0").cpu_seconds() * 1000


def routes_ratio(settings: Settings, cost: Callable[[Settings], float], runs: int) -> float:
    """Returns the median cost of a start with many routes, as a multiple of that with few."""

    def start(routes: int) -> float:
        add_routes(routes)
        return cost(settings)

    pairs = [[in_own_network(partial(start, routes)).result() for routes in (ROUTES, 0)] for _ in range(runs)]
    many, few = (median(pair[side] for pair in pairs) for side in (0, 1))
    say(f"counts: {cost.__name__}: {number(many)} with {ROUTES:,} routes, {number(few)} with few")
    return many / few


def bundle_rows(settings: Settings) -> list[Row]:
    rows = []
    with local_cloud(Path(tempfile.mkdtemp(dir=settings.scratch))) as certificates:
        for work, variables in bundle_variables(certificates).items():
            output, instructions = run_counted(settings, ["discover", EC2_QUERY.format(10)], CREDENTIALS | variables)
            check_machines("dkron", output.split(), 10)
            rows.append(Row(f"{work}, instructions", "million", instructions / 1e6, target=BUNDLE))
    return rows


def sidecar_instructions(settings: Settings) -> float:
    """Returns the millions of instructions per second of an idle sidecar."""
    counted = CountedSidecar(settings)
    with idle_cluster(settings, counted, SIDECAR_MEMBERS) as cluster:
        before = counted.instructions(cluster.sidecar)
        cluster.agents.watch(time.monotonic() + SIDECAR_SECONDS)
        return (counted.instructions(cluster.sidecar) - before) / 1e6 / SIDECAR_SECONDS


def growth_instructions(settings: Settings) -> float:
    """Returns the millions of instructions with which a lone agent merges and logs new members.

    They come in one state. The cost of single messages depends on their timing.
    """
    counted = CountedDkron(settings)
    with Agents(settings, counted) as agents:
        agent, _ = start_seed(agents, "10.1.0.1")
        exchange(agent.address, state([]))
        agents.watch(time.monotonic() + SETTLING_SECONDS)
        before = counted.instructions(agent)
        exchange(agent.address, state(addresses("10.16.0.1", NEW_MEMBERS)))
        agents.expect(agent, "logged all new members", 60, lambda: len(agent.members) == NEW_MEMBERS)
        return (counted.instructions(agent) - before) / 1e6


def idle_windows(settings: Settings) -> tuple[list[float], list[float]]:
    """Returns the thousands of instructions and the wake-ups of an idle member, per second of each window."""
    counted = CountedDkron(settings)
    instructions, wake_ups = [], []
    with Agents(settings, Serf(), WITHOUT_REJOIN_CHECKS) as agents:
        # Valgrind runs one thread at a time, so the wake-ups are those of a member without it.
        plain, slow = start_joined(agents, Dkron(settings), "10.1.0"), start_joined(agents, counted, "10.2.0")
        start = time.monotonic() + SETTLING_SECONDS
        for index in range(WINDOWS + 1):
            agents.watch(start + index * WINDOW_SECONDS)
            wake_ups.append(plain.wake_ups())
            instructions.append(counted.instructions(slow))
            agents.expect_all([plain, slow], "kept its seed", 0, lambda agent: bool(agent.members))
    return (
        [(after - before) / 1000 / WINDOW_SECONDS for before, after in pairwise(instructions)],
        [(after - before).total() / WINDOW_SECONDS for before, after in pairwise(wake_ups)],
    )


def logged_row(
    work: str, unit: str, figures: Sequence[float], target: Target, pick: Callable[[Sequence[float]], float] = median
) -> Row:
    say(f"counts: {work}: {'; '.join(map(number, figures))} {unit}".rstrip())
    return Row(work, unit, pick(figures), target=target)


def measure(settings: Settings) -> Report:
    arguments = Dkron(settings).agent_command("IP", ["SEED"])[1:]
    report = Report("Serf", [" ".join(["dkron", *arguments])])
    with private_network():
        if settings.includes("counts/start"):
            starts = [start_instructions(settings) for _ in range(settings.runs or RUNS)]
            growths = [growth_instructions(settings) for _ in starts]
            # A slow run also counts the timers that expire meanwhile.
            report.rows.append(logged_row("start and join, instructions", "million", starts, START, min))
            report.rows.append(
                logged_row(f"merge {NEW_MEMBERS} new members, instructions", "million", growths, GROWTH, min)
            )
            report.runs.append(f"{len(starts)} starts and merges (minimum)")
        if settings.includes("counts/routes"):
            work = f"start with {ROUTES:,} routes against one with few"
            runs = settings.runs or ROUTES_CPU_RUNS
            report.rows.append(Row(f"{work}, CPU", "times", routes_ratio(settings, start_cpu, runs), target=ROUTES_CPU))
            ratio = routes_ratio(settings, start_instructions, 1)
            report.rows.append(Row(f"{work}, instructions", "times", ratio, target=ROUTES_INSTRUCTIONS))
            report.runs.append(f"{runs} with routes (instructions: 1)")
        if settings.includes("counts/bundle"):
            report.rows += bundle_rows(settings)
            report.runs.append("1 for each bundle")
        # The idle sidecar and the idle members wait at the same time.
        sidecar = (
            in_own_network(partial(sidecar_instructions, settings)) if settings.includes("counts/sidecar") else None
        )
        if settings.includes("counts/idle"):
            instructions, wake_ups = idle_windows(settings)
            report.rows.append(logged_row("idle second, instructions", "thousand", instructions, IDLE_INSTRUCTIONS))
            report.rows.append(logged_row("idle second, wake-ups", "", wake_ups, IDLE_WAKE_UPS))
            report.runs.append(f"{WINDOWS} idle windows of {WINDOW_SECONDS} s")
        if sidecar:
            work = f"idle second of a sidecar among {SIDECAR_MEMBERS:,} members, instructions"
            report.rows.append(Row(work, "million", sidecar.result(), target=IDLE_SIDECAR))
            report.runs.append(f"{SIDECAR_SECONDS} s of the sidecar (mean)")
    return report
