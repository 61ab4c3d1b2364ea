"""A receiver with OpenTelemetry's own message types gets the trace of an upload, from a cluster of real processes."""

import json
import os
import socket
import subprocess
import tempfile
import threading
import time
import unittest
from contextlib import ExitStack
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path

import requests
from api.installation import FFMPEG, PASSWORD, Service
from opentelemetry.proto.collector.trace.v1.trace_service_pb2 import ExportTraceServiceRequest

PROGRAMS = Path(os.environ["TRITON_PROGRAMS"])
SECRET = "a-cluster-secret-that-only-this-test-knows"
TITLE = "Sports day"
PERSON = "headteacher"
CALLER = f"00-{1:032}-{1:016}-01"
TUS = {"Tus-Resumable": "1.0.0"}


class Receiver(BaseHTTPRequestHandler):
    def do_POST(self):
        body = self.rfile.read(int(self.headers["Content-Length"]))
        if self.path == "/v1/traces" and self.headers["Content-Type"] == "application/x-protobuf":
            self.server.bodies.append(body)
        self.send_response(200)
        self.end_headers()

    def log_message(self, *_):
        pass


def free_url():
    with socket.create_server(("127.0.0.1", 0)) as listener:
        return f"http://127.0.0.1:{listener.getsockname()[1]}"


def wait_for(condition):
    deadline = time.monotonic() + 120
    while not condition():
        assert time.monotonic() < deadline, "the condition did not hold in time"
        time.sleep(0.1)


class Cluster:
    """Two web services that do not encode, a worker and a node."""

    def __init__(self, folder, collector, stack):
        self.folder = folder
        self.stack = stack
        self.variables = {"OTEL_EXPORTER_OTLP_ENDPOINT": collector, "TRITON_CLUSTER_SECRET": SECRET, "RUST_LOG": "info"}
        self.prepare_media()
        etcd = self.start_etcd()
        # Answers from memory have no span.
        node = self.start("node", "storage-svc", "--cache-bytes=0", folder / "node")
        self.variables |= {"TRITON_METADATA": etcd, "TRITON_STORAGE": node.url, "TRITON_SPEECH_MODEL": "off"}
        self.first = self.start_web("web-1", "--transcode-slots=0")
        self.second = self.start_web("web-2", "--transcode-slots=0")
        self.start_web("worker", "--x264-preset=ultrafast", "--slides=off", "worker")
        (folder / "password").write_text(PASSWORD)
        self.tritonctl("user", "add", PERSON, "--role=admin", "--password-file", folder / "password")
        self.http = stack.enter_context(requests.Session())
        self.send("POST", "/api/v1/session", json={"name": PERSON, "password": PASSWORD})

    def prepare_media(self):
        clip = self.folder / "clip.mp4"
        subprocess.run(
            ["ffmpeg", "-v", "error", "-f", "lavfi", "-i", "testsrc2=size=160x90:duration=1", clip], check=True
        )
        self.clip = clip.read_bytes()
        program = self.folder / "bin" / "ffmpeg"
        program.parent.mkdir()
        program.write_text(FFMPEG.format(path=os.environ["PATH"], folder=self.folder))
        program.chmod(0o755)
        self.variables["PATH"] = f"{program.parent}:{os.environ['PATH']}"

    def start_etcd(self):
        url = free_url()
        urls = ["--listen-client-urls", url, "--advertise-client-urls", url, "--listen-peer-urls", "http://127.0.0.1:0"]
        log = self.folder / "etcd.log"
        with log.open("wb") as file:
            etcd = self.stack.enter_context(subprocess.Popen(["etcd", *urls], cwd=self.folder, stderr=file))
        self.stack.callback(etcd.kill)
        wait_for(lambda: "ready to serve client requests" in log.read_text())
        return url.replace("http:", "etcd:")

    def start(self, name, program, *flags):
        service = Service(
            self.folder, name, PROGRAMS / program, "--listen=127.0.0.1:0", "--machine", name, *flags, **self.variables
        )
        self.stack.enter_context(service.process)
        self.stack.callback(service.stop)
        return service

    def start_web(self, name, *flags):
        return self.start(name, "web-svc", "--data-dir", self.folder / name, *flags)

    def tritonctl(self, *words):
        command = [PROGRAMS / "tritonctl", "--server", self.first.url, *words]
        return subprocess.check_output(command, env={"TRITON_CLUSTER_SECRET": SECRET}, text=True)

    def send(self, method, path, web=None, **options):
        web = web or self.first
        answer = self.http.request(method, web.url + path, **options)
        assert answer.ok, f"{method} {path}: {answer.text}\n{web.log.read_text()}"
        return answer

    def upload_form(self):
        fields = {"title": TITLE, "visibility": "private"}
        return self.send("POST", "/api/v1/videos", data=fields, files={"file": (f"{TITLE}.mp4", self.clip)}).json()[
            "id"
        ]

    def upload_in_halves(self):
        created = self.send("POST", "/api/v1/uploads", headers=TUS | {"Upload-Length": str(len(self.clip))})
        video = created.headers["Location"].rsplit("/", 1)[1]
        half = len(self.clip) // 2
        for web, offset, part in [(self.first, 0, self.clip[:half]), (self.second, half, self.clip[half:])]:
            headers = TUS | {"Upload-Offset": str(offset), "Content-Type": "application/offset+octet-stream"}
            self.send("PATCH", f"/api/v1/uploads/{video}", web, headers=headers, data=part)
        return video

    def timeline(self, video, state):
        wait_for(lambda: self.send("GET", f"/api/v1/videos/{video}").json()["state"] == state)
        return json.loads(self.tritonctl("--json", "video", "timeline", video))


