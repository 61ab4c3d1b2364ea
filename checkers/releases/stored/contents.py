"""Checks that a running installation has everything that a release stored. `where` names how it was opened."""

import os
import subprocess
from urllib.parse import quote

from findings import Failure, Findings, plain, without
from programs import DEADLINE_SECONDS, TUS, Client, append_upload, send_upload, wait_for
from stored.video_files import files_of, hls_files, sha256

# The fields that may change when videos are encoded again, as after the restore of backup 1.
OF_ENCODING = {"playback", "renditions", "duration_ms", "etag", "poster", "time_ms", "retention_ms"}


def check_installation(findings, anonymous, expected, where):
    admin = as_administrator(anonymous, expected)
    check_videos(findings, admin, expected, where)
    check_people(findings, anonymous, expected, where)
    check_share_links(findings, anonymous, expected, where)
    if where not in ("packed", "export", "backup 1"):
        check_addresses(findings, anonymous, expected, where)
    if "library" in expected:
        check_library(findings, anonymous, admin, expected["library"], where)


def check_first_accounts(findings, anonymous, expected):
    """Protects an installation without accounts. Its administrator keeps all videos, and chosen audiences stay."""
    anna, ben = ({"name": name, "password": f"new password of {name}"} for name in ("anna", "ben"))
    anonymous.json("/api/v1/setup", "POST", anna)
    admin = anonymous.signed_in(anna)
    admin.json("/api/v1/users", "POST", {**ben, "role": "creator"})
    # Nobody has chosen the audience of the other videos, so the setup may close them.
    videos = [
        frozen if frozen["name"] in ("private", "unlisted") else without({"visibility"}, frozen)
        for frozen in expected["videos"]
    ]
    searches = [{**search, "path": f"{search['path']}&all=true"} for search in expected["searches"]]
    check_videos(findings, admin, {"videos": videos, "searches": searches}, "first accounts")
    for stranger in (anonymous, anonymous.signed_in(ben)):
        for frozen in videos:
            is_private = admin.json(f"/api/v1/videos/{frozen['id']}")["visibility"] == "private"
            status = stranger.status(f"/media/{frozen['id']}/master.m3u8")
            is_right = status == (404 if is_private else 200)
            findings.expect(is_right, f"first accounts: video {frozen['name']} returns {status} to a stranger")


def as_administrator(anonymous, expected):
    return anonymous.signed_in(expected["people"][0]) if "people" in expected else anonymous


def check_addresses(findings, anonymous, expected, where):
    """Addresses that people have saved still work, and those that were closed stay closed."""
    for frozen in expected["videos"]:
        for path, status in frozen.get("without_credentials", {}).items():
            now = anonymous.status(path)
            findings.expect(now == status, f"{where}: video {frozen['name']}: {path} returned {status}, returns {now}")


def check_people(findings, anonymous, expected, where):
    for person in expected.get("people", []):
        what = f"{where}: person {person['name']}"
        with findings.step(what):
            if person["record"]["disabled"]:
                credentials = {"name": person["name"], "password": person["password"]}
                status = anonymous.request("POST", "/api/v1/session", credentials)[0]
                findings.expect(
                    status == person["sign_in_status"], f"{what} is disabled, but signing in returns {status}"
                )
                continue
            client = anonymous.signed_in(person)
            findings.expect_kept(person["record"], client.json("/api/v1/session")["user"], what)
            for video, status in person["videos"].items():
                now = client.status(f"/api/v1/videos/{video}")
                findings.expect(now == status, f"{what}: video {video} returned {status}, returns {now}")
            for path, answer in person["answers"].items():
                # The export of 710bbce8 contains no watch positions.
                if (expected["release"], where) != ("710bbce8", "export") or path == "/api/v1/groups":
                    findings.expect_kept(
                        without(OF_ENCODING if where == "backup 1" else (), answer),
                        client.json(path),
                        f"{what}: {path}",
                    )


def check_share_links(findings, anonymous, expected, where):
    for link in expected.get("links", []):
        what, path = f"{where}: share link {link['name']}", f"/api/v1/links/{link['token']}"
        with findings.step(what):
            status = anonymous.request("POST", path, {"password": "not the password"})[0]
            findings.expect(status == link["wrong_password_status"], f"{what}: a wrong password returns {status}")
            video = anonymous.json(path, "POST", {"password": link["password"]})
            frozen = next(frozen for frozen in expected["videos"] if frozen["id"] == link["video"])
            if where != "backup 1":
                check_files(findings, anonymous, video, frozen, what)
            check_decodes(findings, anonymous, video["download"], f"{what}: the download")


