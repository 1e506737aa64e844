"""The group `sidecar`: what a sidecar costs its machine, the servers and a cloud."""

import time
from functools import partial

import load
from agents import Serf, Sidecar
from harness import Settings, say
from idle import idle_cluster, idle_usage
from network import in_own_network
from nodes import SERVERS
from results import BenchmarkError, Report, Row, Target

SIZES = (1_000, 10_000)
# A multiple of the time between a sidecar's reads, and between Go's garbage collections in an idle program.
IDLE_SECONDS = 120
# The seconds between the starts of two clusters, which would otherwise slow each other.
START_GAP = 5

IDLE_CPU = {1_000: Target(must=1.7, is_ratio=True), 10_000: Target(must=1.3, goal=0.5, is_ratio=True)}
ADDED_CPU = Target(must=3.5)
IDLE_MEMORY = {1_000: Target(must=1.25, is_ratio=True), 10_000: Target(must=1.6, is_ratio=True)}
JOIN_BYTES = Target(must=2, goal=1, is_ratio=True)
ASKING_WORKERS = Target(must=8, goal=1)
WAITING_LOOKUPS = Target(must=1.1, goal=0.5, is_ratio=True)


def idle_rows(settings: Settings, size: int) -> list[Row]:
    with idle_cluster(settings, Sidecar(settings), size) as cluster:
        own, program, peer = idle_usage(cluster, IDLE_SECONDS)
    work = f"idle among {size:,} members"
    added_cpu = program.cpu_ms_per_second - peer.cpu_ms_per_second
    return [
        Row(f"{work}, CPU", "ms/s", own.cpu_ms_per_second, peer.cpu_ms_per_second, target=IDLE_CPU[size]),
        Row(f"{work}, CPU added to the agent beside it", "ms/s", added_cpu, target=ADDED_CPU),
        Row(f"{work}, private memory", "MB", own.private_mb, peer.private_mb, target=IDLE_MEMORY[size]),
    ]


def join_rows(settings: Settings) -> list[Row]:
    # In one network, the second run could find its port taken: while another thread starts a program, the new process
    # holds a copy of each socket.
    own = in_own_network(partial(load.join_kilobytes, settings, has_sidecar=True)).result()
    peer = in_own_network(partial(load.join_kilobytes, settings, has_sidecar=False)).result()
    return [Row(f"{SERVERS} servers send for a worker's join", "kB", own, peer, target=JOIN_BYTES)]


def removal_rows(settings: Settings) -> list[Row]:
    work = f"workers that ask for a dead server that stays listed, of {load.WORKERS}"
    return [Row(work, "", load.asking_workers(settings), target=ASKING_WORKERS)]


def waiting_rows(settings: Settings) -> list[Row]:
    own, peer = load.waiting_lookups(settings)
    work = "lookups of a node without a server, after its first minute"
    return [Row(work, "a minute", own, peer, target=WAITING_LOOKUPS)]


def measure(settings: Settings) -> Report:
    """Runs all parts at the same time, since they mostly wait."""
    commands = [["dkron", *Sidecar(settings).agent_command("IP", ["ENTRY"])[1:]], Serf().agent_command("IP", ["SEED"])]
    report = Report("Serf", [" ".join(command) for command in commands], runs=["1 for each row"])
    parts = [
        *(("sidecar/idle", partial(idle_rows, settings, size)) for size in SIZES),
        ("sidecar/join", partial(join_rows, settings)),
        ("sidecar/removal", partial(removal_rows, settings)),
        ("sidecar/waiting", partial(waiting_rows, settings)),
    ]
    runs = []
    for name, work in parts:
        if settings.includes(name):
            say(f"sidecar: a cluster for {name}")
            runs.append(in_own_network(work))
            time.sleep(START_GAP)
    for run in runs:
        try:
            report.rows += run.result()
        except (BenchmarkError, OSError) as error:
            report.errors.append(str(error))
    return report
