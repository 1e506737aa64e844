"""Machines on one switch. Each has a network namespace, and all share a file that takes the place of DNS."""

import subprocess
from collections.abc import Iterator, Sequence
from contextlib import ExitStack, contextmanager
from dataclasses import dataclass
from pathlib import Path

from halves import namespace
from harness import run
from network import addresses

# The address of the caller's namespace, which forwards nothing.
GATEWAY = "192.168.0.1"
# Packets to these addresses vanish at the gateway.
DEAD_ADDRESSES = addresses("172.31.0.1", 3)


@dataclass(frozen=True)
class Host:
    address: str
    pid: int

    def command(self, *words: str | Path) -> list[str]:
        """Returns the command that runs another one on this machine."""
        return ["nsenter", f"--target={self.pid}", "--net", "--mount", *map(str, words)]

    def silence(self) -> None:
        """Drops all IP packets to and from this machine for good. ARP still passes, so a sender gets no error."""
        chains = [f"chain {hook} {{ type filter hook {hook} priority 0; drop; }};" for hook in ("input", "output")]
        run(*self.command("nft", f"table ip silence {{ {' '.join(chains)} }}"))


class Lan:
    """Create it in a network namespace that has no other. Its machines last as long as `stack`."""

    def __init__(self, folder: Path, stack: ExitStack) -> None:
        self.folder, self._stack = folder, stack
        self._free_addresses = iter(addresses("192.168.0.2", 250))
        self._hosts_file = folder / "hosts"
        self._names: dict[str, Sequence[str]] = {}
        self.point("localhost", ["127.0.0.1"])
        run("ip", "link", "add", "switch", "up", "type", "bridge")
        run("ip", "address", "add", f"{GATEWAY}/24", "dev", "switch")

    def point(self, name: str, targets: Sequence[str]) -> None:
        """Makes a name lead to exactly these addresses."""
        self._names[name] = targets
        lines = [f"{address} {known}\n" for known, found in self._names.items() for address in found]
        self._hosts_file.write_text("".join(lines))

    def add_host(self) -> Host:
        host = Host(next(self._free_addresses), self._stack.enter_context(namespace("--mount")))
        run("ip", "link", "add", "up", "master", "switch", "type", "veth", "peer", "eth0", "netns", str(host.pid))
        run(*host.command("mount", "--bind", self._hosts_file, "/etc/hosts"))
        steps = ["link set lo up", "link set eth0 up", f"address add {host.address}/24 dev eth0"]
        steps += [f"route add {address} via {GATEWAY}" for address in DEAD_ADDRESSES]
        subprocess.run(host.command("ip", "-batch", "-"), input="\n".join(steps), text=True, check=True)
        return host


@contextmanager
def cut(left: Sequence[Host], right: Sequence[Host]) -> Iterator[None]:
    """Drops the packets between two groups of machines on arrival, so that a sender gets no error."""
    for side, others in ((left, right), (right, left)):
        rule = f"ip saddr {{ {', '.join(other.address for other in others)} }} drop"
        for host in side:
            run(
                *host.command(
                    "nft", f"table ip cut {{ chain input {{ type filter hook input priority 0; {rule}; }}; }}"
                )
            )
    try:
        yield
    finally:
        for host in [*left, *right]:
            run(*host.command("nft", "delete table ip cut"))
