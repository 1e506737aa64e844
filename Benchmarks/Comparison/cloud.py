"""Makes the local server appear under the names of the clouds, with a certificate of a private CA.

As a program, it runs a command beside the server, in the caller's namespaces: cloud.py COMMAND...
"""

import os
import select
import shutil
import subprocess
import sys
import tempfile
from collections.abc import Iterator, Mapping, Sequence
from contextlib import contextmanager
from pathlib import Path

from harness import SOURCES, mounted, run
from results import BenchmarkError

HOSTS = ("ec2.us-east-1.amazonaws.com", "metal.example.com")
SYSTEM_FOLDER = "/etc/ssl/certs"
SYSTEM_BUNDLE = "ca-certificates.crt"
SERVER_LOG = "server.log"
CREDENTIALS = {"AWS_ACCESS_KEY_ID": "AKIDEXAMPLE", "AWS_SECRET_ACCESS_KEY": "example", "PACKET_AUTH_TOKEN": "example"}


class Certificates:
    """The private CA, the server's certificate, and the files and folders through which a program can trust them."""

    def __init__(self, folder: Path, hosts: Sequence[str]) -> None:
        self.ca = folder / "ca.pem"
        self.server = folder / "server.pem"
        self.server_key = folder / "server.key"
        create = ("openssl", "req", "-x509", "-newkey", "rsa:2048", "-nodes", "-days", "2")
        run(*create, "-subj", "/CN=Benchmark CA", "-keyout", folder / "ca.key", "-out", self.ca)
        run(
            *create,
            *("-subj", f"/CN={hosts[0]}", "-keyout", self.server_key, "-out", self.server),
            *("-CA", self.ca, "-CAkey", folder / "ca.key", "-addext", "basicConstraints=CA:FALSE"),
            *("-addext", "subjectAltName=" + ",".join(f"DNS:{host}" for host in hosts)),
        )

        self.roots = Path(SYSTEM_FOLDER, SYSTEM_BUNDLE)
        self.root_count = self.roots.read_text().count("BEGIN CERTIFICATE")
        self.roots_and_ca = folder / "roots-and-ca.pem"
        self.roots_and_ca.write_text(self.roots.read_text() + self.ca.read_text())

        # What update-ca-certificates does with a new CA: a file, a link with its hash, and an entry in the bundle.
        self._system = folder / "system"
        shutil.copytree(SYSTEM_FOLDER, self._system, symlinks=True)
        shutil.copy(self.ca, self._system / "benchmark.pem")
        subject_hash = run("openssl", "x509", "-hash", "-noout", "-in", self.ca).strip()
        (self._system / f"{subject_hash}.0").symlink_to("benchmark.pem")
        # If the copy is a link, writing to it would change the system's own file.
        (self._system / SYSTEM_BUNDLE).unlink()
        shutil.copy(self.roots_and_ca, self._system / SYSTEM_BUNDLE)

    @contextmanager
    def installed(self) -> Iterator[None]:
        """Makes the CA one of the system's roots, in this mount namespace."""
        with mounted(self._system, SYSTEM_FOLDER):
            yield


@contextmanager
def local_cloud(folder: Path, other_hosts: Mapping[str, str] | None = None) -> Iterator[Certificates]:
    """Runs the server, and lets the names of the clouds lead to it.

    `other_hosts` has the addresses of further names, for which the certificate is valid too.
    """
    addresses = dict.fromkeys(HOSTS, "127.0.0.1") | dict(other_hosts or {})
    certificates = Certificates(folder, list(addresses))
    hosts, log = folder / "hosts", folder / SERVER_LOG
    hosts.write_text("127.0.0.1 localhost\n" + "".join(f"{address} {host}\n" for host, address in addresses.items()))
    command = [sys.executable, "-B", str(SOURCES / "server.py"), str(certificates.server), str(certificates.server_key)]
    with (
        mounted(hosts, "/etc/hosts"),
        log.open("w") as errors,
        subprocess.Popen(command, stdout=subprocess.PIPE, stderr=errors) as server,
    ):
        try:
            assert server.stdout
            if not select.select([server.stdout], [], [], 30)[0] or not server.stdout.readline():
                raise BenchmarkError(f"cannot start the local server:\n{log.read_text()}")
            yield certificates
        finally:
            server.kill()


if __name__ == "__main__":
    with tempfile.TemporaryDirectory() as scratch, local_cloud(Path(scratch)) as trusted, trusted.installed():
        sys.exit(subprocess.call(sys.argv[1:], env={"PATH": os.environ["PATH"], "HOME": scratch, **CREDENTIALS}))
