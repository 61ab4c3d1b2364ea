"""Checks the portal's unfinished work: ladders that wait, a handover, and the import of a folder."""

from findings import Findings
from programs import Client, Programs, output_of, wait_for
from stored.academy.contents import video_ids
from stored.contents import check_original, check_plays
from stored.resumed_work import LENGTH_TOLERANCE_MS
from stored.video_files import hls_files, played_ms

RECORDINGS = "recordings"


def check_deferred_videos(findings: Findings, admin: Client, portal: dict, where: str) -> None:
    """An unwatched video plays without its ladder, and gets it on request. An ordered ladder needs no request."""
    for frozen in portal["deferred"]:
        with findings.step(what := f"{where}: {frozen['name']}"):
            check_original(findings, admin, frozen["id"], frozen["original_sha256"], what)
            if not frozen["missing_qualities"]["ordered"]:
                check_unwatched(findings, admin, frozen, what)
                admin.succeed("POST", f"/api/v1/videos/{frozen['id']}/encoding")
    for frozen in portal["deferred"]:
        with findings.step(what := f"{where}: ladder of the {frozen['name']}"):
            check_ladder_arrives(findings, admin, frozen, what)


def check_unwatched(findings: Findings, admin: Client, frozen: dict, what: str) -> None:
    path = f"/api/v1/videos/{frozen['id']}"
    # A restore plans a video without a passthrough again.
    wait_for("the video", lambda: admin.json(path)["state"] == "ready")
    video = admin.json(path)
    findings.expect_kept(frozen["missing_qualities"], video["missing_qualities"], what)
    last_segment = max(hls_files(admin, video["playback"]["hls"]))
    findings.expect(admin.get(last_segment), f"{what}: its last segment is empty")


def check_ladder_arrives(findings: Findings, admin: Client, frozen: dict, what: str) -> None:
    path = f"/api/v1/videos/{frozen['id']}"
    wait_for("the ladder", lambda: not admin.json(path).get("missing_qualities"))
    length_ms = played_ms(admin, admin.json(path)["playback"]["hls"])
    findings.expect(abs(length_ms - frozen["duration_ms"]) < LENGTH_TOLERANCE_MS, f"{what} lasts {length_ms} ms")
    check_plays(findings, admin, frozen)


def check_handover(findings: Findings, admin: Client, portal: dict, where: str) -> None:
    with findings.step(f"{where}: interrupted handover"):
        wait_for("the handover", lambda: admin.json(portal["handed_over"])["owner"] == "anna")


def check_repeated_import(findings: Findings, programs: Programs, admin: Client, portal: dict, what: str) -> None:
    """tritonctl uses its saved login. Only its history knows that the missing captions were deleted on purpose."""
    before = video_ids(admin)
    output_of(programs.tritonctl(admin, "import", RECORDINGS))
    findings.expect_kept([], sorted(video_ids(admin) - before), f"{what}: new videos")
    findings.expect_kept([], admin.json(portal["recording"])["captions"], f"{what}: deleted captions")
