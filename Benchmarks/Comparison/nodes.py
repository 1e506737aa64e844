"""Serf agents that stand in for Dkron, and an entry that stands in for a cloud."""

import shlex
import tempfile
from collections.abc import Sequence
from pathlib import Path

from agents import Serf
from harness import Settings

SERVERS = 3


def dkron_tags(address: str, is_server: bool) -> dict[str, str]:
    """Returns the tags of a Dkron that has finished its start."""
    tags = {"role": "dkron", "dc": "dc1", "region": "global", "version": "4.1.2", "port": "6868"}
    return tags | {"rpc_addr": f"{address}:6868"} | ({"server": "true", "expect": str(SERVERS)} if is_server else {})


def dkron_node(address: str, is_server: bool) -> Serf:
    return Serf(*(f"-tag={key}={value}" for key, value in dkron_tags(address, is_server).items()))


class RecordedLookups:
    """A command that always finds the same hosts, and records who runs it."""

    def __init__(self, settings: Settings, hosts: Sequence[str]) -> None:
        folder = Path(tempfile.mkdtemp(dir=settings.scratch))
        self._command = folder / "look-up"
        self._log = folder / "callers"
        self._log.touch()
        lines = ["#!/bin/sh", f'echo "$1" >>{shlex.quote(str(self._log))}', *(f"echo {host}" for host in hosts)]
        self._command.write_text("\n".join(lines) + "\n")
        self._command.chmod(0o755)

    def entry(self, caller: str) -> str:
        return f"exec={self._command} {caller}"

    def callers(self) -> list[str]:
        """Returns the caller of each lookup so far."""
        return self._log.read_text().split()
