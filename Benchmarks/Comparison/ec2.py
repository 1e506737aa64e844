"""An API like that of EC2, which refuses its callers until it is told otherwise."""

from collections.abc import Iterator
from contextlib import contextmanager
from http.server import BaseHTTPRequestHandler, HTTPServer
from threading import Thread

from lan import GATEWAY

ENTRY = f"provider=aws region=us-east-1 tag_key=dkron tag_value=server endpoint=http://{GATEWAY}"
REFUSAL = (
    "<Response><Errors><Error><Code>UnauthorizedOperation</Code>"
    "<Message>You are not authorized to perform this operation.</Message></Error></Errors></Response>"
)


def reservations(hosts: list[str]) -> str:
    instances = "".join(
        f"<item><instanceId>i-{index:017x}</instanceId><instanceState><name>running</name></instanceState>"
        "<tagSet><item><key>dkron</key><value>server</value></item></tagSet>"
        f"<privateIpAddress>{host}</privateIpAddress></item>"
        for index, host in enumerate(hosts)
    )
    return (
        "<DescribeInstancesResponse><reservationSet>"
        f"<item><instancesSet>{instances}</instancesSet></item>"
        "</reservationSet></DescribeInstancesResponse>"
    )


@contextmanager
def refusing_ec2() -> Iterator[list[str]]:
    """Yields an empty list. Once you add addresses to it, the API lists them instead of refusing."""
    hosts: list[str] = []

    class Handler(BaseHTTPRequestHandler):
        def do_POST(self) -> None:
            self.rfile.read(int(self.headers["Content-Length"]))
            status, body = (200, reservations(hosts)) if hosts else (403, REFUSAL)
            self.send_response(status)
            self.send_header("Content-Type", "text/xml")
            self.send_header("Content-Length", str(len(body)))
            self.end_headers()
            self.wfile.write(body.encode())

        def log_message(self, *_: object) -> None:
            pass

    with HTTPServer((GATEWAY, 80), Handler) as server:
        Thread(target=server.serve_forever).start()
        try:
            yield hosts
        finally:
            server.shutdown()
