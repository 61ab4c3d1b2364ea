"""Leaves work unfinished in the academy: changes of people and groups, and the uploads of new files."""

import contextlib
import sqlite3
import subprocess
import uuid
from collections.abc import Iterator
from pathlib import Path

from findings import Failure
from freezing.lasting import FAR_FUTURE
from freezing.sample_installation import PART_BYTES, Videos
from programs import Client, Programs, append_upload, send_upload, wait_for
from stored.academy.contents import notice_kinds
from stored.academy.work import replace_command, rights_of, write_replacement

WRITES_OF_VIDEOS = "new.key LIKE 'video/%'"
# tritonctl sends this much in each request, and keeps no checkpoint for a file that needs only one.
REQUEST_BYTES = 2 * PART_BYTES
SECOND_REQUESTS = f"new.key LIKE 'upload/%' AND new.value ->> 'offset_bytes' > {REQUEST_BYTES}"
NO_VIDEO = b"This is no video."


def store_belongings(clients: dict[str, Client], belongings: Videos) -> None:
    """Adds the videos that the unfinished work is about."""
    for name in ("lars", "rita", "hugo"):
        belongings.add(clients[name], name, "short", f"{name}.mp4", visibility="private")
    for name in ("for interns", "being replaced", "missed file", "unlisted"):
        belongings.add(clients["anna"], name, "short", f"{name}.mp4", visibility="private")
    share(clients["anna"], belongings["for interns"]["id"], groups=["interns"])


def share(admin: Client, video: str, **audience: list[str]) -> None:
    admin.json(f"/api/v1/videos/{video}", "PATCH", {"shared_with": {"groups": [], "users": [], **audience}})


@contextlib.contextmanager
def refusing(catalog: Path, condition: str) -> Iterator[None]:
    """Lets the commits fail that change such records. Unlike a crash, this always stops the work at the same step."""
    name = f"refuse_{uuid.uuid4().hex}"
    with contextlib.closing(sqlite3.connect(catalog, timeout=30)) as database:
        for event in ("INSERT", "UPDATE"):
            database.execute(
                f"CREATE TRIGGER {name}_{event} BEFORE {event} ON records WHEN {condition} "
                "BEGIN SELECT RAISE(ABORT, 'refused for the freeze'); END"
            )
        yield
        database.executescript(f"DROP TRIGGER {name}_INSERT; DROP TRIGGER {name}_UPDATE")


def begin_task(admin: Client, method: str, path: str, body: dict) -> None:
    status, _, content = admin.request(method, path, body)
    assert status == 503, f"{path} was not interrupted: {status} {content}"


def prepare_stopped_handover(catalog: Path, admin: Client, academy: dict) -> None:
    """The next start cannot continue this handover, because the heir is disabled by then."""
    with refusing(catalog, WRITES_OF_VIDEOS):
        begin_task(admin, "PATCH", f"/api/v1/users/{academy['ids']['hugo']}/belongings", {"owner": "ines"})
    admin.json(f"/api/v1/users/{academy['ids']['ines']}", "PATCH", {"disabled": True})


def interrupt_tasks(catalog: Path, admin: Client, belongings: Videos, academy: dict) -> None:
    """The caller has to stop the service within a minute, because it then tries again."""
    # The renaming first notes the new name in videos with a pending edit, and then changes the members.
    begin_replacement(admin, belongings["for interns"]["id"])
    with refusing(catalog, "new.key LIKE 'user/%'"):
        begin_task(admin, "PATCH", "/api/v1/groups?name=interns", {"name": "trainees"})
    with refusing(catalog, WRITES_OF_VIDEOS):
        begin_task(admin, "PATCH", f"/api/v1/users/{academy['ids']['lars']}/belongings", {"owner": "tom"})
        begin_task(admin, "POST", f"/api/v1/users/{academy['ids']['rita']}/removal", {"trash_videos": True})
    academy["belongings"] = {name: video["id"] for name, video in belongings.items()}


def begin_replacement(admin: Client, video: str) -> str:
    return send_upload(admin, NO_VIDEO, 1, "Broken", replaces=video)


