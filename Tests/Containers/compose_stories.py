"""What happens to the Compose files."""

import os
import signal
from collections.abc import Callable, Sequence

import dkron
from commands import eventually, expect, follow, shell, step

NODES = "one", "two", "three"


class Project:
    def __init__(self, file: str) -> None:
        self.file: str = file

    def run(self, command: str) -> str:
        return shell(f"docker compose -f {self.file} {command}")

    def inspect(self, service: str, template: str) -> str:
        return shell(f"podman inspect --format '{template}' {self.run(f'ps --all --quiet {service}')}").strip()

    def addresses(self) -> dict[str, str]:
        return {name: self.inspect(name, "{{range .NetworkSettings.Networks}}{{.IPAddress}}{{end}}") for name in NODES}

    def crash(self, services: Sequence[str]) -> None:
        """Kills the programs behind the back of the engine, and waits until the restart policy has started them."""

        def processes() -> set[int]:
            return {int(self.inspect(service, "{{.State.Pid}}")) for service in services}

        killed = processes()
        expect(0 not in killed, "a container does not run")
        for process in killed:
            os.kill(process, signal.SIGKILL)
        eventually(lambda: expect(not processes() & {0, *killed}, "a container has not restarted"))

    def survive_restarts(self, check: Callable[[], None]) -> None:
        with step("rollout", check):
            for name in NODES:
                self.run(f"up --detach --force-recreate --no-deps {name}")
                eventually(check)
        with step("one program crashed", check):
            self.crash(["two"])
        with step("all programs crashed", check):
            self.crash(NODES)
        with step("restart", check):
            self.run("restart")
        with step("down and up", check):
            self.run("down")
            self.run("up --detach")


def agents() -> None:
    project = Project("config/compose.yaml")

    def check() -> None:
        nodes = project.addresses()
        for address in nodes.values():
            dkron.check_members(address, nodes)

    with step("start", check):
        project.run("up --detach")
    project.survive_restarts(check)


def with_dkron() -> None:
    project = Project("config/sidecar/compose.yaml")

    def check_cluster() -> None:
        dkron.check_cluster(NODES, project.addresses())
        for name in NODES:
            project.run(f"exec {name}-sidecar dkron join-status")

    def check() -> None:
        check_cluster()
        count = dkron.get("127.0.0.1", "jobs/tick")["success_count"]
        eventually(lambda: expect(dkron.get("127.0.0.1", "jobs/tick")["success_count"] > count, "the job does not run"))

    with step("start", check_cluster):
        follow("compose.md", "Start Dkron")
    dkron.add_job("127.0.0.1", "tick", "@every 1s", "true", {"server": "true:1"})
    addresses = project.addresses()
    project.survive_restarts(check)
    expect(project.addresses() == addresses, "the servers have not kept their addresses")
