"""A sidecar in a large cluster in which nothing changes."""

import time
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from math import ceil, log2

from agents import Agent, Agents, Dkron
from harness import Settings
from joins import start_seed
from nodes import SERVERS, dkron_node
from played import add_members, drain_gossip, played_members, refute_suspicions
from wire import exchange, state

SERVER = "10.1.0.1"
WORKER = "10.1.0.2"
# The settings that docs/sidecar.md recommends.
RECOMMENDED = {"DKRON_REJOIN_INTERVAL": "1m"}
SETTLING_SECONDS = 15
PUSH_PULLS = 4


@dataclass(frozen=True)
class IdleCluster:
    agents: Agents
    # A Serf agent without a sidecar.
    peer: Agent
    program: Agent
    sidecar: Agent


@dataclass(frozen=True)
class Usage:
    cpu_ms_per_second: float
    private_mb: float


@contextmanager
def idle_cluster(settings: Settings, sidecar: Dkron, size: int) -> Iterator[IdleCluster]:
    """Yields a server, and a worker that its sidecar has joined. All others are played. Fails if a member changes."""
    with played_members(size - 2, SERVERS - 1) as played, Agents(settings, sidecar, RECOMMENDED) as agents:
        nodes = [start_seed(agents, host, dkron_node(host, host == SERVER))[0] for host in (SERVER, WORKER)]
        for node in nodes:
            add_members(agents, node, played)
            drain_gossip(node)
            refute_suspicions(agents, node, played)
        cluster = IdleCluster(agents, nodes[0], nodes[1], agents.start(WORKER, [SERVER]))
        agents.expect(cluster.sidecar, "joined", 180, lambda: cluster.sidecar.has_joined)
        agents.expect(cluster.peer, "seen all", 60, lambda: all(len(node.members) == size - 1 for node in nodes))
        agents.watch(time.monotonic() + SETTLING_SECONDS)
        for node in nodes:
            refute_suspicions(agents, node, played)
        before = [dict(node.members) for node in nodes]
        yield cluster
        for node, members in zip(nodes, before):
            if node.members != members:
                raise agents.failure(node, "has lost a member, as can happen on a busy machine")


def push_pull_cpu(agent: Agent) -> float:
    """Returns the ms/s that a member would spend on push/pulls: in each period, it begins one and answers one."""
    period = 30 * (ceil(log2(len(agent.members) + 1)) - 4)
    full_state = exchange(agent.address, state([]))
    before = agent.cpu_seconds()
    for _ in range(PUSH_PULLS):
        exchange(agent.address, full_state)
    return (agent.cpu_seconds() - before) * 1000 / PUSH_PULLS * 2 / period


def idle_usage(cluster: IdleCluster, seconds: float) -> list[Usage]:
    """Returns the usage of the sidecar, its program and the peer."""
    measured = [cluster.sidecar, cluster.program, cluster.peer]
    before = [agent.cpu_seconds() for agent in measured]
    cluster.agents.watch(time.monotonic() + seconds)
    cpu = [(agent.cpu_seconds() - start) * 1000 / seconds for agent, start in zip(measured, before)]
    memory = [agent.megabytes("RssAnon") for agent in measured]
    if (known := len(cluster.agents.ask_for_members(cluster.sidecar))) <= len(cluster.program.members):
        raise cluster.agents.failure(cluster.sidecar, f"lists only {known:,} members")
    # Played members make no push/pulls.
    added = push_pull_cpu(cluster.peer)
    return list(map(Usage, [cpu[0], cpu[1] + added, cpu[2] + added], memory))
