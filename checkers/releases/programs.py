"""Runs the programs, and sends requests to the services."""

import base64
import contextlib
import http.client
import json
import os
import random
import re
import shutil
import signal
import socket
import subprocess
import tempfile
import threading
import time
from pathlib import Path

from findings import Failure, plain
from stored.bucket import serve_bucket

ANY_PORT = "127.0.0.1:0"
DEADLINE_SECONDS = 120
TUS = {"Tus-Resumable": "1.0.0"}
# Below the ports that Linux gives to outgoing connections, so that none of these takes a port that was found free.
UNUSED_PORTS = random.sample(range(26000, 27000), 1000)
# Ends the waits of all threads, which then stop their services.
STOPPING = threading.Event()


class Programs:
    """Runs the programs in a folder of their own, without the settings of the calling user."""

    def __init__(self, bin_dir, folder):
        self.bin_dir, self.folder = Path(bin_dir), Path(folder)
        ignored = re.compile(r"TRITON_.*|AWS_.*|ETCD.*|RUST_LOG|XDG_(CONFIG|STATE)_HOME|.*_proxy", re.IGNORECASE)
        self.env = {name: value for name, value in os.environ.items() if not ignored.fullmatch(name)}
        # OpenSSL would read all certificates of the system for each new client, and no client here needs them.
        self.env.update(HOME=str(folder), NO_COLOR="1", SSL_CERT_FILE=os.devnull)

    def run(self, program, *args, env=None):
        return subprocess.run(
            [self.bin_dir / program, *args],
            env={**self.env, **(env or {})},
            cwd=self.folder,
            stdin=subprocess.DEVNULL,
            capture_output=True,
            text=True,
            errors="replace",
            timeout=DEADLINE_SECONDS,
        )

    def tritonctl(self, client, *args, token=None, env=None):
        env = {"TRITON_TOKEN": token} if token else env
        return self.run("tritonctl", "--server", f"http://{client.address}", *args, env=env)

    def tool(self, name, *args):
        """Runs a program of the system, which must succeed."""
        return output_of(self.run(installed(name), *args))

    @contextlib.contextmanager
    def running(self, path, args, is_ready, env=None, crashes=False):
        """Stops the program at the end of the block. If it `crashes`, it gets no time to finish anything."""
        with tempfile.TemporaryFile(dir=self.folder) as log:
            process = subprocess.Popen(
                [path, *args],
                env={**self.env, **(env or {})},
                cwd=self.folder,
                stdin=subprocess.DEVNULL,
                stdout=log,
                stderr=log,
                start_new_session=True,
            )

            def has_started():
                output = os.pread(log.fileno(), 1 << 20, 0).decode(errors="replace")
                if process.poll() is not None:
                    raise Failure(f"{path.name} does not start: {output.strip()[-400:]}")
                return is_ready(output)

            try:
                wait_for(path.name, has_started)
                yield
            finally:
                if crashes and process.poll() is None:
                    os.killpg(process.pid, signal.SIGKILL)
                process.terminate()
                try:
                    process.wait(30)
                except subprocess.TimeoutExpired:
                    os.killpg(process.pid, signal.SIGKILL)
                    process.wait()

    @contextlib.contextmanager
    def serve(self, program, *args, env=None, crashes=False, listen=ANY_PORT, probe="/readyz"):
        client = Client(None)

        def is_ready(output):
            client.listeners = dict(re.findall(rf"{program} listens on (\w+)://(\S+)\n", output))
            client.address = client.listeners.get("http")
            return client.address and client.status(probe) == 200

        env = {"TRITON_SPEECH_MODEL": "off", "TRITON_SLIDES": "off", **(env or {})}
        with self.running(self.bin_dir / program, ["--listen", listen, *args], is_ready, env, crashes):
            yield client

    def web(self, data_dir, *args, **options):
        return self.serve("web-svc", "--data-dir", data_dir, "--node-listen", ANY_PORT, *args, **options)

    @contextlib.contextmanager
    def restored(self, *args, options=(), env=None):
        """A new installation with the backup. Its operator has opened the site with the cluster secret."""
        secret = self.folder / "restore.secret"
        secret.touch(0o600)
        secret.write_text(os.urandom(32).hex())
        operator = {"TRITON_CLUSTER_SECRET_FILE": str(secret)}
        with self.web("restored", *args, env={**operator, **(env or {})}) as client:
            for command in (
                ["backup", "verify", "backup", *options],
                ["backup", "restore", "backup", *options],
                ["site", "open"],
            ):
                output_of(self.tritonctl(client, *command, env=operator))
            yield client

    @contextlib.contextmanager
    def etcd(self, snapshot=None):
        address, peer = free_address(), f"http://{free_address()}"
        member = ["--data-dir", "etcd", "--initial-cluster", f"default={peer}", "--initial-advertise-peer-urls", peer]
        if snapshot:
            self.tool(shutil.which("etcdutl") or "etcdctl", "snapshot", "restore", snapshot, *member)
        urls = [
            "--listen-peer-urls",
            peer,
            "--listen-client-urls",
            f"http://{address}",
            "--advertise-client-urls",
            f"http://{address}",
        ]
        with self.running(installed("etcd"), [*member, *urls], lambda log: "ready to serve client requests" in log):
            yield address

    @contextlib.contextmanager
    def web_with_s3(self, etcd, objects):
        stores = ["--metadata", f"etcd://{etcd}", "--storage", "s3://frozen/videos"]
        with serve_bucket(objects) as env, self.web("with-s3", *stores, env=env) as client:
            yield client


