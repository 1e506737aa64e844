"""The network of the agents: private addresses that all lead to the loopback interface of the namespace.

They are not in 127.0.0.0/8, because dkron takes such a seed for itself if nothing listens there.
"""

import ctypes
import os
import re
import tempfile
from collections.abc import Callable, Iterator
from concurrent.futures import Future, ThreadPoolExecutor
from contextlib import contextmanager
from ipaddress import IPv4Address
from pathlib import Path
from typing import TypeVar

from harness import run
from results import BenchmarkError

CLONE_NEWNET = 0x40000000
# The caller's own address in a private network.
OWN_ADDRESS = "10.0.0.1"

Result = TypeVar("Result")


def addresses(first: str, count: int) -> list[str]:
    return [str(IPv4Address(first) + index) for index in range(count)]


@contextmanager
def private_network() -> Iterator[None]:
    """Lets programs listen at each address of 10.0.0.0/8. Where none does, connections are refused."""
    run("ip", "address", "add", f"{OWN_ADDRESS}/32", "dev", "lo")
    run("ip", "route", "add", "local", "10.0.0.0/8", "dev", "lo", "src", OWN_ADDRESS)
    try:
        yield
    finally:
        run("ip", "route", "delete", "local", "10.0.0.0/8", "dev", "lo")
        run("ip", "address", "delete", f"{OWN_ADDRESS}/32", "dev", "lo")


def in_own_network(work: Callable[[], Result]) -> Future[Result]:
    """Begins some work in a new thread. Its sockets and programs have a private network that no other thread sees."""

    def isolated() -> Result:
        if ctypes.CDLL(None, use_errno=True).unshare(CLONE_NEWNET) != 0:
            raise BenchmarkError(f"cannot create a network namespace: {os.strerror(ctypes.get_errno())}")
        run("ip", "link", "set", "lo", "up")
        with private_network():
            return work()

    pool = ThreadPoolExecutor(1)
    future = pool.submit(isolated)
    pool.shutdown(wait=False)
    return future


def add_routes(count: int) -> None:
    """Adds an interface that leads nowhere, with the default route and some others."""
    commands = ["link add near type veth peer name far", "link set near up", "link set far up"]
    commands += ["address add 192.168.0.2/24 dev near", "route add default via 192.168.0.1"]
    commands += [f"route add {host} via 192.168.0.1" for host in addresses("172.16.0.1", count)]
    with tempfile.NamedTemporaryFile("w") as batch:
        print(*commands, sep="\n", file=batch, flush=True)
        run("ip", "-batch", batch.name)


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
def byte_counter(
    protocol: str, source: str = "0.0.0.0/0", source_port: int | None = None
) -> Iterator[Callable[[], int]]:
    """Yields a function that returns the size of the `udp` or `tcp` packets so far, with their IP headers."""
    table = f"table ip sent_{protocol}"
    port = f"{protocol} sport {source_port}" if source_port else ""
    rule = f"ip saddr {source} ip protocol {protocol} {port} counter"
    run("nft", f"{table} {{ chain output {{ type filter hook output priority 0; {rule}; }}; }}")
    try:
        yield lambda: int(re.findall(r" bytes (\d+)", run("nft", f"list {table}"))[0])
    finally:
        run("nft", f"delete {table}")


def transferred_bytes() -> int:
    """Returns the size of all packets so far, with their IP headers."""
    return int(Path("/proc/net/dev").read_text().partition(" lo:")[2].split()[0])
