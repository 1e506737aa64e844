"""Counts what sidecars ask of the servers and of a cloud."""

import time

from agents import PORT, WITHOUT_REJOIN_CHECKS, Agents, Serf, Sidecar
from harness import Settings
from joins import start_seed
from network import addresses, byte_counter
from nodes import SERVERS, RecordedLookups, dkron_node
from played import add_members, played_members

PLAYED_MEMBERS = 1_000
# A sidecar may still read a seed after it has logged its join.
AFTER_JOIN_SECONDS = 4
WORKERS = 12
REMOVAL_SECONDS = 90
WAITING_NODES = 20
FIRST_MINUTE = 60
# A multiple of Serf's interval.
WAITING_SECONDS = 180


def join_kilobytes(settings: Settings, has_sidecar: bool) -> float:
    """Returns what the servers send on the streams that they accept, while a worker joins through all of them."""
    hosts = addresses("10.1.0.1", SERVERS)
    with (
        played_members(PLAYED_MEMBERS) as played,
        Agents(settings, Sidecar(settings), WITHOUT_REJOIN_CHECKS) as agents,
    ):
        servers = [start_seed(agents, hosts[0], dkron_node(hosts[0], is_server=True))[0]]
        servers += [agents.start(host, hosts[:1], program=dkron_node(host, is_server=True)) for host in hosts[1:]]
        agents.expect_all(servers, "seen the servers", 60, lambda server: len(server.members) == SERVERS - 1)
        for server in servers:
            add_members(agents, server, played)
        address = "10.2.0.1"
        program = dkron_node(address, is_server=False)
        with byte_counter("tcp", "10.1.0.0/24", PORT) as sent_bytes:
            if has_sidecar:
                worker, _ = start_seed(agents, address, program)
                joiner = agents.start(address, hosts)
            else:
                worker = joiner = agents.start(address, hosts, program=program)
            agents.expect(joiner, "joined", 60, lambda: joiner.has_joined)
            agents.expect(worker, "seen all", 60, lambda: len(worker.members) == SERVERS + PLAYED_MEMBERS)
            agents.watch(time.monotonic() + AFTER_JOIN_SECONDS)
            return sent_bytes() / 1024


def asking_workers(settings: Settings) -> int:
    """Returns how many workers make a lookup for a dead server that has a replacement, but stays listed."""
    servers = addresses("10.1.0.1", SERVERS + 1)
    workers = addresses("10.2.0.1", WORKERS)
    lookups = RecordedLookups(settings, servers)
    variables = {**WITHOUT_REJOIN_CHECKS, "DKRON_SIDECAR_REMOVE_DEAD_SERVERS": "5s"}
    with Agents(settings, Sidecar(settings), variables) as agents:
        dead, _ = start_seed(agents, servers[0], dkron_node(servers[0], is_server=True))
        others = servers[1:-1] + workers
        nodes = [agents.start(host, [dead.address], program=dkron_node(host, host in servers)) for host in others]
        agents.expect_all(nodes, "seen all", 90, lambda node: len(node.members) == len(nodes))
        sidecars = [agents.start(host, [lookups.entry(host)]) for host in others]
        agents.expect_all(sidecars, "joined", 60, lambda sidecar: sidecar.has_joined)
        agents.watch(time.monotonic() + AFTER_JOIN_SECONDS)

        before = len(lookups.callers())
        agents.kill(dead)
        agents.start(servers[-1], [servers[1]], program=dkron_node(servers[-1], is_server=True))

        def askers() -> set[str]:
            return set(lookups.callers()[before:]) & set(workers)

        agents.expect(sidecars[SERVERS - 1], "looked for the dead server", 90, askers)
        agents.watch(time.monotonic() + REMOVAL_SECONDS)
        return len(askers())


def waiting_lookups(settings: Settings) -> tuple[float, float]:
    """Returns the mean lookups per minute of sidecars whose servers all refuse, and the attempts of a Serf agent."""
    servers = addresses("10.1.0.1", SERVERS)
    workers = addresses("10.2.0.1", WAITING_NODES)
    lookups = RecordedLookups(settings, servers)
    with Agents(settings, Sidecar(settings)) as agents:
        for host in workers:
            start_seed(agents, host, dkron_node(host, is_server=False))
        sidecars = [agents.start(host, [lookups.entry(host)]) for host in workers]
        agents.expect_all(sidecars, "made a lookup", 60, lambda sidecar: sidecar.address in lookups.callers())
        start = time.monotonic()
        # Serf starts later, so that none of its attempts is at an end of the period.
        agents.watch(start + 10)
        peer = agents.start("10.3.0.1", servers, program=Serf())

        agents.watch(start + FIRST_MINUTE)
        own_before = len(lookups.callers())
        peer_before = peer.failed_joins
        agents.watch(start + FIRST_MINUTE + WAITING_SECONDS)
        callers = lookups.callers()[own_before:]
        agents.expect_all(sidecars, "kept trying", 0, lambda sidecar: sidecar.address in callers)
        minutes = WAITING_SECONDS / 60
        return len(callers) / WAITING_NODES / minutes, (peer.failed_joins - peer_before) / minutes
