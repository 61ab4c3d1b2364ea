"""Adds a course to the academy: editions of a lesson, a former version, a loan with downloads, and assignments."""

from freezing.lasting import FAR_FUTURE
from freezing.sample_installation import Videos, token_of, wait_until_ready
from programs import Client, send_upload, wait_for

# Earlier releases keep only ten.
ASSIGNMENTS = 11
HAND_IN_OFFSET = 1000


def store_course(anonymous: Client, clients: dict[str, Client], videos: Videos, academy: dict) -> dict[str, list[str]]:
    """Returns the paths whose answers show the result, by the person who asks."""
    tom = clients["tom"]
    course = add_collection(tom, "Onboarding", "staff")
    path = f"/api/v1/collections/{course}"
    tom.json(path, "PATCH", {"takes_attendance": True, "editors": {"users": ["eva"], "groups": []}})
    store_editions(clients, videos, course)
    store_former_version(tom, videos, course, academy)
    store_loans(tom, videos, academy)
    assignment_paths = store_assignments(clients, videos, course, academy)
    return {
        "tom": [f"{path}/attendance", *assignment_paths],
        "pia": [f"{path}/progress", f"/api/v1/videos/{videos['handed in']['id']}/comments"],
        "ole": [f"{path}/progress"],
    }


def add_collection(owner: Client, title: str, group: str) -> str:
    new = {"title": title, "visibility": "private", "shared_with": {"groups": [group]}}
    return owner.json("/api/v1/collections", "POST", new)["id"]


def store_editions(clients: dict[str, Client], videos: Videos, course: str) -> None:
    """Pia has finished a file that no longer counts, and Ole has finished the second file of the next edition."""
    tom = clients["tom"]

    def watch(name: str) -> None:
        report = {"begins_view": True, "played": [{"start_ms": 0, "end_ms": 1000}]}
        clients[name].succeed("POST", f"{path}/attendance", report)
        wait_for("the attendance", lambda: progress_of(name)["finished"])

    def progress_of(name: str) -> dict:
        return clients[name].json(f"/api/v1/collections/{course}/progress")["videos"][0]

    path = videos.add(tom, "second edition", "short", "rules.mp4", collection=course, visibility="private")
    watch("pia")
    videos.add(tom, "second edition", "2.mp4", "new rules.mp4", request=("PUT", f"{path}/file"), watch_again="true")
    videos.add(tom, "second edition", "3.mp4", "corrected rules.mp4", request=("PUT", f"{path}/file"))
    watch("ole")
    assert progress_of("pia")["watched"]["outdated_version"] == 1
    assert progress_of("ole")["watched"]["version"] == 3


def store_former_version(tom: Client, videos: Videos, course: str, academy: dict) -> None:
    """A draft in somebody's browser can still have the times from before this cut."""
    path = videos.add(tom, "cut", "talk", "talk.mp4", collection=course, visibility="private")
    generation = tom.json(path)["playback"]["generation"]
    tom.json(f"{path}/cuts", "PUT", {"keep": [{"start_ms": 3000, "end_ms": 9000}]})
    wait_until_ready(tom, path)
    academy["draft"] = {"video": videos["cut"]["id"], "generation": generation, "removed_seconds": 3}


def store_loans(tom: Client, videos: Videos, academy: dict) -> None:
    """Lends two videos to the guests, who may download only one of them."""
    path = f"/api/v1/collections/{add_collection(tom, 'For guests', 'guests')}/videos"
    allowed = videos["second edition"]["id"]
    refused = videos["cut"]["id"]
    tom.json(path, "POST", {"ids": [allowed, refused], "lend": True})
    tom.json(f"{path}/{allowed}", "PATCH", {"allow_download": True})
    academy["loans"] = {"path": path, "downloads": {allowed: True, refused: False}}


def store_assignments(clients: dict[str, Client], videos: Videos, course: str, academy: dict) -> list[str]:
    """Eva sets an assignment, writes feedback and leaves, while Ole is still uploading. Returns the paths for Tom."""
    tom, eva = clients["tom"], clients["eva"]
    links = f"/api/v1/collections/{course}/hand-in-links"
    for number in range(1, ASSIGNMENTS):
        tom.json(links, "POST", {"name": f"Week {number}", "expires_at": FAR_FUTURE})
    details = {"name": "Say hello", "instructions": "Film yourself.\nGrüße!", "listed": True, "expires_at": FAR_FUTURE}
    link = eva.json(links, "POST", details)
    path = f"{links}/{link['id']}"
    headers = {"Hand-In-Token": token_of(link)}
    clip = videos.clips["short"]
    video_path = videos.note(tom, "handed in", "short", send_upload(clients["pia"], clip, len(clip), "Hi", headers))
    eva.json(f"{video_path}/comments", "POST", {"collection": course, "text": "Speak up.", "private": True})
    tom.succeed("POST", f"{path}/reminders")
    upload = send_upload(clients["ole"], clip, HAND_IN_OFFSET, "Slow", headers)
    clients["anna"].succeed("POST", f"/api/v1/users/{academy['ids']['eva']}/removal", {})

    assert token_of(tom.json(path)) != token_of(link)
    assert tom.json(f"{video_path}/comments")["items"][0]["author_removed"]
    academy["reminders"] = f"{path}/reminders"
    academy["hand_in"] = {"id": upload, "offset": HAND_IN_OFFSET, "headers": headers, "like": videos["handed in"]["id"]}
    return [links, path, f"{video_path}/comments"]
