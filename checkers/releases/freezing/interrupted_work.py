"""Leaves work unfinished in the school: messages whose receivers are down, two broadcasts, and an encoding."""

import subprocess
import time

from findings import plain, without
from freezing.sample_installation import upload
from peers.surroundings import encoder_arguments
from programs import wait_for
from stored.video_files import hls_files, played_ms, recorded_ms, sha256

SLICE_BYTES = 8192


def queue_messages(peers, anonymous, videos, school):
    """Causes three mails and an event, which their receivers refuse for now."""
    admin, tina, paul = (anonymous.signed_in(person) for person in school["people"][:3])
    peers.mail.is_down = True
    peers.webhook.is_down = True
    subscription = {"url": f"http://{peers.webhook.address}/events", "events": ["comment.created"]}
    webhook = admin.json("/api/v1/webhooks", "POST", subscription)
    tina.json(f"/api/v1/users/{tina.json('/api/v1/session')['user']['id']}", "PATCH", {"mail_notices": "at-once"})
    question = {"collection": school["home"], "text": "Is this in the test?"}
    paul.json(f"/api/v1/videos/{videos['slides']['id']}/comments", "POST", question)
    invitation = admin.json("/api/v1/invitations", "POST", {"role": "creator", "email": "nora@school.example"})

    rosa = anonymous.signed_in(school["people"][3]).json("/api/v1/session")["user"]["id"]
    admin.json(f"/api/v1/users/{rosa}", "PATCH", {"email": "rosa@school.example"})
    tina.succeed("POST", school["assignment"]["missing"].replace("/missing", "/reminders"))

    def refused_mail(address, text):
        def find():
            return next((mail for mail in peers.mail.refused if mail["to"] == address and text in mail["text"]), None)

        return {"to": address, "id": wait_for(f"the mail to {address}", find)["id"], "contains": text}

    school["mails"] = [
        refused_mail("tina@school.example", question["text"]),
        refused_mail("nora@school.example", invitation["url"]),
        refused_mail("rosa@school.example", "Explain a cell"),
    ]
    request = wait_for("the event", lambda: peers.webhook.refused)[0]
    school["webhook"] = {
        "record": {name: webhook[name] for name in ("id", "events", "created_at")},
        "secret": webhook["secret"],
        "waiting": {"id": request["id"], "event": request["event"]},
    }


def interrupt_work(peers, anonymous, videos, school):
    """The caller has to kill the service at once, because the upload is still being encoded."""
    tina = anonymous.signed_in(school["people"][1])
    queue_grade(peers, anonymous, school)
    from_browser = begin_browser_broadcast(tina, videos.clips["from the browser"])
    stream = tina.json("/api/v1/streams", "POST", {"title": "Gym", "low_latency": True})
    (peers.programs.folder / "long.flv").write_bytes(videos.clips["long broadcast"])
    arguments = ["ffmpeg", "-nostdin", "-re", *encoder_arguments(anonymous, stream["key"], "long.flv")]
    with subprocess.Popen(arguments, cwd=peers.programs.folder, env=peers.programs.env) as encoder:
        try:
            video = wait_for("the broadcast", lambda: tina.json(f"/api/v1/streams/{stream['id']}")["video"])
            wait_until_playable(tina, video)
            from_encoder = {"name": "broadcast from an encoder", "id": video}
            film = begin_encoding(tina, videos.clips["film"])
        finally:
            encoder.kill()
    (peers.programs.folder / "long.flv").unlink()
    school["interrupted"] = {"broadcasts": [from_browser, from_encoder], "upload": film}


def queue_grade(peers, anonymous, school):
    platform = peers.platform
    platform.is_down = True
    learner = platform.launch(anonymous, "lena", "Learner", school["course"]["video"])
    learner.succeed("POST", "/api/v1/lti/session/progress", {"played": [{"start_ms": 0, "end_ms": 3000}]})
    score = wait_for("the grade", lambda: platform.refused)[0]
    school["course"]["waiting_score"] = without({"timestamp"}, score)


def begin_browser_broadcast(client, clip):
    video = client.json("/api/v1/broadcasts", "POST", {"title": "From the browser"})["id"]
    for number, start in enumerate(range(0, len(clip), SLICE_BYTES)):
        piece = clip[start : start + SLICE_BYTES]
        headers = {"Content-Type": "application/octet-stream"}
        client.succeed("PUT", f"/api/v1/videos/{video}/slices/{number}", piece, headers)
    wait_until_playable(client, video)
    return {"name": "broadcast from a browser", "id": video, "original_sha256": sha256(clip)}


def begin_encoding(client, clip):
    video = upload(client, clip, "film.mkv", title="Half encoded")
    wait_until_playable(client, video)
    return {"name": "half encoded upload", "id": video, "original_sha256": sha256(clip), "duration_ms": 40_000}


def wait_until_playable(client, video):
    wait_for("the first segments", lambda: client.json(f"/api/v1/videos/{video}")["playable"])


def describe_interrupted_work(anonymous, school):
    """Records what a copy of the crashed installation shows while it encodes nothing."""
    admin = anonymous.signed_in(school["people"][0])
    film = school["interrupted"]["upload"]
    for frozen in [*school["interrupted"]["broadcasts"], film]:
        video = admin.json(f"/api/v1/videos/{frozen['id']}")
        assert video["playable"] and video["state"] != "ready", f"{frozen['name']} was not interrupted: freeze again"
        frozen["record"] = {name: video[name] for name in ("title", "owner", "visibility", "created_at")}
        addresses = sorted(hls_files(admin, video["playback"]["hls"]))
        frozen["sha256"] = {plain(address): sha256(admin.get(address)) for address in addresses}
        length_ms = played_ms if frozen is film else recorded_ms
        frozen["played_ms"] = length_ms(admin, video["playback"]["hls"])
    assert film["played_ms"] < film["duration_ms"] / 2, "most of the upload was encoded: freeze again"
    school["notices"] = {}
    for person in school["people"][1:]:
        notices = anonymous.signed_in(person).json("/api/v1/notifications")["items"]
        assert notices, person["name"]
        school["notices"][person["name"]] = without({"at", "text"}, notices)
    school["frozen_at"] = int(time.time())
