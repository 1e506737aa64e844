"""A network of two halves, between which all packets can be dropped.

Each half is a network namespace. On one loopback interface, a filter could not tell who has opened a connection.
"""

import subprocess
from collections.abc import Iterator, Sequence
from contextlib import contextmanager

from harness import run
from network import addresses
from results import BenchmarkError

LINK = "link0"


class Half:
    """A namespace in which programs can listen at each address of 10.NUMBER.0.0/16."""

    def __init__(self, number: int, pid: int) -> None:
        self.pid = pid
        # The command that runs another one in the namespace.
        self.host = ["nsenter", f"--target={pid}", "--net"]
        self._prefix = f"10.{number}"
        self._gateway = f"{self._prefix}.0.1"

    def addresses(self, count: int) -> list[str]:
        return addresses(f"{self._prefix}.1.1", count)

    def route_to(self, other: "Half") -> None:
        for command in (
            "link set lo up",
            f"link set {LINK} up",
            f"address add {self._gateway}/32 dev {LINK}",
            f"route add local {self._prefix}.0.0/16 dev lo src {self._gateway}",
            f"route add {other._prefix}.0.0/16 via {other._gateway} dev {LINK} onlink",
        ):
            run(*self.host, "ip", *command.split())


@contextmanager
def namespace(*options: str) -> Iterator[int]:
    """Yields the ID of a process that holds a new network namespace. `options` of `unshare` add other kinds."""
    command = ["unshare", "--net", *options, "sh", "-c", "echo; exec sleep infinity"]
    with subprocess.Popen(command, stdout=subprocess.PIPE) as holder:
        try:
            assert holder.stdout
            if not holder.stdout.readline():
                raise BenchmarkError("cannot create a network namespace: unshare has failed")
            yield holder.pid
        finally:
            holder.kill()


@contextmanager
def connected_halves() -> Iterator[tuple[Half, Half]]:
    with namespace() as first, namespace() as second:
        left, right = Half(1, first), Half(2, second)
        run(*left.host, "ip", "link", "add", LINK, "type", "veth", "peer", "name", LINK, "netns", str(right.pid))
        left.route_to(right)
        right.route_to(left)
        yield left, right


@contextmanager
def partitioned(halves: Sequence[Half]) -> Iterator[None]:
    """Drops the IP packets between the halves on arrival, so that a sender gets no error. ARP still passes."""
    chain = f"chain input {{ type filter hook input priority 0; iifname {LINK} drop; }}"
    for half in halves:
        run(*half.host, "nft", f"table ip partition {{ {chain}; }}")
    try:
        yield
    finally:
        for half in halves:
            run(*half.host, "nft", "delete table ip partition")
