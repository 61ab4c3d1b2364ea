"""Fills an installation with videos and people."""

import functools
import json
import re
import subprocess

from programs import wait_for
from stored.video_files import padded, sha256

PART_BYTES = 8 << 20
SUBRIP = "1\n00:00:00,200 --> 00:00:00,900\n{}\n"
SPEECH = "Hello and welcome to this lecture. Today we are going to talk about the history of the computer."


def make_clip(folder, name, *args):
    subprocess.run(["ffmpeg", "-v", "error", "-y", *args, "-fflags", "+bitexact", name], cwd=folder, check=True)
    return (folder / name).read_bytes()


def make_clips(folder):
    ffmpeg = functools.partial(make_clip, folder)

    def source(seconds, size):
        return ["-f", "lavfi", "-i", f"testsrc=d={seconds}:s={size}:r=10", "-f", "lavfi", "-i", f"sine=d={seconds}"]

    (folder / "fr.srt").write_text(SUBRIP.format("Bonjour la girafe"))
    ffmpeg("speech.wav", "-f", "lavfi", "-i", f"flite=voice=slt:text='{SPEECH}'")
    small = ["-pix_fmt", "yuv420p", "-b:a", "24k"]
    clips = {
        "long": ffmpeg(
            "long.mkv",
            *source(7, "640x360"),
            "-i",
            "fr.srt",
            "-metadata:s:s:0",
            "language=fre",
            "-c:v",
            "mpeg4",
            "-q:v",
            "25",
            "-c:a",
            "aac",
            "-c:s",
            "srt",
            *small,
        ),
        "short": ffmpeg("short.mp4", *source(1, "160x90"), *small),
        "watched": ffmpeg("watched.mp4", "-f", "lavfi", "-i", "color=blue:d=40:s=160x90:r=2", "-pix_fmt", "yuv420p"),
        "sound": ffmpeg("sound.m4a", "-f", "lavfi", "-i", "sine=d=1", "-b:a", "24k"),
        "lesson": ffmpeg("lesson.mp4", *source(9, "160x90"), *small),
        "speech": ffmpeg(
            "speech.mp4", "-f", "lavfi", "-i", "color=green:d=8:s=160x90:r=2", "-i", "speech.wav", "-b:a", "48k"
        ),
        "picture": ffmpeg("picture.jpg", "-f", "lavfi", "-i", "smptebars=s=320x180", "-frames:v", "1"),
    }
    # An original of two parts.
    clips["padded"] = padded(clips["short"], PART_BYTES)
    return clips


class Videos(dict):
    """The facts about each video, by its name."""

    def __init__(self, clips):
        self.clips = clips

    def note(self, client, name, clip, video):
        self[name] = {"name": name, "id": video, "original_sha256": sha256(self.clips[clip])}
        wait_until_ready(client, f"/api/v1/videos/{video}")
        return f"/api/v1/videos/{video}"

    def add(self, client, name, clip, file_name, **fields):
        return self.note(client, name, clip, upload(client, self.clips[clip], file_name, **fields))


