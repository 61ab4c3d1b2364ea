"""Checks the things that only the academy's data directory has: figures for operators, and unfinished work."""

from pathlib import Path

from findings import Findings
from programs import TUS, Client, Programs, append_upload, output_of, wait_for
from stored.academy.contents import notice_kinds
from stored.contents import as_administrator, check_becomes_ready, check_original, check_plays
from stored.resumed_work import LENGTH_TOLERANCE_MS
from stored.video_files import padded, played_ms, sha256

EXPERIENCE_FIELDS = ("played_ms", "hd_ms", "waited_ms", "starts", "slow_starts", "errors")
REPLACEMENT_FILE = "replacement.mp4"


def check_figures(findings: Findings, anonymous: Client, academy: dict) -> None:
    admin = as_administrator(anonymous, academy)
    with findings.step(what := "academy: timeline"):
        timeline = admin.json(f"/api/v1/admin/videos/{academy['mended']}/timeline")
        findings.expect_kept(academy["timeline"], timeline, what)
    with findings.step(what := "academy: experience"):
        findings.expect_kept(academy["experience"], experience_sums(admin), what)


def experience_sums(admin: Client) -> dict[str, int]:
    periods = admin.json("/api/v1/admin/experience")["periods"]
    return {name: sum(period[name] for period in periods) for name in EXPERIENCE_FIELDS}


def check_unfinished_work(findings: Findings, programs: Programs, anonymous: Client, academy: dict) -> None:
    admin = as_administrator(anonymous, academy)
    people = {name: anonymous.signed_in(academy["credentials"][name]) for name in ("pia", "ole", "gina", "uwe")}
    with findings.step(what := "academy: interrupted tasks"):
        check_tasks(findings, admin, people["uwe"], academy, what)
    with findings.step(what := "academy: stopped handover"):
        check_stopped_handover(findings, admin, academy, what)
    with findings.step(what := "academy: missed file"):
        video = academy["belongings"]["missed file"]
        findings.expect("missed-file" in notice_kinds(admin.json(f"/api/v1/videos/{video}")), f"{what} has no notice")
        findings.expect_kept("none", rights_of(people["gina"], video), f"{what}: rights of the new viewer")
        findings.expect_kept("download", rights_of(people["pia"], video), f"{what}: rights of the former viewer")
    with findings.step(what := "academy: video that was unlisted before its replacement"):
        video = academy["belongings"]["unlisted"]
        findings.expect_kept("download", rights_of(anonymous, video), f"{what}: rights of strangers")
        findings.expect(video.encode() not in anonymous.get("/api/v1/videos?limit=100"), f"{what} is listed")
    with findings.step(what := "academy: hand-in with the former address"):
        check_hand_in(findings, admin, people["ole"], academy["hand_in"], what)
    with findings.step(what := "academy: replacement"):
        check_replacement(findings, programs, admin, people, academy, what)
    with findings.step(what := "academy: cut of the mended video"):
        check_new_cut(findings, admin, academy["mended"], what)


def check_tasks(findings: Findings, admin: Client, intern: Client, academy: dict, what: str) -> None:
    """The service finishes a handover, a removal and the renaming of a group by itself."""
    videos = {name: f"/api/v1/videos/{video}" for name, video in academy["belongings"].items()}
    unfinished = {"handover-unfinished", "group-change-unfinished"}
    wait_for("the handover", lambda: admin.json(videos["lars"])["owner"] == "tom")
    wait_for("the removal", lambda: admin.status(f"/api/v1/users/{academy['ids']['rita']}") == 404)
    wait_for("the renaming", lambda: admin.json(videos["for interns"])["shared_with"]["groups"] == ["trainees"])
    wait_for("the end of the tasks", lambda: not unfinished & finding_codes(admin))
    findings.expect(academy["belongings"]["rita"] in trash_of(admin), f"{what}: the video is not in the trash")
    findings.expect(intern.status(videos["for interns"]) == 200, f"{what}: the renamed group has lost its video")


