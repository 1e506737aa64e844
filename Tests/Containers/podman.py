"""Podman builds the images, and is the engine behind `docker compose`."""

import os
import re
import resource
from pathlib import Path

from commands import eventually, serve, shell, write


def configure() -> None:
    tools = Path("../tools").resolve()
    # Podman's default limits may be above those of this process.
    files, processes = (resource.getrlimit(kind)[1] for kind in (resource.RLIMIT_NOFILE, resource.RLIMIT_NPROC))
    settings = {
        "CONTAINERS_CONF": f"""
            containers.default_ulimits = ["nofile={files}", "nproc={processes}"]
            containers.log_driver = "k8s-file"
            engine.cgroup_manager = "cgroupfs"
            engine.events_logger = "file"
            engine.helper_binaries_dir = ["{tools}/lib/podman", "{tools}/usr/lib/podman"]
            engine.runtime = "runc"
            network.firewall_driver = "iptables"
            network.network_config_dir = "/run/networks"
            """,
        "CONTAINERS_STORAGE_CONF": 'storage = { driver = "overlay", graphroot = "/var/lib/s", runroot = "/run/s" }',
        "CONTAINERS_REGISTRIES_CONF": "",
    }
    for variable, text in settings.items():
        write(f"/run/{variable}", text)
        os.environ[variable] = f"/run/{variable}"
    write(".config/containers/policy.json", {"default": [{"type": "insecureAcceptAnything"}]})


def build_images() -> None:
    """Writes an archive of each image into the folder ../images."""
    configure()
    shell("mkdir ../images; podman import ../debian.tar docker.io/library/debian:bookworm-slim")
    # scripts/install has applied the RUN instruction to this base, because it needs a network.
    last_stage = "FROM " + Path("Dockerfile").read_text().split("\nFROM ")[-1]
    recipes = {"library/dkron": re.sub(r"^RUN (.*\\\n)*.*\n", "", last_stage, flags=re.MULTILINE)}
    shell("install -D ../program context/build/dkron; cp ../tools/bin/busybox context")
    busybox = """
        FROM scratch
        COPY busybox /bin/
        RUN ["/bin/busybox", "--install", "-s", "/bin"]
        RUN mkdir -p /tmp /sbin && chmod 1777 /tmp && ln -s /bin/busybox /sbin/ip
        """
    recipes["library/pause"] = busybox + 'ENTRYPOINT ["sleep", "1000d"]'
    if Path("../REAL_DKRON").exists():
        shell("cp ../REAL_DKRON context/dkron")
        recipes["dkron/dkron"] = busybox + 'COPY dkron /usr/local/bin/\nENTRYPOINT ["/usr/local/bin/dkron"]'
    for name, recipe in recipes.items():
        tags = [f"docker.io/{name}:{tag}" for tag in ("latest", "4.2.1", "next")]
        options = "--format docker --network host --build-context build=context"
        shell(f"podman build {options} -t {' -t '.join(tags)} -f - context", recipe)
        shell(f"podman save -o ../images/{name.replace('/', '-')} {' '.join(tags)}")


def start() -> None:
    configure()
    shell("for image in ../images/*; do podman load -i $image; done")
    os.environ["DOCKER_HOST"] = "unix:///run/engine"
    serve("podman system service --time 0 unix:///run/engine")
    eventually(lambda: shell("docker-compose ls"))
    # Compose builds this file instead of compiling the program again.
    write("Dockerfile", "FROM docker.io/library/dkron\n")
    os.environ["DOCKER_BUILDKIT"] = "0"
    write("bin/docker", '#!/bin/sh\n[ "$1" = compose ] && shift && exec docker-compose "$@"\n')
    Path("bin/docker").chmod(0o755)


def describe() -> str:
    return shell("podman ps --all; podman ps -aq | xargs -rn1 podman logs --names --tail 15 2>&1")
