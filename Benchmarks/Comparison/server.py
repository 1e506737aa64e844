"""Answers like the APIs of EC2 and Packet, at port 443: server.py CERTIFICATE KEY

A request chooses the size of its fleet with the digits after the last hyphen of its tag value or project.
If a tag value begins with `slow-`, each page takes a second, and its request is logged as `page of lookup NUMBER`.
"""

import itertools
import json
import ssl
import sys
import time
from collections.abc import Iterable, Iterator
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from urllib.parse import parse_qsl, urlsplit

from fleets import ec2_reservation, packet_device

EC2_LARGEST_PAGE = 1000
PACKET_LARGEST_PAGE = 100
PACKET_DEFAULT_PAGE = 10
SLOW_PAGE_SECONDS = 1

# A page token has the number of its lookup, since lookups can overlap.
lookup_numbers = itertools.count(1)


def fleet_size(name: str) -> int:
    return int(name.rpartition("-")[2])


def describe_instances(form: dict[str, str]) -> Iterator[str]:
    """Yields the parts of a response. Without MaxResults, EC2 returns all instances at once."""
    tag_filter = next(key for key, value in form.items() if value == "tag:cluster")
    cluster = form[tag_filter.replace("Name", "Value.1")]
    size = fleet_size(cluster)
    lookup, start = map(int, form["NextToken"].split("-")) if "NextToken" in form else (next(lookup_numbers), 0)
    if cluster.startswith("slow-"):
        sys.stderr.write(f"page of lookup {lookup}\n")
        time.sleep(SLOW_PAGE_SECONDS)
    end = min(size, start + min(int(form["MaxResults"]), EC2_LARGEST_PAGE)) if "MaxResults" in form else size
    yield (
        '<?xml version="1.0" encoding="UTF-8"?>\n'
        '<DescribeInstancesResponse xmlns="http://ec2.amazonaws.com/doc/2016-11-15/">'
        "<requestId>8f7724cf-496f-496e-8fe3-0123456789ab</requestId><reservationSet>"
    )
    for first in range(start, end, 100):
        yield "".join(ec2_reservation(index, cluster) for index in range(first, min(first + 100, end)))
    token = f"<nextToken>{lookup}-{end}</nextToken>" if end < size else ""
    yield f"</reservationSet>{token}</DescribeInstancesResponse>"


def list_devices(path: str, query: dict[str, str]) -> str:
    project = path.split("/")[-2]
    size = fleet_size(project)
    page = int(query.get("page", 1))
    length = min(int(query.get("per_page", PACKET_DEFAULT_PAGE)), PACKET_LARGEST_PAGE)
    last = -(-size // length)
    devices = [packet_device(index, project) for index in range((page - 1) * length, min(page * length, size))]
    link = {"href": f"{path}?page={page + 1}&per_page={length}"} if page < last else None
    meta = {"next": link, "total": size, "current_page": page, "last_page": last}
    return json.dumps({"devices": devices, "meta": meta}, separators=(",", ":"))


class CloudAPI(BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    disable_nagle_algorithm = True

    def do_POST(self) -> None:
        form = self.rfile.read(int(self.headers["Content-Length"])).decode()
        self.respond("text/xml;charset=UTF-8", describe_instances(dict(parse_qsl(form))))

    def do_GET(self) -> None:
        url = urlsplit(self.path)
        self.respond("application/json; charset=utf-8", [list_devices(url.path, dict(parse_qsl(url.query)))])

    def respond(self, content_type: str, parts: Iterable[str]) -> None:
        self.send_response(200)
        self.send_header("Content-Type", content_type)
        self.send_header("Transfer-Encoding", "chunked")
        self.end_headers()
        for part in map(str.encode, parts):
            self.wfile.write(b"%x\r\n%b\r\n" % (len(part), part))
        self.wfile.write(b"0\r\n\r\n")


if __name__ == "__main__":
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.load_cert_chain(sys.argv[1], sys.argv[2])
    server = ThreadingHTTPServer(("127.0.0.1", 443), CloudAPI)
    server.socket = context.wrap_socket(server.socket, server_side=True, do_handshake_on_connect=False)
    print("listening", flush=True)
    server.serve_forever()
