"""The messages of memberlist with which the benchmark plays other members."""

import socket
import struct
from collections.abc import Mapping, Sequence
from ipaddress import IPv4Address
from itertools import accumulate, pairwise

from agents import PORT
from lzw import decompress

# The types of memberlist's messages, and the protocol versions of Serf.
PING, ACK, ALIVE, PUSH_PULL = b"\x00", b"\x02", b"\x04", b"\x06"
COMPOUND, COMPRESSED, CHECKSUM = b"\x07", b"\x09", b"\x0c"
VERSIONS = bytes([1, 5, 2, 2, 5, 4])


def packed(fields: Mapping[str, int | bytes]) -> bytes:
    """Returns a MessagePack map with up to 15 fields."""

    def value(item: int | bytes) -> bytes:
        if isinstance(item, int):
            return struct.pack(">BI", 0xCE, item)
        return (bytes([0xA0 + len(item)]) if len(item) < 32 else struct.pack(">BH", 0xDA, len(item))) + item

    return bytes([0x80 + len(fields)]) + b"".join(value(key.encode()) + value(item) for key, item in fields.items())


def member(
    name_key: str, address: str, port: int = PORT, tags: Mapping[str, str] | None = None, incarnation: int = 1
) -> bytes:
    """Returns a live member. Its name is its address."""
    identity = {name_key: address.encode(), "Addr": IPv4Address(address).packed}
    meta = {"Meta": b"\xff" + packed({key: value.encode() for key, value in tags.items()})} if tags else {}
    return packed({**identity, **meta, "Port": port, "Incarnation": incarnation, "Vsn": VERSIONS})


def push_pull(records: Sequence[bytes]) -> bytes:
    return PUSH_PULL + packed({"Nodes": len(records)}) + b"".join(records)


def state(members: Sequence[str]) -> bytes:
    """Returns a push/pull with live members without tags."""
    return push_pull([member("Name", address) for address in members])


def messages(packet: bytes) -> list[bytes]:
    """Returns the messages in a packet of an agent."""
    if packet.startswith(CHECKSUM):
        return messages(packet[5:])
    if packet.startswith(COMPRESSED):
        value = packet.partition(b"\xa3Buf")[2]
        return messages(decompress(value[3:] if value[0] == 0xDA else value[1:]))
    if packet.startswith(COMPOUND):
        lengths = struct.unpack_from(f">{packet[1]}H", packet, 2)
        return [packet[start:end] for start, end in pairwise(accumulate(lengths, initial=2 + 2 * len(lengths)))]
    return [packet]


def sequence_number(message: bytes) -> int:
    value = message.partition(b"\xa5SeqNo")[2]
    return value[0] if value[0] < 0x80 else int.from_bytes(value[1 : 1 + 2 ** (value[0] - 0xCC)])


def ping(address: str, sequence: int) -> bytes:
    """Returns a ping without a sender, which gets exactly one ack."""
    return PING + packed({"SeqNo": sequence, "Node": address.encode()})


def exchange(address: str, message: bytes) -> bytes:
    """Sends a message on a new stream, and returns the answer. To a push/pull, that is the state from before."""
    with socket.create_connection((address, PORT), timeout=60) as stream:
        stream.sendall(message)
        return stream.makefile("rb").read()
