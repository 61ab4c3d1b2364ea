"""Installs and upgrades each form of the chart. Its pods are admitted and scheduled, but no kubelet runs them."""

import json
import subprocess
import textwrap
import threading
import tomllib
from collections import Counter
from contextlib import suppress
from pathlib import Path

from control_plane import SCRATCH, CommandError, Json, create, run, start_control_plane, wait_until
from release import CHART, Release, claim, refused

CLUSTER: Json = {"cluster": {"enabled": True}}
S3: Json = {"s3": {"url": "s3://bucket/videos", "secret": "keys"}}
ETCD: Json = {"etcd": {"existing": {"endpoints": ["etcd:2379"], "tlsSecret": "a", "user": "b", "passwordSecret": "c"}}}
OPTIONS: Json = {
    "image": {"registry": "example.com", "pullSecrets": ["pull"]},
    "publicUrl": "https://videos.example.com",
    "ingress": {"enabled": True, "className": "any", "tlsSecret": "tls"},
    "trustedProxies": ["10.244.0.0/16"],
    "service": {"type": "NodePort", "externalTrafficPolicy": "Local"},
    "rtmp": {"enabled": True, "externalTrafficPolicy": "Local"},
    "admin": {"name": "anna", "passwordSecret": "anna"},
    "env": {"TRITON_CACHE_BYTES": 2_000_000_000, "TRITON_MACHINE": "rack"},
    "extraVolumes": [{"name": "mail", "secret": {"secretName": "mail"}}],
    "extraVolumeMounts": [{"name": "mail", "mountPath": "/run/mail"}],
    "storage": {"replicas": 4},
    "worker": {"autoscaled": True, "tolerations": [{"operator": "Exists"}], "podAnnotations": {"a": "b"}},
}
FORMS: dict[str, tuple[Json, Counter[str]]] = {
    "one-pod": ({}, Counter(web=1)),
    "one-pod-s3": (S3, Counter(web=1)),
    "cluster": (CLUSTER, Counter(web=2, worker=1, storage=3, etcd=3)),
    "cluster-s3": (CLUSTER | S3, Counter(web=2, worker=1, etcd=3)),
    "existing-etcd": (CLUSTER | ETCD, Counter(web=2, worker=1, storage=3)),
    "existing-etcd-s3": (CLUSTER | ETCD | S3, Counter(web=2, worker=1)),
}
ROUTE = (
    "httpRoute.enabled=true",
    "httpRoute.parentRefs[0].name=gateway",
    "publicUrl=https://videos.example.com",
    "trustedProxies={10.244.0.0/16}",
)
NEXT_CHART = SCRATCH / "tritontube-99.0.0.tgz"


def main() -> None:
    check_rendering()
    run("helm", "package", CHART, "--version=99.0.0", "--app-version=99.0.0", f"--destination={SCRATCH}")
    start_control_plane()
    create(*(machine(f"machine-{number}") for number in range(3)))
    threading.Thread(target=act_as_kubelet, daemon=True).start()
    for name, (values, pods) in FORMS.items():
        check_form(Release(name, values), pods)
    check_options(Release("options", CLUSTER | OPTIONS))
    check_route()
    check_change_of_form(Release("change-of-form", {}))


def render(*settings: str) -> str:
    options = [f"--set={setting}" for setting in ("generateSecrets=false", *settings)]
    return run("helm", "template", "tube", CHART, "--namespace=change-of-form", *options)


def check_rendering() -> None:
    with claim("the chart has the version of the programs"):
        version = tomllib.loads(Path("Cargo.toml").read_text())["workspace"]["package"]["version"]
        assert f"version: {version}\nappVersion: {version}\n" in (CHART / "Chart.yaml").read_text()
    with claim("a tool that only renders gets no new secrets"):
        with refused("generateSecrets=false"):
            render("generateSecrets=true")
        assert "kind: Secret" not in render("cluster.enabled=true", "podMonitor.enabled=true")
    with claim("the alerts are those of deploy/alerts.yml"):
        alerts = textwrap.indent(Path("deploy/alerts.yml").read_text(), "  ", lambda _: True)
        assert f"spec:\n{alerts}" in render("prometheusRule.enabled=true"), f"run: cp deploy/alerts.yml {CHART}"
    with claim("it renders without the newer values, as after `--reuse-values`"):
        newer = ("httpRoute", "prometheusRule", "storage.skipCheck", "service.externalTrafficPolicy")
        assert render("cluster.enabled=true", *(f"{name}=null" for name in newer)) == render("cluster.enabled=true")
    with claim("a value leaves out the check of the nodes"):
        assert "tube-check-nodes" in render("cluster.enabled=true")
        assert "tube-check-nodes" not in render("cluster.enabled=true", "storage.skipCheck=true")
    with claim("wrong values are refused"):
        for setting, reason in {
            "storage.replica=4": "replica",
            "storage.replicas=2": "replicas",
            "env.TRITON_DATA_DIR=/tmp": "TRITON_DATA_DIR",
            "ingress.enabled=true": "publicUrl",
            "ingress.enabled=true,publicUrl=https://example.com": "trustedProxies",
            "httpRoute.enabled=true,publicUrl=https://example.com": "trustedProxies",
            "httpRoute.enabled=true,publicUrl=https://example.com,trustedProxies={10.0.0.0/8}": "parentRefs",
            "service.externalTrafficPolicy=Local": "LoadBalancer",
            "admin.name=anna": "passwordSecret",
            "etcd.existing.endpoints={etcd:2379}": "cluster.enabled",
        }.items():
            with refused(reason):
                render(setting)


