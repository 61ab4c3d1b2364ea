"""Runs the programs, and sends requests to the services."""

import contextlib
import http.client
import json
import os
import re
import signal
import subprocess
import tempfile
import time
from pathlib import Path

from findings import Failure, plain

ANY_PORT = "127.0.0.1:0"
DEADLINE_SECONDS = 120
TUS = {"Tus-Resumable": "1.0.0"}


class Programs:
    """Runs the programs in a folder of their own, without the settings of the calling user."""

    def __init__(self, bin_dir, folder):
        self.bin_dir, self.folder = Path(bin_dir), Path(folder)
        ignored = re.compile(r"TRITON_.*|RUST_LOG|XDG_CONFIG_HOME|.*_proxy", re.IGNORECASE)
        self.env = {name: value for name, value in os.environ.items() if not ignored.fullmatch(name)}
        self.env.update(HOME=str(folder), NO_COLOR="1")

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

    def tritonctl(self, client, *args, token=None):
        env = {"TRITON_TOKEN": token} if token else {}
        return self.run("tritonctl", "--server", f"http://{client.address}", *args, env=env)

    @contextlib.contextmanager
    def serve(self, program, *args):
        client = Client(None)
        with tempfile.TemporaryFile(dir=self.folder) as log:
            process = subprocess.Popen(
                [self.bin_dir / program, "--listen", ANY_PORT, *args],
                env={**self.env, "TRITON_SPEECH_MODEL": "off"},
                cwd=self.folder,
                stdin=subprocess.DEVNULL,
                stdout=log,
                stderr=log,
                start_new_session=True,
            )

            def is_ready():
                output = os.pread(log.fileno(), 1 << 20, 0).decode(errors="replace")
                if process.poll() is not None:
                    raise Failure(f"{program} does not start: {output.strip()[-400:]}")
                announced = re.search(rf"{program} listens on http://(\S+)\n", output)
                client.address = announced and announced[1]
                return announced and client.status("/readyz") == 200

            try:
                wait_for(program, is_ready)
                yield client
            finally:
                process.terminate()
                try:
                    process.wait(30)
                except subprocess.TimeoutExpired:
                    os.killpg(process.pid, signal.SIGKILL)
                    process.wait()

    def web(self, data_dir, *args):
        return self.serve("web-svc", "--data-dir", data_dir, "--node-listen", ANY_PORT, *args)


class Client:
    def __init__(self, address, headers=None):
        self.address, self.headers = address, headers or {}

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
        cookies = self.succeed("POST", "/api/v1/session", credentials)[0].get_all("Set-Cookie")
        return Client(self.address, {"Cookie": "; ".join(cookie.split(";")[0] for cookie in cookies)})


def wait_for(what, condition, seconds=DEADLINE_SECONDS):
    deadline = time.monotonic() + seconds
    while not condition():
        if time.monotonic() > deadline:
            raise Failure(f"waited in vain for {what}")
        time.sleep(0.05)
