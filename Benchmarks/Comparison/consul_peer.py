"""Measures one lookup of the go-discover inside Consul, which has the providers that Debian's lacks.

Consul looks up its entries in sequence. The measured entry stands between two that wait for the benchmark's answer.
So the figure includes neither the start of the agent nor its attempts to join.
"""

import json
import select
import socket
import subprocess
import tempfile
import time
from collections.abc import Mapping
from pathlib import Path

from harness import TOOLS, Settings, run
from lookups import check_machines
from results import BenchmarkError

CONSUL = TOOLS / "hashicorp/bin/consul"
WAIT_SECONDS = 180
REFUSAL = b"HTTP/1.1 404 Not Found\r\nContent-Length: 0\r\nConnection: close\r\n\r\n"


def consul_version() -> str:
    if not CONSUL.is_file():
        raise BenchmarkError(f"cannot find {CONSUL}; install micromamba, and run scripts/install bench")
    return run(CONSUL, "version").split()[1].removeprefix("v")


def _cpu_ms(pid: int) -> float:
    """Returns the CPU time of all threads. Go keeps its threads, and `stat` would count only in steps of 10 ms."""
    threads = Path(f"/proc/{pid}/task").glob("*/schedstat")
    return sum(int(thread.read_text().split()[0]) for thread in threads) / 1e6


def _peak_mb(pid: int) -> float:
    lines = Path(f"/proc/{pid}/status").read_text().splitlines()
    return next(int(line.split()[1]) for line in lines if line.startswith("VmHWM:")) / 1024


def _found_addresses(log: Path) -> list[str]:
    records = [json.loads(line) for line in log.read_text().splitlines() if line.lstrip().startswith("{")]
    for record in records:
        if record["@message"] == "Discovered servers":
            return str(record["servers"]).split()
    errors = [record["error"] for record in records if record["@message"] == "Cannot discover address"]
    raise BenchmarkError("cannot compare the lookups: Consul has found nothing\n" + "\n".join(errors))


def _configuration(query: str, gate_port: int, folder: str) -> dict[str, object]:
    gate = f"provider=packet url=http://127.0.0.1:{gate_port}/ auth_token=example project="
    return {
        "node_name": "peer",
        "bind_addr": "127.0.0.1",
        "data_dir": folder,
        "ports": {"dns": -1},
        "disable_update_check": True,
        "log_json": True,
        "retry_join": [gate + "before", query, gate + "after"],
    }


def _wait_until_started(pid: int, log: Path) -> None:
    """Consul begins to look up while it still starts, and holds back its log until it has started."""
    deadline = time.monotonic() + WAIT_SECONDS
    while time.monotonic() < deadline:
        cpu_ms = _cpu_ms(pid)
        time.sleep(0.05)
        if "Joining cluster" in log.read_text() and _cpu_ms(pid) - cpu_ms < 0.5:
            return
    raise TimeoutError("its start has not ended")


def _next_call(agent: subprocess.Popen[bytes], gate: socket.socket) -> socket.socket:
    deadline = time.monotonic() + WAIT_SECONDS
    while not select.select([gate], [], [], 1)[0]:
        if agent.poll() is not None:
            raise ChildProcessError(f"it has exited with code {agent.returncode}")
        if time.monotonic() > deadline:
            raise TimeoutError(f"it has not reached its next entry in {WAIT_SECONDS} s")
    return gate.accept()[0]


def _measure(agent: subprocess.Popen[bytes], gate: socket.socket, log: Path) -> tuple[float, float]:
    with _next_call(agent, gate) as before:
        before.recv(65536)
        _wait_until_started(agent.pid, log)
        start = _cpu_ms(agent.pid)
        before.sendall(REFUSAL)
    with _next_call(agent, gate):
        return _cpu_ms(agent.pid) - start, _peak_mb(agent.pid)


def look_up_in_consul(settings: Settings, query: str, size: int, variables: Mapping[str, str]) -> tuple[float, float]:
    """Returns the CPU of the lookup in ms, and the peak memory of the whole agent in MB."""
    with tempfile.TemporaryDirectory(dir=settings.scratch) as folder, socket.create_server(("127.0.0.1", 0)) as gate:
        configuration, log = Path(folder, "consul.json"), Path(folder, "consul.log")
        configuration.write_text(json.dumps(_configuration(query, gate.getsockname()[1], folder)))
        with (
            log.open("w") as output,
            subprocess.Popen(
                [CONSUL, "agent", "-config-file", configuration],
                cwd=settings.scratch,
                env={**settings.environment, **variables},
                stdin=subprocess.DEVNULL,
                stdout=output,
                stderr=output,
            ) as agent,
        ):
            try:
                cost = _measure(agent, gate, log)
            except OSError as error:
                raise BenchmarkError(f"cannot measure Consul: {error}\n{log.read_text()[-4000:]}") from error
            finally:
                agent.kill()
        check_machines("Consul", _found_addresses(log), size)
        return cost
