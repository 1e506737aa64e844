"""Serves the APIs on threads of the caller, and counts what a lookup asks of them."""

import gzip
import ssl
import sys
from collections.abc import Iterator
from contextlib import ExitStack, contextmanager
from dataclasses import dataclass, replace
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from threading import Thread
from typing import Any
from urllib.parse import urlsplit

from apis import azure, masked_lists, paged_lists, vsphere, whole_lists
from apis.messages import API, Reply, Request
from cloud import Certificates
from harness import run

# The server of EC2 and Packet has port 443 of 127.0.0.1.
ADDRESS = "127.0.0.2"
METADATA_ADDRESS = "169.254.169.254"
APIS: dict[str, API] = {
    "login.microsoftonline.com": azure.login,
    "management.azure.com": azure.resource_manager,
    "oauth2.googleapis.com": masked_lists.google,
    "compute.googleapis.com": masked_lists.google,
    "www.googleapis.com": masked_lists.google,
    "api.softlayer.com": masked_lists.softlayer,
    "ecs.aliyuncs.com": paged_lists.aliyun,
    "ecs-cn-hangzhou.aliyuncs.com": paged_lists.aliyun,
    "ecs.cn-hangzhou.aliyuncs.com": paged_lists.aliyun,
    "ecs-vpc.cn-hangzhou.aliyuncs.com": paged_lists.aliyun,
    "api.digitalocean.com": paged_lists.digitalocean,
    "openstack.example.com": paged_lists.openstack,
    "api.scaleway.com": paged_lists.scaleway,
    "cp-par1.scaleway.com": paged_lists.former_scaleway,
    "triton.example.com": paged_lists.triton,
    "vcenter.example.com": vsphere.vcenter,
    "kubernetes.example.com": paged_lists.kubernetes,
    "consul.example.com": whole_lists.consul,
    "netbox.example.com": whole_lists.netbox,
}


@dataclass(frozen=True)
class EncodedReply:
    # The reply without its body, which is in `data`.
    head: Reply
    data: bytes
    is_compressed: bool
    plain_bytes: int


def encode(request: Request) -> EncodedReply:
    api = azure.metadata_service if request.host == METADATA_ADDRESS else APIS[request.host]
    reply = api(request)
    plain = reply.body.encode()
    is_compressed = reply.allows_gzip and request.accepts_gzip
    data = gzip.compress(plain, compresslevel=1) if is_compressed else plain
    return EncodedReply(replace(reply, body=""), data, is_compressed, len(plain))


class Services:
    """The state that all APIs share."""

    def __init__(self) -> None:
        self.fleet_size = 0
        # What has been sent since the last call of `begin_lookup`.
        self.sent: list[EncodedReply] = []
        self._replies: dict[Request, EncodedReply] = {}

    def begin_lookup(self, fleet_size: int) -> None:
        self.fleet_size = fleet_size
        self.sent = []

    def forget_replies(self) -> None:
        self._replies.clear()

    def answer(self, request: Request) -> EncodedReply:
        if request not in self._replies:
            self._replies[request] = encode(request)
        self.sent.append(self._replies[request])
        return self._replies[request]


class Server(ThreadingHTTPServer):
    # go-discover asks Scaleway for all pages at once.
    request_queue_size = 512

    def __init__(self, address: tuple[str, int], services: Services) -> None:
        super().__init__(address, Handler)
        self.services = services

    def handle_error(self, request: Any, client_address: Any) -> None:
        """Reports all errors except that a client has dropped its connection."""
        if not isinstance(sys.exception(), OSError):
            super().handle_error(request, client_address)


class Handler(BaseHTTPRequestHandler):
    server: Server
    protocol_version = "HTTP/1.1"
    disable_nagle_algorithm = True

    def do_GET(self) -> None:
        reply = self.server.services.answer(self._read_request())
        self.send_response(reply.head.status)
        self.send_header("Content-Type", reply.head.content_type)
        self.send_header("Content-Length", str(len(reply.data)))
        if reply.is_compressed:
            self.send_header("Content-Encoding", "gzip")
        for name, value in reply.head.headers:
            self.send_header(name, value)
        self.end_headers()
        if self.command != "HEAD":
            self.wfile.write(reply.data)

    do_HEAD = do_POST = do_DELETE = do_GET

    def log_message(self, *_: object) -> None:
        pass

    def _read_body(self) -> bytes:
        if self.headers.get("Transfer-Encoding") != "chunked":
            return self.rfile.read(int(self.headers.get("Content-Length", 0)))
        body = b""
        while True:
            length = int(self.rfile.readline(), 16)
            body += self.rfile.read(length)
            self.rfile.readline()
            if length == 0:
                return body

    def _read_request(self) -> Request:
        url = urlsplit(self.path)
        return Request(
            fleet_size=self.server.services.fleet_size,
            host=self.headers["Host"].partition(":")[0],
            path=url.path,
            query=url.query,
            body=self._read_body().decode(),
            user_agent=self.headers.get("User-Agent", ""),
            accepts_gzip="gzip" in self.headers.get("Accept-Encoding", ""),
        )


@contextmanager
def local_apis(certificates: Certificates) -> Iterator[Services]:
    """Serves all APIs with TLS at `ADDRESS`, and Azure's metadata on the loopback device of this network namespace."""
    services = Services()
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.load_cert_chain(certificates.server, certificates.server_key)
    with ExitStack() as stack:
        run("ip", "address", "add", f"{METADATA_ADDRESS}/32", "dev", "lo")
        stack.callback(run, "ip", "address", "delete", f"{METADATA_ADDRESS}/32", "dev", "lo")
        metadata = stack.enter_context(Server((METADATA_ADDRESS, 80), services))
        apis = stack.enter_context(Server((ADDRESS, 443), services))
        apis.socket = context.wrap_socket(apis.socket, server_side=True, do_handshake_on_connect=False)
        for server in (metadata, apis):
            Thread(target=server.serve_forever).start()
            stack.callback(server.shutdown)
        yield services
