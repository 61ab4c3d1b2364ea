"""Fills the school: a second, small installation with HTTPS, mail, streams and a learning platform.

It is apart from the first one, because the large originals of that one would not shrink in an encrypted backup.
"""

import shutil

from freezing.descriptions import describe_person, describe_video
from freezing.interrupted_work import describe_interrupted_work, interrupt_work, queue_messages
from freezing.lasting import FAR_FUTURE, make_lasting
from freezing.sample_installation import SUBRIP, Videos, make_clip, token_of, wait_until_ready
from peers.authenticator import current_code
from peers.surroundings import encoder_arguments, surroundings
from programs import Client, Programs, output_of, send_upload, wait_for, wait_until_packed
from stored.school_contents import grades_of
from stored.video_files import sha256

CLASS = "8a"


def freeze_school(bin_dir, folder, work):
    """Writes the data, an export and an encrypted backup into `folder`. Returns the facts to check."""
    folder.mkdir()
    videos = Videos(make_school_clips(work))
    school = {}
    (folder / "broadcast.flv").write_bytes(videos.clips["broadcast"])
    with surroundings(Programs(bin_dir, folder)) as peers:
        # With a public URL, the first administrator would need the code from the log.
        with peers.programs.web("data") as anonymous:
            store_people(anonymous, school)
        with peers.web("data", "--slides", "on", "--pack-after-minutes", "0") as anonymous:
            paths = store_lessons(anonymous, videos, school)
            paths["tina"] += store_stream(peers, anonymous, videos, school)
            store_course(peers, anonymous, videos, school)
            store_descriptions(anonymous, videos, school)
            for name, more in store_assignment(anonymous, videos, school).items():
                paths[name] += more
            wait_until_packed(anonymous.signed_in(school["people"][0]))
        make_lasting(folder / "data/catalog.db")
        with peers.web("data", "--transcode-slots", "1", crashes=True) as anonymous:
            queue_messages(peers, anonymous, videos, school)
            describe_school(anonymous, videos, school, paths)
            write_copies(peers.programs, anonymous, school)
            interrupt_work(peers, anonymous, videos, school)
        # The encoders have left named pipes there, which cannot be copied.
        shutil.rmtree(folder / "data/work")
        make_lasting(folder / "data/catalog.db")
        with peers.web(shutil.copytree(folder / "data", work / "crashed"), "--transcode-slots", "0") as anonymous:
            describe_interrupted_work(anonymous, school)
        school["addresses"] = {"webhook": peers.webhook.address, "platform": peers.platform.address}
    return school


def make_school_clips(folder):
    def moving(seconds, rate):
        # Silence needs almost no space in the renditions.
        sources = ["-f", "lavfi", "-i", f"testsrc=s=160x90:r={rate}", "-f", "lavfi", "-i", "anullsrc"]
        return [*sources, "-t", str(seconds)]

    def slide(text, condition):
        return f"drawtext=text='{text}':fontsize=40:x=40:y=120:enable='{condition}'"

    slides = [slide("The leaf needs sunlight", "lt(t,6)"), slide("Chlorophyll is green", "gte(t,6)")]
    small = ["-pix_fmt", "yuv420p", "-ac", "1", "-b:a", "16k"]
    live = ["-c:v", "libx264", "-g", "10", "-c:a", "aac", *small]
    return {
        "slides": make_clip(
            folder, "slides.mp4", "-f", "lavfi", "-i", "color=white:d=12:s=640x360:r=2", "-vf", ",".join(slides)
        ),
        "broadcast": make_clip(folder, "broadcast.flv", *moving(3, 10), *live),
        "long broadcast": make_clip(folder, "long.flv", *moving(60, 10), *live),
        "from the browser": make_clip(
            folder, "browser.mp4", *moving(4, 10), *live, "-movflags", "frag_keyframe+empty_moov"
        ),
        # With sound, it would play only after the measurement of the whole track. Its few frames are encoded by then.
        "film": make_clip(folder, "film.mkv", *moving(40, 2), "-c:v", "mpeg4", "-q:v", "25", "-an"),
    }