class Client:
    def __init__(self, address, headers=None):
        self.address, self.headers = address, headers or {}
        # The address for each protocol that the service has announced.
        self.listeners = {}

    def request(self, method, path, body=None, headers=None):
        headers = {**self.headers, **(headers or {})}
        if isinstance(body, dict):
            body, headers["Content-Type"] = json.dumps(body).encode(), "application/json"
        with contextlib.closing(http.client.HTTPConnection(self.address, timeout=DEADLINE_SECONDS)) as connection:
            connection.request(method, path, body, headers)
            response = connection.getresponse()
            return response.status, response.headers, response.read()

    def succeed(self, method, path, body=None, headers=None):
        status, headers, content = self.request(method, path, body, headers)
        if status >= 300:
            raise Failure(f"{method} {plain(path)} returns {status} {content[:200].decode(errors='replace')}")
        return headers, content

    def get(self, path):
        return self.succeed("GET", path)[1]

    def json(self, path, method="GET", body=None):
        return json.loads(self.succeed(method, path, body)[1])

    def status(self, path):
        return self.request("GET", path)[0]

    def signed_in(self, person):
        credentials = {"name": person["name"], "password": person["password"]}
        headers = self.succeed("POST", "/api/v1/session", credentials)[0]
        return Client(self.address, {"Cookie": cookies_of(headers)})

    def with_token(self, token: str) -> "Client":
        return Client(self.address, {"Authorization": f"Bearer {token}"})


def cookies_of(headers):
    return "; ".join(cookie.split(";")[0] for cookie in headers.get_all("Set-Cookie"))


def send_upload(client, content, offset, title, headers=None, replaces=None, query="", is_draft=False):
    """Begins a resumable upload, and sends its first `offset` bytes."""
    headers = {**TUS, **(headers or {})}
    metadata = f"title {base64.b64encode(title.encode()).decode()},filename Y2xpcC5tcDQ=,from RXZh"
    if replaces:
        metadata += f",replaces {base64.b64encode(replaces.encode()).decode()}"
    if is_draft:
        metadata += f",released {base64.b64encode(b'false').decode()}"
    creation = {**headers, "Upload-Length": str(len(content)), "Upload-Metadata": metadata}
    upload = client.succeed("POST", f"/api/v1/uploads{query}", headers=creation)[0]["Location"].rpartition("/")[2]
    append_upload(client, upload, content[:offset], 0, headers)
    return upload


def append_upload(client: Client, upload: str, content: bytes, offset: int, headers: dict | None = None) -> None:
    position = {"Upload-Offset": str(offset), "Content-Type": "application/offset+octet-stream"}
    client.succeed("PATCH", f"/api/v1/uploads/{upload}", content, {**TUS, **(headers or {}), **position})


def wait_until_packed(admin):
    path = "/api/v1/admin/metadata?people=true&positions=true"
    wait_for("the packing", lambda: not re.search(rb'"key":"(track|position)/', admin.get(path)))


def free_address(host="127.0.0.1"):
    while UNUSED_PORTS:
        port = UNUSED_PORTS.pop()
        with socket.socket() as probe, contextlib.suppress(OSError):
            probe.bind((host, port))
            return f"{host}:{port}"
    raise Failure("there is no free port")


def installed(name):
    path = shutil.which(name)
    if not path:
        raise Failure(f"{name} is not installed")
    return Path(path).absolute()


def output_of(result):
    """The output of a program that must have succeeded."""
    if result.returncode != 0:
        end = (result.stdout + result.stderr).strip()[-400:]
        raise Failure(f"{Path(result.args[0]).name} ends with {result.returncode}: {end}")
    return result.stdout


def read_json(path):
    return json.loads(path.read_text(encoding="utf-8"))


def wait_for(what, condition, seconds=DEADLINE_SECONDS):
    """Returns the first true result of `condition`."""
    deadline = time.monotonic() + seconds
    while not (result := condition()):
        if STOPPING.is_set() or time.monotonic() > deadline:
            raise Failure(f"waited in vain for {what}")
        time.sleep(0.05)
    return result
