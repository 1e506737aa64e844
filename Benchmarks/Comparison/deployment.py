"""A cluster of real Dkrons whose machines come and go, and the ways in which they can be joined."""

import itertools
import math
import tempfile
import time
from collections.abc import Callable, Iterator, Sequence
from contextlib import ExitStack, contextmanager
from dataclasses import dataclass
from pathlib import Path

from ec2 import EC2, local_ec2
from harness import Settings
from lan import GATEWAY, Lan
from machine import Machine
from results import BenchmarkError

# How long a scenario waits for a cluster to recover, in seconds.
PATIENCE = 120
# Servers that start closer together with the built-in join sometimes never hold their first election.
SERVER_GAP = 4


@dataclass(frozen=True)
class Setup:
    has_sidecars: bool
    # Whether the entry also finds the workers.
    finds_all: bool

    def __str__(self) -> str:
        joiner = "sidecars" if self.has_sidecars else "built-in join"
        return f"{joiner}, entry finds {'all nodes' if self.finds_all else 'servers'}"


SETUPS = [Setup(has_sidecars, finds_all) for has_sidecars in (True, False) for finds_all in (False, True)]


def wait_for(condition: Callable[[], object], limit: float = PATIENCE, step: float = 0.2) -> bool:
    deadline = time.monotonic() + limit
    while not condition():
        if time.monotonic() > deadline:
            return False
        time.sleep(step)
    return True


class Deployment:
    """The machines of one cluster, which end with `stack`. Their entry finds the present ones."""

    def __init__(self, settings: Settings, setup: Setup, lan: Lan, stack: ExitStack, name: str = "main") -> None:
        self.setup, self.lan = setup, lan
        self.machines: list[Machine] = []
        self._settings, self._stack, self._name = settings, stack, name
        self._numbers = itertools.count(1)
        self._dns_name = f"{name}.example"
        self._cloud: EC2 | None = None

    @property
    def entry(self) -> str:
        return self._cloud.entry if self._cloud else self._dns_name

    def use_cloud(self) -> None:
        """Gives the sidecars of later machines a query of EC2 instead of a DNS name.

        The built-in join keeps the name, since a Dkron may be built without cloud providers.
        """
        if self.setup.has_sidecars:
            self._cloud = self._stack.enter_context(local_ec2(GATEWAY))
            self._publish_addresses()

    def neighbor(self, name: str) -> "Deployment":
        """Returns another cluster in the same network, with the same key."""
        return Deployment(self._settings, self.setup, self.lan, self._stack, name)

    @property
    def servers(self) -> list[Machine]:
        return [machine for machine in self.machines if machine.is_server]

    @property
    def workers(self) -> list[Machine]:
        return [machine for machine in self.machines if not machine.is_server]

    def found_addresses(self) -> list[str]:
        return [machine.host.address for machine in (self.machines if self.setup.finds_all else self.servers)]

    def create(self, expect: int | None = None) -> Machine:
        """Returns a new machine on which nothing runs yet: a server with this `bootstrap-expect`, or else a worker."""
        role = {"server": True, "bootstrap-expect": expect} if expect else {"tags": {"kind": "worker"}}
        folder = self.lan.folder / f"{self._name}-{next(self._numbers)}"
        machine = Machine(self._settings, folder, self.lan.add_host(), role)
        self._stack.callback(machine.crash)
        self.machines.append(machine)
        self._publish_addresses()
        return machine

    def boot(self, machine: Machine, entries: Sequence[str], delay: float = 0) -> float:
        """Starts any sidecar, and Dkron after some seconds. Returns the time of Dkron's start."""
        machine.prepare(entries, has_sidecar=self.setup.has_sidecars)
        time.sleep(delay)
        start = time.time()
        machine.start_dkron()
        return start

    def add(self, expect: int | None = None) -> Machine:
        machine = self.create(expect)
        self.boot(machine, [self.entry])
        return machine

    def add_servers(self, count: int) -> None:
        for index in range(count):
            time.sleep(SERVER_GAP if index else 0)
            self.add(expect=count)

    def remove(self, machine: Machine) -> None:
        """Terminates a machine: its address falls silent, and the entry no longer finds it."""
        # A refused connection would tell the sidecars that Dkron has stopped.
        machine.host.silence()
        machine.crash()
        self.machines.remove(machine)
        self._publish_addresses()

    def leader(self) -> Machine | None:
        return next((server for server in self.servers if server.is_leader()), None)

    def expect_leader(self) -> Machine:
        while not (leader := self.leader()):
            self.expect("elected a leader", self.leader)
        return leader

    def add_job(self, schedule: str = "@every 1s") -> bool:
        leader = self.leader()
        if not leader or not leader.add_job(schedule):
            return False
        # At the moment of its election, a leader can store a job without scheduling it.
        time.sleep(1)
        return leader.add_job(schedule)

    def is_whole(self) -> bool:
        names = {machine.name for machine in self.machines}
        return all(server.live_members() >= names for server in self.servers)

    def next_job(self, since: float) -> float:
        """Returns the seconds from a moment until each worker has run the job; infinite if one never does."""

        def next_run(worker: Machine) -> float:
            return min((moment for moment in worker.job_times() if moment > since), default=math.inf)

        wait_for(lambda: all(map(math.isfinite, map(next_run, self.workers))), limit=since + PATIENCE - time.time())
        return max(map(next_run, self.workers)) - since

    def longest_pause(self, since: float) -> float:
        """Waits for one more run of the job, and returns its longest gap after a moment; infinite if there is none."""
        if math.isinf(self.next_job(since=time.time())):
            return math.inf
        return max(later - earlier for earlier, later in itertools.pairwise([since, *self._job_times(since)]))

    def check_processes(self) -> None:
        if ended := next(filter(Machine.has_exited, self.machines), None):
            raise BenchmarkError("\n".join([f"a process on {ended.name} has ended:", *ended.log_ends()]))

    def expect(self, event: str, condition: Callable[[], object]) -> None:
        def is_over() -> object:
            self.check_processes()
            return condition()

        if not wait_for(is_over):
            logs = [line for machine in self.machines for line in machine.log_ends()]
            raise BenchmarkError("\n".join([f"the cluster has not {event} after {PATIENCE} s:", *logs]))

    def build(self, servers: int = 3, workers: int = 1) -> None:
        """Starts some servers and workers, and waits until the job runs."""
        self.add_servers(servers)
        for _ in range(workers):
            self.add()
        self.expect("taken the job", self.add_job)
        self.expect("run the job", lambda: all(len(w.job_times()) >= 3 for w in self.workers) and self.is_whole())

    def _publish_addresses(self) -> None:
        self.lan.point(self._dns_name, self.found_addresses())
        if self._cloud:
            self._cloud.hosts = self.found_addresses()

    def _job_times(self, since: float) -> list[float]:
        return sorted(moment for worker in self.workers for moment in worker.job_times() if moment > since)


@contextmanager
def deployment(settings: Settings, setup: Setup) -> Iterator[Deployment]:
    with ExitStack() as stack:
        yield Deployment(settings, setup, Lan(Path(tempfile.mkdtemp(dir=settings.scratch)), stack), stack)
