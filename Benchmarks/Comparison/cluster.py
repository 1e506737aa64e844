"""The group `cluster`: many agents start at once, form a cluster, and are then idle."""

import os
import shutil
import time
from pathlib import Path
from statistics import median

from agents import Agent, Agents, Dkron, Program, Serf
from harness import Settings, say, uncache
from joins import start_seed
from network import addresses, byte_counter, private_network, transferred_bytes
from results import Report, Row, Target, number, span

SIZE = 100
SEED_COUNT = 3
ROUNDS = 7
# The rounds that last for START_SECONDS, even if the cluster has formed.
CPU_ROUNDS = 2
START_SECONDS = 30
# The time between two push/pulls at this size. A shorter period would miss most of them, or all.
IDLE_SECONDS = 90
# The time between the start and the idle period, for the last broadcasts, and the first push/pulls of late members.
SETTLING_SECONDS = 5
# A member that has missed a broadcast waits for a push/pull. Only the round with the idle period waits that long.
FORMING_LIMIT = 300
# The CPU seconds that other programs may take during the start without a warning.
FOREIGN_CPU_LIMIT = 3

# The next three figures vary a lot. `counts/start` limits a start's instructions more tightly.
FORMING = Target(must=1.7, goal=0.5, is_ratio=True)
START_CPU = Target(must=1.2, goal=0.4, is_ratio=True)
FORMING_TRAFFIC = Target(must=1.3, is_ratio=True)
IDLE_CPU = Target(must=0.55, goal=0.25, is_ratio=True)
RESIDENT = Target(must=40, goal=15)
PRIVATE = Target(must=0.85, goal=0.5, is_ratio=True)
IDLE_TRAFFIC = Target(must=1.0, goal=0.8, is_ratio=True)

# The work, unit and target of each figure of a round.
FIGURES = {
    "forming": (f"{SIZE} agents start at once: until all see all", "s", FORMING),
    "start_cpu": (f"CPU of all in the first {START_SECONDS} s", "s", START_CPU),
    "forming_traffic": ("traffic of all until all see all", "MB", FORMING_TRAFFIC),
    "idle_cpu": ("idle member, CPU", "ms/s", IDLE_CPU),
    "resident": ("idle member, resident memory", "MB", RESIDENT),
    "private": ("idle member, private memory", "MB", PRIVATE),
    "idle_traffic": ("idle member, sent traffic", "B/s", IDLE_TRAFFIC),
}


def machine_cpu_seconds() -> float:
    """Returns the CPU time of all programs so far, including the time that a hypervisor has withheld."""
    user, nice, system, _, _, *interrupts_and_steal = map(int, Path("/proc/stat").read_text().split()[1:9])
    return (user + nice + system + sum(interrupts_and_steal)) / os.sysconf("SC_CLK_TCK")


def start_at_once(agents: Agents) -> tuple[list[Agent], float]:
    """Returns the agents, and the time of their start."""
    hosts = addresses("10.1.0.1", SIZE)
    gate, opener = os.pipe()
    members = [agents.start(host, hosts[:SEED_COUNT], gate) for host in hosts]
    agents.watch(time.monotonic() + 0.5)
    os.close(gate)
    start = time.monotonic()
    os.close(opener)
    return members, start


def is_formed(members: list[Agent]) -> bool:
    return all(len(member.members) == SIZE - 1 for member in members)


def measure_start(
    agents: Agents, members: list[Agent], start: float, bytes_before: int, measures_cpu: bool
) -> dict[str, float]:
    """Returns the figures of a start. One that takes longer than START_SECONDS counts as ended by then."""
    machine_before = machine_cpu_seconds()
    agents.watch(start + START_SECONDS, lambda: is_formed(members))
    figures = {
        "forming": min(time.monotonic() - start, START_SECONDS),
        "forming_traffic": (transferred_bytes() - bytes_before) / 2**20,
    }
    if measures_cpu:
        agents.watch(start + START_SECONDS)
    cpu = sum(member.cpu_seconds() for member in members)
    if (foreign := machine_cpu_seconds() - machine_before - cpu) > FOREIGN_CPU_LIMIT:
        say(f"warning: other programs took {foreign:.0f} s of CPU in this round; repeat it on an idle machine")
    return figures | ({"start_cpu": cpu} if measures_cpu else {})


