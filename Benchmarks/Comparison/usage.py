"""Runs a command, and then prints a line with its CPU seconds and its peak memory in kB.

The peak memory of a process includes that of its parent before `exec`. So this parent is a small program of its own.
"""

import os
import sys

if __name__ == "__main__":
    _, status, usage = os.wait4(os.posix_spawn(sys.argv[1], sys.argv[1:], os.environ), 0)
    print(f"\n{usage.ru_utime + usage.ru_stime} {usage.ru_maxrss}")
    sys.exit(os.waitstatus_to_exitcode(status))