class Traces(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.folder = Path(cls.enterClassContext(tempfile.TemporaryDirectory()))
        collector = cls.enterClassContext(ThreadingHTTPServer(("127.0.0.1", 0), Receiver))
        cls.bodies = collector.bodies = []
        threading.Thread(target=collector.serve_forever).start()
        cls.addClassCleanup(collector.shutdown)
        # The services send their last spans when they stop.
        with ExitStack() as stack:
            cluster = Cluster(cls.folder, f"http://127.0.0.1:{collector.server_port}", stack)
            video = cluster.upload_form()
            cls.form = cluster.timeline(video, "ready")
            download = cluster.send("GET", f"/api/v1/videos/{video}").json()["download"]
            cluster.send("GET", download, headers={"traceparent": CALLER, "tracestate": f"user={PERSON}"})
            cls.grant = max(download.split("/api/")[0].split("/"), key=len)
            cls.resumed = cluster.timeline(cluster.upload_in_halves(), "ready")
            (cls.folder / "broken").touch()
            video = cluster.upload_form()
            cls.failed = cluster.timeline(video, "failed")
            wait_for(lambda: video not in cluster.tritonctl("job", "list"))
            cls.failed_text = cluster.tritonctl("video", "timeline", video)

    def spans(self, timeline):
        """The spans of its trace, each with its service and its machine."""
        for body in self.bodies:
            for group in ExportTraceServiceRequest.FromString(body).resource_spans:
                resource = {item.key: item.value.string_value for item in group.resource.attributes}
                for span in (span for scope in group.scope_spans for span in scope.spans):
                    if span.trace_id.hex() == timeline["trace_id"]:
                        yield f"{resource['service.name']} on {resource['host.name']}: {span.name}", span

    def assert_tree(self, timeline, root, *others):
        spans = list(self.spans(timeline))
        ids = {span.span_id for _, span in spans}
        self.assertEqual([name for name, span in spans if span.parent_span_id not in ids], [root])
        self.assertLessEqual(set(others), {name for name, _ in spans})

    def test_form_is_one_tree(self):
        self.assert_tree(self.form, "web-svc on web-1: POST /api/v1/videos", "web-svc on worker: job finalize")

    def test_upload_through_two_web_services_is_one_tree(self):
        steps = ["web-svc on web-1: receive", "web-svc on web-2: receive", "web-svc on worker: job finalize"]
        self.assert_tree(self.resumed, "web-svc on web-1: POST /api/v1/uploads", *steps)

    def test_reads_and_writes_of_a_node_belong_to_their_job(self):
        spans = list(self.spans(self.form))
        jobs = {span.span_id for _, span in spans if span.name == "job chunk"}
        calls = {name.split(" /")[0] for name, span in spans if span.parent_span_id in jobs}
        self.assertEqual(calls, {"storage-svc on node: GET", "storage-svc on node: PUT"})

    def test_one_id_finds_the_upload_in_all_logs(self):
        for timeline, web in [(self.form, "web-1"), (self.resumed, "web-2")]:
            for name in [web, "worker", "node"]:
                self.assertIn(timeline["trace_id"], (self.folder / f"{name}.log").read_text(), name)

    def test_spans_have_nothing_private(self):
        for text in [self.grant, SECRET, PASSWORD, TITLE, PERSON, "Invalid data found"]:
            self.assertFalse(any(text.encode() in body for body in self.bodies), text)

    def test_failed_job_is_marked(self):
        failed = [span.name for _, span in self.spans(self.failed) if span.status.code == span.status.STATUS_CODE_ERROR]
        self.assertIn("job chunk", failed)

    def test_failed_video_keeps_its_machine_and_its_error(self):
        self.assertRegex(self.failed_text, r"chunk +1 +failed +worker .*#")
        self.assertRegex(self.failed_text, r"chunk: \d attempts? failed on worker.*\n.*Invalid data found")


class SilentCollector(unittest.TestCase):
    def test_service_answers_beyond_its_queue_and_stops_by_itself(self):
        folder = Path(self.enterContext(tempfile.TemporaryDirectory()))
        collector = self.enterContext(socket.create_server(("127.0.0.1", 0)))
        variables = {
            "OTEL_EXPORTER_OTLP_ENDPOINT": f"http://127.0.0.1:{collector.getsockname()[1]}",
            "OTEL_EXPORTER_OTLP_TIMEOUT": "600000",
            "OTEL_BSP_MAX_QUEUE_SIZE": "4",
        }
        node = Service(folder, "node", PROGRAMS / "storage-svc", "--listen=127.0.0.1:0", folder / "node", **variables)
        self.enterContext(node.process)
        self.addCleanup(node.stop)
        for _ in range(50):
            requests.get(f"{node.url}/healthz", headers={"traceparent": CALLER}, timeout=20).raise_for_status()
        collector.settimeout(20)
        self.enterContext(collector.accept()[0])
        node.stop()
        self.assertEqual(node.process.returncode, 0)


if __name__ == "__main__":
    unittest.main()
