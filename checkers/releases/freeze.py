#!/usr/bin/env python3
"""Freezes the data and the interface of a release, for check.py."""

import argparse
import json
import re
import shutil
import sys
import tempfile
from pathlib import Path

from archives import write_archive
from command_line import describe_cli, describe_tritonctl
from freezing.academy.installation import freeze_academy
from freezing.descriptions import describe_people, describe_video
from freezing.lasting import lasting, make_lasting
from freezing.portal.installation import freeze_portal
from freezing.sample_cluster import freeze_cluster
from freezing.sample_installation import (
    PART_BYTES,
    Videos,
    make_clips,
    store_speech,
    store_videos,
    upload,
    wait_until_ready,
)
from freezing.sample_library import store_library
from freezing.sample_school import freeze_school
from freezing.sample_studio import freeze_studio
from metric_names import current_metrics
from programs import Programs, output_of, send_upload
from stored.bucket import write_objects
from stored.video_files import sha256

SPEECH_MODEL = Path(__file__).resolve().parents[2] / ".run/whisper-tiny"


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("bin_dir", type=Path, help="the folder with the programs, built from this checkout")
    bin_dir = parser.parse_args().bin_dir.resolve()
    with tempfile.TemporaryDirectory() as work:
        out = Path(work) / "out"
        (out / "openapi").mkdir(parents=True)
        programs = Programs(bin_dir, out)
        commit = re.search(r"\((\w{8})\w*\)", programs.run("web-svc", "--version").stdout)
        if not commit:
            sys.exit("web-svc --version names no commit: build it in a git checkout")
        freeze(programs, commit[1], Path(work))
        print(write_archive(out, commit[1]))


def freeze(programs, commit, work):
    out, videos, metrics = programs.folder, Videos(make_clips(work)), {}
    expected = {"release": commit, "backups": ["1", "2"], "has_etcd_and_s3": True}

    def describe_interface(program, name, client):
        (out / f"openapi/{name}.json").write_bytes(client.get("/openapi.json"))
        found = current_metrics(programs, program, client)
        metrics[program] = {metric: sorted(found[metric]) for metric in sorted(found)}

    with programs.web("data", "--pack-after-minutes", "0") as anonymous:
        store_videos(anonymous, videos, expected)
        paths = store_library(anonymous, videos, expected)
        describe_interface("web-svc", "web", anonymous.with_token(expected["token"]))
    make_lasting(out / "data/catalog.db")
    store_unpacked(programs, videos, expected)
    store_unfinished(programs, videos, expected, paths)
    make_lasting(out / "data/catalog.db")
    with programs.web(shutil.copytree(out / "data", work / "copy")) as anonymous:
        wait_until_ready(anonymous.signed_in(expected["people"][0]), f"/api/v1/videos/{videos['queued']['id']}")
        expected["tritonctl"] = list(describe_tritonctl(programs, anonymous, expected["token"], videos))
    with programs.serve("storage-svc", work / "node") as node:
        describe_interface("storage-svc", "storage", node)
    expected["videos"] = list(videos.values())
    expected["school"] = freeze_school(programs.bin_dir, out / "school", work)
    expected["studio"] = freeze_studio(programs.bin_dir, out / "studio", work)
    expected["cluster"] = freeze_cluster(programs.bin_dir, out / "cluster", videos.clips)
    expected["academy"] = freeze_academy(programs.bin_dir, out / "academy", work, videos.clips)
    expected["portal"] = freeze_portal(programs.bin_dir, out / "portal", work, videos.clips)
    write_objects(freeze_etcd_and_s3(Programs(programs.bin_dir, work), out), out)
    for name, value in {"expected": expected, "metrics": metrics, "cli": describe_cli(programs)}.items():
        (out / f"{name}.json").write_text(json.dumps(value, indent=1, ensure_ascii=False) + "\n", encoding="utf-8")
    for file in filter(Path.is_file, out.rglob("*")):
        for path in (work, programs.bin_dir, SPEECH_MODEL):
            assert bytes(path) not in file.read_bytes(), f"{file} names a path of this machine"


def store_unpacked(programs, videos, expected):
    """Adds automatic captions and a watch position, whose records stay in their long form."""
    with programs.web("data", "--speech-model", SPEECH_MODEL) as anonymous:
        admin, carla = (anonymous.signed_in(expected["people"][index]) for index in (0, 2))
        store_speech(admin, videos, expected)
        carla.succeed("PUT", f"/api/v1/videos/{videos['replaced']['id']}/position", {"position_ms": 15000})
        for frozen in videos.values():
            describe_video(anonymous, admin, frozen)
    shutil.rmtree(programs.folder / "data/models")


def store_unfinished(programs, videos, expected, paths):
    """Adds a queued video, writes the export and the backups, and then interrupts an upload."""
    with programs.web("data", "--transcode-slots", "0") as anonymous:
        admin = anonymous.signed_in(expected["people"][0])
        videos["queued"] = queue_video(admin, videos.clips["short"])
        for line in (
            "metadata export metadata.jsonl --people",
            "backup create backup",
            "backup create backup --renditions",
        ):
            output_of(programs.tritonctl(anonymous, *line.split(), token=expected["token"]))
        expected["upload"] = interrupt_upload(admin, videos.clips["padded"], programs.folder)
        describe_people(anonymous, admin, expected, videos, paths)


def queue_video(client, clip):
    video = upload(client, clip, "queued.mp4", title="Still queued")
    assert client.json(f"/api/v1/videos/{video}")["state"] == "queued"
    return {"name": "queued", "id": video, "original_sha256": sha256(clip), "record": {"title": "Still queued"}}


def interrupt_upload(client, clip, out):
    offset = PART_BYTES + 1000
    (out / "upload.rest").write_bytes(clip[offset:])
    return {
        "id": send_upload(client, clip, offset, "Unfinished", query="?bulk=true"),
        "offset": offset,
        "rest": "upload.rest",
        "original_sha256": sha256(clip),
        "record": {"title": "Unfinished"},
    }


def freeze_etcd_and_s3(programs, out):
    """Restores the backup into an installation with etcd and S3. Saves the snapshot, and returns the objects."""
    objects, prefix = {}, "tritontube/records/"
    with programs.etcd() as etcd:

        def etcdctl(*args):
            return programs.tool("etcdctl", "--endpoints", etcd, *args).strip()

        with programs.web_with_s3(etcd, objects) as anonymous:
            output_of(programs.tritonctl(anonymous, "backup", "restore", out / "backup"))
        for key in etcdctl("get", "--prefix", "--keys-only", f"{prefix}video/").split():
            etcdctl("put", key, lasting(key.removeprefix(prefix), etcdctl("get", "--print-value-only", key)))
        etcdctl("snapshot", "save", out / "etcd.snapshot")
    return objects


if __name__ == "__main__":
    main()
