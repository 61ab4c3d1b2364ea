"""Fills the academy: a small installation with an imported table, a course, and interrupted changes of people."""

import contextlib
import shutil
from pathlib import Path

from findings import without
from freezing.academy.course import store_course
from freezing.academy.table import store_table
from freezing.academy.unfinished import (
    SECOND_REQUESTS,
    interrupt_replacement,
    interrupt_tasks,
    miss_file,
    prepare_stopped_handover,
    publish_unlisted,
    refusing,
    store_belongings,
)
from freezing.descriptions import describe_person, describe_video
from freezing.lasting import make_lasting
from freezing.sample_installation import Videos, make_clip, wait_until_ready
from programs import Client, Programs, free_address, output_of, wait_for, wait_until_packed
from stored.academy.contents import inventory_of, notice_kinds
from stored.academy.work import experience_sums, finding_codes

# A checkpoint of tritonctl belongs to one address. No other installation uses this host.
HOST = "127.0.0.5"
PEOPLE = {
    "tom": {"role": "creator"},
    "pia": {"role": "viewer", "groups": ["staff"]},
    "ole": {"role": "viewer", "groups": ["staff"]},
    "gina": {"role": "viewer", "groups": ["guests"]},
    "uwe": {"role": "viewer", "groups": ["interns"]},
    **{name: {"role": "creator"} for name in ("eva", "lars", "rita", "hugo", "ines")},
}
# The other people change or leave while a check runs.
DESCRIBED_PEOPLE = ("anna", "tom", "pia", "ole", "gina")


def freeze_academy(bin_dir: Path, folder: Path, work: Path, clips: dict[str, bytes]) -> dict:
    """Writes the data, an export, a backup and the files of tritonctl into `folder`. Returns the facts to check."""
    folder.mkdir()
    programs = Programs(bin_dir, folder)
    catalog = folder / "data/catalog.db"
    videos = Videos({**clips, **make_academy_clips(work)})
    belongings = Videos(clips)
    academy = {"address": free_address(HOST), "searches": []}
    with programs.web("data", "--pack-after-minutes", "0") as anonymous:
        clients = store_people(anonymous, academy)
        store_table(programs, anonymous, clients, videos, academy)
        paths = store_course(anonymous, clients, videos, academy)
        store_sound(clients["tom"], videos, academy)
        store_belongings(clients, belongings)
        wait_until_packed(clients["anna"])
    make_lasting(catalog)
    with programs.web("data") as anonymous:
        clients = {name: anonymous.signed_in(credentials_of(name)) for name in ("anna", *PEOPLE) if name != "eva"}
        describe_academy(anonymous, clients, videos, academy, paths)
        for line in ("metadata export metadata.jsonl --people", "backup create backup --renditions"):
            output_of(programs.tritonctl(anonymous, *line.split(), token=academy["token"]))
        prepare_stopped_handover(catalog, clients["anna"], academy)
    with contextlib.ExitStack() as after_stop, programs.web("data", listen=academy["address"]) as anonymous:
        # The last request of the killed tritonctl may arrive at any time.
        after_stop.enter_context(refusing(catalog, SECOND_REQUESTS))
        admin = anonymous.signed_in(academy["people"][0])
        wait_for("the stopped handover", lambda: "handover-stopped" in finding_codes(admin))
        store_experience(anonymous, admin, academy)
        miss_file(admin, belongings)
        publish_unlisted(admin, belongings)
        interrupt_replacement(programs, anonymous, admin, belongings, academy)
        interrupt_tasks(catalog, admin, belongings, academy)
    make_lasting(catalog)
    academy["inventory"] = describe_inventory(programs, work)
    return academy


