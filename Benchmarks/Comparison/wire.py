"""The messages of memberlist with which the benchmark plays other members."""

import socket
import struct
from collections.abc import Mapping, Sequence
from ipaddress import IPv4Address

from agents import PORT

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


def state(members: Sequence[str]) -> bytes:
    """Returns a push/pull with live members."""
    return PUSH_PULL + packed({"Nodes": len(members)}) + b"".join(member("Name", address) for address in members)


def ping(address: str, sequence: int) -> bytes:
    """Returns a ping without a sender, which gets exactly one ack."""
    return PING + packed({"SeqNo": sequence, "Node": address.encode()})


def exchange(address: str, message: bytes) -> bytes:
    """Sends a message on a new stream, and returns the answer. To a push/pull, that is the state from before."""
    with socket.create_connection((address, PORT), timeout=60) as stream:
        stream.sendall(message)
        return stream.makefile("rb").read()
