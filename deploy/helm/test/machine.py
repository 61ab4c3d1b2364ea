"""Runs a machine of Kubernetes: containerd, a kubelet, kube-proxy and DNS. It needs `isolated --kubelet`."""

import hashlib
import os
import re
import shutil
import subprocess
import tarfile
from pathlib import Path

from control_plane import HOST, KUBECONFIG, SCRATCH, run, start, wait_until, write_json

MACHINE = "machine-1"
SOCKET = SCRATCH / "containerd.sock"
PROGRAMS = "web-svc storage-svc tritonctl ffmpeg ffprobe etcd etcdctl tini sh sleep sed grep printenv getent"
CONTAINERD = f"""
version = 2
disabled_plugins = [
  "io.containerd.internal.v1.opt",
  "io.containerd.snapshotter.v1.aufs",  # It would load a kernel module.
]
grpc.address = "{SOCKET}"
[plugins."io.containerd.grpc.v1.cri"]
sandbox_image = "tritontube/pause:local"
restrict_oom_score_adj = true
disable_apparmor = true
cni.bin_dir = "{Path(".run/kubernetes/lib/cni").resolve()}"
cni.conf_dir = "{SCRATCH}/cni"
"""
# As in a cluster of kubeadm, the former address of a pod stays in the cache for 30 seconds.
COREFILE = f"""
. {{
  bind {HOST}
  kubernetes cluster.local in-addr.arpa {{
    kubeconfig {KUBECONFIG} test
    ttl 30
  }}
  cache 30
}}
"""


def start_machine() -> None:
    assert not os.access("/proc/sys/vm/swappiness", os.W_OK), "run this through scripts/helm-test.sh"
    addresses = {"type": "host-local", "subnet": "10.244.0.0/24", "routes": [{"dst": "10.96.0.0/24"}]}
    bridge = {"type": "bridge", "bridge": "pods", "isGateway": True, "hairpinMode": True, "ipam": addresses}
    write_json("cni/pods.conflist", {"cniVersion": "0.4.0", "name": "pods", "plugins": [bridge]})
    (SCRATCH / "containerd.toml").write_text(CONTAINERD)
    start("containerd", "--config=containerd.toml")
    wait_until("containerd listens", SOCKET.exists)
    run("ctr", f"--address={SOCKET}", "--namespace=k8s.io", "images", "import", assemble_images())
    (SCRATCH / "Corefile").write_text(COREFILE)
    start("coredns")
    common = [f"--kubeconfig={KUBECONFIG}", f"--hostname-override={MACHINE}", "--oom-score-adj=0"]
    start("kubelet", *common, f"--node-ip={HOST}", f"--config={kubelet_config()}", f"--containerd={SOCKET}")
    wait_until("the machine is ready", lambda: run("kubectl", "wait", "--for=condition=Ready", f"node/{MACHINE}"))
    # The size of the table of connections is a setting of the whole computer.
    start("kube-proxy", *common, "--conntrack-max-per-core=0")


def kubelet_config() -> Path:
    config = {
        "apiVersion": "kubelet.config.k8s.io/v1beta1",
        "kind": "KubeletConfiguration",
        "containerRuntimeEndpoint": f"unix://{SOCKET}",
        "authentication": {"anonymous": {"enabled": True}, "webhook": {"enabled": False}},
        "authorization": {"mode": "AlwaysAllow"},
        "clusterDNS": [HOST],
        "clusterDomain": "cluster.local",
        "resolvConf": "",
        "volumePluginDir": str(SCRATCH / "plugins"),
        "failSwapOn": False,
        "maxOpenFiles": 4096,
        # A developer's disk may be almost full.
        "evictionHard": {"nodefs.available": "100Mi"},
        "imageGCHighThresholdPercent": 100,
    }
    return write_json("kubelet.json", config)


def assemble_images() -> Path:
    """Writes one image with the names of all images, in the format of `docker save`."""
    layer = assemble_layer()
    with layer.open("rb") as file:
        digest = hashlib.file_digest(file, "sha256").hexdigest()
    config = {
        "os": "linux",
        "architecture": run("dpkg", "--print-architecture").strip(),
        "config": {"Env": ["PATH=/usr/local/bin:/usr/bin"], "Cmd": ["sleep", "infinity"]},
        "rootfs": {"type": "layers", "diff_ids": [f"sha256:{digest}"]},
    }
    names = [f"tritontube/{name}:local" for name in ("web", "storage", "etcd", "pause")]
    manifest = [{"Config": "image.json", "RepoTags": names, "Layers": [layer.name]}]
    with tarfile.open(SCRATCH / "images.tar", "w") as archive:
        for path in (layer, write_json("image.json", config), write_json("manifest.json", manifest)):
            archive.add(path, path.name)
    return SCRATCH / "images.tar"


def assemble_layer() -> Path:
    """Packs the programs of this computer with their libraries."""
    files = {f"/usr/bin/{name}": shutil.which(name) or name for name in PROGRAMS.split()}
    libraries = subprocess.run(["ldd", *files.values()], text=True, capture_output=True).stdout
    files |= {path: path for path in re.findall(r"(/\S+) \(0x", libraries)}
    files |= {path: path for path in ("/bin/sh", "/etc/ssl/certs/ca-certificates.crt")}
    files |= {f"/usr/local/bin/{name}": "deploy/etcd-with-tls" for name in ("etcd", "etcdctl")}
    with tarfile.open(SCRATCH / "layer.tar", "w", dereference=True) as archive:
        for target, source in files.items():
            archive.add(source, target)
    return SCRATCH / "layer.tar"
