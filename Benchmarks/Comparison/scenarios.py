"""What happens to a cluster of real Dkrons in the group `dkron`. docs/internals/benchmarks.md describes each scenario.

A scenario gets an empty deployment, and a `phase` between 0 and 1 that differs from run to run, so that the runs meet
Dkron's timers at different points. It returns its figures. Infinity means that the cluster has not recovered.
"""

import math
import time
from pathlib import Path

from agents import cpu_seconds, status_field
from deployment import Deployment, wait_for
from ec2 import local_ec2
from harness import say
from lan import DEAD_ADDRESSES, GATEWAY, cut
from machine import Machine
from stand_ins import stand_ins

# The period of Dkron's attempts to join, and of Serf's attempts to reach failed members.
RETRY_SECONDS = 30
IDLE_SECONDS = 60
LARGE_CLUSTER = 120
NEW_WORKERS = 3
# A new worker that exits does so about 5 s after its join.
TRIAL_SECONDS = 20


def build_without_worker(cluster: Deployment) -> Machine:
    """Starts three servers with a job that runs only on request, and returns their leader."""
    cluster.add_servers(3)
    cluster.expect("taken the job", lambda: cluster.add_job("@manually"))
    time.sleep(3)
    return cluster.expect_leader()


def first_job(leader: Machine, worker: Machine, since: float) -> float:
    """Asks for a run again and again, since a schedule would hide differences of less than a second."""

    def has_run() -> bool:
        leader.trigger_job()
        return bool(worker.job_times())

    return worker.job_times()[0] - since if wait_for(has_run, step=0.05) else math.inf


def new_worker(cluster: Deployment, phase: float, dead_seeds: bool = False) -> list[float]:
    leader = build_without_worker(cluster)
    worker = cluster.create()
    entries = [*DEAD_ADDRESSES, cluster.entry] if dead_seeds else [cluster.entry]
    # A sidecar that comes first has to notice Dkron's start, which takes longer than finding it ready.
    start = cluster.boot(worker, entries, delay=3 * phase)
    return [first_job(leader, worker, start)]


def late_permission(cluster: Deployment, phase: float) -> list[float]:
    leader = build_without_worker(cluster)
    worker = cluster.create()
    late_name = "late.example"
    with local_ec2(GATEWAY) as ec2:
        # The built-in join retries all failed lookups alike, and a name also works in a Dkron without cloud providers.
        cluster.boot(worker, [ec2.entry if cluster.setup.has_sidecars else late_name])
        time.sleep(RETRY_SECONDS * (2 + phase))
        ec2.hosts = cluster.found_addresses()
        cluster.lan.point(late_name, cluster.found_addresses())
        return [first_job(leader, worker, time.time())]


def only_server_restarts(cluster: Deployment, phase: float) -> list[float]:
    cluster.build(servers=1)
    time.sleep(RETRY_SECONDS * phase)
    cluster.servers[0].stop_dkron()
    time.sleep(1)
    cluster.servers[0].start_dkron()
    return [cluster.next_job(since=time.time())]


def rolling_restart(cluster: Deployment, phase: float) -> list[float]:
    cluster.build()
    time.sleep(phase)
    start = time.time()
    for machine in [*cluster.workers, *sorted(cluster.servers, key=Machine.is_leader)]:
        machine.stop_dkron()
        time.sleep(5)
        machine.start_dkron()
        time.sleep(5)
        wait_for(cluster.is_whole)
    return [cluster.longest_pause(since=start)]


def all_servers_replaced(cluster: Deployment, phase: float, delay: float = 0) -> list[float]:
    """The old job is lost with the servers. A new one shows that the workers have followed."""
    cluster.use_cloud()
    cluster.build(workers=3)
    time.sleep(phase)
    for server in cluster.servers:
        cluster.remove(server)
    time.sleep(delay)
    start = time.time()
    cluster.add_servers(3)
    # An earlier run could still be one that the old leader had sent.
    ready = time.time()
    wait_for(cluster.add_job)
    return [ready - start + cluster.next_job(since=ready)]