def check_library(findings, anonymous, admin, library, where):
    """The logo, the links of a collection, and the changes that can be taken back. This changes the installation."""
    with findings.step(f"{where}: logo"):
        logo = anonymous.get(anonymous.json("/api/v1/site")["logo"]["url"])
        findings.expect(sha256(logo) == library["logo_sha256"], f"{where}: the logo has another content")
    with findings.step(what := f"{where}: guest link"):
        link = library["guest_link"]
        findings.expect(
            anonymous.request("POST", link["path"], {"password": "wrong"})[0] >= 400, f"{what} takes a wrong password"
        )
        answer = anonymous.json(link["path"], "POST", {"password": link["password"]})
        findings.expect_kept(without(OF_ENCODING, link["answer"]), answer, what)
        for video in answer["items"]:
            findings.expect(anonymous.get(min(hls_files(anonymous, video["playback"]["hls"]))), f"{what} does not play")
    with findings.step(what := f"{where}: hand-in link"):
        link = library["hand_in_link"]
        content = admin.get(f"/api/v1/videos/{link['video']}/download")
        video = send_upload(anonymous, content, len(content), "Later homework", {"Hand-In-Token": link["token"]})
        findings.expect_kept(link["record"], admin.json(f"/api/v1/videos/{video}"), what)
    # An export contains no invitations.
    if where != "export":
        with findings.step(what := f"{where}: invitation"):
            answer = anonymous.json(
                library["invitation"]["path"], "POST", {"name": "newcomer", "password": "a password of today"}
            )
            findings.expect_kept(library["invitation"]["record"], answer["user"], what)
    for undo in library["undos"]:
        with findings.step(what := f"{where}: {undo['name']}"):
            admin.succeed(undo["method"], undo["path"])
            # No backup has the renditions of a former file, and the installation with S3 comes from a backup.
            is_encoded_again = (
                where == "backup 1" or "former-files" in undo["path"] and where not in ("data", "packed", "export")
            )
            check_video(findings, admin, undo["video"], what, is_encoded_again)


def check_videos(findings, client, expected, where):
    listed = {video["id"] for video in client.json("/api/v1/videos?all=true&limit=100")["items"]}
    for frozen in expected["videos"]:
        what = f"{where}: video {frozen['name']}"
        with findings.step(what):
            findings.expect(frozen["id"] in listed, f"{what} is not in the list")
            check_video(findings, client, frozen, what, where == "backup 1")
    for search in expected["searches"]:
        with findings.step(f"{where}: {search['path']}"):
            wait_until_found(client, search)


def check_video(findings, client, frozen, what, is_encoded_again):
    if is_encoded_again or "files" not in frozen:
        check_becomes_ready(findings, client, frozen["id"], what)
    video = client.json(f"/api/v1/videos/{frozen['id']}")
    findings.expect_kept(without(OF_ENCODING if is_encoded_again else (), frozen["record"]), video, what)
    check_original(findings, client, frozen["id"], frozen["original_sha256"], what)
    if "files" not in frozen:
        return
    if is_encoded_again:
        findings.expect(abs(video["duration_ms"] - frozen["record"]["duration_ms"]) < 200, f"{what} has another length")
        captions = [plain(caption["url"]) for caption in frozen["record"]["captions"]]
        frozen = {**frozen, "files": {"hls": [], "dash": [], "record": captions}}
    elif "cut_sha256" in frozen:
        findings.expect(
            sha256(client.get(video["download"])) == frozen["cut_sha256"], f"{what}: the download has another content"
        )
    check_files(findings, client, video, frozen, what)


def wait_until_found(client, search):
    """The index of captions may be built again after a start."""
    wait_for("the video", lambda: search["finds"] in client.get(quote(search["path"], safe="/?=&")).decode())


def check_files(findings, client, video, frozen, what):
    hashes = {}
    for place, addresses in files_of(client, video).items():
        current = {plain(address): address for address in addresses}
        for name in frozen["files"][place]:
            findings.expect(name in current, f"{what}: {place} does not name {name}")
        for name in set(frozen["files"][place]) & set(current) - set(hashes):
            with findings.step(f"{what}: {name}"):
                hashes[name] = None
                hashes[name] = sha256(client.get(current[name]))
                findings.expect(hashes[name] == frozen["sha256"][name], f"{what}: {name} has another content")


def check_original(findings, client, video, expected_hash, what):
    content = client.get(f"/api/v1/videos/{video}/download")
    findings.expect(sha256(content) == expected_hash, f"{what}: the original has another content")


def check_plays(findings, client, frozen):
    """Today's code writes the playlists, so the hashes of the files do not show that a player can use them."""
    path = client.json(f"/api/v1/videos/{frozen['id']}")["playback"]["hls"]
    check_decodes(findings, client, path, f"data: video {frozen['name']}")


def check_decodes(findings: Findings, client: Client, path: str, what: str) -> None:
    address = f"http://{client.address}{path}"
    # A still screen has a variable frame rate. By default, ffmpeg would round two of its frames to the same time.
    output = ["-enc_time_base:v", "1:90000", "-f", "null", "-"]
    command = ["ffmpeg", "-nostdin", "-v", "error", "-xerror", "-i", address, *output]
    result = subprocess.run(
        command, env={"PATH": os.environ["PATH"]}, capture_output=True, text=True, timeout=DEADLINE_SECONDS
    )
    plays = result.returncode == 0 and not result.stderr
    findings.expect(plays, f"{what} does not play: {result.stderr}")


def check_becomes_ready(findings, client, video, what):
    path = f"/api/v1/videos/{video}"
    wait_for("the transcode", lambda: client.json(path)["state"] in ("ready", "failed"))
    record = client.json(path)
    if record["state"] != "ready":
        raise Failure(f"the transcode has failed: {record['reason']}")
    for address in set().union(*files_of(client, record).values()):
        findings.expect(client.get(address), f"{what}: {address} is empty")


def check_upload(findings, client, upload, folder):
    path = f"/api/v1/uploads/{upload['id']}"
    offset = int(client.succeed("HEAD", path, headers=TUS)[0]["Upload-Offset"])
    findings.expect(offset == upload["offset"], f"data: the upload had {upload['offset']} bytes, has {offset}")
    append_upload(client, upload["id"], (folder / upload["rest"]).read_bytes(), offset)
    check_becomes_ready(findings, client, upload["id"], "data: upload")
    findings.expect_kept(upload["record"], client.json(f"/api/v1/videos/{upload['id']}"), "data: upload")
    check_original(findings, client, upload["id"], upload["original_sha256"], "data: upload")
