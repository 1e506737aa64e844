"""Plays thousands of members with Dkron's tags. One socket answers the pings for all, so that none fails."""

import re
import socket
import time
from collections.abc import Iterator, Mapping
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager, suppress
from threading import Event

from agents import PORT, Agent, Agents
from network import addresses
from nodes import dkron_tags
from wire import ACK, ALIVE, PING, member, messages, packed, ping, push_pull, sequence_number

# The socket listens at all addresses, so it cannot have the port of the agents.
PLAYED_PORT = 7946
# Linux's option, which Python does not name.
IP_PKTINFO = 8

# The tags of each played member, by its address.
Played = Mapping[str, Mapping[str, str]]


def answer_pings(packets: socket.socket, has_ended: Event) -> None:
    while not has_ended.is_set():
        with suppress(TimeoutError):
            # With this control message, an answer comes from the address that was asked.
            packet, destination, _, sender = packets.recvmsg(1 << 16, 64)
            if (message := messages(packet)[0]).startswith(PING):
                packets.sendmsg([ACK + packed({"SeqNo": sequence_number(message)})], destination, 0, sender)
                # In a real cluster, a member gets as many pings as it sends.
                if sender[1] == PORT:
                    packets.sendmsg([ping(sender[0], 1)], destination, 0, sender)


@contextmanager
def played_members(count: int, servers: int = 0) -> Iterator[Played]:
    """Yields the members, of which some are servers."""
    has_ended = Event()
    with socket.socket(type=socket.SOCK_DGRAM) as packets, ThreadPoolExecutor(1) as pool:
        packets.setsockopt(socket.IPPROTO_IP, IP_PKTINFO, 1)
        packets.settimeout(0.2)
        packets.bind(("", PLAYED_PORT))
        answering = pool.submit(answer_pings, packets, has_ended)
        try:
            hosts = enumerate(addresses("10.16.0.1", count))
            yield {host: dkron_tags(host, index < servers) for index, host in hosts}
        finally:
            has_ended.set()
            answering.result()


def add_members(agents: Agents, agent: Agent, played: Played) -> None:
    """Tells a Serf agent of new members, and returns when it has logged them."""
    with socket.create_connection((agent.address, PORT), timeout=60) as stream:
        stream.sendall(push_pull([member("Name", host, PLAYED_PORT, tags) for host, tags in played.items()]))
        agents.expect(agent, "logged the played members", 120, lambda: len(agent.members) >= len(played))


def refute_suspicions(agents: Agents, agent: Agent, played: Played) -> None:
    """Tells a Serf agent that the members are alive whose acks have come too late for it."""
    agents.watch(time.monotonic() + 1)
    suspects = re.findall(r" Suspect (\S+) has failed", "\n".join(agent.last_lines))
    with socket.socket(type=socket.SOCK_DGRAM) as packets:
        for host in played.keys() & suspects:
            record = member("Node", host, PLAYED_PORT, played[host], incarnation=int(time.time()))
            packets.sendto(ALIVE + record, (agent.address, PORT))


def drain_gossip(agent: Agent) -> None:
    """Pings an agent until its acks announce no more members.

    Serf passes on each member that it has learned. With 10,000, that would keep it busy for half an hour.
    """
    with socket.socket(type=socket.SOCK_DGRAM) as packets:
        packets.settimeout(20)
        packets.connect((agent.address, PORT))
        while True:
            # To decode each ack would take longer than the pings.
            for sequence in range(100):
                packets.send(ping(agent.address, sequence))
                ack = packets.recv(1 << 16)
            if not any(message.startswith(ALIVE) for message in messages(ack)):
                return
