"""Starts agents of dkron or Serf, and sidecars, and follows their logs to learn which members they see."""

import json
import os
import re
import selectors
import subprocess
import tempfile
import time
from collections import Counter, deque
from collections.abc import Callable, Mapping, Sequence
from contextlib import suppress
from pathlib import Path
from typing import Self

from harness import Settings, run
from results import BenchmarkError

PORT = 8946
# These checks come at random times, and in a large cluster, few members take part.
WITHOUT_REJOIN_CHECKS = {"DKRON_REJOIN_INTERVAL": "0s"}


class Dkron:
    name = "dkron"
    joined = re.compile(r" member joined name=(\S+)")
    gone = re.compile(r" member (?:failed|left) name=(\S+)")

    def __init__(self, settings: Settings) -> None:
        self._program = str(settings.dkron)

    def agent_command(self, address: str, seeds: Sequence[str]) -> list[str]:
        options = [f"--node-name={address}", f"--bind-addr={address}:{PORT}", f"--http-addr={address}:8080"]
        return [self._program, "agent", *options, f"--data-dir={address}", *(f"--retry-join={s}" for s in seeds)]

    def members_command(self, address: str) -> list[str]:
        return [self._program, "members", f"--data-dir={address}", "--json"]

    def live_members(self, output: str) -> set[str]:
        return {member["Name"] for member in json.loads(output) if member["statusText"] == "alive"}


class Sidecar(Dkron):
    """Joins the Serf agent that has its address."""

    def agent_command(self, address: str, seeds: Sequence[str]) -> list[str]:
        options = ["--membership=sidecar", f"--sidecar-addr={address}:{PORT}", f"--http-addr={address}:8947"]
        return [self._program, "agent", *options, f"--data-dir={address}", *(f"--retry-join={s}" for s in seeds)]


class Serf:
    name = "Serf"
    joined = re.compile(r" EventMemberJoin: (\S+)")
    gone = re.compile(r" EventMember(?:Failed|Leave): (\S+)")

    def __init__(self, *options: str) -> None:
        self._options = options

    def agent_command(self, address: str, seeds: Sequence[str]) -> list[str]:
        options = [f"-node={address}", f"-bind={address}:{PORT}", f"-rpc-addr={address}:7373", *self._options]
        return ["serf", "agent", *options, *(f"-retry-join={seed}" for seed in seeds)]

    def members_command(self, address: str) -> list[str]:
        return ["serf", "members", f"-rpc-addr={address}:7373", "-format=json"]

    def live_members(self, output: str) -> set[str]:
        return {member["name"] for member in json.loads(output)["members"] if member["status"] == "alive"}


Program = Dkron | Serf


def status_field(process: Path, field: str) -> int:
    return int((process / "status").read_text().partition(f"\n{field}:")[2].split()[0])


def cpu_seconds(pid: int) -> float:
    # The clock that clock_getcpuclockid returns on Linux. Unlike schedstat, it includes threads that have ended.
    return time.clock_gettime(~pid << 3 | 2)


class Agent:
    """A running agent. Its name is its address."""

    def __init__(self, program: Program, address: str, process: subprocess.Popen[bytes], host: Sequence[str]) -> None:
        self.program, self.address, self.process, self.host = program, address, process, host
        # The other live members, each with the time at which the log named it.
        self.members: dict[str, float] = {}
        # Whether the agent has logged its own join.
        self.has_joined = False
        self.failed_joins = 0
        self.last_lines: deque[str] = deque(maxlen=20)
        self._unfinished_line = b""

    def take_log(self, data: bytes) -> None:
        *lines, self._unfinished_line = (self._unfinished_line + data).split(b"\n")
        for line in map(bytes.decode, lines):
            self.last_lines.append(line)
            if (match := self.program.joined.search(line)) and match[1] != self.address:
                self.members[match[1]] = time.monotonic()
            elif match := self.program.gone.search(line):
                self.members.pop(match[1], None)
            elif "INFO  joined " in line or " Join completed" in line:
                self.has_joined = True
            elif " join failed" in line.lower():
                self.failed_joins += 1

    def cpu_seconds(self) -> float:
        return cpu_seconds(self.process.pid)

    def wake_ups(self) -> Counter[str]:
        """Returns the voluntary context switches so far, by the ID of each living thread."""
        switches: Counter[str] = Counter()
        for thread in Path(f"/proc/{self.process.pid}/task").iterdir():
            with suppress(FileNotFoundError, ProcessLookupError):
                switches[thread.name] = status_field(thread, "voluntary_ctxt_switches")
        return switches

    def megabytes(self, field: str) -> float:
        """Returns a size from the status of the process, such as VmRSS."""
        return status_field(Path(f"/proc/{self.process.pid}"), field) / 1024


