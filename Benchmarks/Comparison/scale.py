"""The group `scale`: what one agent pays for the size of its cluster. The other members are invented."""

import socket
import time
from dataclasses import replace
from statistics import median

from agents import PORT, Agent, Agents, Dkron
from harness import Settings, say
from joins import start_seed, wait_for_join
from network import addresses, byte_counter, private_network
from pinger import longest_wait
from results import BenchmarkError, Report, Row, Target, number
from wire import ALIVE, PING, exchange, member, packed, ping, state

SIZES = (100, 1_000, 10_000, 60_000)
CHANGES = 200
READS = 3
GOSSIP_SECONDS = 10
AGENT = "10.1.0.1"
NEWCOMER = "10.1.0.2"
PING_RUNS = 5
# The agent's two event loops may take streams in turns.
PING_STREAMS = 4

# These limits depend on the number of members.
JOIN_CPU_MS = {100: 1.4, 1_000: 1.7, 10_000: 2, 60_000: 2.3}
STATE_CPU_MS = {100: 1.9, 1_000: 7, 10_000: 80, 60_000: 450}
STATE_KB = {100: 1.9, 1_000: 13, 10_000: 145, 60_000: 940}
MEMORY_MB = {100: 5, 1_000: 6.5, 10_000: 18, 60_000: 80}
NEWCOMER_KB = {100: 7, 1_000: 8.5, 10_000: 10, 60_000: 11.5}
PING_WAIT = Target(must=50, goal=2)


def start_among(agents: Agents, members: list[str]) -> Agent:
    """Starts the agent, and tells it of invented members."""
    agent, _ = start_seed(agents, AGENT)
    exchange(AGENT, state(members))
    with socket.socket(type=socket.SOCK_DGRAM) as packets:
        # After the ping of a member, the agent counts as joined.
        packets.sendto(PING + packed({"SeqNo": 1, "SourceNode": members[0].encode()}), (AGENT, PORT))
    agents.watch(time.monotonic() + 3)
    return agent


def newcomer_gossip(settings: Settings, size: int) -> Row:
    """Measures what a second agent sends after it has joined through the first, and so learned all members."""
    with Agents(settings, Dkron(settings)) as agents, byte_counter("udp", NEWCOMER) as sent_bytes:
        seed = start_among(agents, addresses("10.16.0.1", size))
        newcomer = agents.start(NEWCOMER, [AGENT])
        agents.watch(wait_for_join(agents, seed, NEWCOMER) + GOSSIP_SECONDS)
        kilobytes = sent_bytes() / 1024
        # The invented members answer no ping, so a few have failed by now.
        if (known := len(agents.ask_for_members(newcomer))) < 0.8 * size:
            raise agents.failure(newcomer, f"lists only {known:,} of {size:,} members")
    return Row(
        f"a new member sends over UDP in its first {GOSSIP_SECONDS} s",
        "kB",
        kilobytes,
        target=Target(NEWCOMER_KB[size]),
    )


def run_round(settings: Settings, size: int) -> list[Row]:
    say(f"scale: {size:,} members")
    hosts = addresses("10.16.0.1", size + CHANGES)
    known, new = hosts[:size], hosts[size:]
    with Agents(settings, Dkron(settings)) as agents, socket.socket(type=socket.SOCK_DGRAM) as packets:
        agent = start_among(agents, known)
        reads = []
        for _ in range(READS):
            before = agent.cpu_seconds()
            reads.append((len(exchange(AGENT, state([]))), agent.cpu_seconds() - before))
        state_bytes, state_seconds = map(median, zip(*reads))
        memory = agent.megabytes("RssAnon")
        if state_bytes < size:
            raise agents.failure(agent, f"has sent only {state_bytes} bytes for {size:,} members")

        before = agent.cpu_seconds()
        for address in new:
            packets.sendto(ALIVE + member("Node", address), (AGENT, PORT))
            agents.watch(time.monotonic() + 0.02)
        agents.expect(agent, "logged all new members", 60, lambda: set(new) <= agent.members.keys())
        change = (agent.cpu_seconds() - before) / CHANGES
    return [
        Row("one more joins, CPU", "ms", change * 1000, target=Target(JOIN_CPU_MS[size])),
        Row("send the full state, CPU", "ms", state_seconds * 1000, target=Target(STATE_CPU_MS[size])),
        Row("size of the full state", "kB", state_bytes / 1024, target=Target(STATE_KB[size])),
        Row("private memory after that", "MB", memory, target=Target(MEMORY_MB[size])),
        newcomer_gossip(settings, size),
    ]


def ping_during(agents: Agents, push_pull: bytes, size: int) -> float:
    """Returns the maximum wait of a ping, in milliseconds, during some push/pulls that must leave `size` members."""

    def work() -> None:
        answers = [exchange(AGENT, push_pull) for _ in range(PING_STREAMS)]
        if len(answers[-1]) < size:
            raise BenchmarkError(f"cannot measure pings: {size:,} members have a state of {len(answers[-1])} bytes")
        # The agent merges a state after it has answered, and before it answers the next stream.
        exchange(AGENT, ping(AGENT, 0))
        agents.watch(time.monotonic() + 1)

    return longest_wait(AGENT, work) * 1000


def ping_waits(settings: Settings, size: int, count: int) -> list[Row]:
    with Agents(settings, Dkron(settings)) as agents:
        start_among(agents, addresses("10.16.0.1", size))
        # Unlike the invented state, this one is compressed, as between real members.
        full_state = exchange(AGENT, state([]))
    merges, writes = [], []
    for _ in range(count):
        with Agents(settings, Dkron(settings)) as agents:
            start_among(agents, addresses("10.16.0.1", 1))
            merges.append(ping_during(agents, full_state, size))
            writes.append(ping_during(agents, state([]), size))
    rows = []
    for verb, waits in [("writes", writes), ("merges", merges)]:
        work = f"longest wait of a ping while the agent {verb} {size:,} members"
        say(f"scale: {work}: {'; '.join(map(number, waits))} ms")
        rows.append(Row(work, "ms", median(waits), target=PING_WAIT))
    return rows


def measure(settings: Settings) -> Report:
    report = Report("peer", [" ".join(["dkron", *Dkron(settings).agent_command("IP", [])[1:]])])
    with private_network():
        if settings.includes("scale/sizes"):
            columns = [run_round(settings, size) for size in SIZES]
            report.grid = [["members", *map(number, SIZES)]]
            report.grid += [[rows[0].work, *(row.figure for row in rows)] for rows in zip(*columns)]
            for size, rows in zip(SIZES, columns):
                report.grid_rows += [replace(row, work=f"{size:,} members: {row.work}") for row in rows]
            report.runs += [f"{CHANGES} joins (mean)", f"{READS} full states", "1 new member"]
        if settings.includes("scale/pings"):
            count = settings.runs or PING_RUNS
            report.rows += ping_waits(settings, max(SIZES), count)
            report.runs.append(f"{count} with pings")
    return report
