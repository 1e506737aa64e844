"""The group `lookups`: `dkron discover` and go-discover read the same fleets from the local server."""

import sys
from collections import Counter
from collections.abc import Mapping
from dataclasses import dataclass
from statistics import median

from cloud import CREDENTIALS, Certificates, local_cloud
from fleets import private_address
from harness import SOURCES, Settings, run, say, uncache
from plot import Panel, log_log_plot
from results import BenchmarkError, Guard, Report, Row, Target

PEER = "go-discover"
EC2_QUERY = "provider=aws region=us-east-1 tag_key=cluster tag_value=fleet-{}"

# The runs of dkron and of the peer, by the size of the fleet. The shortest lookups vary most, so they need many.
RUNS = {10: (101, 101), 100: (5, 5), 1_000: (3, 3), 10_000: (5, 5), 100_000: (3, 1)}

# The limits for each size. Debian's go-discover is from 2019, and needs more CPU than a current one.
CPU_RATIO_TO_DEBIAN = {10: 1.1, 100: 0.6, 1_000: 0.2, 10_000: 0.15, 100_000: 0.15}
CPU_RATIO_TO_CURRENT = {10: 1.3, 100: 1.0, 1_000: 0.4, 10_000: 0.3, 100_000: 0.3}
CPU_RATIO_GOALS = {10: 0.5, 10_000: 0.1, 100_000: 0.1}
PEAK_MEMORY = {
    10: Target(must=40, goal=25),
    100: Target(must=40),
    1_000: Target(must=42),
    10_000: Target(must=45, goal=30),
    100_000: Target(must=45, goal=30),
}
PRIVATE_MEMORY = Target(must=12)
BUNDLE_CPU = Guard("counts/bundle")


@dataclass(frozen=True)
class Cost:
    cpu_ms: float
    peak_mb: float
    private_mb: float


def check_machines(program: str, addresses: list[str], size: int) -> None:
    """Fails unless the addresses are those of the fleet, each of them once, with no port or that of Dkron."""
    found = Counter(address.removesuffix(":8946") for address in addresses)
    expected = Counter(map(private_address, range(size)))
    if found != expected:
        missing, surplus = list(expected - found), list(found - expected)
        raise BenchmarkError(
            f"cannot compare the lookups: of {size:,} machines, {program} misses {len(missing):,} {missing[:3]}, "
            f"and prints {len(surplus):,} others or duplicates {surplus[:3]}"
        )


def look_up(settings: Settings, command: list[str], size: int, variables: Mapping[str, str]) -> Cost:
    output = run(
        *(sys.executable, "-I", "-S", str(SOURCES / "usage.py"), *command),
        folder=settings.scratch,
        environment={**settings.environment, **CREDENTIALS, **variables},
        limit=900,
    )
    *addresses, seconds, peak_kb, private_kb = output.split()
    check_machines(command[0], addresses, size)
    return Cost(float(seconds) * 1000, int(peak_kb) / 1024, int(private_kb) / 1024)


def median_cost(costs: list[Cost]) -> Cost:
    return Cost(
        median(cost.cpu_ms for cost in costs),
        median(cost.peak_mb for cost in costs),
        median(cost.private_mb for cost in costs),
    )


def compare(settings: Settings, query: str, size: int, variables: Mapping[str, str]) -> tuple[Cost, Cost]:
    """Returns the median costs of dkron and of the peer, which run in turns."""
    query = query.format(size)
    say(" ".join(["lookups:", query, *variables]))
    commands = [str(settings.dkron), "discover", query], [str(settings.discover), "-q", "addrs", *query.split()]
    runs = [settings.runs or count for count in RUNS[size]]
    samples: tuple[list[Cost], list[Cost]] = ([], [])
    for turn in range(max(runs)):
        for command, count, costs in zip(commands, runs, samples):
            if turn < count:
                costs.append(look_up(settings, command, size, variables))
    return median_cost(samples[0]), median_cost(samples[1])


def cpu_row(work: str, costs: tuple[Cost, Cost], target: Target | Guard) -> Row:
    return Row(f"{work}, CPU", "ms", costs[0].cpu_ms, costs[1].cpu_ms, target=target)


def ec2_rows(settings: Settings, size: int, costs: tuple[Cost, Cost]) -> list[Row]:
    work = f"{size:,} EC2 instances"
    ratios = CPU_RATIO_TO_DEBIAN if settings.has_debian_discover else CPU_RATIO_TO_CURRENT
    return [
        cpu_row(work, costs, Target(must=ratios[size], goal=CPU_RATIO_GOALS.get(size), is_ratio=True)),
        Row(f"{work}, peak resident memory", "MB", costs[0].peak_mb, costs[1].peak_mb, target=PEAK_MEMORY[size]),
        Row(f"{work}, peak private memory", "MB", costs[0].private_mb, costs[1].private_mb, target=PRIVATE_MEMORY),
    ]


def bundle_variables(certificates: Certificates) -> dict[str, dict[str, str]]:
    """Returns the variables of each lookup with a CA bundle, by the name of its work."""
    work = f"10 instances, `AWS_CA_BUNDLE` has {certificates.root_count} public CAs"
    # Without AWS_SDK_LOAD_CONFIG, Debian's go-discover ignores AWS_CA_BUNDLE.
    together = {"AWS_CA_BUNDLE": str(certificates.roots_and_ca), "AWS_SDK_LOAD_CONFIG": "1"}
    apart = {"AWS_CA_BUNDLE": str(certificates.roots), "SSL_CERT_FILE": str(certificates.ca)}
    return {f"{work} and the server's": together, f"{work} and `SSL_CERT_FILE` the server's": apart}


def plot(costs: Mapping[int, tuple[Cost, Cost]]) -> str:
    names = list(enumerate(["dkron", PEER]))
    cpu = {name: [(size, pair[side].cpu_ms) for size, pair in costs.items()] for side, name in names}
    memory = {name: [(size, pair[side].peak_mb) for size, pair in costs.items()] for side, name in names}
    return log_log_plot(
        "EC2 instances", [Panel("CPU of one lookup (ms)", cpu), Panel("Peak resident memory (MB)", memory)]
    )


def measure(settings: Settings) -> Report:
    query = EC2_QUERY.format("SIZE")
    report = Report(PEER, [f"query='{query}'", 'dkron discover "$query"', "discover -q addrs $query"])
    for size, counts in RUNS.items():
        own, peer = (settings.runs or count for count in counts)
        report.runs.append(f"{own} for {size:,} machines" + ("" if own == peer else f" (go-discover: {peer})"))

    uncache(settings.dkron)
    uncache(settings.discover)
    with local_cloud(settings.scratch) as certificates:
        with certificates.installed():
            sizes = [size for size in RUNS if settings.includes(f"lookups/{size}")]
            costs = {size: compare(settings, EC2_QUERY, size, {}) for size in sizes}
            report.rows += [row for size in sizes for row in ec2_rows(settings, size, costs[size])]
            if len(sizes) == len(RUNS):
                report.plots["performance-lookups.svg"] = plot(costs)

        if settings.includes("lookups/bundle"):
            # With AWS_CA_BUNDLE, go-discover ignores SSL_CERT_FILE, so it can make only the first lookup.
            work, variables = next(iter(bundle_variables(certificates).items()))
            report.rows.append(cpu_row(work, compare(settings, EC2_QUERY, 10, variables), BUNDLE_CPU))
    return report
