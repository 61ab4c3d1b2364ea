"""Opens the cluster of a release. It has several nodes on each IP address, and no zones."""

import contextlib
import json
import shutil
import socket
from collections.abc import Iterator
from urllib.parse import urlsplit

from findings import Findings
from programs import Client, Programs, output_of, read_json, wait_for
from stored.contents import check_video

# This release has placed the copies without regard to machines.
RELEASE_WITH_SHARED_MACHINES = "b0412ed2"


def check_cluster(findings: Findings, programs: Programs, expected: dict) -> None:
    cluster = expected["cluster"]
    programs = Programs(programs.bin_dir, programs.folder / "cluster")
    if cluster.get("has_contacts"):
        check_contacts(findings, programs, min(cluster["addresses"]))
    with running_cluster(programs, cluster["addresses"]) as (web, nodes):
        check_video(findings, web, cluster["video"], "cluster: video", is_encoded_again=False)
        wait_until_settled(web, nodes)
        for node in nodes:
            findings.expect_kept(cluster["layout"], layout_of(node), f"cluster: layout of {node.address}")
        if expected["release"] != RELEASE_WITH_SHARED_MACHINES:
            return
        check_spread(findings, programs, web, nodes)
    # The restart empties the caches, which would hide a lost segment.
    with running_cluster(programs, cluster["addresses"]) as (web, _):
        check_video(findings, web, cluster["video"], "cluster: video after spreading", is_encoded_again=False)


def check_contacts(findings: Findings, programs: Programs, node_folder: str) -> None:
    """A node starts without its contacts if it cannot read them. Only the verdict in that file shows the difference."""
    copy = shutil.copytree(programs.folder / node_folder, programs.folder / "outdated")
    contacts = copy / "peers.json"
    contacts.write_text(json.dumps({**read_json(contacts), "is_outdated": True}))
    with programs.serve("storage-svc", copy, probe="/healthz") as node:
        findings.expect(node.json("/v1/node").get("outdated"), "cluster: a node ignores its peers.json")


def check_spread(findings: Findings, programs: Programs, web: Client, nodes: list[Client]) -> None:
    """The operator is warned of copies that share a machine, and the advised command separates them."""

    def find_warning() -> dict | None:
        health = web.json("/api/v1/admin/health")
        return next((one for one in health["findings"] if one["code"] == "copies-share-machine"), None)

    what = "cluster: copies-share-machine"
    warning = wait_for("the finding copies-share-machine", find_warning)
    findings.expect(warning["severity"] == "warning", f"{what} has the severity {warning['severity']}")
    findings.expect("tritonctl rebalance spread" in warning["advice"], f"{what} advises: {warning['advice']}")
    output_of(programs.tritonctl(web, "rebalance", "spread"))
    phase = web.json("/api/v1/admin/rebalance")["phase"]
    findings.expect(phase == "stable", f"cluster: `rebalance spread` ends while the phase is {phase}")
    wait_for("the end of copies-share-machine", lambda: not find_warning())
    wait_for("three machines for each partition", lambda: is_spread(nodes[0]))


def is_spread(node: Client) -> bool:
    layout = node.json("/v1/layout")["current"]
    hosts = [urlsplit(member["url"]).hostname for member in layout["nodes"]]
    return all(len({hosts[index] for index in row}) == layout["replicas"] for row in layout["table"])


@contextlib.contextmanager
def running_cluster(programs: Programs, addresses: dict[str, str]) -> Iterator[tuple[Client, list[Client]]]:
    """`addresses` has the address for each node's folder. They never change, because the layout contains them."""
    env = {"TRITON_TEST_LOOPBACK_MACHINES": "1"}
    with socket.socket(socket.AF_UNIX) as lock, contextlib.ExitStack() as stack:
        wait_for("the end of another check of a cluster", lambda: try_lock(lock, "cluster"))
        nodes = []
        for folder, address in addresses.items():
            host = address.partition(":")[0]
            node_env = {**env, "TRITON_MACHINE": f"machine-{host.replace('.', '-')}"}
            nodes.append(stack.enter_context(programs.serve("storage-svc", folder, listen=address, env=node_env)))
        urls = ",".join(f"http://{node.address}" for node in nodes)
        web = stack.enter_context(programs.web("data", "--storage", urls, env=env))
        wait_until_settled(web, nodes)
        yield web, nodes


def try_lock(lock: socket.socket, name: str) -> bool:
    """Two runs on one machine need the same ports. Like a port, this name is free again when its process ends."""
    with contextlib.suppress(OSError):
        lock.bind(f"\0tritontube-frozen-{name}")
        return True
    return False


def wait_until_settled(web: Client, nodes: list[Client]) -> None:
    """Waits until no rebalance runs, and all nodes serve with the layout of the web service."""

    def is_settled() -> bool:
        status = web.json("/api/v1/admin/cluster")
        if status["phase"] != "stable" or status["partitions_degraded"] != 0:
            return False
        states = (node.json("/v1/node") for node in nodes)
        return all(state["epoch"] == status["epoch"] and not state["reconciling"] for state in states)

    wait_for("a settled cluster", is_settled)


def layout_of(node: Client) -> dict:
    """The table becomes text, so that a change is one finding and not a thousand."""
    layout = node.json("/v1/layout")["current"]
    return {**layout, "table": str(layout["table"])}
