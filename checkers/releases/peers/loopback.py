"""Runs the small servers to which the web service connects."""

import contextlib
import json
import socketserver
import threading
from http.server import BaseHTTPRequestHandler


class Server(socketserver.ThreadingTCPServer):
    daemon_threads = True


class HttpHandler(BaseHTTPRequestHandler):
    """Lets `answer(path, headers, body)` of the server's peer choose the status and the JSON."""

    def respond(self):
        body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
        status, answer = self.server.peer.answer(self.path, self.headers, body)
        content = json.dumps(answer).encode()
        self.send_response_only(status)
        self.send_header("Content-Type", "application/json")
        self.send_header("Content-Length", len(content))
        with contextlib.suppress(ConnectionError):
            self.end_headers()
            self.wfile.write(content)

    do_GET = do_POST = respond


@contextlib.contextmanager
def listening(peer, handler=HttpHandler):
    """Serves `peer` on a free port, and sets its `address`."""
    with Server(("127.0.0.1", 0), handler) as server:
        server.peer = peer
        peer.address = f"127.0.0.1:{server.server_address[1]}"
        threading.Thread(target=server.serve_forever, kwargs={"poll_interval": 0.05}).start()
        try:
            yield peer
        finally:
            server.shutdown()