def store_videos(anonymous, videos, expected):
    add, clips = videos.add, videos.clips
    description = "First line\nZweite Zeile: Häuser"
    path = add(anonymous, "public", "long", "Vorlesung 1.mkv", description=description, visibility="public")
    anonymous.json(path, "PATCH", {"title": "Edited: Größe 東京タワー 🎬"})
    put_captions(anonymous, path, SUBRIP.format("Hello zebra"))
    vtt = "WEBVTT\n\n00:00.200 --> 00:00.900\n[Musik] Grüße\n".encode()
    anonymous.succeed("PUT", f"{path}/captions/de?label=Deutsch%20UT&kind=captions", vtt, {"Content-Type": "text/vtt"})
    add(anonymous, "unlisted", "padded", "two parts.mp4", visibility="unlisted")
    add(anonymous, "private", "short", "private.mp4", title="Private", visibility="private")
    add(anonymous, "sound", "sound", "sound.m4a", title="Only sound", visibility="public")
    gone = add(anonymous, "deleted", "short", "deleted.mp4")
    anonymous.succeed("DELETE", gone + "?now=true")
    del videos["deleted"]
    expected["searches"] = [{"path": "/api/v1/videos?q=Edited", "finds": videos["public"]["id"]}]

    people = expected["people"] = add_people(anonymous)
    admin, ben, carla = (anonymous.signed_in(person) for person in people[:3])
    admin.succeed("PUT", f"{path}/poster", clips["picture"], {"Content-Type": "image/jpeg"})
    add(ben, "internal", "short", "internal.mp4", title="For everyone with an account", visibility="internal")
    path = add(
        ben,
        "shared",
        "watched",
        "lesson.mp4",
        title="For class 7b",
        visibility="private",
        description="0:00 Start\n0:15 Middle\n0:30 End",
    )
    ben.json(path, "PATCH", {"shared_with": {"groups": ["class 7b"], "users": []}})
    ben.json(f"{path}/poster", "PUT", {"time_ms": 20000})
    put_captions(ben, path, SUBRIP.format("Only for the class"))
    admin.json(
        f"/api/v1/videos/{videos['private']['id']}", "PATCH", {"shared_with": {"groups": [], "users": ["dieter"]}}
    )
    link = {"name": "Grandparents", "password": "frozen password of the link"}
    token = token_of(ben.json(f"{path}/links", "POST", {**link, "download": True}))
    wrong = anonymous.request("POST", f"/api/v1/links/{token}", {"password": "wrong"})[0]
    expected["links"] = [{**link, "token": token, "video": videos["shared"]["id"], "wrong_password_status": wrong}]
    carla.succeed("PUT", f"{path}/position", {"position_ms": 17000})
    ben.succeed("PUT", f"{path}/position", {"position_ms": 21000})
    expected["token"] = admin.json(
        "/api/v1/tokens", "POST", {"name": "frozen", "scopes": ["read", "upload", "manage", "admin"]}
    )["secret"]
    expected["searches"].append({"path": "/api/v1/search?q=zebra", "finds": videos["public"]["id"]})


def store_speech(admin, videos, expected):
    path = videos.add(admin, "speech", "speech", "speech.mp4")
    admin.json(f"{path}/transcription", "POST", {"language": "en"})
    wait_for("the captions", lambda: admin.json(path)["transcription"]["state"] == "done")
    expected["searches"].append({"path": "/api/v1/search?q=computer", "finds": videos["speech"]["id"]})


def add_people(anonymous):
    people = [
        {"name": name, "password": f"frozen password of {name}"}
        for name in ["anna", "ben", "carla", "dieter", "emil", "fatma"]
    ]
    anonymous.json("/api/v1/setup", "POST", people[0])
    admin = anonymous.signed_in(people[0])
    details = [
        {"role": "creator", "groups": ["teachers"], "display_name": "Ben Müller"},
        {"role": "viewer", "groups": ["class 7b", "choir"]},
        {"role": "viewer"},
        {"role": "viewer", "groups": ["class 7b"]},
        {"role": "creator"},
    ]
    ids = [
        admin.json("/api/v1/users", "POST", {**person, **more})["id"]
        for person, more in zip(people[1:], details, strict=True)
    ]
    admin.json(f"/api/v1/users/{ids[0]}", "PATCH", {"quota_bytes": 1 << 30})
    admin.json(f"/api/v1/users/{ids[3]}", "PATCH", {"disabled": True})
    return people


def upload(client, content, file_name, request=("POST", "/api/v1/videos"), **fields):
    parts = [f'name="{name}"\r\n\r\n{value}'.encode() for name, value in fields.items()]
    parts.append(f'name="file"; filename="{file_name}"\r\n\r\n'.encode() + content)
    body = (
        b"".join(b"--frozen\r\nContent-Disposition: form-data; " + part + b"\r\n" for part in parts) + b"--frozen--\r\n"
    )
    answer = client.succeed(*request, body, {"Content-Type": "multipart/form-data; boundary=frozen"})[1]
    return json.loads(answer)["id"]


def wait_until_ready(client, path):
    wait_for(path, lambda: client.json(path)["state"] == "ready")


def put_captions(client, path, text):
    client.succeed("PUT", f"{path}/captions/en", text.encode(), {"Content-Type": "application/x-subrip"})


def token_of(link):
    return re.split("[/#]", link["url"])[-1]
