"""Opens the portal of a release in every supported way. README.md tells what the portal is."""

import socket

from findings import Findings
from programs import Programs, output_of, wait_for
from stored.cluster import try_lock
from stored.contents import as_administrator
from stored.portal.clock import CLOCK, check_running_time
from stored.portal.contents import check_portal, check_requests_and_tokens
from stored.portal.work import check_deferred_videos, check_handover, check_repeated_import
from stored.renewal import renew_notices
from stored.resumed_work import check_notices


def check_portal_data(findings: Findings, programs: Programs, expected: dict) -> None:
    where = "portal"
    programs, portal = opened(programs, expected)
    renew_notices(programs.folder / "data/catalog.db", portal["frozen_at"])
    with socket.socket(socket.AF_UNIX) as lock:
        wait_for("the end of another check of a portal", lambda: try_lock(lock, portal["address"]))
        with programs.web("data", listen=portal["address"], env=CLOCK) as anonymous:
            admin = as_administrator(anonymous, portal)
            check_notices(findings, anonymous, portal, where)
            check_portal(findings, programs, anonymous, portal, where)
            check_requests_and_tokens(findings, anonymous, portal, where)
            check_deferred_videos(findings, admin, portal, where)
            check_handover(findings, admin, portal, where)
            with findings.step(what := f"{where}: repeated import"):
                check_repeated_import(findings, programs, admin, portal, what)
            with findings.step(what := f"{where}: running time"):
                check_running_time(findings, programs, portal["running_time"], what)


def check_portal_export(findings: Findings, programs: Programs, expected: dict) -> None:
    where = "portal's export"
    programs, portal = opened(programs, expected)
    with programs.serve("storage-svc", "data/node") as node, programs.web("new", env=CLOCK) as anonymous:
        command = ["metadata", "import", "metadata.jsonl", "--node", f"http://{node.address}"]
        output_of(programs.tritonctl(anonymous, *command))
        check_portal(findings, programs, anonymous, portal, where)
        check_deferred_videos(findings, as_administrator(anonymous, portal), portal, where)


def check_portal_backup(findings: Findings, programs: Programs, expected: dict) -> None:
    where = "portal's backup"
    programs, portal = opened(programs, expected)
    with programs.restored(env=CLOCK) as anonymous:
        admin = as_administrator(anonymous, portal)
        check_portal(findings, programs, anonymous, portal, where)
        check_requests_and_tokens(findings, anonymous, portal, where)
        check_deferred_videos(findings, admin, portal, where)
        check_handover(findings, admin, portal, where)


def opened(programs: Programs, expected: dict) -> tuple[Programs, dict]:
    portal = {**expected["portal"], "release": expected["release"]}
    return Programs(programs.bin_dir, programs.folder / "portal"), portal
