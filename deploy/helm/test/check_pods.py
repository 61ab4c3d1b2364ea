"""Runs the pods of the chart with a real kubelet, and follows the procedures of docs/run/kubernetes.md."""

import base64
import json
import re
import secrets
import time
from contextlib import ExitStack
from datetime import datetime
from pathlib import Path

from control_plane import HOST, LOGS, SCRATCH, Json, run, start, start_control_plane, wait_until, write_json
from machine import MACHINE, start_machine
from release import CHART, Release, claim, refused
from viewer import FRAMES, play, watching

CLIP = SCRATCH / "clip.mp4"
DNS_CACHE_SECONDS = 30
SMALL: Json = {"resources": {"requests": {"cpu": "100m", "memory": "64Mi"}}}
# Without a cache, every segment comes from the storage.
ONE_POD: Json = {
    "env": {"TRITON_CACHE_BYTES": 0, "TRITON_SPEECH_MODEL": "off", "TRITON_LIVE_SPEECH_MODEL": "off"},
    "admin": {"name": "anna", "passwordSecret": "anna"},
}
CLUSTER: Json = ONE_POD | {
    "cluster": {"enabled": True, "shareMachines": True},
    # Only the worker encodes, so an upload shows that it works.
    "web": SMALL | {"env": {"TRITON_TRANSCODE_SLOTS": 0}},
    "worker": SMALL,
    "storage": SMALL,
    "etcd": SMALL,
}


class Site(Release):
    def open(self) -> None:
        with claim("it starts with an administrator, and plays an upload"):
            self.add_secret("anna", password=secrets.token_hex())
            self.install()
            self.wait()
            assert "anna" in self.tritonctl("user", "list")
            self.kubectl("delete", "secret", "anna")
            self.upload()

    def wait(self) -> None:
        self.kubectl("rollout", "status", "statefulsets,deployments", "--timeout=10m")

    def address(self) -> str:
        return f"http://{self.get('services')['tube-site']['spec']['clusterIP']}"

    def video_url(self) -> str:
        return f"{self.address()}/media/{self.video}/master.m3u8"

    def tritonctl(self, *arguments: str) -> str:
        return self.kubectl("exec", "tube-web-0", "--", "tritonctl", "--json", *arguments)

    def nodes(self) -> list[Json]:
        return list(json.loads(self.tritonctl("node", "list"))["items"])

    def upload(self) -> None:
        secret = SCRATCH / "site.secret"
        secret.write_bytes(base64.b64decode(self.get("secrets")["tube-cluster"]["data"]["cluster.secret"]))
        options = [f"--server={self.address()}", f"--cluster-secret-file={secret}", "--json", "--visibility=public"]
        self.video = json.loads(run("tritonctl", "video", "upload", CLIP, *options))["id"]
        play(self.video_url())

    def follow_guide(self, name: str) -> None:
        block = re.search(rf"<!-- test: {name} -->\n```sh\n(.*?)```", Path("docs/run/kubernetes.md").read_text(), re.S)
        assert block, f"the guide has no commands for '{name}'"
        run("kubectl", "config", "set-context", "--current", f"--namespace={self.namespace}")
        run("bash", "-euxc", block[1])


def main() -> None:
    sources = f"testsrc2=size=512x288:rate=25:duration={FRAMES / 25}[out0];sine=duration={FRAMES / 25}[out1]"
    run("ffmpeg", "-f", "lavfi", "-i", sources, "-preset", "ultrafast", CLIP)
    start_control_plane()
    try:
        start_machine()
        check_first_sync()
        check_one_pod()
        check_existing_servers()
        check_cluster()
    finally:
        (LOGS / "events.log").write_text(run("kubectl", "get", "pods,events", "--all-namespaces"))


