"""The group `joins`: one agent joins through seeds that start late, never answer, refuse, or come in slow pages."""

import socket
import tempfile
import time
from pathlib import Path
from statistics import median

from agents import PORT, Agent, Agents, Dkron, Program, Serf
from cloud import CREDENTIALS, SERVER_LOG, local_cloud
from fleets import private_address
from harness import Settings, say
from network import addresses, private_network, silenced
from results import Report, Row, Target

# Their delays are 0.9 s apart. Whole seconds would all meet a timer of 1 s at the same point.
LATE_PAIRS = 11
SILENT_RUNS = 5
SILENT_SEEDS = 999
REFUSING_SEEDS = 100_000
SLOW_QUERY = "provider=aws region=us-east-1 tag_key=cluster tag_value=slow-10000"
# A lookup has ended if it has requested no page for so long.
QUIET_SECONDS = 4

LATE_JOIN_MEDIAN = Target(must=0.6)
LATE_JOIN = Target(must=1, goal=0.3)
SILENT_JOIN = Target(must=0.5, goal=0.15)
REFUSED_CPU = Target(must=20)
REFUSED_MEMORY = Target(must=130)
PAGES = Target(must=1, goal=1)


def spread(first: float, last: float, count: int) -> list[float]:
    """Returns evenly spaced values that include both ends. A single value is in the middle."""
    return [first + (last - first) * (index / (count - 1) if count > 1 else 0.5) for index in range(count)]


def host_list(settings: Settings, hosts: list[str]) -> str:
    """Writes a host list, and returns the entry that reads it."""
    path = settings.scratch / "seeds.txt"
    path.write_text("\n".join(hosts) + "\n")
    return f"provider=file file={path}"


def start_seed(agents: Agents, address: str, program: Program | None = None) -> tuple[Agent, float]:
    """Starts an agent without seeds. Also returns the last time at which it was not known to listen."""
    moment = time.monotonic()
    seed = agents.start(address, program=program)
    deadline = moment + 30
    while (now := time.monotonic()) < deadline:
        with socket.socket() as probe:
            probe.settimeout(1)
            if probe.connect_ex((address, PORT)) == 0:
                return seed, moment
        moment = now
        agents.watch(now + 0.005)
    raise agents.failure(seed, "does not listen after 30 s")


def wait_for_join(agents: Agents, agent: Agent, seed: str) -> float:
    """Returns the time at which an agent has logged its seed as a member."""
    agents.expect(agent, "joined", 90, lambda: seed in agent.members)
    return agent.members[seed]


def late_joins(settings: Settings, program: Program, count: int) -> list[float]:
    """Returns for each pair of agents the seconds from when the seed listens until the other one has joined."""
    say(f"joins: {program.name} with late seeds")
    seeds = addresses("10.2.0.1", count)
    with Agents(settings, program) as agents:
        waiting, due = [], []
        for host, seed, delay in zip(addresses("10.1.0.1", count), seeds, spread(3, 12, count)):
            due.append(time.monotonic() + delay)
            waiting.append(agents.start(host, [seed]))
        listening = []
        for seed, moment in zip(seeds, due):
            agents.watch(moment)
            listening.append(start_seed(agents, seed)[1])
        return [wait_for_join(agents, agent, seed) - since for agent, seed, since in zip(waiting, seeds, listening)]


def silent_join(settings: Settings, program: Program, silent_count: int, position: int) -> float:
    """Returns the seconds from the start of an agent until its join, if only the seed at one position answers."""
    say(f"joins: {program.name} with the live seed at position {position + 1} of {silent_count + 1}")
    seeds = addresses("10.2.0.1", silent_count + 1)
    live = seeds[position]
    entries = [host_list(settings, seeds)] if isinstance(program, Dkron) else seeds
    with silenced([seed for seed in seeds if seed != live]), Agents(settings, program) as agents:
        agents.watch(start_seed(agents, live)[1] + 0.5)
        start = time.monotonic()
        return wait_for_join(agents, agents.start("10.1.0.1", entries), live) - start


