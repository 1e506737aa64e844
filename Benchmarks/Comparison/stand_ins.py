"""Serf agents that stand in for the workers of a large Dkron cluster, since they cost much less."""

import subprocess
import time
from collections.abc import Iterator
from contextlib import ExitStack, contextmanager

from lan import Host
from machine import KEY

FIRST_GOSSIP_PORT = 10_000
FIRST_RPC_PORT = 11_000


@contextmanager
def stand_ins(host: Host, count: int, seed: Host) -> Iterator[None]:
    """Runs the agents on one machine, and lets them join a Dkron. The job's tags do not match them."""
    # The size of the tags matters, because a new member passes on a message about each of the others.
    tags = ["role=dkron", "dc=dc1", "region=global", "version=4.1.2", "kind=stand-in"]
    tags += ["port=6868", f"rpc_addr={host.address}:6868"]
    options = [f"-encrypt={KEY}", f"-retry-join={seed.address}:8946", "-retry-interval=1s"]
    options += [f"-tag={tag}" for tag in tags]
    with ExitStack() as stack:
        for index in range(count):
            addresses = [
                f"-bind={host.address}:{FIRST_GOSSIP_PORT + index}",
                f"-rpc-addr=127.0.0.1:{FIRST_RPC_PORT + index}",
            ]
            command = host.command("serf", "agent", f"-node=stand-in-{index}.example", *addresses, *options)
            agent = stack.enter_context(subprocess.Popen(command, stdin=subprocess.DEVNULL, stdout=subprocess.DEVNULL))
            stack.callback(agent.kill)
            time.sleep(0.1)
        yield
