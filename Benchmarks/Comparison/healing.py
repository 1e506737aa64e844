"""The group `healing`: how long members stay apart after all servers were replaced, or after a partition."""

import time
from collections.abc import Callable, Sequence
from concurrent.futures import Future, wait
from functools import partial
from random import Random
from statistics import median

from agents import Agent, Agents, Dkron, Program, Serf, Sidecar
from cloud import CREDENTIALS
from ec2 import local_ec2
from halves import Half, connected_halves, partitioned
from harness import Settings, say
from network import OWN_ADDRESS, addresses, in_own_network, silenced
from nodes import SERVERS, dkron_node
from results import Report, Row, Target, number, span

WORKERS = 12
REPLACEMENT_RUNS = 3
# The frequent checks that follow a join have ended by then.
REPLACEMENT_AGE = 185
REPLACEMENT_DELAY = 20
# One fixed delay can meet a check of the workers, and so hide how long they wait between two.
LATER_DELAYS = (25, 45)

HALF_SIZE = 3
PARTITION_RUNS = 7
# Serf needs from under 1 s to 30 s, by chance. So it gets this many clusters for each of ours.
SERF_CLUSTERS = 4
# The minimum number of seconds between the start of the last member and the partition.
PARTITION_AGE = 45
PARTITION_SECONDS = 50
SERF_RECONNECT_SECONDS = 30

# The seconds between the starts of two clusters, which would otherwise slow each other.
START_GAP = 3
# The time to notice a failure varies by seconds, and the new servers of two clusters must not start together.
REPLACEMENT_GAP = 10
FORMING_LIMIT = 60
FAILURE_LIMIT = 60
HEALING_LIMIT = 300

NEW_SERVERS = Target(must=5, goal=0.3)
PARTITION = Target(must=0.2, goal=0.02, is_ratio=True)


def seeing_exactly(members: Sequence[Agent]) -> Callable[[Agent], bool]:
    """Returns a test of whether one of some members sees the others, and no more."""
    names = {member.address for member in members}
    return lambda agent: agent.members.keys() == names - {agent.address}


def confirm(agents: Agents, asked: Sequence[Agent], members: Sequence[Agent]) -> None:
    """Fails unless the `members` command agrees with the logs. A member may first have to refute a suspicion."""
    names = {member.address for member in members}
    for agent in asked:
        agents.expect_all([agent], "listed all as alive", 30, lambda agent: names <= agents.ask_for_members(agent))


def replace_servers(settings: Settings, index: int, delay: float) -> float:
    """Returns the seconds from the start of new servers until each of them lists all workers."""
    with local_ec2(OWN_ADDRESS) as ec2, Agents(settings, Sidecar(settings), CREDENTIALS) as agents:

        def start(hosts: list[str], are_servers: bool) -> tuple[list[Agent], list[Agent]]:
            if are_servers:
                ec2.hosts = hosts
            nodes = [agents.start(host, program=dkron_node(host, are_servers)) for host in hosts]
            return nodes, [agents.start(host, [ec2.entry]) for host in hosts]

        old, old_sidecars = start(addresses(f"10.1.{index}.1", SERVERS), are_servers=True)
        workers, _ = start(addresses(f"10.2.{index}.1", WORKERS), are_servers=False)
        agents.expect_all(old + workers, "seen all", FORMING_LIMIT, seeing_exactly(old + workers))
        agents.watch(time.monotonic() + REPLACEMENT_AGE)
        agents.expect_all(old + workers, "kept all members", 0, seeing_exactly(old + workers))

        # A refused connection would tell the sidecars that a server has stopped. Only the cloud may show that.
        with silenced([server.address for server in old]):
            for agent in old_sidecars + old:
                agents.kill(agent)
            ec2.hosts = []
            has_noticed = seeing_exactly(workers)
            agents.expect(workers[0], "lost the servers", FAILURE_LIMIT, lambda: any(map(has_noticed, workers)))
            agents.watch(time.monotonic() + delay)
            agents.expect_all(workers, "lost only the servers", 0, has_noticed)

            since, names = time.monotonic(), {worker.address for worker in workers}
            new, _ = start(addresses(f"10.3.{index}.1", SERVERS), are_servers=True)
            agents.expect_all(new, "seen all workers", HEALING_LIMIT, lambda server: names <= server.members.keys())
            seconds = time.monotonic() - since
            confirm(agents, new, workers)
    return seconds


