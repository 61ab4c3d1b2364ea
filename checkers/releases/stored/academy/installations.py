"""Opens the academy of a release in every supported way. README.md tells what the academy is."""

import socket

from findings import Findings
from programs import Programs, output_of, wait_for
from stored.academy.contents import check_academy, check_inventory
from stored.academy.work import check_figures, check_unfinished_work
from stored.cluster import try_lock
from stored.renewal import renew_checkpoints, renew_experience, renew_index
from stored.studio import NO_ENCODING


def check_academy_data(findings: Findings, programs: Programs, expected: dict) -> None:
    programs, academy = opened(programs, expected)
    renew_experience(programs.folder / "data/catalog.db")
    renew_index(programs.folder / "data/node")
    renew_checkpoints(programs.folder)
    with socket.socket(socket.AF_UNIX) as lock:
        wait_for("the end of another check of an academy", lambda: try_lock(lock, academy["address"]))
        with programs.web("data", listen=academy["address"]) as anonymous:
            check_figures(findings, anonymous, academy)
            check_academy(findings, programs, anonymous, academy, "academy")
            check_unfinished_work(findings, programs, anonymous, academy)


def check_academy_export(findings: Findings, programs: Programs, expected: dict) -> None:
    programs, academy = opened(programs, expected)
    renew_index(programs.folder / "data/node")
    with programs.serve("storage-svc", "data/node") as node, programs.web("new", *NO_ENCODING) as anonymous:
        check_inventory(findings, node, academy["inventory"])
        command = ["metadata", "import", "metadata.jsonl", "--node", f"http://{node.address}"]
        output_of(programs.tritonctl(anonymous, *command))
        check_academy(findings, programs, anonymous, academy, "academy's export")


def check_academy_backup(findings: Findings, programs: Programs, expected: dict) -> None:
    programs, academy = opened(programs, expected)
    with programs.restored(*NO_ENCODING) as anonymous:
        check_academy(findings, programs, anonymous, academy, "academy's backup")


def opened(programs: Programs, expected: dict) -> tuple[Programs, dict]:
    academy = {**expected["academy"], "release": expected["release"]}
    return Programs(programs.bin_dir, programs.folder / "academy"), academy
