"""What a real Dkron reports, and when its jobs run."""

import json
import threading
import time
from collections.abc import Iterable
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from itertools import pairwise
from typing import Any

from commands import expect, shell


def get(server: str, path: str) -> Any:
    return json.loads(shell(f"curl -fsS -m 5 {server}:8080/v1/{path}"))


def add_job(server: str, name: str, schedule: str, command: str, tags: dict[str, str]) -> None:
    job = {"name": name, "schedule": schedule, "tags": tags}
    body = json.dumps(job | {"executor": "shell", "executor_config": {"command": command}})
    shell(f"curl -fsS -m 30 --json @- {server}:8080/v1/jobs", body)


def check_members(address: str, nodes: dict[str, str]) -> None:
    """The node must list exactly these names and addresses as alive."""
    alive = {member["Name"]: member["Addr"] for member in get(address, "members") if member["Status"] == 1}
    expect(alive == nodes, f"{address} lists {alive} instead of {nodes}")


def check_cluster(servers: Iterable[str], nodes: dict[str, str]) -> None:
    """All servers must list the nodes, and know the same leader."""
    leaders = set()
    for name in servers:
        check_members(nodes[name], nodes)
        leaders.add(get(nodes[name], "leader")["Name"])
    expect(len(leaders) == 1, f"the leaders are {leaders}")


class Runs:
    """Records the runs of a job that calls `command`. Dkron's own record has gaps while it has no leader."""

    def __init__(self, address: str) -> None:
        times: list[float] = []

        class Handler(BaseHTTPRequestHandler):
            def do_GET(self) -> None:
                times.append(time.monotonic())
                self.send_response_only(200)
                self.end_headers()

        server = ThreadingHTTPServer((address, 0), Handler)
        threading.Thread(target=server.serve_forever, daemon=True).start()
        self.times: list[float] = times
        self.command: str = f"wget -qO- {address}:{server.server_port}"

    def since(self, start: float) -> list[float]:
        return [moment for moment in self.times if moment > start]

    def longest_pause(self, start: float) -> float:
        return max(after - before for before, after in pairwise([start, *self.since(start), time.monotonic()]))
