"""Runs the control plane of Kubernetes. Its processes end with the namespaces of `isolated`."""

import json
import os
import secrets
import subprocess
import time
from collections.abc import Callable
from pathlib import Path
from typing import Any

SCRATCH = Path(os.environ["SCRATCH"])
LOGS = Path(os.environ["LOGS"])
KUBECONFIG = Path(os.environ["KUBECONFIG"])
# `isolated` gives this address to the bridge of the pods.
HOST = "10.244.0.1"
VOLUMES = 40

Json = dict[str, Any]


class CommandError(Exception):
    """A command has failed. The text contains its output."""


def run(*command: str | Path, stdin: str = "") -> str:
    result = subprocess.run(command, input=stdin, text=True, capture_output=True, timeout=900)
    if result.returncode != 0:
        raise CommandError(f"{' '.join(map(str, command))}\n{result.stdout}{result.stderr}")
    return result.stdout


def start(program: str, *arguments: str | Path) -> subprocess.Popen[bytes]:
    with (LOGS / f"{program}.log").open("a") as log:
        return subprocess.Popen([program, *arguments], stdin=subprocess.DEVNULL, stdout=log, stderr=log, cwd=SCRATCH)


def wait_until(claim: str, condition: Callable[[], object]) -> None:
    """Repeats the condition until it is true. A failed command counts as false."""
    deadline = time.monotonic() + 300
    cause = None
    while time.monotonic() < deadline:
        try:
            if condition():
                return
        except CommandError as error:
            cause = error
        time.sleep(2)
    raise TimeoutError(f"still not true: {claim}") from cause


def write_json(name: str, content: object) -> Path:
    path = SCRATCH / name
    path.parent.mkdir(exist_ok=True)
    path.write_text(json.dumps(content))
    return path


def create(*objects: Json) -> None:
    items = [{"apiVersion": "v1", **item} for item in objects]
    run("kubectl", "create", "--filename=-", stdin=json.dumps({"apiVersion": "v1", "kind": "List", "items": items}))


def start_control_plane() -> None:
    assert not run("ip", "route", "show", "default"), "run this through scripts/helm-test.sh"
    start("etcd", "--data-dir=etcd", "--unsafe-no-fsync")
    start_api_server()
    common = [f"--kubeconfig={KUBECONFIG}", "--leader-elect=false", "--secure-port=0"]
    # This controller would evict the pods of machines without a kubelet.
    controllers = "--controllers=*,-node-lifecycle-controller"
    start("kube-controller-manager", *common, controllers, f"--flex-volume-plugin-dir={SCRATCH}/plugins")
    start("kube-scheduler", *common)
    create(*(volume(f"volume-{number}") for number in range(VOLUMES)))


def start_api_server() -> None:
    token = secrets.token_hex()
    (SCRATCH / "tokens.csv").write_text(f"{token},admin,admin,system:masters\n")
    run("openssl", "genrsa", "-out", SCRATCH / "accounts.key")
    start(
        "kube-apiserver",
        f"--bind-address={HOST}",
        f"--advertise-address={HOST}",
        "--etcd-servers=http://127.0.0.1:2379",
        "--cert-dir=.",
        "--token-auth-file=tokens.csv",
        "--service-account-issuer=test",
        "--service-account-key-file=accounts.key",
        "--service-account-signing-key-file=accounts.key",
        "--service-cluster-ip-range=10.96.0.0/24",
        "--kubelet-preferred-address-types=InternalIP",
        "--disable-admission-plugins=TaintNodesByCondition",
    )
    cluster = {"server": f"https://{HOST}:6443", "certificate-authority": str(SCRATCH / "apiserver.crt")}
    config = {
        "clusters": [{"name": "test", "cluster": cluster}],
        "users": [{"name": "test", "user": {"token": token}}],
        "contexts": [{"name": "test", "context": {"cluster": "test", "user": "test"}}],
        "current-context": "test",
    }
    write_json(KUBECONFIG.name, config).chmod(0o600)
    wait_until("the API server is ready", lambda: run("kubectl", "get", "--raw=/readyz"))


def volume(name: str) -> Json:
    """Like a new file system, the volume belongs to root and has `lost+found`."""
    (SCRATCH / name / "lost+found").mkdir(mode=0o700, parents=True)
    any_machine = {"matchExpressions": [{"key": "kubernetes.io/hostname", "operator": "Exists"}]}
    spec = {
        "capacity": {"storage": "1Ti"},
        "accessModes": ["ReadWriteOnce"],
        "local": {"path": str(SCRATCH / name)},
        "nodeAffinity": {"required": {"nodeSelectorTerms": [any_machine]}},
    }
    return {"kind": "PersistentVolume", "metadata": {"name": name}, "spec": spec}
