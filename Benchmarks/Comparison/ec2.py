"""An API like that of EC2, which lists the machines that a scenario names, or refuses its callers."""

from collections.abc import Iterator, Sequence
from contextlib import contextmanager
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from ipaddress import IPv4Address
from threading import Thread

REFUSAL = (
    "<Response><Errors><Error><Code>UnauthorizedOperation</Code>"
    "<Message>You are not authorized to perform this operation.</Message></Error></Errors></Response>"
)


def reservations(hosts: Sequence[str]) -> str:
    instances = "".join(
        f"<item><instanceId>i-{int(IPv4Address(host)):017x}</instanceId>"
        "<instanceState><name>running</name></instanceState>"
        "<tagSet><item><key>dkron</key><value>server</value></item></tagSet>"
        f"<privateIpAddress>{host}</privateIpAddress></item>"
        for host in hosts
    )
    return (
        "<DescribeInstancesResponse><reservationSet>"
        f"<item><instancesSet>{instances}</instancesSet></item>"
        "</reservationSet></DescribeInstancesResponse>"
    )


class EC2(ThreadingHTTPServer):
    # All sidecars of a cluster may connect at once.
    request_queue_size = 128

    def __init__(self, address: str) -> None:
        super().__init__((address, 80), Handler)
        self.entry = f"provider=aws region=us-east-1 tag_key=dkron tag_value=server endpoint=http://{address}"
        # The addresses of the running instances. While this is None, callers lack the permission to list them.
        self.hosts: Sequence[str] | None = None


class Handler(BaseHTTPRequestHandler):
    server: EC2

    def do_POST(self) -> None:
        self.rfile.read(int(self.headers["Content-Length"]))
        hosts = self.server.hosts
        status, body = (403, REFUSAL) if hosts is None else (200, reservations(hosts))
        self.send_response(status)
        self.send_header("Content-Type", "text/xml")
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body.encode())

    def log_message(self, *_: object) -> None:
        pass


@contextmanager
def local_ec2(address: str) -> Iterator[EC2]:
    """Serves the API at an address of the caller's network. It refuses all callers until you set its `hosts`."""
    with EC2(address) as server:
        Thread(target=server.serve_forever).start()
        try:
            yield server
        finally:
            server.shutdown()
