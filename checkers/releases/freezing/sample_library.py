"""Adds site settings, a collection with its links and statistics, and edits to the sample installation."""

from findings import without
from freezing.descriptions import describe_video
from freezing.lasting import FAR_FUTURE
from freezing.sample_installation import SUBRIP, put_captions, token_of, wait_until_ready
from programs import send_upload, wait_for, wait_until_packed
from stored.video_files import sha256


def store_library(anonymous, videos, expected):
    """Returns the paths whose answers show the result, by the person who asks."""
    admin, ben, carla = (anonymous.signed_in(person) for person in expected["people"][:3])
    admin.json("/api/v1/groups", "POST", {"name": "nobody yet"})
    invitation = {"role": "creator", "groups": ["choir"]}
    invitation_token = token_of(admin.json("/api/v1/invitations", "POST", {**invitation, "uses_max": 30}))
    admin.json(
        "/api/v1/site",
        "PATCH",
        {
            "name": "Schule am Süd",
            "accent": "#1a6b3c",
            "legal_url": "https://example.com/imprint",
            "default_visibility": "internal",
        },
    )
    admin.succeed("PUT", "/api/v1/site/logo", videos.clips["picture"], {"Content-Type": "image/jpeg"})
    admin.json(f"/api/v1/videos/{videos['sound']['id']}", "PATCH", {"allow_download": False})

    access = {
        "visibility": "private",
        "shared_with": {"groups": ["class 7b"]},
        "editors": {"users": ["fatma"], "groups": ["teachers"]},
    }
    course = ben.json(
        "/api/v1/collections", "POST", {"title": "Biologie für 7b", "description": "Cells", "order": "manual", **access}
    )["id"]
    path = f"/api/v1/collections/{course}"
    ben.json(path, "PATCH", {"takes_attendance": True})
    lesson = videos.add(
        ben, "cut", "lesson", "cells.mp4", collection=course, tags="mitosis,Prüfung", recorded_at="1999-07-12T14:30:00Z"
    )
    videos.add(ben, "replaced", "short", "first try.mp4", collection=course, available_from="2020-01-01T00:00:00Z")
    videos.add(ben, "withheld", "short", "solution.mp4", collection=course, available_from=FAR_FUTURE)
    ben.json(f"{path}/videos", "POST", {"ids": [videos["public"]["id"]], "before": videos["replaced"]["id"]})
    expected["searches"].append({"path": "/api/v1/videos?all=true&tag=Prüfung", "finds": videos["cut"]["id"]})
    saved = f"/api/v1/collections/{carla.json('/api/v1/saved')['id']}/videos"
    carla.json(saved, "POST", {"ids": [videos["sound"]["id"]]})
    carla.succeed("PUT", f"{path}/pin")

    guest = {"password": "frozen password of the guests"}
    guest_token = token_of(ben.json(f"{path}/links", "POST", {**guest, "name": "Parents", "download": True}))
    token = token_of(
        ben.json(
            f"{path}/hand-in-links", "POST", {"name": "Homework", "expires_at": FAR_FUTURE, "quota_bytes": 1 << 20}
        )
    )
    homework = send_upload(
        anonymous, videos.clips["short"], len(videos.clips["short"]), "Homework", {"Hand-In-Token": token}
    )
    record = ben.json(videos.note(ben, "handed in", "short", homework))

    # The curve needs five viewers.
    for end_ms in range(4000, 10000, 1000):
        report = {"begins_view": True, "played": [{"start_ms": 0, "end_ms": end_ms}]}
        anonymous.succeed("POST", carla.json(lesson)["playback"]["played"], report)
    carla.succeed("POST", f"{lesson}/attendance", report)
    wait_for(
        "the statistics",
        lambda: ben.json(f"{lesson}/statistics")["views"] == 6 and ben.json(f"{path}/attendance")["items"],
    )

    expected["library"] = {
        "logo_sha256": sha256(anonymous.get("/api/v1/site/logo")),
        "guest_link": {**guest, "path": f"/api/v1/collection-links/{guest_token}"},
        "hand_in_link": {
            "token": token,
            "video": homework,
            "record": {name: record[name] for name in ("collection", "owner", "hand_in")},
        },
        "invitation": {"path": f"/api/v1/invitations/{invitation_token}", "record": invitation},
        "undos": list(store_edits(anonymous, admin, videos)),
    }
    return {
        "anna": ["/api/v1/groups", "/api/v1/site"],
        "ben": [
            "/api/v1/history",
            "/api/v1/my-videos",
            f"{lesson}/statistics",
            f"{path}/links",
            f"{path}/hand-in-links",
        ],
        "carla": ["/api/v1/history", "/api/v1/continue", "/api/v1/collections?pinned=true", f"{path}/videos", saved],
        "dieter": ["/api/v1/collections"],
        "fatma": [path, f"{path}/videos", f"{path}/statistics", f"{path}/attendance"],
    }


def store_edits(anonymous, admin, videos):
    """Yields the request that takes each change back, with the video as it was before."""
    path = f"/api/v1/videos/{videos['cut']['id']}"
    cues = [(0, "The beginning stays"), (3, "The middle goes"), (7, "The walrus moves")]
    put_captions(
        admin, path, "\n".join(f"{at + 1}\n00:00:0{at},200 --> 00:00:0{at},900\n{text}\n" for at, text in cues)
    )
    before = describe_video(anonymous, admin, dict(videos["cut"]))
    admin.json(f"{path}/cuts", "PUT", {"keep": [{"start_ms": 0, "end_ms": 2500}, {"start_ms": 5300, "end_ms": 9000}]})
    wait_until_ready(admin, path)
    videos["cut"]["cut_sha256"] = sha256(admin.get(admin.json(path)["download"]))
    yield {"name": "undoing the cut", "method": "DELETE", "path": f"{path}/cuts", "video": before}

    path = f"/api/v1/videos/{videos['replaced']['id']}"
    put_captions(admin, path, SUBRIP.format("Of the first file"))
    before = without({"former"}, describe_video(anonymous, admin, videos["replaced"]))
    videos.add(admin, "replaced", "watched", "second try.mp4", request=("PUT", f"{path}/file"))
    put_captions(admin, path, SUBRIP.format("Of the second file"))
    former = admin.json(path)["files"]["former"][0]["id"]
    yield {
        "name": "bringing the file back",
        "method": "POST",
        "path": f"{path}/former-files/{former}/restore",
        "video": before,
    }

    path = videos.add(admin, "in the trash", "short", "trash.mp4")
    before = describe_video(anonymous, admin, videos.pop("in the trash"))
    # Videos in the trash are not packed.
    wait_until_packed(admin)
    admin.succeed("DELETE", path)
    yield {"name": "restoring from the trash", "method": "POST", "path": f"{path}/restore", "video": before}
