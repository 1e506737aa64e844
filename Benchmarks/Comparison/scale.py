"""The group `scale`: what one agent pays for the size of its cluster. The other members are invented."""

import socket
import struct
import time
from collections.abc import Mapping
from ipaddress import IPv4Address
from statistics import median

from agents import PORT, Agent, Agents, Dkron
from harness import Settings, say
from joins import start_seed, wait_for_join
from network import addresses, private_network, udp_counter
from results import Report, Row

SIZES = (100, 1_000, 10_000, 60_000)
CHANGES = 200
READS = 3
GOSSIP_SECONDS = 10
AGENT = "10.1.0.1"
NEWCOMER = "10.1.0.2"
# The types of memberlist's messages, and the protocol versions of Serf.
PING, ALIVE, PUSH_PULL = b"\x00", b"\x04", b"\x06"
VERSIONS = bytes([1, 5, 2, 2, 5, 4])


def packed(fields: Mapping[str, int | bytes]) -> bytes:
    """Returns a MessagePack map with up to 15 fields."""

    def value(item: int | bytes) -> bytes:
        return struct.pack(">BI", 0xCE, item) if isinstance(item, int) else struct.pack(">BH", 0xDA, len(item)) + item

    return bytes([0x80 + len(fields)]) + b"".join(value(key.encode()) + value(item) for key, item in fields.items())


def member(name_key: str, address: str) -> bytes:
    """Returns a live member without tags. Its name is its address."""
    identity = {name_key: address.encode(), "Addr": IPv4Address(address).packed}
    return packed({**identity, "Port": PORT, "Incarnation": 1, "Vsn": VERSIONS})


def push_pull(members: list[str]) -> int:
    """Sends members to the agent, and returns the bytes of the state that it had before."""
    with socket.create_connection((AGENT, PORT), timeout=60) as stream:
        stream.sendall(PUSH_PULL + packed({"Nodes": len(members)}) + b"".join(member("Name", m) for m in members))
        return len(stream.makefile("rb").read())


def start_among(agents: Agents, members: list[str]) -> Agent:
    """Starts the agent, and tells it of invented members."""
    agent, _ = start_seed(agents, AGENT)
    push_pull(members)
    with socket.socket(type=socket.SOCK_DGRAM) as packets:
        # After the ping of a member, the agent counts as joined.
        packets.sendto(PING + packed({"SeqNo": 1, "SourceNode": members[0].encode()}), (AGENT, PORT))
    agents.watch(time.monotonic() + 3)
    return agent


def newcomer_gossip(settings: Settings, size: int) -> Row:
    """Measures what a second agent sends after it has joined through the first, and so learned all members."""
    with Agents(settings, Dkron(settings)) as agents, udp_counter(NEWCOMER) as sent_bytes:
        seed = start_among(agents, addresses("10.16.0.1", size))
        newcomer = agents.start(NEWCOMER, [AGENT])
        agents.watch(wait_for_join(agents, seed, NEWCOMER) + GOSSIP_SECONDS)
        kilobytes = sent_bytes() / 1024
        # The invented members answer no ping, so a few have failed by now.
        if (known := len(agents.ask_for_members(newcomer))) < 0.8 * size:
            raise agents.failure(newcomer, f"lists only {known:,} of {size:,} members")
    return Row(f"{size:,} members: a new member sends over UDP in its first {GOSSIP_SECONDS} s", "kB", kilobytes)


def run_round(settings: Settings, size: int) -> list[Row]:
    say(f"scale: {size:,} members")
    hosts = addresses("10.16.0.1", size + CHANGES)
    known, new = hosts[:size], hosts[size:]
    with Agents(settings, Dkron(settings)) as agents, socket.socket(type=socket.SOCK_DGRAM) as packets:
        agent = start_among(agents, known)
        reads = []
        for _ in range(READS):
            before = agent.cpu_seconds()
            reads.append((push_pull([]), agent.cpu_seconds() - before))
        state_bytes, state_seconds = map(median, zip(*reads))
        memory = agent.megabytes("RssAnon")
        if state_bytes < size:
            raise agents.failure(agent, f"has sent only {state_bytes} bytes for {size:,} members")

        before = agent.cpu_seconds()
        for address in new:
            packets.sendto(ALIVE + member("Node", address), (AGENT, PORT))
            agents.watch(time.monotonic() + 0.02)
        agents.expect(agent, "logged all new members", 60, lambda: set(new) <= agent.members.keys())
        change = (agent.cpu_seconds() - before) / CHANGES
    return [
        Row(f"{size:,} members: one more joins, CPU", "ms", change * 1000),
        Row(f"{size:,} members: send the full state, CPU", "ms", state_seconds * 1000),
        Row(f"{size:,} members: size of the full state", "kB", state_bytes / 1024),
        Row(f"{size:,} members: private memory after that", "MB", memory),
        newcomer_gossip(settings, size),
    ]


def measure(settings: Settings) -> Report:
    command = " ".join(["dkron", *Dkron(settings).agent_command("IP", [])[1:]])
    with private_network():
        rows = [row for size in SIZES for row in run_round(settings, size)]
    return Report("peer", [command], rows, [f"{CHANGES} joins (mean)", f"{READS} full states", "1 new member"])
