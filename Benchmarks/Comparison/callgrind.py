"""Counts the instructions of a running agent with Valgrind, since many virtual machines have no hardware counters."""

import re
from collections.abc import Sequence

from agents import Agent, Dkron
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