def store_people(anonymous, school):
    """Adds an administrator, a teacher who leads a class, pupils of two classes, and a person with a second factor."""
    details = {
        "tina": {"role": "creator"},
        "paul": {"role": "viewer", "groups": [CLASS]},
        "rosa": {"role": "viewer", "groups": ["8b"]},
        "sven": {"role": "viewer"},
    }
    people = {name: {"name": name, "password": f"frozen password of {name}"} for name in ["anna", *details]}
    anonymous.json("/api/v1/setup", "POST", people["anna"])
    admin = anonymous.signed_in(people["anna"])
    ids = {name: admin.json("/api/v1/users", "POST", {**people[name], **more})["id"] for name, more in details.items()}
    admin.json(f"/api/v1/groups/leaders?name={CLASS}", "PUT", {"users": ["tina"]})
    admin.json(f"/api/v1/users/{ids['tina']}", "PATCH", {"email": "tina@school.example"})
    school["pupil"] = ids["paul"]

    sven = people.pop("sven")
    client = anonymous.signed_in(sven)
    path = f"/api/v1/users/{ids['sven']}/second-factor"
    secret = client.json(path, "POST", {"password": sven["password"]})["secret"]
    recovery_codes = client.json(path, "PUT", {"code": current_code(secret)})["recovery_codes"]
    anonymous.json("/api/v1/session", "POST", {**sven, "code": recovery_codes[0]})
    school["second_factor"] = {
        "person": sven,
        "secret": secret,
        "used_code": recovery_codes[0],
        "unused_code": recovery_codes[1],
    }
    school["people"] = list(people.values())


def store_lessons(anonymous, videos, school):
    """Adds a video with slides, its loan, and the comments of two classes. Returns the paths that show them."""
    tina, paul, rosa = (anonymous.signed_in(person) for person in school["people"][1:])

    def add_collection(group, settings):
        new = {"title": f"Biology {group}", "visibility": "private", "shared_with": {"groups": [group]}}
        collection = tina.json("/api/v1/collections", "POST", new)["id"]
        tina.json(f"/api/v1/collections/{collection}", "PATCH", {"allow_comments": True, **settings})
        return collection

    home = add_collection(CLASS, {"due_at": FAR_FUTURE})
    borrower = add_collection("8b", {"available_until": FAR_FUTURE})
    archived = add_collection("7a", {"archived": True})
    path = videos.add(tina, "slides", "slides", "leaves.mp4", collection=home, visibility="private")
    video = videos["slides"]["id"]
    wait_for("the slides", lambda: tina.json(f"{path}/slides")["state"] == "done")
    school["searches"] = [{"path": "/api/v1/search?q=chlorophyll&match=best", "finds": video}]
    tina.json(f"/api/v1/collections/{borrower}/videos", "POST", {"ids": [video], "lend": True})

    comments = f"{path}/comments"
    question = paul.json(comments, "POST", {"collection": home, "text": "Wieso grün? 🌿", "at_ms": 7000})["id"]
    tina.json(comments, "POST", {"collection": home, "text": "See 0:08.", "reply_to": question})
    tina.json(f"{comments}/{question}", "PATCH", {"pinned": True})
    rosa.json(comments, "POST", {"collection": borrower, "text": "Only for the teacher", "private": True})
    tina.json(f"{path}/discussion", "PATCH", {"collection": borrower, "closed": True})
    paul.succeed("POST", "/api/v1/notifications/read", {})
    school["home"] = home
    return {
        "anna": ["/api/v1/groups"],
        "tina": [
            "/api/v1/questions",
            f"/api/v1/groups/members?name={CLASS}",
            f"{comments}?collection={borrower}",
            *(f"/api/v1/collections/{collection}" for collection in (home, borrower, archived)),
        ],
        "paul": [comments, f"{path}/slides"],
        "rosa": [comments, f"/api/v1/collections/{borrower}/videos"],
    }


def store_descriptions(anonymous: Client, videos: Videos, school: dict) -> None:
    """Adds audio descriptions, and captions in the same language, which must stay apart from them."""
    tina = anonymous.signed_in(school["people"][1])
    for kind, text in {"descriptions": "A leaf turns to the sun.", "captions": "Look at this."}.items():
        path = f"/api/v1/videos/{videos['slides']['id']}/{kind}/en"
        tina.succeed("PUT", path, SUBRIP.format(text).encode(), {"Content-Type": "application/x-subrip"})


def store_assignment(anonymous: Client, videos: Videos, school: dict) -> dict[str, list[str]]:
    """Paul hands in and gets feedback, and Rosa is missing. Returns the paths that show this."""
    tina, paul = (anonymous.signed_in(person) for person in school["people"][1:3])
    new = {"title": "Project week", "visibility": "private", "shared_with": {"groups": [CLASS, "8b"]}}
    collection = tina.json("/api/v1/collections", "POST", new)["id"]
    path = f"/api/v1/collections/{collection}"
    links = f"{path}/hand-in-links"
    link = tina.json(links, "POST", {"name": "Explain a cell", "listed": True, "expires_at": FAR_FUTURE})
    token = token_of(link)
    clip = videos.clips["broadcast"]
    video = send_upload(paul, clip, len(clip), "My cell", {"Hand-In-Token": token})
    video_path = videos.note(tina, "handed in", "broadcast", video)
    wait_for("the slides", lambda: tina.json(f"{video_path}/slides")["state"] != "reading")

    comments = f"{video_path}/comments"
    feedback = tina.json(comments, "POST", {"collection": collection, "text": "Name the nucleus.", "private": True})
    paul.json(comments, "POST", {"collection": collection, "text": "I will.", "reply_to": feedback["id"]})
    missing = f"{links}/{link['id']}/missing"
    assert len(tina.json(missing)["missing"]) == 1
    school["assignment"] = {"token": token, "missing": missing, "video": video}
    return {
        "tina": [path, links, missing, comments],
        "paul": [path, f"/api/v1/hand-in-links/{token}", comments],
        "rosa": [path],
    }