def make_academy_clips(folder: Path) -> dict[str, bytes]:
    def screen(name: str, seconds: int, size: str, sound_filters: str) -> bytes:
        picture = ["-f", "lavfi", "-i", f"smptehdbars=s={size}:r=25"]
        voice = ["-f", "lavfi", "-i", "flite=voice=slt:text='Please close the door. Then wash your hands.'"]
        options = ["-af", f"volume=-25dB,{sound_filters}", "-t", str(seconds), "-pix_fmt", "yuv420p", "-b:a", "16k"]
        return make_clip(folder, name, *picture, *voice, *options)

    return {
        "screen": screen("screen.mp4", 12, "640x360", "pan=stereo|c0=c0,apad"),
        "whisper": screen("whisper.mp4", 4, "160x90", "apad"),
        "talk": make_clip(folder, "talk.mp4", "-f", "lavfi", "-i", "color=red:d=9:s=160x90:r=2", "-pix_fmt", "yuv420p"),
    }


def credentials_of(name: str) -> dict[str, str]:
    return {"name": name, "password": f"frozen password of {name}"}


def store_people(anonymous: Client, academy: dict) -> dict[str, Client]:
    anonymous.json("/api/v1/setup", "POST", credentials_of("anna"))
    admin = anonymous.signed_in(credentials_of("anna"))
    academy["ids"] = {
        name: admin.json("/api/v1/users", "POST", {**credentials_of(name), **details})["id"]
        for name, details in PEOPLE.items()
    }
    academy["people"] = [credentials_of(name) for name in DESCRIBED_PEOPLE]
    academy["credentials"] = {name: credentials_of(name) for name in PEOPLE}
    token = {"name": "frozen", "scopes": ["read", "upload", "manage", "admin"]}
    academy["token"] = admin.json("/api/v1/tokens", "POST", token)["secret"]
    return {"anna": admin, **{name: anonymous.signed_in(credentials_of(name)) for name in PEOPLE}}


def store_sound(tom: Client, videos: Videos, academy: dict) -> None:
    """Adds a screen recording with mended sound, and a video whose owner has undone the mending."""
    path = videos.add(tom, "mended", "screen", "screen.mp4")
    assert {"sound-raised", "sound-centred"} <= notice_kinds(tom.json(path)), tom.json(path)
    academy["mended"] = videos["mended"]["id"]
    path = videos.add(tom, "as recorded", "whisper", "whisper.mp4")
    tom.json(f"{path}/sound", "PUT", {"mended": False})
    wait_for("the recorded sound", lambda: notice_kinds(tom.json(path)) == {"sound-as-recorded"})
    wait_until_ready(tom, path)


def describe_academy(
    anonymous: Client, clients: dict[str, Client], videos: Videos, academy: dict, paths: dict[str, list[str]]
) -> None:
    admin = clients["anna"]
    academy["videos"] = [describe_video(anonymous, admin, frozen) for frozen in videos.values()]
    for person in academy["people"]:
        client = clients[person["name"]]
        person["record"] = client.json("/api/v1/session")["user"]
        describe_person(client, person, videos, paths.get(person["name"], []))
    # The used bytes include unfinished uploads, which no backup has.
    academy["people"] = without({"used_bytes"}, academy["people"])
    academy["timeline"] = admin.json(f"/api/v1/admin/videos/{academy['mended']}/timeline")
    assert academy["timeline"]["steps"] and academy["timeline"]["trace_id"]


def store_experience(anonymous: Client, admin: Client, academy: dict) -> None:
    report = {"played_ms": 9000, "waited_ms": 700, "height": 720, "start": "played", "start_ms": 3000}
    anonymous.succeed("POST", "/media/experience", {**report, "error": "network"})
    wait_for("the experience", lambda: all(experience_sums(admin).values()))
    academy["experience"] = experience_sums(admin)


def describe_inventory(programs: Programs, work: Path) -> dict[str, list[dict]]:
    """Asks a copy of the node. It has other inodes, so its answers come from the blobs and not from the index."""
    node_folder = programs.folder / "data/node"
    partitions = [str(int(file.name.removeprefix("blobs-"))) for file in sorted(node_folder.glob("index/blobs-*"))]
    assert partitions, "the node has written no index"
    with programs.serve("storage-svc", shutil.copytree(node_folder, work / "academy-node")) as node:
        return {partition: inventory_of(node, partition) for partition in partitions}
