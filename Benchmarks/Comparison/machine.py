"""A machine with a real Dkron, and perhaps a sidecar. Only Dkron's own API and its jobs tell what works."""

import json
import os
import signal
import subprocess
from collections.abc import Mapping, Sequence
from contextlib import closing, suppress
from http.client import HTTPConnection, HTTPException
from pathlib import Path
from typing import Any

from cloud import CREDENTIALS
from harness import Settings, run
from lan import Host
from results import BenchmarkError

KEY = "YSBrZXkgZm9yIHRoZSBiZW5jaG1hcmsncyBnb3NzaXA="
# Each run goes to all workers.
JOB = {
    "name": "clock",
    "schedule": "@every 1s",
    "tags": {"kind": "worker"},
    "executor": "shell",
    "executor_config": {"shell": "true", "command": "date +%s.%N >>runs"},
}
# The file that docs/sidecar.md recommends.
SIDECAR_SETTINGS = {
    "membership": "sidecar",
    "rejoin-interval": "1m",
    "sidecar-dkron-config": "dkron.json",
    "data-dir": "sidecar-data",
}


class Machine:
    def __init__(self, settings: Settings, folder: Path, host: Host, role: Mapping[str, object]) -> None:
        """The machine gets the name of its folder. `role` has the settings of Dkron that make it a server or worker."""
        self.name, self.host, self.is_server = folder.name, host, "server" in role
        # Dkron and the sidecar, by the name of their files, while they run.
        self.processes: dict[str, subprocess.Popen[bytes]] = {}
        self._settings, self._folder = settings, folder
        self._dkron_settings = {
            "node-name": self.name,
            "bind-addr": f"{host.address}:8946",
            "data-dir": "dkron-data",
            "encrypt": KEY,
            "disable-usage-stats": True,
            **role,
        }
        folder.mkdir()
        (folder / "runs").touch()

    def prepare(self, entries: Sequence[str], has_sidecar: bool) -> None:
        """Gives the entries to Dkron, or else to a sidecar, which starts now."""
        join = {"retry-join": entries}
        (self._folder / "dkron.json").write_text(json.dumps(self._dkron_settings | ({} if has_sidecar else join)))
        if has_sidecar:
            (self._folder / "sidecar.json").write_text(json.dumps({**SIDECAR_SETTINGS, **join}))
            self._start("sidecar", self._settings.dkron)

    def start_dkron(self) -> None:
        self._start("dkron", self._real_dkron)

    def stop_dkron(self) -> None:
        """Stops Dkron as systemd does: with SIGTERM, and then its remaining processes with SIGKILL."""
        self.processes["dkron"].terminate()
        with suppress(subprocess.TimeoutExpired):
            self.processes["dkron"].wait(30)
        self._kill("dkron")

    def crash(self) -> None:
        for name in list(self.processes):
            self._kill(name)

    def has_exited(self) -> bool:
        """Whether Dkron or the sidecar has ended by itself."""
        return any(process.poll() is not None for process in self.processes.values())

    def process_ids(self) -> list[int]:
        """Returns the IDs of all processes on this machine: Dkron, its plug-ins and any sidecar."""
        sessions = {process.pid for process in self.processes.values()}
        found = []
        for pid in map(int, filter(str.isdigit, os.listdir("/proc"))):
            with suppress(ProcessLookupError):
                if os.getsid(pid) in sessions:
                    found.append(pid)
        return found

    def job_times(self) -> list[float]:
        """Returns the times at which the job has run here, on the clock of `time.time`."""
        return [float(line) for line in (self._folder / "runs").read_text().split()]

    def is_leader(self) -> bool:
        return self._request("GET", "/v1/isleader") is not None

    def add_job(self, schedule: str) -> bool:
        return self._request("POST", "/v1/jobs", {**JOB, "schedule": schedule}) is not None

    def trigger_job(self) -> None:
        """Does not wait for the run. One that goes to a worker that is still starting takes seconds to fail."""
        self._request("POST", f"/v1/jobs/{JOB['name']}", limit=0.02)

    def live_members(self) -> set[str]:
        return {m["Name"] for m in self._request("GET", "/v1/members") or [] if m["statusText"] == "alive"}

    def voters(self) -> set[str]:
        """Empty if the server does not tell them."""
        command = [str(self._real_dkron), "raft", "list-peers", f"--rpc-addr={self.host.address}:6868"]
        try:
            table = run(*command, folder=self._folder, environment=self._settings.environment)
        except BenchmarkError:
            return set()
        return {line.split()[1] for line in table.splitlines() if line.endswith("true") and ":6868" in line}

    def log_ends(self) -> list[str]:
        logs = sorted(self._folder.glob("*.log"))
        return [f"{self.name} {log.stem}: {line}" for log in logs for line in log.read_text().splitlines()[-5:]]

    @property
    def _real_dkron(self) -> Path:
        assert self._settings.real_dkron
        return self._settings.real_dkron

    def _start(self, name: str, program: Path) -> None:
        with (self._folder / f"{name}.log").open("a") as log:
            self.processes[name] = subprocess.Popen(
                self.host.command("env", f"--chdir={self._folder}", program, "agent", "--config", f"{name}.json"),
                env=self._settings.environment | CREDENTIALS,
                stdin=subprocess.DEVNULL,
                stdout=log,
                stderr=log,
                start_new_session=True,
            )

    def _kill(self, name: str) -> None:
        process = self.processes.pop(name)
        with suppress(ProcessLookupError):
            os.killpg(process.pid, signal.SIGKILL)
        process.wait()

    def _request(self, method: str, path: str, body: object = None, limit: float = 3) -> Any:
        """Returns the answer of a server, or None unless the request has succeeded."""
        with suppress(OSError, HTTPException), closing(HTTPConnection(self.host.address, 8080, timeout=limit)) as api:
            api.request(method, path, json.dumps(body) if body else None, {"Content-Type": "application/json"})
            if (response := api.getresponse()).status < 300:
                return json.load(response)
        return None
