"""The network of the agents: private addresses that all lead to the loopback interface of the namespace.

They are not in 127.0.0.0/8, because dkron takes such a seed for itself if nothing listens there.
"""

import re
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from ipaddress import IPv4Address
from pathlib import Path

from harness import run


def addresses(first: str, count: int) -> list[str]:
    return [str(IPv4Address(first) + index) for index in range(count)]


@contextmanager
def private_network() -> Iterator[None]:
    """Lets programs listen at each address of 10.0.0.0/8. Where none does, connections are refused."""
    run("ip", "address", "add", "10.0.0.1/32", "dev", "lo")
    run("ip", "route", "add", "local", "10.0.0.0/8", "dev", "lo", "src", "10.0.0.1")
    try:
        yield
    finally:
        run("ip", "route", "delete", "local", "10.0.0.0/8", "dev", "lo")
        run("ip", "address", "delete", "10.0.0.1/32", "dev", "lo")


@contextmanager
def silenced(hosts: list[str]) -> Iterator[None]:
    """Drops all packets for some addresses, without an answer."""
    rule = f"ip daddr {{ {', '.join(hosts)} }} drop"
    run("nft", f"table ip bench {{ chain input {{ type filter hook input priority 0; {rule}; }}; }}")
    try:
        yield
    finally:
        run("nft", "delete table ip bench")


@contextmanager
def byte_counter(protocol: str, source: str = "0.0.0.0/0") -> Iterator[Callable[[], int]]:
    """Yields a function that returns the size of the `udp` or `tcp` packets so far, with their IP headers."""
    table, rule = f"table ip sent_{protocol}", f"ip saddr {source} ip protocol {protocol} counter"
    run("nft", f"{table} {{ chain output {{ type filter hook output priority 0; {rule}; }}; }}")
    try:
        yield lambda: int(re.findall(r" bytes (\d+)", run("nft", f"list {table}"))[0])
    finally:
        run("nft", f"delete {table}")


def transferred_bytes() -> int:
    """Returns the size of all packets so far, with their IP headers."""
    return int(Path("/proc/net/dev").read_text().partition(" lo:")[2].split()[0])