def check_first_sync() -> None:
    """Argo CD runs the hooks of an upgrade before the first installation, too."""
    release = Release("first-sync", {"cluster": {"enabled": True}, "generateSecrets": False})
    release.add_secret("tube-cluster", **{"cluster.secret": secrets.token_hex()})
    hook = release.helm("template", CHART, f"--values={release.values}", "--show-only=templates/jobs.yaml")
    with claim("the check of the nodes passes in an empty namespace"):
        assert job_succeeds(release, hook)
    with claim("it takes no outage of DNS for an empty namespace"):
        dead_dns = "dnsPolicy: None\n      dnsConfig: {nameservers: [127.0.0.1]}\n      restartPolicy:"
        assert not job_succeeds(release, hook.replace("restartPolicy:", dead_dns))
    with claim("it takes no site without running pods for an empty namespace"):
        release.kubectl("create", "service", "clusterip", "tube-site", "--tcp=80")
        # DNS remembers that the name was missing.
        time.sleep(DNS_CACHE_SECONDS)
        assert not job_succeeds(release, hook)


def job_succeeds(release: Release, job: str) -> bool:
    release.kubectl("create", "--filename=-", stdin=job)
    wait_until(
        "the Job ends", lambda: release.get("jobs")["tube-check-nodes"]["status"].keys() & {"succeeded", "failed"}
    )
    status = release.get("jobs")["tube-check-nodes"]["status"]
    release.kubectl("delete", "job", "tube-check-nodes")
    return "succeeded" in status


def check_one_pod() -> None:
    site = Site("one-pod", ONE_POD)
    site.open()
    with claim("the video outlives a reinstallation"):
        site.uninstall()
        site.install()
        play(site.video_url())
    site.uninstall()


def check_existing_servers() -> None:
    etcd = {"existing": {"endpoints": [f"{HOST}:3379"], "tlsSecret": "etcd"}}
    site = Site("existing-etcd-s3", CLUSTER | {"etcd": etcd, "s3": {"url": "s3://bucket/videos", "secret": "s3"}})
    with ExitStack() as servers:
        site.add_secret("etcd", **start_etcd(servers))
        site.add_secret("s3", **start_s3(servers))
        site.open()
        site.uninstall()


def check_cluster() -> None:
    site = Site("cluster", CLUSTER)
    site.open()
    with claim("the nodes know their machine"):
        assert [node["machine"] for node in site.nodes()] == [MACHINE] * 3
    with claim("the nodes use TLS"):
        assert all(node["tls"] for node in site.nodes())
    check_metrics(site)
    check_rolling_restart(site)
    check_scaling(site)
    with watching(site.video_url()):
        check_lost_volumes(site)
    with claim("a drain stops only one storage node"), refused("disruption budget"):
        site.kubectl("drain", MACHINE, "--pod-selector=app.kubernetes.io/component=storage", "--timeout=10s")
    site.kubectl("uncordon", MACHINE)
    with claim("the video outlives a reinstallation with secrets of your own"):
        site.uninstall()
        site.kubectl("delete", "secrets", "tube-cluster", "tube-metrics", "tube-etcd")
        site.follow_guide("secrets")
        site.install("generateSecrets=false")
        site.wait()
        wait_until("a change succeeds", lambda: site.tritonctl("group", "add", "teachers"))
        play(site.video_url())


def check_metrics(site: Site) -> None:
    token = base64.b64decode(site.get("secrets")["tube-metrics"]["data"]["metrics.token"]).decode()
    curl = ["exec", "tube-web-0", "--", "curl", "--silent", "--output", "/dev/null", "--write-out", "%{http_code}"]
    with claim("other pods read the metrics only with the token"):
        for host in ("tube-web-1.tube-web:8080", "tube-worker:8080", "tube-storage-0.tube-storage:8090"):
            url = f"http://{host}/metrics"
            assert site.kubectl(*curl, url) == "401"
            assert site.kubectl(*curl, "--oauth2-bearer", token, url) == "200"


def check_rolling_restart(site: Site) -> None:
    with claim("the video plays through a rolling restart of all pods"), watching(site.video_url()):
        former = {pod["metadata"]["uid"] for pod in site.get("pods").values()}
        site.kubectl("rollout", "restart", "statefulsets,deployments")
        site.wait()
        assert former.isdisjoint(pod["metadata"]["uid"] for pod in site.get("pods").values())
    with claim("nodes and members of etcd become ready only after DNS has forgotten their former addresses"):
        for name in ("tube-storage-0", "tube-etcd-0"):
            assert seconds_until_ready(site.get("pods")[name]) > DNS_CACHE_SECONDS
    with claim("an upload works afterwards"):
        site.upload()