def refused_attempt(settings: Settings) -> tuple[float, float]:
    """Returns the CPU seconds and the peak megabytes of an agent at the end of its first attempt."""
    say(f"joins: dkron with {REFUSING_SEEDS:,} seeds that refuse")
    with Agents(settings, Dkron(settings)) as agents:
        agent = agents.start("10.1.0.1", [host_list(settings, addresses("10.16.0.1", REFUSING_SEEDS))])

        def results() -> list[str]:
            return [line for line in agent.last_lines if " seeds failed " in line]

        agents.expect(agent, "ended its first attempt", 300, results)
        if f'cause="connection refused" count={REFUSING_SEEDS} ' not in results()[0]:
            raise agents.failure(agent, "was not refused by all seeds")
        return agent.cpu_seconds(), agent.megabytes("VmHWM")


def pages_read(settings: Settings) -> int:
    """Returns how many pages an agent requests in its first lookup, if the first page has a live seed."""
    say("joins: dkron with a query of 10 slow pages")
    folder = Path(tempfile.mkdtemp(dir=settings.scratch))

    def requests() -> int:
        return (folder / SERVER_LOG).read_text().count("page of lookup 1\n")

    with (
        local_cloud(folder) as certificates,
        certificates.installed(),
        Agents(settings, Dkron(settings), {**CREDENTIALS, "AWS_EC2_METADATA_DISABLED": "true"}) as agents,
    ):
        seed, _ = start_seed(agents, private_address(500))
        agent = agents.start("10.1.0.1", [SLOW_QUERY])
        wait_for_join(agents, agent, seed.address)
        pages = 0
        while pages < (pages := requests()):
            agents.watch(time.monotonic() + QUIET_SECONDS)
        if pages == 0:
            raise agents.failure(agent, "has joined, but the server has logged no page")
        return pages


def measure(settings: Settings) -> Report:
    dkron, serf = Dkron(settings), Serf()
    commands = [["dkron", *dkron.agent_command("IP", ["ENTRY"])[1:]], serf.agent_command("IP", ["SEED"])]
    report = Report("Serf", [" ".join(command) for command in commands])
    with private_network():
        if settings.includes("joins/late"):
            count = settings.runs or LATE_PAIRS
            own = late_joins(settings, dkron, count)
            for interval, program in [("its default", serf), ("`-retry-interval=1s`", Serf("-retry-interval=1s"))]:
                peer = late_joins(settings, program, count)
                work = f"join a seed that starts 3 to 12 s late (Serf with {interval})"
                report.rows.append(Row(f"{work}, median", "s", median(own), median(peer), target=LATE_JOIN_MEDIAN))
                report.rows.append(Row(f"{work}, maximum", "s", max(own), max(peer), target=LATE_JOIN))
            report.runs.append(f"{count} with a late seed")

        if settings.includes("joins/silent"):
            count = settings.runs or SILENT_RUNS
            times = [silent_join(settings, dkron, SILENT_SEEDS, round(at)) for at in spread(0, SILENT_SEEDS, count)]
            work = f"one live seed among {SILENT_SEEDS} silent ones (Serf: behind one)"
            report.rows.append(Row(work, "s", median(times), silent_join(settings, serf, 1, 1), target=SILENT_JOIN))
            report.runs.append(f"{count} with silent seeds (Serf: 1)")

        if settings.includes("joins/refused"):
            count = settings.runs or 1
            cpu, memory = zip(*(refused_attempt(settings) for _ in range(count)))
            work = f"first attempt with {REFUSING_SEEDS:,} seeds that refuse"
            report.rows.append(Row(f"{work}, CPU", "s", median(cpu), target=REFUSED_CPU))
            report.rows.append(Row(f"{work}, peak memory", "MB", median(memory), target=REFUSED_MEMORY))
            report.runs.append(f"{count} with seeds that refuse")

        if settings.includes("joins/pages"):
            count = settings.runs or 1
            work = "pages that a joining node reads, of 10 that take 1 s each"
            report.rows.append(Row(work, "", median(pages_read(settings) for _ in range(count)), target=PAGES))
            report.runs.append(f"{count} with slow pages")
    return report
