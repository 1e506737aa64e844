"""Pings an agent over UDP from a process of its own, which the benchmark's other work cannot delay."""

import select
import socket
import struct
import subprocess
import sys
import time
from collections.abc import Callable
from itertools import count

from agents import PORT
from results import BenchmarkError
from wire import ping

PAUSE_SECONDS = 0.001
LOST_AFTER_SECONDS = 20
# Linux's option, which Python does not name.
SO_TIMESTAMPNS = 35
TIMESPEC = struct.Struct("ll")


def longest_wait(address: str, work: Callable[[], None]) -> float:
    """Returns the maximum time in seconds that a ping waits for its ack during some work. Fails if a ping is lost."""
    command = [sys.executable, "-B", __file__, address]
    with subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE) as pinger:
        assert pinger.stdout
        if pinger.stdout.readline():
            work()
        output, _ = pinger.communicate()
    if pinger.returncode != 0:
        raise BenchmarkError(f"cannot measure pings: the agent {address} has not answered one")
    return float(output)


def round_trip(packets: socket.socket, message: bytes) -> float:
    """Returns the seconds until the kernel has the answer, however late this process wakes up."""
    sent = time.time()
    packets.send(message)
    _, [(_, _, arrival)], _, _ = packets.recvmsg(1 << 16, socket.CMSG_SPACE(TIMESPEC.size))
    seconds, nanoseconds = map(int, TIMESPEC.unpack(arrival))
    return seconds + nanoseconds / 1e9 - sent


def main(address: str) -> None:
    """Prints an empty line after the first ack, and the longest later wait when the input ends."""
    with socket.socket(type=socket.SOCK_DGRAM) as packets:
        packets.setsockopt(socket.SOL_SOCKET, SO_TIMESTAMPNS, 1)
        packets.settimeout(LOST_AFTER_SECONDS)
        packets.connect((address, PORT))
        waits = (round_trip(packets, ping(address, sequence)) for sequence in count(1))
        next(waits)
        print(flush=True)
        longest = 0.0
        while not select.select([sys.stdin], [], [], PAUSE_SECONDS)[0]:
            longest = max(longest, next(waits))
        print(longest)


if __name__ == "__main__":
    try:
        main(sys.argv[1])
    except OSError as error:
        sys.exit(f"no ack: {error}")