def servers_crash_in_turn(cluster: Deployment, phase: float) -> list[float]:
    def has_right_votes() -> bool:
        leader = cluster.leader()
        return leader is not None and leader.voters() == {server.name for server in cluster.servers}

    cluster.use_cloud()
    cluster.build()
    time.sleep(phase)
    start = time.time()
    for server in sorted(cluster.servers, key=Machine.is_leader, reverse=True):
        cluster.remove(server)
        cluster.add(expect=3)
        if not wait_for(has_right_votes, step=3) and not cluster.leader():
            return [math.inf]
    return [cluster.longest_pause(since=start)]


def partition(cluster: Deployment, phase: float) -> list[float]:
    cluster.build()
    minority = [cluster.expect_leader(), *cluster.workers]
    with cut([m.host for m in minority], [m.host for m in cluster.machines if m not in minority]):
        time.sleep(45 + RETRY_SECONDS * phase)
    start = time.time()
    return [time.time() - start if wait_for(cluster.is_whole, step=0.1) else math.inf]


def failover(cluster: Deployment, phase: float) -> list[float]:
    """Returns 1 if the two clusters have merged, and otherwise 0."""
    standby = cluster.neighbor("standby")
    standby.add_servers(3)
    cluster.add_servers(3)
    name = "active.example"
    worker = cluster.create()
    cluster.lan.point(name, cluster.found_addresses())
    cluster.boot(worker, [name])
    cluster.expect("listed its worker", cluster.is_whole)
    time.sleep(5 + phase)
    with cut([m.host for m in cluster.servers], [m.host for m in (worker, *standby.servers)]):
        time.sleep(20)
        cluster.lan.point(name, standby.found_addresses())
        time.sleep(50)
    cluster.lan.point(name, cluster.found_addresses())
    has_merged = wait_for(lambda: cluster.servers[0].name in standby.servers[0].live_members(), step=1)
    standby.check_processes()
    return [float(has_merged)]


def large_cluster(cluster: Deployment, phase: float) -> list[float]:
    """Returns the number of new workers that have exited, or that run no jobs."""
    cluster.add_servers(1)
    cluster.expect("taken the job", cluster.add_job)
    server = cluster.servers[0]
    failures = 0
    with stand_ins(cluster.lan.add_host(), LARGE_CLUSTER - 1, seed=server.host):
        cluster.expect("listed all members", lambda: len(server.live_members()) == LARGE_CLUSTER)
        # The gossip about the stand-ins must have ended, as in a cluster that has run for a while.
        time.sleep(30)
        for _ in range(NEW_WORKERS):
            worker = cluster.add()
            time.sleep(TRIAL_SECONDS)
            is_working = not worker.has_exited() and max(worker.job_times(), default=0) > time.time() - 5
            if not is_working:
                failures += 1
                say("\n".join(worker.log_ends()))
            cluster.remove(worker)
            # Until the server has noticed the crash, it sends runs to that worker.
            cluster.expect("lost its worker", lambda: len(server.live_members()) <= LARGE_CLUSTER)
    return [failures]


def idle(cluster: Deployment, phase: float) -> list[float]:
    """Returns the CPU in ms/s and the private memory in MB of a worker: Dkron, its plug-ins and any sidecar."""
    build_without_worker(cluster)
    worker = cluster.add()
    cluster.expect("listed its worker", cluster.is_whole)
    time.sleep(15)
    pids = worker.process_ids()
    before = sum(map(cpu_seconds, pids))
    time.sleep(IDLE_SECONDS)
    cpu = (sum(map(cpu_seconds, pids)) - before) * 1000 / IDLE_SECONDS
    return [cpu, sum(status_field(Path(f"/proc/{pid}"), "RssAnon") for pid in pids) / 1024]
