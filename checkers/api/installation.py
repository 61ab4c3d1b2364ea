"""A protected installation for Schemathesis: real services, an administrator with an API token, and videos."""

import json
import os
import subprocess
import time
from pathlib import Path

import requests

PASSWORD = "correct horse battery"
START_SECONDS_MAX = 30
VIDEO_SECONDS_MAX = 120
# Fails to encode while the file `broken` exists, so that there is a failed video to retry.
FFMPEG = """#!/bin/sh
PATH='{path}'
case "$*" in *-crf*) if [ -e '{folder}/broken' ]; then echo 'Invalid data found' >&2; exit 1; fi;; esac
exec ffmpeg "$@"
"""


class Service:
    """A service process, which prints its address when it accepts requests."""

    def __init__(self, folder: Path, name: str, *command: str, **environment: str):
        self.log = folder / f"{name}.log"
        with self.log.open("wb") as log:
            self.process = subprocess.Popen(
                command, stdout=subprocess.PIPE, stderr=log, text=True, env={**os.environ, **environment}
            )
        for line in self.process.stdout:
            if " listens on http://" in line:
                self.url = line.split(" listens on ")[1].strip()
                return
        raise RuntimeError(f"{name} did not start:\n{self.log.read_text()}")

    def stop(self):
        self.process.terminate()
        try:
            self.process.wait(timeout=20)
        except subprocess.TimeoutExpired:
            self.process.kill()


class Installation:
    """A web service with three storage nodes, and a fourth node that has not joined yet."""

    def __init__(self, programs: Path, folder: Path):
        self.folder = folder
        self.services: list[Service] = []
        self.http = requests.Session()
        try:
            self._start(programs)
            self._protect()
            self._upload_videos()
        except BaseException:
            self.stop()
            raise

    def _start(self, programs: Path):
        node = [str(programs / "storage-svc"), "--listen", "127.0.0.1:0"]
        names = [f"node-{number}" for number in range(4)]
        self.nodes = [self._service(name, *node, "--machine", name, str(self.folder / name)) for name in names]
        self._break_ffmpeg()
        options = {
            "--listen": "127.0.0.1:0",
            "--data-dir": str(self.folder / "web"),
            "--storage": ",".join(node.url for node in self.nodes[:3]),
            "--replicas": "2",
            "--reclaim-grace-seconds": "0",
            "--x264-preset": "ultrafast",
            "--slides": "on",
            "--webhook-allow": "127.0.0.1",
            # Transcriptions can be started, but they wait for a model.
            "--speech-model": str(self.folder / "no-model"),
        }
        command = [str(programs / "web-svc"), *(word for option in options.items() for word in option)]
        self.web = self._service("web-svc", *command, PATH=f"{self.folder}/bin:{os.environ['PATH']}")
        self._wait(START_SECONDS_MAX, lambda: self.http.get(f"{self.web.url}/readyz").ok)

    def _service(self, name: str, *command: str, **environment: str) -> Service:
        self.services.append(Service(self.folder, name, *command, **environment))
        return self.services[-1]

    def _break_ffmpeg(self):
        program = self.folder / "bin" / "ffmpeg"
        program.parent.mkdir()
        program.write_text(FFMPEG.format(path=os.environ["PATH"], folder=self.folder))
        program.chmod(0o755)
        (self.folder / "broken").touch()

    def _protect(self):
        self._post("/api/v1/setup", json={"name": "admin", "password": PASSWORD})
        scopes = ["read", "upload", "manage", "admin"]
        self.token = self._post("/api/v1/tokens", json={"name": "Schemathesis", "scopes": scopes})["secret"]

    def _upload_videos(self):
        source = "testsrc2=size=160x90:rate=30:duration=1"
        self.clip = self.folder / "clip.mp4"
        command = ["ffmpeg", "-v", "error", "-f", "lavfi", "-i", source, "-f", "lavfi", "-i", "sine=duration=1"]
        subprocess.run([*command, "-pix_fmt", "yuv420p", str(self.clip)], check=True)
        self.failed_video = self._upload("failed")
        (self.folder / "broken").unlink()
        self.video = self._upload("ready")
        self._upload_lecture()

    def _upload_lecture(self):
        source = "color=white:size=160x90:duration=3,drawtext=text=Morning:fontsize=16:x=20:y=30"
        clip = self.folder / "lecture.mp4"
        subprocess.run(["ffmpeg", "-v", "error", "-f", "lavfi", "-i", source, str(clip)], check=True)
        files = {"file": (clip.name, clip.read_bytes())}
        self.lecture = self._post("/api/v1/videos?visibility=public", files=files)["id"]
        path = f"{self.web.url}/api/v1/videos/{self.lecture}/slides"
        self._wait(VIDEO_SECONDS_MAX, lambda: self.http.get(path).json()["items"])

    def _upload(self, state: str) -> str:
        """Uploads the clip, and returns its id when the video has this state."""
        with self.clip.open("rb") as clip:
            video = self._post("/api/v1/videos?visibility=public", files={"file": clip})
        path = f"{self.web.url}/api/v1/videos/{video['id']}"
        self._wait(VIDEO_SECONDS_MAX, lambda: self.http.get(path).json()["state"] == state)
        return video["id"]

    def _post(self, path: str, **body) -> dict:
        answer = self.http.post(self.web.url + path, **body)
        if not answer.ok:
            raise RuntimeError(f"POST {path}: {answer.text}")
        return answer.json()

    def _wait(self, seconds: int, is_done):
        deadline = time.monotonic() + seconds
        while not is_done():
            if time.monotonic() > deadline:
                raise TimeoutError(f"still waiting after {seconds} s; the logs are in {self.folder}")
            time.sleep(0.1)

    def facts(self) -> str:
        """Everything that the hooks have to know, as JSON."""
        return json.dumps({
            "web": self.web.url,
            "token": self.token,
            "credentials": {"name": "admin", "password": PASSWORD},
            "clip": str(self.clip),
            "video": self.video,
            "lecture": self.lecture,
            "failed_video": self.failed_video,
            "nodes": [node.url for node in self.nodes],
        })

    def stop(self):
        # The web service first: it finishes its writes while the nodes are there.
        for service in reversed(self.services):
            service.stop()
