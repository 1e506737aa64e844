"""The group `clouds`: each cloud of Dkron's manual, Consul and lists, beside a go-discover that has the provider."""

import gc
import json
import tempfile
import time
from collections import defaultdict
from dataclasses import dataclass, replace
from pathlib import Path
from statistics import median
from urllib.parse import urlsplit

import host_lists
import host_names
from apis.messages import Request
from apis.server import ADDRESS, APIS, Services, local_apis
from cloud import local_cloud
from cloud_figures import COMPARED, HEADING, LARGE, SMALL, Figures, Usage
from cloud_table import EC2, SOURCES, Credentials, Peer, Source, invented_credentials
from consul_peer import consul_version, look_up_in_consul
from harness import TOOLS, Settings, run, say, uncache
from lookups import look_up
from results import BenchmarkError, Report, number

DEBIAN_DISCOVER = TOOLS / "discover/discover"
DEBIAN_PACKAGE = "golang-github-hashicorp-go-discover-dev"
# The runs with the two smaller fleets, whose figures make the ratio.
RUNS = 9
# The runs of dkron with the largest fleet. The peer makes one, since no limit depends on it.
LARGE_RUNS = 3
MB = 2**20


def whole_reply(url: str, size: int) -> bytes:
    parts = urlsplit(url)
    return APIS[parts.netloc](Request(size, parts.netloc, parts.path, parts.query)).body.encode()


def parse_in_python(reply: bytes) -> Usage:
    """Times the yardstick. The garbage collector pauses, since its cost depends on what else this process holds."""
    gc.disable()
    try:
        start = time.thread_time()
        json.loads(reply)
        return Usage((time.thread_time() - start) * 1000, peak_mb=None)
    finally:
        gc.enable()


def median_usage(usages: list[Usage]) -> Usage:
    peaks = [usage.peak_mb for usage in usages if usage.peak_mb is not None]
    return Usage(median(usage.cpu_ms for usage in usages), median(peaks) if peaks else None)


@dataclass(frozen=True)
class Comparison:
    """The lookups of dkron and of the peer in one source."""

    settings: Settings
    services: Services
    credentials: Credentials
    source: Source

    def measure(self) -> Figures:
        own: defaultdict[int, list[Usage]] = defaultdict(list)
        peer: defaultdict[int, list[Usage]] = defaultdict(list)
        # The sizes take turns too, so that a change of the machine's load does not distort their difference.
        for size in [SMALL, COMPARED] * (self.settings.runs or RUNS):
            own[size].append(self._run_dkron(size))
            peer[size].append(self._run_peer(size))
        if self.source.peer_capacity is None or LARGE <= self.source.peer_capacity:
            peer[LARGE].append(self._run_peer(LARGE))
        own[LARGE] = [self._run_dkron(LARGE) for _ in range(self.settings.runs or LARGE_RUNS)]

        url = self.source.whole_reply
        return Figures(
            self.source,
            {size: median_usage(usages) for size, usages in own.items()},
            {size: median_usage(usages) for size, usages in peer.items()},
            len(whole_reply(url, LARGE)) / MB if url else None,
        )

    def _run_dkron(self, size: int) -> Usage:
        query = self.credentials.query(self.source, size)
        return self._run([str(self.settings.dkron), "discover", *self.source.options, query], size)

    def _run_peer(self, size: int) -> Usage:
        query = self.credentials.query(self.source, size)
        match self.source.peer:
            case Peer.CHOSEN:
                return self._run([str(self.settings.discover), "-q", "addrs", *query.split()], size)
            case Peer.DEBIAN:
                return self._run([str(DEBIAN_DISCOVER), "-q", "addrs", *query.split()], size)
            case Peer.CONSUL:
                self.services.begin_lookup(size)
                return Usage(*look_up_in_consul(self.settings, query, size, self.credentials.variables))
            case Peer.PARSER:
                assert self.source.whole_reply
                return parse_in_python(whole_reply(self.source.whole_reply, size))

    def _run(self, command: list[str], size: int) -> Usage:
        self.services.begin_lookup(size)
        cost = look_up(self.settings, command, size, self.credentials.variables)
        return Usage(cost.cpu_ms, cost.peak_mb)


def say_traffic(source: Source, services: Services) -> None:
    """Prints what dkron's last lookup has received. EC2 and Packet have a server of their own, which does not count."""
    if services.sent:
        sent_mb = sum(len(reply.data) for reply in services.sent) / MB
        plain_mb = sum(reply.plain_bytes for reply in services.sent) / MB
        say(
            f"clouds: {source.title}, {services.fleet_size:,} machines: dkron has received {number(sent_mb)} MB "
            f"({number(plain_mb)} MB uncompressed); requests: {len(services.sent):,}"
        )


def peer_name(settings: Settings, peer: Peer) -> str:
    return (Peer.DEBIAN if peer is Peer.CHOSEN and settings.has_debian_discover else peer).value


def new_report(settings: Settings, sources: list[Source]) -> Report:
    commands = ['dkron discover "$query"', "discover -q addrs $query", 'consul agent -retry-join="$query"']
    runs = [
        f"{settings.runs or RUNS} for {SMALL} and for {COMPARED:,} machines",
        f"{settings.runs or LARGE_RUNS} for {LARGE:,} machines (the peer: 1)",
        f"{settings.runs or host_names.RUNS} with host names",
        f"{settings.runs or host_lists.RUNS} with wide lists",
    ]
    report = Report("peer", commands, runs=runs)
    report.peers.append(f"Debian's go-discover {run('dpkg-query', '-W', '-f=${Version}', DEBIAN_PACKAGE)}")
    if any(source.peer is Peer.CONSUL for source in sources):
        report.peers.append(f"the go-discover inside Consul {consul_version()}")
    if not settings.has_debian_discover:
        report.peers.append("for EC2 and Packet, the go-discover in `GO_DISCOVER`")
    return report


def add_source(report: Report, comparison: Comparison) -> None:
    settings, source = comparison.settings, comparison.source
    say(f"clouds: {source.title}")
    figures = comparison.measure()
    say_traffic(source, comparison.services)
    report.grid_rows += [figures.cpu_row(), figures.memory_row()]
    # The page has the figures of EC2 in the table of the group `lookups`.
    if source is not EC2 or "clouds" not in settings.selection:
        report.grid = (report.grid or [HEADING]) + figures.table_rows(peer_name(settings, source.peer))


def measure(settings: Settings) -> Report:
    settings = replace(settings, scratch=Path(tempfile.mkdtemp(dir=settings.scratch)))
    sources = [source for source in SOURCES if settings.includes(f"clouds/{source.provider}")]
    report = new_report(settings, sources)
    for program in (settings.dkron, settings.discover, DEBIAN_DISCOVER):
        uncache(program)
    with (
        local_cloud(settings.scratch, dict.fromkeys(APIS, ADDRESS)) as certificates,
        certificates.installed(),
        local_apis(certificates) as services,
        invented_credentials(settings.scratch) as credentials,
    ):
        for source in sources:
            try:
                add_source(report, Comparison(settings, services, credentials, source))
            except BenchmarkError as error:
                report.errors.append(f"{source.title}: {error}")
            services.forget_replies()
    if settings.includes("clouds/names"):
        report.rows.append(host_names.measure_names(settings))
    if settings.includes("clouds/lists"):
        report.rows += host_lists.measure_lists(settings)
    return report