def seconds_until_ready(pod: Json) -> float:
    started = pod["status"]["containerStatuses"][0]["state"]["running"]["startedAt"]
    ready = next(item["lastTransitionTime"] for item in pod["status"]["conditions"] if item["type"] == "Ready")
    return (datetime.fromisoformat(ready) - datetime.fromisoformat(started)).total_seconds()


def check_scaling(site: Site) -> None:
    with claim("a fourth node joins"):
        site.install("storage.replicas=4")
        site.tritonctl("rebalance", "status", "--watch")
        wait_until("all nodes have content", lambda: [node["blobs"] > 0 for node in site.nodes()] == [True] * 4)
    with claim("neither an upgrade nor a rollback stops it"):
        with refused("tritonctl node remove http://tube-storage-3"):
            site.install()
        with refused("tritonctl node remove http://tube-storage-3"):
            site.helm("rollback", "1")
        assert site.get("statefulsets")["tube-storage"]["spec"]["replicas"] == 4
        # Helm leaves a refused rollback pending.
        site.helm("rollback", "2")
    with claim("a broken site can be upgraded, but not shrunk"):
        site.kubectl("delete", "service", "tube-site")
        with refused("Keep storage.replicas"):
            site.install()
        site.install("storage.replicas=4")
    with claim("the node stops after its removal"), watching(site.video_url()):
        site.follow_guide("shrink")
        assert len(site.nodes()) == 3


def check_lost_volumes(site: Site) -> None:
    with claim("a member of etcd can be replaced"):
        site.follow_guide("etcd")
    with claim("a node with an empty volume gets its content back"):
        former = {node["id"] for node in site.nodes()}
        blobs = min(node["blobs"] for node in site.nodes())
        site.follow_guide("node")
        wait_until("it is filled", lambda: any(n["id"] not in former and n["blobs"] >= blobs > 0 for n in site.nodes()))


def start_etcd(servers: ExitStack) -> dict[str, str]:
    """Returns the content of the Secret for its clients."""
    run("deploy/new-etcd-certificates", SCRATCH, SCRATCH, HOST)
    urls = [f"--{kind}-client-urls=https://{HOST}:3379" for kind in ("listen", "advertise")]
    tls = ["--client-cert-auth", "--trusted-ca-file=ca.crt", f"--cert-file={HOST}.crt", f"--key-file={HOST}.key"]
    server = start("etcd", "--listen-peer-urls=http://127.0.0.1:3380", *urls, *tls)
    servers.callback(server.kill)
    files = {"ca.crt": "ca.crt", "tls.crt": "client.crt", "tls.key": "client.key"}
    return {key: (SCRATCH / name).read_text() for key, name in files.items()}


def start_s3(servers: ExitStack) -> dict[str, str]:
    """Returns the content of the Secret for its clients."""
    key = secrets.token_hex()
    user = {"name": "test", "credentials": [{"accessKey": "test", "secretKey": key}], "actions": ["Admin"]}
    config = write_json("s3/users.json", {"identities": [user]})
    files = ["-dir=s3", f"-s3.config={config}", "-s3.localSocket=s3/s3.sock", "-filer.localSocket=s3/filer.sock"]
    space = ["-master.volumeSizeLimitMB=64", "-volume.max=32", "-volume.minFreeSpace=0"]
    server = start("weed", "server", "-s3", f"-ip={HOST}", "-master.telemetry=false", *files, *space)
    servers.callback(server.kill)
    shell = ["weed", "shell", f"-master={HOST}:9333"]
    wait_until("the bucket exists", lambda: "created" in run(*shell, stdin="s3.bucket.create -name bucket\n"))
    return {"AWS_ENDPOINT_URL": f"http://{HOST}:8333", "AWS_ACCESS_KEY_ID": "test", "AWS_SECRET_ACCESS_KEY": key}


if __name__ == "__main__":
    main()
