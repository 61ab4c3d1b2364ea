"""Fills the studio: a small installation with early renditions and a pending cut.

It is apart from the school, whose encoders would finish the cut before the crash.
"""

import shutil
from pathlib import Path

from findings import plain, without
from freezing.descriptions import describe_video
from freezing.interrupted_work import wait_until_playable
from freezing.lasting import make_lasting
from freezing.sample_installation import Videos, make_clip, upload, wait_until_ready
from programs import Client, Programs, output_of
from stored.video_files import hls_files, sha256

# A shorter video of this size gets no early renditions.
LECTURE_SECONDS = 120
# A player has begun, and has then jumped ahead.
PLAYED_FILES = ("/early/init.mp4", "/early/seg-00001.m4s", "/early/seg-00030.m4s")


def freeze_studio(bin_dir: Path, folder: Path, work: Path) -> dict:
    """Writes the data, an export and a backup into `folder`. Returns the facts to check."""
    folder.mkdir()
    programs = Programs(bin_dir, folder)
    videos = Videos({"lecture": make_lecture(work, LECTURE_SECONDS), "talk": make_lecture(work, 6)})
    people = [{"name": name, "password": f"frozen password of {name}"} for name in ("anna", "olga", "nils")]
    studio = {"people": people}
    with programs.web("data", "--transcode-slots", "1", crashes=True) as anonymous:
        anonymous.json("/api/v1/setup", "POST", people[0])
        admin = anonymous.signed_in(people[0])
        for person in people[1:]:
            admin.json("/api/v1/users", "POST", {**person, "role": "viewer"})
        videos.add(admin, "pending cut", "talk", "talk.mkv", visibility="private")
        studio["ready"] = play_early(admin, videos.clips["lecture"], "ready video")
        wait_until_ready(admin, f"/api/v1/videos/{studio['ready']['id']}")
        studio["half_encoded"] = play_early(admin, videos.clips["lecture"], "half encoded video")
    # The encoders have left named pipes there, which cannot be copied.
    shutil.rmtree(folder / "data/work")
    make_lasting(folder / "data/catalog.db")
    with programs.web("data", "--transcode-slots", "0") as anonymous:
        admin = anonymous.signed_in(people[0])
        state = admin.json(f"/api/v1/videos/{studio['half_encoded']['id']}")["state"]
        assert state != "ready", "the encoding was not interrupted: freeze again"
        studio["cut"] = begin_cut(anonymous, admin, videos["pending cut"])
        token = admin.json("/api/v1/tokens", "POST", {"name": "frozen", "scopes": ["read", "admin"]})["secret"]
        for line in ("metadata export metadata.jsonl --people", "backup create backup --renditions"):
            output_of(programs.tritonctl(anonymous, *line.split(), token=token))
    make_lasting(folder / "data/catalog.db")
    return studio


def make_lecture(folder: Path, seconds: int) -> bytes:
    sources = ["-f", "lavfi", "-i", "testsrc=s=96x54:r=2", "-f", "lavfi", "-i", "anullsrc=cl=mono"]
    codecs = ["-c:v", "mpeg4", "-q:v", "25", "-c:a", "aac", "-b:a", "16k"]
    # Like the recording of a browser, the file has no index. So its plan gets entry points.
    return make_clip(folder, f"lecture-{seconds}.mkv", *sources, "-t", str(seconds), *codecs, "-live", "1")


def play_early(admin: Client, clip: bytes, name: str) -> dict:
    """Uploads a public video, and asks for a few of its early segments."""
    video = upload(admin, clip, "lecture.mkv", title=name, visibility="public")
    wait_until_playable(admin, video)
    files = sorted(map(plain, hls_files(admin, f"/media/{video}/master.m3u8")))
    hashes = {file: sha256(admin.get(file)) for file in files if file.endswith(PLAYED_FILES)}
    assert len(hashes) == len(PLAYED_FILES), f"the {name} does not play early: freeze again"
    return {
        "name": name,
        "id": video,
        "original_sha256": sha256(clip),
        "duration_ms": LECTURE_SECONDS * 1000,
        "early_files": files,
        "sha256": hashes,
        "unplayed": max(file for file in files if "/early/seg-" in file),
    }


def begin_cut(anonymous: Client, admin: Client, frozen: dict) -> dict:
    """Olga could watch before the cut. Nils gets access afterwards, so he has to wait for it."""
    path = f"/api/v1/videos/{frozen['id']}"
    admin.json(path, "PATCH", {"shared_with": {"groups": [], "users": ["olga"]}})
    admin.json(f"{path}/cuts", "PUT", {"keep": [{"start_ms": 2000, "end_ms": 5000}]})
    admin.json(path, "PATCH", {"shared_with": {"groups": [], "users": ["olga", "nils"]}})
    describe_video(anonymous, admin, frozen)
    assert frozen["record"]["cuts"]["pending"]
    return {**without({"progress"}, frozen), "duration_ms": 3000}