def store_stream(peers, anonymous, videos, school):
    """Adds a stream with a guest link and a finished broadcast. Returns the paths that show them."""
    tina = anonymous.signed_in(school["people"][1])
    stream = tina.json("/api/v1/streams", "POST", {"title": "Assembly hall", "collection": school["home"]})
    path = f"/api/v1/streams/{stream['id']}"
    link = tina.json(f"{path}/links", "POST", {"name": "Parents", "all_broadcasts": True})
    peers.programs.tool("ffmpeg", *encoder_arguments(anonymous, stream["key"], "broadcast.flv"))
    video = wait_for("the broadcast", lambda: tina.json(path)["video"])
    video_path = f"/api/v1/videos/{video}"
    tina.succeed("POST", f"{video_path}/end")
    wait_until_ready(tina, video_path)
    wait_for("the slides", lambda: tina.json(f"{video_path}/slides")["state"] != "reading")
    original = tina.get(f"{video_path}/download")
    videos["broadcast"] = {"name": "broadcast", "id": video, "original_sha256": sha256(original)}
    school["stream"] = {"path": path, "key": stream["key"], "link": f"/api/v1/stream-links/{token_of(link)}"}
    return [path, f"{path}/links"]


def store_course(peers, anonymous, videos, school):
    """Connects the platform. An instructor adds a video to its course, and a learner gets a grade for it."""
    admin = anonymous.signed_in(school["people"][0])
    platform = peers.platform
    record = admin.json("/api/v1/lti/platforms", "POST", {**platform.registration(), **platform.addresses()})
    instructor = platform.launch(anonymous, "ida", "Instructor")
    course = instructor.json("/api/v1/lti/session")["collection"]
    videos.add(instructor, "graded", "broadcast", "acids.flv", collection=course, visibility="private")
    video = videos["graded"]["id"]
    learner = platform.launch(anonymous, "leo", "Learner", video)
    learner.succeed("POST", "/api/v1/lti/session/progress", {"played": [{"start_ms": 0, "end_ms": 3000}]})
    wait_for("the grade", lambda: platform.accepted)
    school["course"] = {
        "platform": {name: value for name, value in record.items() if name not in platform.addresses()},
        "tool_keys": anonymous.json("/lti/jwks"),
        "collection": course,
        "video": video,
        "instructor": instructor.json("/api/v1/session")["user"]["id"],
        "learner": learner.json("/api/v1/session")["user"]["id"],
    }


def describe_school(anonymous, videos, school, paths):
    admin = anonymous.signed_in(school["people"][0])
    school["videos"] = [describe_video(anonymous, admin, frozen) for frozen in videos.values()]
    for person in school["people"]:
        client = anonymous.signed_in(person)
        person["record"] = client.json("/api/v1/session")["user"]
        # It grows with the interrupted work, which only the data directory has.
        person["record"].pop("used_bytes", None)
        describe_person(client, person, videos, paths[person["name"]])
    slides = admin.json(f"/api/v1/videos/{videos['slides']['id']}/slides")["items"]
    assert len(slides) == 2, slides
    school["slides"] = {
        "video": videos["slides"]["id"],
        "pictures_sha256": [sha256(admin.get(slide["picture"])) for slide in slides],
    }
    school["course"]["grades"] = grades_of(admin, school["course"]["learner"])
    assert school["course"]["grades"]
    school["authority"] = anonymous.get("/ca.pem").decode()


def write_copies(programs, anonymous, school):
    admin = anonymous.signed_in(school["people"][0])
    school["token"] = admin.json("/api/v1/tokens", "POST", {"name": "frozen", "scopes": ["read", "admin"]})["secret"]
    for line in (
        "metadata export metadata.jsonl --people",
        "backup keygen backup.key",
        "backup create backup --renditions --key-file backup.key",
    ):
        output_of(programs.tritonctl(anonymous, *line.split(), token=school["token"]))
