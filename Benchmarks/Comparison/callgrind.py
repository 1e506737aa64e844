"""Counts the instructions of a program with Valgrind, since many virtual machines have no hardware counters."""

import re
from collections.abc import Mapping, Sequence

from agents import Agent, Dkron, Sidecar
from harness import Settings, run
from results import BenchmarkError


class CountedDkron(Dkron):
    def __init__(self, settings: Settings) -> None:
        super().__init__(settings)
        self._environment = settings.environment
        self._pipes = f"--vgdb-prefix={settings.scratch}/vgdb"

    def agent_command(self, address: str, seeds: Sequence[str]) -> list[str]:
        return ["valgrind", "--quiet", "--tool=callgrind", self._pipes, *super().agent_command(address, seeds)]

    def instructions(self, agent: Agent) -> int:
        """Returns the instructions of all threads so far, without those of the kernel."""
        command = ["vgdb", self._pipes, f"--pid={agent.process.pid}", "status", "internal"]
        status = run(*command, environment=self._environment)
        if not (threads := re.findall(r"^events-\d+: (\d+)", status, re.MULTILINE)):
            raise BenchmarkError(f"cannot count instructions: Valgrind's status has no events\n{status[:2000]}")
        return sum(map(int, threads))


class CountedSidecar(CountedDkron, Sidecar):
    pass


def run_counted(settings: Settings, arguments: Sequence[str], variables: Mapping[str, str]) -> tuple[str, int]:
    """Returns the output and the instructions of a command of dkron."""
    profile = settings.scratch / "command.calls"
    output = run(
        *("valgrind", "--quiet", "--tool=callgrind", f"--callgrind-out-file={profile}"),
        settings.dkron,
        *arguments,
        folder=settings.scratch,
        environment={**settings.environment, **variables},
        limit=180,
    )
    return output, int(profile.read_text().rpartition("\ntotals:")[2])
