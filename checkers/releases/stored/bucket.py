"""An S3 server with one bucket in memory. It knows only the requests that the storage of videos needs."""

import base64
import contextlib
import hashlib
import json
import threading
import time
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from urllib.parse import parse_qsl, unquote, urlsplit
from xml.sax.saxutils import escape


class Handler(BaseHTTPRequestHandler):
    def respond(self):
        body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
        with self.server.lock:
            status, headers, content = self.answer(self.server.objects, urlsplit(self.path), body)
        self.send_response_only(status)
        for name, value in {
            **headers,
            "Content-Length": len(content),
            "Last-Modified": self.date_time_string(),
        }.items():
            self.send_header(name, value)
        with contextlib.suppress(ConnectionError):
            self.end_headers()
            self.wfile.write(content * (self.command != "HEAD"))

    do_GET = do_HEAD = do_PUT = do_DELETE = respond

    def answer(self, objects, address, body):
        key = unquote(address.path[1:].partition("/")[2])
        if "Authorization" not in self.headers:
            return 403, {}, b""
        if not key:
            return 200, {}, listing(objects, dict(parse_qsl(address.query)))
        if self.command == "DELETE":
            objects.pop(key, None)
            return 204, {}, b""
        if self.command == "PUT":
            if "If-None-Match" in self.headers and key in objects:
                return 412, {}, b""
            headers = {name: value for name, value in self.headers.items() if name.lower().startswith("x-amz-meta-")}
            headers["ETag"] = f'"{hashlib.md5(body).hexdigest()}"'
            objects[key] = {"headers": headers, "size": len(body), "content": body}
            return 200, headers, b""
        if key not in objects:
            return 404, {}, b""
        headers, content = objects[key]["headers"], objects[key]["content"]
        if "Range" not in self.headers:
            return 200, headers, content
        first, last = (int(end or len(content)) for end in self.headers["Range"].removeprefix("bytes=").split("-"))
        part = content[first : last + 1]
        return (
            206 if part else 416,
            {**headers, "Content-Range": f"bytes {first}-{first + len(part) - 1}/{len(content)}"},
            part,
        )


def listing(objects, query):
    prefix, now, entries = query.get("prefix", ""), time.strftime("%FT%TZ", time.gmtime()), set()
    for key, stored in objects.items():
        if key.startswith(prefix) and key > query.get("start-after", ""):
            folder, slash, _ = key.removeprefix(prefix).partition("/")
            entries.add(
                f"<CommonPrefixes><Prefix>{escape(prefix + folder)}/</Prefix></CommonPrefixes>"
                if slash and "delimiter" in query
                else f"<Contents><Key>{escape(key)}</Key>"
                f"<Size>{stored['size']}</Size><LastModified>{now}</LastModified></Contents>"
            )
    return f"<ListBucketResult>{''.join(sorted(entries))}</ListBucketResult>".encode()


def write_objects(objects: dict[str, dict], folder: Path) -> None:
    """Each content gets a file, because the archive could not share base64 with the other copies of a blob."""
    (folder / "bucket").mkdir()
    listed = {}
    for number, (key, stored) in enumerate(sorted(objects.items())):
        listed[key] = {"headers": stored["headers"], "size": stored["size"], "file": f"bucket/{number}"}
        (folder / listed[key]["file"]).write_bytes(stored["content"])
    (folder / "bucket.json").write_text(json.dumps(listed, indent=1) + "\n", encoding="utf-8")


def read_objects(folder: Path) -> dict[str, dict]:
    objects = json.loads((folder / "bucket.json").read_bytes())
    for stored in objects.values():
        # The archives before 0.5.0 have the contents in the list.
        is_inline = "base64" in stored
        stored["content"] = base64.b64decode(stored["base64"]) if is_inline else (folder / stored["file"]).read_bytes()
    return objects


class Server(ThreadingHTTPServer):
    request_queue_size, lock = 128, threading.Lock()


@contextlib.contextmanager
def serve_bucket(objects):
    """Serves and changes `objects`. Yields the variables for a client."""
    with Server(("127.0.0.1", 0), Handler) as server:
        server.objects = objects
        threading.Thread(target=server.serve_forever).start()
        try:
            yield {
                "AWS_ENDPOINT_URL": f"http://127.0.0.1:{server.server_port}",
                "AWS_ACCESS_KEY_ID": "dummy",
                "AWS_SECRET_ACCESS_KEY": "dummy",
            }
        finally:
            server.shutdown()
