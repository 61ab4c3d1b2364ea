"""Checks the academy's finished data: the imported table, the course, the loans and the node's index."""

from urllib.parse import quote

from findings import Findings
from programs import Client, Programs, output_of
from stored.contents import as_administrator, check_addresses, check_people, check_videos

IMPORT_COMMAND = ("import", "table/videos.csv")


def check_academy(findings: Findings, programs: Programs, anonymous: Client, academy: dict, where: str) -> None:
    """The answers to the people cover editions, assignments and feedback. This changes the installation."""
    admin = as_administrator(anonymous, academy)
    check_videos(findings, admin, academy, where)
    check_people(findings, anonymous, academy, where)
    check_addresses(findings, anonymous, academy, where)
    with findings.step(what := f"{where}: loans"):
        check_loans(findings, anonymous.signed_in(academy["credentials"]["gina"]), academy["loans"], what)
    with findings.step(what := f"{where}: second reminder of a day"):
        status = admin.request("POST", academy["reminders"])[0]
        findings.expect(status == 429, f"{what} returns {status}")
    with findings.step(what := f"{where}: draft from before the cut"):
        check_draft(findings, admin, academy["draft"], what)
    with findings.step(what := f"{where}: old address"):
        for old_id, answer in academy["table"]["old_addresses"].items():
            findings.expect_kept(answer, old_address(admin, old_id), f"{what} {old_id}")
    with findings.step(what := f"{where}: repeated import"):
        check_repeated_import(findings, programs, admin, academy, what)


def check_loans(findings: Findings, guest: Client, loans: dict, what: str) -> None:
    listed = [video["id"] for video in guest.json(loans["path"])["items"]]
    findings.expect_kept(sorted(loans["downloads"]), sorted(listed), f"{what}: list")
    for video, is_allowed in loans["downloads"].items():
        status = guest.status(f"/api/v1/videos/{video}/download")
        findings.expect((status == 200) == is_allowed, f"{what}: the download of {video} returns {status}")


def check_draft(findings: Findings, admin: Client, draft: dict, what: str) -> None:
    """Captions with the times of the former version move to those of the cut one."""
    path = f"/api/v1/videos/{draft['video']}"
    text = b"WEBVTT\n\n00:00:05.000 --> 00:00:06.000\nDrafted\n"
    admin.succeed("PUT", f"{path}/captions/en?generation={draft['generation']}", text, {"Content-Type": "text/vtt"})
    stored = admin.get(admin.json(path)["captions"][0]["url"]).decode()
    findings.expect(f"00:0{5 - draft['removed_seconds']}.000 -->" in stored, f"{what} becomes {stored!r}")


def old_address(client: Client, old_id: str) -> dict:
    status, headers, _ = client.request("GET", f"/old/{quote(old_id, safe='')}")
    return {"status": status, "location": headers["Location"]}


def check_repeated_import(findings: Findings, programs: Programs, admin: Client, academy: dict, what: str) -> None:
    """It completes the row with the unknown group. It adds nothing else, and keeps what people have changed."""
    table = academy["table"]
    incomplete = table["incomplete"]
    admin.json("/api/v1/groups", "POST", {"name": incomplete["group"]})
    # An export contains no tokens.
    token = admin.json("/api/v1/tokens", "POST", {"name": "import", "scopes": ["read", "upload", "manage", "admin"]})
    before = video_ids(admin)
    output_of(programs.tritonctl(admin, *IMPORT_COMMAND, token=token["secret"]))
    findings.expect_kept([], sorted(video_ids(admin) - before), f"{what}: new videos")
    for frozen in academy["videos"]:
        if frozen["name"] in table["unchanged"]:
            video = admin.json(f"/api/v1/videos/{frozen['id']}")
            findings.expect_kept(frozen["record"], video, f"{what}: video {frozen['name']}")
    groups = admin.json(f"/api/v1/videos/{incomplete['video']}")["shared_with"]["groups"]
    findings.expect_kept([incomplete["group"]], groups, f"{what}: groups of the incomplete row")

    row = {**table["collection"]["row"], "old_id": "new"}
    answer = admin.json("/api/v1/imported-videos", "POST", {"rows": [row], "dry_run": True})
    place = answer["items"][0]["place"]
    findings.expect_kept(table["collection"]["id"], place["collection"], f"{what}: collection of a new row")


def video_ids(admin: Client) -> set[str]:
    return {video["id"] for video in admin.json("/api/v1/videos?all=true&limit=100")["items"]}


def notice_kinds(video: dict) -> set[str]:
    return {notice["kind"] for notice in video.get("notices", [])}


def check_inventory(findings: Findings, node: Client, inventory: dict[str, list[dict]]) -> None:
    """Repairs trust these lists, and the node takes them from its index."""
    for partition, frozen in inventory.items():
        findings.expect_kept(frozen, inventory_of(node, partition), f"academy's node: partition {partition}")


def inventory_of(node: Client, partition: str) -> list[dict]:
    """Leaves out the tombstones, which expire."""
    entries = node.json(f"/v1/partitions/{partition}")["items"]
    blobs = [entry for entry in entries if not entry.get("deleted")]
    return [{name: blob[name] for name in ("key", "hash", "len_bytes")} for blob in blobs]