class Agents:
    """Agents that end with the `with` block. They run one program, unless `start` names another."""

    def __init__(self, settings: Settings, program: Program, variables: Mapping[str, str] | None = None) -> None:
        self._program = program
        self._environment = {**settings.environment, **(variables or {})}
        self.folder = Path(tempfile.mkdtemp(dir=settings.scratch))
        self._selector = selectors.DefaultSelector()
        self._agents: list[Agent] = []

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *_: object) -> None:
        for agent in self._agents:
            agent.process.kill()
        for agent in self._agents:
            agent.process.communicate(timeout=30)
        self._selector.close()

    def start(
        self,
        address: str,
        seeds: Sequence[str] = (),
        gate: int | None = None,
        program: Program | None = None,
        host: Sequence[str] = (),
    ) -> Agent:
        """Starts an agent: at once, or when the pipe `gate` is closed. The command `host` enters its network."""
        program = program or self._program
        command = [*host, *program.agent_command(address, seeds)]
        process = subprocess.Popen(
            command if gate is None else ["sh", "-c", 'read -r line; exec "$@"', "sh", *command],
            cwd=self.folder,
            env=self._environment,
            stdin=subprocess.DEVNULL if gate is None else gate,
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
        )
        assert process.stdout
        self._agents.append(Agent(program, address, process, host))
        self._selector.register(process.stdout, selectors.EVENT_READ, self._agents[-1])
        return self._agents[-1]

    def kill(self, agent: Agent) -> None:
        """Ends an agent, which cannot tell the others."""
        assert agent.process.stdout
        self._selector.unregister(agent.process.stdout)
        agent.process.kill()

    def watch(self, deadline: float, until: Callable[[], object] = lambda: False) -> bool:
        """Reads the logs until a condition holds, or until a monotonic time. Returns whether the condition holds."""
        while not until():
            if time.monotonic() >= deadline:
                return False
            for key, _ in self._selector.select(min(deadline - time.monotonic(), 1)):
                agent: Agent = key.data
                if not (data := os.read(key.fd, 1 << 16)):
                    raise self.failure(agent, "has ended")
                agent.take_log(data)
        return True

    def expect(self, agent: Agent, event: str, seconds: float, condition: Callable[[], object]) -> None:
        """Reads the logs until a condition holds. Fails after some seconds."""
        if not self.watch(time.monotonic() + seconds, condition):
            raise self.failure(agent, f"has not {event} after {seconds:g} s")

    def expect_all(self, agents: Sequence[Agent], event: str, seconds: float, test: Callable[[Agent], bool]) -> None:
        """Reads the logs until all of some agents pass a test at the same time. Fails after some seconds."""
        if not self.watch(time.monotonic() + seconds, lambda: all(map(test, agents))):
            last = next(agent for agent in agents if not test(agent))
            waited = f" after {seconds:g} s" if seconds else ""
            raise self.failure(last, f"has not {event}{waited}, and sees {sorted(last.members)}")

    def ask_for_members(self, agent: Agent) -> set[str]:
        """Returns the live members that the `members` command prints, including the agent itself."""
        command = [*agent.host, *agent.program.members_command(agent.address)]
        return agent.program.live_members(run(*command, folder=self.folder, environment=self._environment))

    def failure(self, agent: Agent, problem: str) -> BenchmarkError:
        message = f"cannot measure {agent.program.name}: the agent {agent.address} {problem}; its log ends with:"
        return BenchmarkError("\n".join([message, *agent.last_lines]))