def publish_unlisted(admin: Client, belongings: Videos) -> None:
    """Everybody can still watch this video, but nobody finds it until its new file has arrived."""
    video = belongings["unlisted"]["id"]
    admin.json(f"/api/v1/videos/{video}", "PATCH", {"visibility": "unlisted"})
    begin_replacement(admin, video)
    admin.json(f"/api/v1/videos/{video}", "PATCH", {"visibility": "public"})


def miss_file(admin: Client, belongings: Videos) -> None:
    """Pia keeps her access during the upload of a new file, and Gina regains hers. The upload fails, so Gina waits."""
    video = belongings["missed file"]["id"]
    admin.json(f"/api/v1/videos/{video}", "PATCH", {"visibility": "internal"})
    upload = begin_replacement(admin, video)
    admin.json(f"/api/v1/videos/{video}", "PATCH", {"visibility": "private", "shared_with": {"users": ["pia"]}})
    share(admin, video, users=["pia", "gina"])
    with contextlib.suppress(Failure):
        append_upload(admin, upload, NO_VIDEO[1:], 1)
    assert "missed-file" in notice_kinds(admin.json(f"/api/v1/videos/{video}"))


def interrupt_replacement(
    programs: Programs, anonymous: Client, admin: Client, belongings: Videos, academy: dict
) -> None:
    """Kills tritonctl while it sends a new file. The rights that people gain afterwards have to wait for that."""
    video = belongings["being replaced"]["id"]
    path = f"/api/v1/videos/{video}"
    new = {"title": "Policies", "visibility": "private", "shared_with": {"users": ["pia"]}}
    borrower = admin.json("/api/v1/collections", "POST", new)["id"]
    admin.json(f"/api/v1/collections/{borrower}", "PATCH", {"available_until": FAR_FUTURE})
    admin.json(f"/api/v1/collections/{borrower}/videos", "POST", {"ids": [video], "lend": True})
    admin.json(f"/api/v1/collections/{borrower}/videos/{video}", "PATCH", {"allow_download": True})
    admin.json(f"{path}/links", "POST", {"name": "Auditor"})
    admin.json(path, "PATCH", {"allow_download": False})
    share(admin, video, users=["uwe"])

    replacement = {"video": video, "padding_bytes": REQUEST_BYTES}
    upload = kill_replacement(programs, admin, replacement, academy["token"])

    admin.json(path, "PATCH", {"allow_download": True})
    share(admin, video, users=["uwe", "gina"])
    for is_disabled in (True, False):
        admin.json(f"/api/v1/users/{academy['ids']['uwe']}", "PATCH", {"disabled": is_disabled})
    rights = {
        name: rights_of(anonymous.signed_in(academy["credentials"][name]), video) for name in ("pia", "gina", "uwe")
    }
    assert rights == {"pia": "watch", "gina": "none", "uwe": "none"}, rights
    academy["replacement"] = {**replacement, "upload": upload, "rights": rights}


def kill_replacement(programs: Programs, admin: Client, replacement: dict, token: str) -> str:
    """Returns the id of the upload. The catalog has to refuse SECOND_REQUESTS."""
    catalog = programs.folder / "data/catalog.db"

    def find_upload() -> tuple[str] | None:
        query = "SELECT value ->> 'id' FROM records WHERE key LIKE 'upload/%' AND value ->> 'offset_bytes' = ?"
        with contextlib.closing(sqlite3.connect(catalog, timeout=30)) as database:
            return database.execute(query, [REQUEST_BYTES]).fetchone()

    file = write_replacement(programs, admin, replacement)
    command = [programs.bin_dir / "tritonctl", "--server", f"http://{admin.address}", *replace_command(replacement)]
    env = {**programs.env, "TRITON_TOKEN": token}
    with subprocess.Popen(command, cwd=programs.folder, env=env) as tritonctl:
        try:
            upload = wait_for("the first parts", find_upload)[0]
        finally:
            tritonctl.kill()
    file.unlink()
    return upload
