"""Fills the portal: a small public site with channels, visitors who take part, and an archive that nobody watches."""

import time
from pathlib import Path

from findings import without
from freezing.academy.installation import credentials_of
from freezing.academy.unfinished import WRITES_OF_VIDEOS, begin_task, refusing
from freezing.descriptions import brief, describe_person, describe_video
from freezing.lasting import make_lasting
from freezing.portal.archive import make_archive_clips, store_archive, store_late_report, store_recordings
from freezing.portal.public_site import store_public_site
from freezing.sample_installation import Videos
from programs import Client, Programs, free_address, output_of, wait_until_packed
from stored.portal.clock import CLOCK, count_running_time
from stored.studio import NO_ENCODING

# The login and the history of tritonctl belong to one address. No other installation uses this host.
HOST = "127.0.0.6"
PEOPLE = {
    "mira": {"role": "creator", "display_name": "Mira Maler"},
    "finn": {"role": "viewer", "display_name": "Finn Fischer"},
    "lea": {"role": "viewer", "display_name": "Lea Lang"},
    "otto": {"role": "creator"},
}
# Otto's belongings change their owner while a check runs.
DESCRIBED_PEOPLE = ("anna", "mira", "finn", "lea")
# A later release may show less about the authors of public comments.
OF_AUTHORS = {"author", "by"}


def freeze_portal(bin_dir: Path, folder: Path, work: Path, clips: dict[str, bytes]) -> dict:
    """Writes the data, an export, a backup and the files of tritonctl into `folder`. Returns the facts to check."""
    folder.mkdir()
    programs = Programs(bin_dir, folder)
    catalog = folder / "data/catalog.db"
    videos = Videos({**clips, **make_archive_clips(work)})
    portal = {"address": free_address(HOST), "searches": []}
    with programs.web("data", "--pack-after-minutes", "0", listen=portal["address"]) as anonymous:
        clients = store_people(anonymous, portal)
        paths = store_public_site(anonymous, clients, videos, portal)
        store_late_report(clients["mira"], videos, portal)
        store_recordings(programs, clients, videos, portal)
        portal["handed_over"] = Videos(clips).add(clients["otto"], "left", "short", "left.mp4", visibility="private")
        wait_until_packed(clients["anna"])
        store_archive(clients["mira"], videos, portal)
    with programs.web("data", *NO_ENCODING, env=CLOCK):
        portal["running_time"] = count_running_time(programs)
    (folder / CLOCK["TRITON_TEST_CLOCK"]).unlink()
    make_lasting(catalog)
    with programs.web("data", *NO_ENCODING) as anonymous:
        clients = {name: anonymous.signed_in(credentials_of(name)) for name in DESCRIBED_PEOPLE}
        clients["mira"].succeed("POST", f"/api/v1/videos/{portal['deferred'][-1]['id']}/encoding")
        describe_portal(anonymous, clients, videos, portal, paths)
        output_of(
            programs.tritonctl(anonymous, "metadata", "export", "metadata.jsonl", "--people", token=portal["token"])
        )
        with refusing(catalog, WRITES_OF_VIDEOS):
            begin_task(clients["anna"], "PATCH", f"/api/v1/users/{portal['ids']['otto']}/belongings", {"owner": "anna"})
            output_of(
                programs.tritonctl(anonymous, "backup", "create", "backup", "--renditions", token=portal["token"])
            )
    make_lasting(catalog)
    assert b'"backup-task/' in (folder / "backup/backups/000001/records.jsonl").read_bytes()
    assert any(folder.glob("backup/videos/*/encoded/**/*.excerpts"))
    return portal


def store_people(anonymous: Client, portal: dict) -> dict[str, Client]:
    anonymous.json("/api/v1/setup", "POST", credentials_of("anna"))
    admin = anonymous.signed_in(credentials_of("anna"))
    portal["ids"] = {
        name: admin.json("/api/v1/users", "POST", {**credentials_of(name), **details})["id"]
        for name, details in PEOPLE.items()
    }
    portal["people"] = [credentials_of(name) for name in DESCRIBED_PEOPLE]
    token = {"name": "frozen", "scopes": ["read", "admin"], "expires_at": None}
    portal["token"] = admin.json("/api/v1/tokens", "POST", token)["secret"]
    return {"anna": admin, **{name: anonymous.signed_in(credentials_of(name)) for name in PEOPLE}}


def describe_portal(
    anonymous: Client, clients: dict[str, Client], videos: Videos, portal: dict, paths: dict[str, list[str]]
) -> None:
    admin = clients["anna"]
    portal["videos"] = [describe_video(anonymous, admin, frozen) for frozen in videos.values()]
    for frozen in portal["deferred"]:
        frozen["missing_qualities"] = admin.json(f"/api/v1/videos/{frozen['id']}")["missing_qualities"]
    for person in portal["people"]:
        client = clients[person["name"]]
        person["record"] = client.json("/api/v1/session")["user"]
        describe_person(client, person, videos, paths[person["name"]])
    # The used bytes change with the unfinished work. The default audience is the release's, because nobody chose one.
    portal["people"] = without({"used_bytes", "default_visibility", *OF_AUTHORS}, portal["people"])
    portal["for_visitors"] = {path: without(OF_AUTHORS, brief(anonymous.json(path))) for path in paths["visitor"]}
    portal["account_requests"] = admin.json("/api/v1/account-requests")
    portal["tokens"] = admin.json("/api/v1/tokens")
    portal["notices"] = {
        name: without({"at", "text", *OF_AUTHORS}, clients[name].json("/api/v1/notifications")["items"])
        for name in ("anna", "finn")
    }
    assert all(portal["notices"].values()), portal["notices"]
    portal["frozen_at"] = int(time.time())
