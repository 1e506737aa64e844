"""The group `scale`: what one agent pays for the size of its cluster. The other members are invented."""

import socket
import struct
import time
from collections.abc import Mapping
from ipaddress import IPv4Address
from statistics import median

from agents import PORT, Agents, Dkron
from harness import Settings, say
from joins import start_seed
from network import addresses, private_network
from results import Report, Row

SIZES = (100, 1_000, 10_000, 60_000)
CHANGES = 200
READS = 3
AGENT = "10.1.0.1"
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


def run_round(settings: Settings, size: int) -> list[Row]:
    say(f"scale: {size:,} members")
    hosts = addresses("10.16.0.1", size + CHANGES)
    known, new = hosts[:size], hosts[size:]
    with Agents(settings, Dkron(settings)) as agents, socket.socket(type=socket.SOCK_DGRAM) as packets:
        agent, _ = start_seed(agents, AGENT)
        push_pull(known)
        # After the ping of a member, the agent counts as joined.
        packets.sendto(PING + packed({"SeqNo": 1, "SourceNode": known[0].encode()}), (AGENT, PORT))
        agents.watch(time.monotonic() + 3)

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
    ]


def measure(settings: Settings) -> Report:
    command = " ".join(["dkron", *Dkron(settings).agent_command("IP", [])[1:]])
    with private_network():
        rows = [row for size in SIZES for row in run_round(settings, size)]
    return Report("peer", [command], rows, [f"{CHANGES} joins (mean)", f"{READS} full states"])