def check_form(release: Release, pods: Counter[str]) -> None:
    with claim("it installs, and all pods pass `restricted`"):
        release.install()
        wait_until("all pods are scheduled", lambda: scheduled(release) == pods)
        assert set(release.get("poddisruptionbudgets")) == {f"tube-{component}" for component in pods}
    secrets = release.get("secrets")
    assert {"tube-cluster", "tube-metrics"} <= secrets.keys()
    with claim("it upgrades to another version"):
        release.install("image.tag=next", chart=NEXT_CHART)
        # kubectl can mistake a new pod for the deleted one of the same name, and wait forever.
        release.kubectl("delete", "pods", "--all", "--force", "--wait=false")
        wait_until("the new pods are scheduled", lambda: scheduled(release, "next").keys() == pods.keys())
    with claim("the upgrade, a rollback and a reinstallation keep the secrets and the volumes"):
        volumes = release.get("persistentvolumeclaims")
        release.helm("rollback")
        release.uninstall()
        release.install()
        assert release.get("secrets") == secrets
        assert release.get("persistentvolumeclaims") == volumes


def check_options(release: Release) -> None:
    release.install()
    with claim("a fourth storage node waits for a fourth machine"):
        waiting = ["get", "pods", "--output=jsonpath={..conditions[*].message}"]
        wait_until("a pod waits", lambda: "anti-affinity" in release.kubectl(*waiting))
        create(machine("machine-3"))
        wait_until("it is scheduled", lambda: scheduled(release)["storage"] == 4)
    with claim("variables replace those of the chart, and keep their digits"):
        for pod in ("tube-web-0", "tube-storage-0"):
            variables = release.get("pods")[pod]["spec"]["containers"][0]["env"]
            assert all({"name": name, "value": str(value)} in variables for name, value in OPTIONS["env"].items())
    with claim("the Services keep the addresses of their clients"):
        for name in ("tube-site", "tube-rtmp"):
            assert release.get("services")[name]["spec"]["externalTrafficPolicy"] == "Local"
    with claim("an upgrade leaves the number of workers to the autoscaler"):
        release.kubectl("scale", "deployment/tube-worker", "--replicas=5")
        release.install(chart=NEXT_CHART)
        assert release.get("deployments")["tube-worker"]["spec"]["replicas"] == 5


def check_route() -> None:
    with claim("an HTTPRoute leads to the site"):
        # This converts the objects without the definitions of the Gateway API.
        listing = run(
            "kubectl",
            "annotate",
            "--local",
            "--filename=-",
            "a=b",
            "--output=jsonpath={@}{'\\n'}",
            stdin=render(*ROUTE),
        )
        specs = {
            (item["kind"], item["metadata"]["name"]): item["spec"] for item in map(json.loads, listing.splitlines())
        }
        targets = {}
        for rule in specs["HTTPRoute", "tube-site"]["rules"]:
            backend = rule["backendRefs"][0]
            port = specs["Service", backend["name"]]["ports"][0]
            assert port["port"] == backend["port"]
            targets[rule["matches"][0]["path"]["value"]] = port.get("targetPort", port["port"])
        assert targets == {"/": "http"}


def check_change_of_form(release: Release) -> None:
    release.install()
    wait_until("the pod is scheduled", lambda: scheduled(release))
    with claim("an upgrade refuses it"), refused("would lose its videos"):
        release.install("cluster.enabled=true")
    with claim("Kubernetes refuses it from a tool that only renders"), refused('"tube-web" is invalid'):
        release.kubectl("apply", "--dry-run=server", "--filename=-", stdin=render("cluster.enabled=true"))
    release.uninstall()
    with claim("an installation over the kept volume refuses it"), refused("would lose its videos"):
        release.install("s3.url=s3://bucket/videos")


def scheduled(release: Release, tag: str = "local") -> Counter[str]:
    containers = [pod["spec"]["containers"][0] for pod in release.get("pods").values() if "nodeName" in pod["spec"]]
    return Counter(container["name"] for container in containers if container["image"].endswith(tag))


def machine(name: str) -> Json:
    metadata = {"name": name, "labels": {"kubernetes.io/hostname": name}}
    return {"kind": "Node", "metadata": metadata, "status": {"capacity": {"cpu": 64, "memory": "1Ti", "pods": 100}}}


def act_as_kubelet() -> None:
    """Lets the pods of Jobs succeed, and removes deleted pods."""
    # Without a version, the watch waits for a fresh cache, which can time out with etcd 3.4.
    watch = subprocess.Popen(["kubectl", "get", "--raw=/api/v1/pods?watch=1&resourceVersion=0"], stdout=subprocess.PIPE)
    for line in watch.stdout or ():
        pod = json.loads(line)["object"]
        target = ["pod", pod["metadata"]["name"], f"--namespace={pod['metadata']['namespace']}"]
        # The pod may be gone already.
        with suppress(CommandError):
            if pod["metadata"].get("deletionGracePeriodSeconds"):
                run("kubectl", "delete", *target, "--force", "--wait=false")
            elif pod["spec"]["restartPolicy"] == "Never" and pod["status"]["phase"] == "Pending":
                run("kubectl", "patch", *target, "--subresource=status", '--patch={"status": {"phase": "Succeeded"}}')


if __name__ == "__main__":
    main()
