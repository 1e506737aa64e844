"""What all groups need: the settings of a run, and ways to start programs."""

import os
import shlex
import subprocess
import sys
from collections.abc import Iterator, Mapping, Sequence
from contextlib import contextmanager
from dataclasses import dataclass
from pathlib import Path

from results import BenchmarkError

SOURCES = Path(__file__).resolve().parent
REPOSITORY = SOURCES.parent.parent
# Where scripts/install puts the programs that are no system packages.
TOOLS = REPOSITORY / ".build-tools"


@dataclass(frozen=True)
class Settings:
    dkron: Path
    discover: Path
    # An empty folder. The programs run in it, so that they find no configuration file.
    scratch: Path
    # Replaces the number of runs of each row.
    runs: int | None = None
    # Groups such as `joins`, and parts of groups such as `joins/late`.
    selection: Sequence[str] = ()
    # The program of the scheduler, for the group `dkron`.
    real_dkron: Path | None = None
    # Whether `discover` is the old go-discover of Debian, and not the program in GO_DISCOVER.
    has_debian_discover: bool = False

    def includes(self, part: str) -> bool:
        return part in self.selection or part.partition("/")[0] in self.selection

    @property
    def environment(self) -> dict[str, str]:
        """The variables of a measured program. It inherits none, so no proxy or profile of the user applies."""
        return {"PATH": "/usr/bin:/bin", "HOME": str(self.scratch)}


def say(text: str) -> None:
    print(text, file=sys.stderr, flush=True)


def run(
    *command: str | Path, folder: Path | None = None, environment: Mapping[str, str] | None = None, limit: float = 60
) -> str:
    """Returns the output of a command. Fails if the command fails, or takes more than `limit` seconds."""
    name = shlex.join(map(str, command))
    try:
        result = subprocess.run(
            command,
            cwd=folder,
            env=environment,
            timeout=limit,
            stdin=subprocess.DEVNULL,
            capture_output=True,
            text=True,
            check=False,
        )
    except (OSError, subprocess.TimeoutExpired) as error:
        raise BenchmarkError(f"cannot run {name}: {error}") from error
    if result.returncode != 0:
        output = (result.stdout[-2000:] + result.stderr[-2000:]).rstrip()
        raise BenchmarkError(f"cannot run {name}: exit code {result.returncode}\n{output}")
    return result.stdout


def uncache(program: Path | str) -> None:
    """Makes the next start read a program from disk. If it was just written, about 4 MB more would be resident."""
    with open(program, "rb") as file:
        os.fsync(file)
        os.posix_fadvise(file.fileno(), 0, 0, os.POSIX_FADV_DONTNEED)


@contextmanager
def mounted(source: Path, target: str) -> Iterator[None]:
    """Puts a file or folder in the place of another one. Only this mount namespace sees that."""
    run("mount", "--bind", source, target)
    try:
        yield
    finally:
        run("umount", "--lazy", target)