def trash_of(admin: Client) -> set[str]:
    return {video["id"] for video in admin.json("/api/v1/videos?all=true&deleted=true")["items"]}


def check_stopped_handover(findings: Findings, admin: Client, academy: dict, what: str) -> None:
    """Administrators are warned until they repeat it with another heir."""
    findings.expect("handover-stopped" in finding_codes(admin), f"{what} causes no warning")
    admin.json(f"/api/v1/users/{academy['ids']['hugo']}/belongings", "PATCH", {"owner": "tom"})
    wait_for("the end of the warning", lambda: "handover-stopped" not in finding_codes(admin))


def finding_codes(admin: Client) -> set[str]:
    return {finding["code"] for finding in admin.json("/api/v1/admin/health")["findings"]}


def check_hand_in(findings: Findings, admin: Client, sender: Client, hand_in: dict, what: str) -> None:
    clip = admin.get(f"/api/v1/videos/{hand_in['like']}/download")
    append_upload(sender, hand_in["id"], clip[hand_in["offset"] :], hand_in["offset"], hand_in["headers"])
    check_original(findings, admin, hand_in["id"], sha256(clip), what)


def check_replacement(
    findings: Findings, programs: Programs, admin: Client, people: dict[str, Client], academy: dict, what: str
) -> None:
    """New rights wait for the new file, and tritonctl continues its upload from the checkpoint."""
    replacement = academy["replacement"]
    video = replacement["video"]
    for name, rights in replacement["rights"].items():
        findings.expect_kept(rights, rights_of(people[name], video), f"{what}: rights of {name}")
    content = write_replacement(programs, admin, replacement).read_bytes()
    output_of(programs.tritonctl(admin, *replace_command(replacement), token=academy["token"]))
    status, headers, _ = admin.request("HEAD", f"/api/v1/uploads/{replacement['upload']}", headers=TUS)
    is_complete = status == 200 and int(headers["Upload-Offset"]) == len(content)
    findings.expect(is_complete, f"{what}: tritonctl has not continued its upload")
    check_becomes_ready(findings, admin, video, what)
    check_original(findings, admin, video, sha256(content), what)
    findings.expect(admin.json(f"/api/v1/videos/{video}")["files"].get("watch_again"), f"{what} has lost watch_again")
    for name in replacement["rights"]:
        findings.expect_kept("download", rights_of(people[name], video), f"{what}: later rights of {name}")


def write_replacement(programs: Programs, admin: Client, replacement: dict) -> Path:
    file = programs.folder / REPLACEMENT_FILE
    file.write_bytes(padded(admin.get(f"/api/v1/videos/{replacement['video']}/download"), replacement["padding_bytes"]))
    return file


def replace_command(replacement: dict) -> list[str]:
    return ["video", "replace", replacement["video"], REPLACEMENT_FILE, "--watch-again", "--no-wait"]


def rights_of(client: Client, video: str) -> str:
    path = f"/api/v1/videos/{video}"
    if client.status(path) != 200:
        return "none"
    return "download" if client.status(f"{path}/download") == 200 else "watch"


def check_new_cut(findings: Findings, admin: Client, video: str, what: str) -> None:
    """A cut joins frozen segments and new ones, so it has to follow the savings and the mending of the frozen plan."""
    path = f"/api/v1/videos/{video}"
    before = notice_kinds(admin.json(path))
    admin.json(f"{path}/cuts", "PUT", {"keep": [{"start_ms": 0, "end_ms": 11_000}]})
    check_becomes_ready(findings, admin, video, what)
    record = admin.json(path)
    findings.expect(before <= notice_kinds(record), f"{what} has lost the notices of its sound")
    length_ms = played_ms(admin, record["playback"]["hls"])
    findings.expect(abs(length_ms - 11_000) < LENGTH_TOLERANCE_MS, f"{what} lasts {length_ms} ms")
    check_plays(findings, admin, {"id": video, "name": "mended"})
