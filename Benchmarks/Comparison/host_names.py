"""The part `clouds/names`: host names in a list, against the same names as entries."""

import subprocess
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path
from statistics import median

from fleets import private_address
from harness import Settings, mounted, say
from lookups import look_up
from results import BenchmarkError, Row, Target

COUNT = 200
RUNS = 7
CPU_RATIO = Target(must=2.5, goal=1, is_ratio=True)
NAMES = [f"scheduler-{index}.example.test" for index in range(COUNT)]


@contextmanager
def local_name_server(folder: Path) -> Iterator[None]:
    """Runs dnsmasq with the names, and makes it the resolver of this mount namespace."""
    zone, resolver = folder / "zone", folder / "resolv.conf"
    zone.write_text("".join(f"{private_address(index)} {name}\n" for index, name in enumerate(NAMES)))
    resolver.write_text("nameserver 127.0.0.1\n")
    command = [
        *("/usr/sbin/dnsmasq", "--no-daemon", "--conf-file=/dev/null", "--no-resolv", "--no-hosts", "--local=/test/"),
        *("--listen-address=127.0.0.1", "--bind-interfaces", f"--addn-hosts={zone}"),
    ]
    with mounted(resolver, "/etc/resolv.conf"), subprocess.Popen(command, stderr=subprocess.PIPE, text=True) as server:
        try:
            assert server.stderr
            # dnsmasq already listens when it logs that it has read the zone.
            if not any(str(zone) in line for line in server.stderr):
                raise BenchmarkError("cannot start dnsmasq")
            yield
        finally:
            server.kill()


def names_row(in_list_ms: float, as_entries_ms: float) -> Row:
    return Row(
        f"{COUNT} host names in a list, CPU",
        "ms",
        in_list_ms,
        as_entries_ms,
        target=CPU_RATIO,
        notes=("", "dkron, with the names as entries"),
    )


def measure_names(settings: Settings) -> Row:
    say("clouds: host names")
    (settings.scratch / "names.txt").write_text("".join(f"{name}\n" for name in NAMES))
    discover = [str(settings.dkron), "discover"]
    in_list, as_entries = [], []
    with local_name_server(settings.scratch):
        for _ in range(settings.runs or RUNS):
            in_list.append(look_up(settings, [*discover, "provider=file file=names.txt"], COUNT, {}).cpu_ms)
            as_entries.append(look_up(settings, [*discover, *NAMES], COUNT, {}).cpu_ms)
    return names_row(median(in_list), median(as_entries))