def start_apart(
    settings: Settings, agents: Agents, halves: Sequence[Half], has_sidecars: bool, random: Random
) -> list[list[Agent]]:
    """Starts members during one reconnect period of Serf, and returns those of each half at its end.

    Serf's timer runs from a member's start. Members that start together all try at once, which is its worst case.
    """
    seeds = halves[0].addresses(2) + halves[1].addresses(1)
    half_of = {host: half for half in halves for host in half.addresses(HALF_SIZE)}
    # A seed comes first, so that no member has to repeat its join.
    delays = {host: 0 if host == seeds[0] else random.uniform(0, SERF_RECONNECT_SECONDS) for host in half_of}
    sides: dict[Half, list[Agent]] = {half: [] for half in halves}
    start = time.monotonic()
    for host in sorted(delays, key=lambda host: delays[host]):
        agents.watch(start + delays[host])
        half = half_of[host]
        sides[half].append(agents.start(host, [] if has_sidecars else seeds, host=half.host))
        if has_sidecars:
            agents.start(host, seeds, program=Sidecar(settings), host=half.host)
    agents.watch(start + SERF_RECONNECT_SECONDS)
    return list(sides.values())


def end_partition(settings: Settings, program: Program, has_sidecars: bool, index: int, age: float) -> float:
    """Cuts a cluster of some age in two, and returns the seconds from the end of that until all see all.

    Runs with the same index start their members at the same times.
    """
    with connected_halves() as halves, Agents(settings, program) as agents:
        sides = start_apart(settings, agents, halves, has_sidecars, Random(index))
        members = sides[0] + sides[1]
        agents.watch(time.monotonic() + age)
        agents.expect_all(members, "seen all before the partition", 0, seeing_exactly(members))

        with partitioned(halves):
            agents.watch(time.monotonic() + PARTITION_SECONDS)
            for side in sides:
                agents.expect_all(side, "lost exactly the other half", 0, seeing_exactly(side))
        since = time.monotonic()
        agents.expect_all(members, "seen all after the partition", HEALING_LIMIT, seeing_exactly(members))
        seconds = time.monotonic() - since
        confirm(agents, members, members)
    return seconds


def times_of(name: str, runs: Sequence[Future[float]]) -> list[float]:
    times = [run.result() for run in runs]
    say(f"healing: {name}: {', '.join(map(number, times))} s")
    return times


def measure(settings: Settings) -> Report:
    """Runs all clusters at the same time, since they mostly wait."""
    dkron, sidecar, serf = Dkron(settings), Sidecar(settings), Serf()
    commands = [["dkron", *program.agent_command("IP", ["ENTRY"])[1:]] for program in (dkron, sidecar)]
    report = Report("Serf", [" ".join(command) for command in [*commands, serf.agent_command("IP", ["SEED"])]])
    replacements = (settings.runs or REPLACEMENT_RUNS) if settings.includes("healing/servers") else 0
    partitions = (settings.runs or PARTITION_RUNS) if settings.includes("healing/partition") else 0
    kinds: list[tuple[Program, bool]] = [(dkron, False), (serf, True)]
    delays = [REPLACEMENT_DELAY] * replacements + list(LATER_DELAYS) if replacements else []
    peers = partitions * SERF_CLUSTERS
    say(f"healing: {len(delays)} clusters that lose their servers, and {partitions * len(kinds) + peers} that are cut")

    def begin(gap: float, scenario: Callable[..., float], *arguments: object) -> Future[float]:
        time.sleep(gap)
        return in_own_network(partial(scenario, settings, *arguments))

    # The ages cover one period of the timer with which Serf tries to reach failed members.
    ages = [PARTITION_AGE + SERF_RECONNECT_SECONDS * (index + 0.5) / partitions for index in range(partitions)]
    alone = [
        begin(START_GAP / SERF_CLUSTERS, end_partition, serf, False, index, age)
        for index, age in enumerate(ages * SERF_CLUSTERS)
    ]
    rounds = [[begin(START_GAP, end_partition, *kind, index, age) for kind in kinds] for index, age in enumerate(ages)]
    # In this order, the partitions have ended before the first new server starts.
    replaced = [begin(REPLACEMENT_GAP, replace_servers, index, delay) for index, delay in enumerate(delays)]
    wait(replaced + alone + [run for runs in rounds for run in runs])

    if replacements:
        work = f"new servers start: until they list all {WORKERS} workers, maximum"
        times = times_of("new servers", replaced[:replacements])
        report.rows.append(Row(work, "s", max(times), target=NEW_SERVERS, notes=(span(times), "")))
        work = f"the same, {' or '.join(map(str, LATER_DELAYS))} s after the failure"
        times = times_of("later servers", replaced[replacements:])
        report.rows.append(Row(work, "s", max(times), target=NEW_SERVERS, notes=(span(times), "")))
        report.runs.append(f"{replacements} with new servers, 1 for each later start")
    if partitions:
        members, sidecars = zip(*rounds)
        peer = times_of("partition, Serf alone", alone)
        for name, runs in [("dkron members", members), ("Serf with sidecars", sidecars)]:
            work = f"a partition of {PARTITION_SECONDS} s ends: until all see all, {name}"
            times = times_of(f"partition, {name}", runs)
            notes = (span(times), span(peer))
            report.rows.append(Row(work, "s", median(times), median(peer), target=PARTITION, notes=notes))
        report.runs.append(f"{partitions} partitions for each kind of cluster (Serf alone: {peers})")
    return report
