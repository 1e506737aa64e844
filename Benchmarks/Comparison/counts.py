"""The group `counts`: figures that hardly depend on the machine's load, and so can have tight limits."""

import time
from collections.abc import Callable, Sequence
from itertools import pairwise
from statistics import median

from agents import Agent, Agents, Dkron, Serf
from callgrind import CountedDkron
from harness import Settings, say
from joins import start_seed
from network import addresses, private_network
from results import Report, Row, Target, number
from wire import exchange, state

# Each must is about 10 % above the figure of the release program on x86-64. Lower it when the figure falls.
START = Target(must=66)
GROWTH = Target(must=13)
IDLE_INSTRUCTIONS = Target(must=365)
IDLE_WAKE_UPS = Target(must=9)

RUNS = 4
NEW_MEMBERS = 100
SETTLING_SECONDS = 7
WINDOWS = 13
# A multiple of the probe interval, so that all windows have the same number of probes. Few have a push/pull.
WINDOW_SECONDS = 5
# These checks come at random times, and in a large cluster, few members take part.
WITHOUT_REJOIN_CHECKS = {"DKRON_REJOIN_INTERVAL": "0s"}


def start_joined(agents: Agents, program: Dkron, network: str) -> Agent:
    """Starts a Serf agent and a member in the network with these three bytes. Returns the member when it has joined."""
    seed, _ = start_seed(agents, f"{network}.1")
    agent = agents.start(f"{network}.2", [seed.address], program=program)
    agents.expect(agent, "joined", 180, lambda: any(" joined attempt=" in line for line in agent.last_lines))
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
        if settings.includes("counts/idle"):
            instructions, wake_ups = idle_windows(settings)
            report.rows.append(logged_row("idle second, instructions", "thousand", instructions, IDLE_INSTRUCTIONS))
            report.rows.append(logged_row("idle second, wake-ups", "", wake_ups, IDLE_WAKE_UPS))
            report.runs.append(f"{WINDOWS} idle windows of {WINDOW_SECONDS} s")
    return report
