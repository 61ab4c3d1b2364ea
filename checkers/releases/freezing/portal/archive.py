"""Adds the portal's archive: passthroughs, ladders that wait for viewers, and the recordings of a watched folder."""

from pathlib import Path

from freezing.academy.installation import credentials_of
from freezing.sample_installation import SUBRIP, Videos, make_clip
from freezing.sample_studio import LECTURE_SECONDS, make_lecture
from programs import Client, Programs, output_of
from stored.academy.contents import video_ids
from stored.portal.work import RECORDINGS
from stored.video_files import padded

WHEN_WATCHED = ("POST", "/api/v1/videos?encode=when-watched")
MEETING_SECONDS = 13


def make_archive_clips(folder: Path) -> dict[str, bytes]:
    picture = ["-f", "lavfi", "-i", f"smptehdbars=d={MEETING_SECONDS}:s=640x360:r=5"]
    return {
        "meeting": make_clip(folder, "meeting.mp4", *picture, "-c:v", "libx264", "-g", "10", "-pix_fmt", "yuv420p"),
        "lecture": make_lecture(folder, LECTURE_SECONDS),
    }


def store_archive(mira: Client, videos: Videos, portal: dict) -> None:
    """Adds a complete passthrough, and three videos without their ladder. The caller orders that of the last one."""
    videos.add(mira, "passthrough", "meeting", "meeting.mp4", visibility="public")
    deferred = Videos(videos.clips)
    for name, clip, seconds in (
        ("unwatched passthrough", "meeting", MEETING_SECONDS),
        ("unwatched lecture", "lecture", LECTURE_SECONDS),
        ("ordered ladder", "meeting", MEETING_SECONDS),
    ):
        path = deferred.add(mira, name, clip, name, request=WHEN_WATCHED, visibility="private")
        assert mira.json(path)["missing_qualities"]["on_request"] == (clip == "lecture")
        deferred[name]["duration_ms"] = seconds * 1000
    portal["deferred"] = list(deferred.values())


def store_late_report(mira: Client, videos: Videos, portal: dict) -> None:
    """Only the video's record knows the length of its first file, which a browser may still report on."""
    path = videos.add(mira, "replaced", "watched", "long.mp4", visibility="public")
    playback = mira.json(path)["playback"]
    address = f"{playback['played']}?generation={playback['generation']}"
    portal["late_report"] = {"video": path, "address": address, "played_ms": 30_000}
    videos.add(mira, "replaced", "short", "short.mp4", request=("PUT", f"{path}/file"))
    former = mira.json(path)["files"]["former"][0]["id"]
    mira.succeed("DELETE", f"{path}/former-files/{former}")


def store_recordings(programs: Programs, clients: dict[str, Client], videos: Videos, portal: dict) -> None:
    """Mira signs in with tritonctl, which imports a watched folder. She then deletes the imported captions."""
    admin, mira = clients["anna"], clients["mira"]
    password_file = programs.folder / "password"
    password_file.write_text(credentials_of("mira")["password"])
    output_of(programs.tritonctl(mira, "login", "mira", "--password-file", password_file))
    password_file.unlink()

    folder = programs.folder / RECORDINGS
    folder.mkdir()
    videos.clips["recording"] = padded(videos.clips["short"], 1)
    (folder / "Hall.mp4").write_bytes(videos.clips["recording"])
    (folder / "Hall.en.srt").write_text(SUBRIP.format("Good morning"))
    before = video_ids(admin)
    watch_until_imported(programs, mira)
    (video,) = video_ids(admin) - before
    portal["recording"] = videos.note(mira, "recording", "recording", video)
    mira.succeed("DELETE", f"{portal['recording']}/captions/en")


def watch_until_imported(programs: Programs, server: Client) -> None:
    def is_imported() -> bool:
        histories = programs.folder.glob(".local/state/tritonctl/imports/*")
        return any("watched/" in history.read_text() for history in histories)

    arguments = ["--server", f"http://{server.address}", "import", "--watch", "--settle-seconds", "1", RECORDINGS]
    with programs.running(programs.bin_dir / "tritonctl", arguments, lambda _: is_imported()):
        pass
