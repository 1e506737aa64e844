"""The group `status`: what the lists of members cost in a large cluster, and whether health checks wait."""

import json
import socket
import sys
import time
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing, contextmanager
from http.client import HTTPConnection
from itertools import cycle, islice
from statistics import median

from agents import Agent, Agents, Dkron
from harness import SOURCES, Settings, run
from joins import start_seed
from network import private_network
from played import PLAYED_PORT, played_members
from results import BenchmarkError, Report, Row, Target
from wire import exchange, member, push_pull

SIZE = 10_000
AGENT = "10.1.0.1"
HTTP_PORT = 8080
RUNS = 9
CLIENTS = 20
ABANDONED = 200

# For the first request and for a repeated one. The second limits are a fifth of what version 0.7.0 needs.
LIST_CPU = {
    "/v1/members": (Target(must=800), Target(must=66, goal=16)),
    "/v1/sd": (Target(must=800), Target(must=106, goal=26)),
}
COMMAND_CPU = Target(must=600)
# A probe of Kubernetes has a second.
HEALTH_WAIT = Target(must=250)
ABANDONED_CPU = Target(must=2)


def request(path: str) -> tuple[int, bytes]:
    # The agent shows its members only to a caller with its own address.
    with closing(HTTPConnection(AGENT, HTTP_PORT, timeout=300, source_address=(AGENT, 0))) as connection:
        connection.request("GET", path)
        response = connection.getresponse()
        return response.status, response.read()


def get(path: str) -> bytes:
    status, body = request(path)
    if status != 200:
        raise BenchmarkError(f"cannot measure {path}: status {status}: {body[:300]!r}")
    return body


def check_length(source: str, text: str | bytes) -> None:
    if (count := len(json.loads(text))) != SIZE:
        raise BenchmarkError(f"cannot measure {source}: it lists {count:,} of {SIZE:,} members")


def cpu_ms(agent: Agent, work: Callable[[], object]) -> float:
    before = agent.cpu_seconds()
    work()
    return (agent.cpu_seconds() - before) * 1000


def list_rows(agent: Agent, path: str, count: int) -> list[Row]:
    first, *repeated = (cpu_ms(agent, lambda: get(path)) for _ in range(1 + count))
    check_length(path, get(path))
    return [
        Row(f"`{path}`, the first time, CPU", "ms", first, target=LIST_CPU[path][0]),
        Row(f"`{path}`, repeated, CPU", "ms", median(repeated), target=LIST_CPU[path][1]),
    ]


def command_row(settings: Settings, agents: Agents, count: int) -> Row:
    command = [sys.executable, "-I", "-S", str(SOURCES / "usage.py"), *Dkron(settings).members_command(AGENT)]
    seconds = []
    for _ in range(count):
        listing, usage = run(*command, folder=agents.folder, environment=settings.environment).rsplit("\n", 2)[:2]
        check_length("dkron members", listing)
        seconds.append(float(usage.split()[0]))
    return Row("`dkron members --json`, CPU of the command", "ms", median(seconds) * 1000, target=COMMAND_CPU)


def health_row() -> Row:
    waits = []
    with ThreadPoolExecutor(CLIENTS) as pool:
        lists = [pool.submit(get, path) for path in islice(cycle(LIST_CPU), CLIENTS)]
        while not all(answer.done() for answer in lists):
            start = time.monotonic()
            get("/health")
            waits.append(time.monotonic() - start)
            time.sleep(0.02)
    for answer in lists:
        check_length("the lists", answer.result())
    work = f"longest wait for `/health` while {CLIENTS} clients get the first lists"
    return Row(work, "ms", max(waits) * 1000, target=HEALTH_WAIT)


def abandoned_row(agent: Agent) -> Row:
    def work() -> None:
        for _ in range(ABANDONED):
            with socket.create_connection((AGENT, HTTP_PORT), source_address=(AGENT, 0)) as stream:
                stream.sendall(f"GET /v1/members HTTP/1.1\r\nHost: {AGENT}\r\n\r\n".encode())
        # This request waits behind the others.
        get("/v1/members")

    seconds = cpu_ms(agent, work) / 1000
    return Row(f"{ABANDONED} clients ask for a list and go away, CPU", "s", seconds, target=ABANDONED_CPU)


@contextmanager
def large_cluster(settings: Settings) -> Iterator[tuple[Agents, Agent]]:
    """Yields a new agent that is ready, and has encoded no list yet."""
    with played_members(SIZE - 1) as played, Agents(settings, Dkron(settings)) as agents:
        agent, _ = start_seed(agents, AGENT)
        exchange(AGENT, push_pull([member("Name", host, PLAYED_PORT, tags) for host, tags in played.items()]))
        agents.watch(time.monotonic() + 5)
        agents.expect(agent, "become ready", 60, lambda: request("/ready")[0] == 200)
        yield agents, agent


def measure(settings: Settings) -> Report:
    count = settings.runs or RUNS
    commands = [" ".join(["dkron", *Dkron(settings).agent_command("IP", [])[1:]])]
    report = Report("peer", commands, runs=[f"{count} repeated requests and commands", "1 of the others"])
    with private_network():
        with large_cluster(settings) as (agents, agent):
            report.rows += [row for path in LIST_CPU for row in list_rows(agent, path, count)]
            report.rows += [command_row(settings, agents, count), abandoned_row(agent)]
        with large_cluster(settings):
            report.rows.append(health_row())
    return report
