"""Namespaces and cgroups that keep a container engine away from the machine and its network."""

import os
import subprocess
from collections.abc import Iterator
from contextlib import ExitStack, contextmanager
from pathlib import Path

from commands import eventually, expect, shell, write

CGROUPS = Path("/sys/fs/cgroup")
# The first of 65,536 IDs that no user of the machine has.
FIRST_ID = 1_900_000_000


def hierarchies() -> Iterator[tuple[str, Path, str]]:
    """Yields the controllers and the mount point of each cgroup hierarchy, and the group of this process in it."""
    for line in Path("/proc/self/cgroup").read_text().splitlines():
        _, controllers, group = line.split(":", 2)
        yield controllers, CGROUPS / (controllers.removeprefix("name=") or "unified"), group.lstrip("/")


@contextmanager
def child_group(parent: Path, owner: int) -> Iterator[Path]:
    group = parent / f"dkron-test-{os.getpid()}"
    group.mkdir()
    try:
        for name in "cpuset.cpus", "cpuset.mems":
            if (group / name).exists():
                (group / name).write_text((parent / name).read_text())
        for path in group, *group.iterdir():
            os.chown(path, owner, owner)
        yield group
    finally:
        # A group stays busy until the kernel has ended its last process.
        eventually(lambda: shell(f"find '{group}' -depth -type d -delete"))


def run(command: list[str], folder: Path, environment: dict[str, str], is_rootless: bool) -> bool:
    """Returns whether the command succeeds. It must call `enter` first. All its processes end with it.

    A kubelet changes settings of the kernel if it can. So if `is_rootless`, its root has no rights on the machine.
    """
    owner = FIRST_ID if is_rootless else 0
    shell(f"chown -R {owner}:{owner} '{folder}'")
    isolate = "unshare --cgroup --ipc --mount --net --pid --uts --mount-proc --kill-child"
    # A shell stays the first process, because it collects the orphans of the engine.
    first = ["bash", "-c", '"$@"; exit', "bash", *command]
    gate = ["sh", "-c", f'read -r _ && exec {isolate} "$@"', "sh", *first]
    with ExitStack() as stack:
        groups = [stack.enter_context(child_group(mount / group, owner)) for _, mount, group in hierarchies()]
        child = subprocess.Popen(
            ["unshare", "--user", *gate] if is_rootless else gate,
            stdin=subprocess.PIPE,
            cwd=folder,
            env=environment,
            user=owner,
            group=owner,
            extra_groups=[],
        )
        stack.enter_context(child)
        stack.callback(child.kill)
        if is_rootless:
            process = Path(f"/proc/{child.pid}")
            eventually(lambda: expect(not (process / "ns/user").samefile("/proc/self/ns/user"), "no user namespace"))
            for name in "uid_map", "gid_map":
                (process / name).write_text(f"0 {owner} 65536")
        for group in groups:
            (group / "cgroup.procs").write_text(str(child.pid))
        child.communicate(b"\n")
        return child.returncode == 0


def enter() -> None:
    """Replaces the folders in which the engines keep their state."""
    expect(os.getpid() == 2, "cannot run a story outside its sandbox; use scripts/test-containers")
    shell(f"for folder in /run /dev/shm {CGROUPS}; do mount -t tmpfs none $folder; done")
    shell("for folder in /var/{cache,lib,log,tmp}; do mkdir -p .$folder; mount --bind .$folder $folder; done")
    for controllers, mount, _ in hierarchies():
        kind = f"cgroup -o {controllers.replace('name=', 'none,name=')}" if controllers else "cgroup2"
        shell(f"mount --mkdir -t {kind} none {mount}")
    # The file may be a link into /run.
    resolver = Path("/etc/resolv.conf").resolve()
    if resolver.is_relative_to("/run"):
        write(str(resolver), "")
    write("resolv.conf", "nameserver 127.0.0.1\n")
    shell(f"mount --bind resolv.conf {resolver}; mount --make-rshared /; ip link set lo up; hostname test; mkdir logs")
