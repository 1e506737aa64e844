"""A web server that lists one address, and is also a proxy: web.py PORT [CERTIFICATE KEY]

Like many servers, it closes without the last message of TLS. The answer to /bare has no length, and that to /cut
ends too early.
"""

import http.server
import select
import socket
import ssl
import sys

BODY = b"10.5.5.5\n"


class Requests(http.server.BaseHTTPRequestHandler):
    def do_GET(self) -> None:
        self.send_response(200)
        if self.path != "/bare":
            self.send_header("Content-Length", str(len(BODY) + (self.path == "/cut")))
        self.end_headers()
        self.wfile.write(BODY)

    def do_CONNECT(self) -> None:
        with socket.create_connection(("127.0.0.1", int(self.path.rpartition(":")[2]))) as target:
            self.send_response(200)
            self.end_headers()
            other = {target: self.connection, self.connection: target}
            while True:
                for source in select.select(list(other), [], [])[0]:
                    data = source.recv(1 << 16)
                    if not data:
                        return
                    other[source].sendall(data)


server = http.server.ThreadingHTTPServer(("0.0.0.0", int(sys.argv[1])), Requests)
if len(sys.argv) > 2:
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.load_cert_chain(sys.argv[2], sys.argv[3])
    server.socket = context.wrap_socket(server.socket, server_side=True)
print("listening", flush=True)
server.serve_forever()