def measure_idle(agents: Agents, members: list[Agent]) -> dict[str, float]:
    agents.watch(time.monotonic() + SETTLING_SECONDS)
    with byte_counter("udp") as udp_bytes, byte_counter("tcp") as tcp_bytes:
        start, udp_before, tcp_before = time.monotonic(), udp_bytes(), tcp_bytes()
        cpu_before = [member.cpu_seconds() for member in members]
        agents.watch(start + IDLE_SECONDS)
        seconds, udp, tcp = time.monotonic() - start, udp_bytes() - udp_before, tcp_bytes() - tcp_before
        cpu = median(member.cpu_seconds() - before for member, before in zip(members, cpu_before))
    return {
        "idle_cpu": cpu * 1000 / seconds,
        "idle_traffic": (udp + tcp) / SIZE / seconds,
        "idle_udp": udp / SIZE / seconds,
        "idle_tcp": tcp / SIZE / seconds,
        "resident": median(member.megabytes("VmRSS") for member in members),
        "private": median(member.megabytes("RssAnon") for member in members),
    }


def run_round(settings: Settings, program: Program, index: int) -> dict[str, float]:
    with Agents(settings, program) as agents:
        bytes_before = transferred_bytes()
        members, start = start_at_once(agents)
        figures = measure_start(agents, members, start, bytes_before, measures_cpu=index < CPU_ROUNDS)
        if index == 0:
            if not agents.watch(start + FORMING_LIMIT, lambda: is_formed(members)):
                last = min(members, key=lambda member: len(member.members))
                raise agents.failure(last, f"sees only {len(last.members)} other members after {FORMING_LIMIT} s")
            figures |= measure_idle(agents, members)
            # The agents answer these commands only now, so that this work is not in the figures.
            for member in members:
                if wrong := agents.ask_for_members(member) ^ {other.address for other in members}:
                    raise agents.failure(member, f"is wrong about {sorted(wrong)}, as can happen on a busy machine")
    say(f"cluster: {program.name}: " + " ".join(f"{name}={number(value)}" for name, value in figures.items()))
    return figures


def read_from_disk(settings: Settings, program: Program, path: str) -> None:
    """Caches a program file as after a reboot."""
    uncache(path)
    with Agents(settings, program) as agents:
        start_seed(agents, "10.1.0.1")


def forming_range(times: list[float]) -> str:
    unfinished = sum(seconds >= START_SECONDS for seconds in times)
    return span(times) + (f"; {unfinished} of {len(times)} unfinished" if unfinished else "")


def measure(settings: Settings) -> Report:
    programs: list[Program] = [Dkron(settings), Serf("-retry-interval=1s")]
    count = settings.runs or ROUNDS
    with private_network():
        for program, path in zip(programs, [str(settings.dkron), shutil.which("serf") or "serf"]):
            read_from_disk(settings, program, path)
        rounds = [[run_round(settings, program, index) for program in programs] for index in range(count)]
    commands = [" ".join(["dkron", *programs[0].agent_command("IP", ["SEED"])[1:], "..."])]
    commands.append(" ".join([*programs[1].agent_command("IP", ["SEED"]), "..."]))
    wins = sum(own["forming"] < peer["forming"] for own, peer in rounds)
    runs = [f"{count} starts for each program (dkron was faster in {wins} of these pairs)"]
    report = Report("Serf", commands, runs=[*runs, f"{min(count, CPU_ROUNDS)} of them for the CPU", "1 idle period"])
    for name, (work, unit, target) in FIGURES.items():
        own, peer = ([figures[name] for figures in side if name in figures] for side in zip(*rounds))
        notes = (forming_range(own), forming_range(peer)) if name == "forming" else ("", "")
        report.rows.append(Row(work, unit, median(own), median(peer), target=target, notes=notes))
    return report
