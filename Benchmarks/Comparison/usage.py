"""Runs a command, and then prints a line with its CPU seconds, its peak memory and its peak private memory in kB.

The peak memory of a process includes that of its parent before `exec`. So this parent is a small program of its own.
The kernel records no peak of the private memory, so that is read each millisecond.
"""

import os
import sys
import time


def private_kilobytes(pid: int) -> int:
    """Returns 0 if the process has ended."""
    with open(f"/proc/{pid}/status") as status:
        return next((int(line.split()[1]) for line in status if line.startswith("RssAnon:")), 0)


if __name__ == "__main__":
    child = os.posix_spawn(sys.argv[1], sys.argv[1:], os.environ)
    private = 0
    while True:
        time.sleep(0.001)
        private = max(private, private_kilobytes(child))
        has_ended, status, usage = os.wait4(child, os.WNOHANG)
        if has_ended:
            break
    print(f"\n{usage.ru_utime + usage.ru_stime} {usage.ru_maxrss} {private}")
    sys.exit(os.waitstatus_to_exitcode(status))
