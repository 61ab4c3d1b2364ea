"""Checks the school's finished data: slides, loans, comments, leaders, the second factor, streams and the course."""

import io
import json
import socket
import ssl
import zipfile

from findings import Findings, without
from peers.authenticator import current_code
from peers.surroundings import HOST, encoder_arguments
from programs import DEADLINE_SECONDS, Client, send_upload, wait_for
from stored.contents import as_administrator, check_addresses, check_people, check_videos
from stored.video_files import sha256


def check_school(findings, peers, anonymous, school, where):
    """The answers to the people cover the loans, the comments and the lists. This changes the installation."""
    admin = as_administrator(anonymous, school)
    check_videos(findings, admin, school, where)
    check_people(findings, anonymous, school, where)
    check_addresses(findings, anonymous, school, where)
    with findings.step(what := f"{where}: slides"):
        slides = admin.json(f"/api/v1/videos/{school['slides']['video']}/slides")["items"]
        hashes = [sha256(admin.get(slide["picture"])) for slide in slides]
        findings.expect(hashes == school["slides"]["pictures_sha256"], f"{what} have other pictures")
    with findings.step(f"{where}: leader of a group"):
        leader = anonymous.signed_in(school["people"][1])
        leader.succeed("POST", f"/api/v1/users/{school['pupil']}/password-link")
    with findings.step(what := f"{where}: second factor"):
        check_second_factor(findings, anonymous, school["second_factor"], what)
    with findings.step(what := f"{where}: course"):
        check_course(findings, peers.platform, anonymous, admin, school["course"], what)
    with findings.step(what := f"{where}: stream"):
        check_stream(findings, peers.programs, anonymous, admin, school["stream"], what)
    if "assignment" in school:
        with findings.step(what := f"{where}: assignment"):
            check_assignment(findings, anonymous, admin, school, what)


def check_assignment(findings: Findings, anonymous: Client, admin: Client, school: dict, what: str) -> None:
    """The missing pupil cannot read the other one's feedback, and can still hand in."""
    assignment = school["assignment"]
    rosa = anonymous.signed_in(school["people"][3])
    path = f"/api/v1/videos/{assignment['video']}"
    status = rosa.status(f"{path}/comments")
    findings.expect(status == 404, f"{what}: the feedback returns {status} to another pupil")
    clip = admin.get(f"{path}/download")
    send_upload(rosa, clip, len(clip), "Late", {"Hand-In-Token": assignment["token"]})
    findings.expect_kept([], admin.json(assignment["missing"])["missing"], f"{what}: missing pupils")


def check_second_factor(findings, anonymous, frozen, what):
    for name, code, is_right in (
        ("no code", None, False),
        ("a used recovery code", frozen["used_code"], False),
        ("an unused recovery code", frozen["unused_code"], True),
        ("the code of the app", current_code(frozen["secret"]), True),
    ):
        credentials = {**frozen["person"], "code": code} if code else frozen["person"]
        status = anonymous.request("POST", "/api/v1/session", credentials)[0]
        findings.expect(status == (200 if is_right else 401), f"{what}: signing in with {name} returns {status}")


def check_course(findings, platform, anonymous, admin, course, what):
    findings.expect_kept(course["tool_keys"], anonymous.json("/lti/jwks"), f"{what}: key of the tool")
    findings.expect_kept(course["grades"], grades_of(admin, course["learner"]), f"{what}: grades")
    # Backups and exports still name the port that the platform had.
    record = admin.json(f"/api/v1/lti/platforms/{course['platform']['id']}", "PATCH", platform.addresses())
    findings.expect_kept(course["platform"], record, f"{what}: platform")
    for subject, role in (("ida", "Instructor"), ("leo", "Learner")):
        client = platform.launch(anonymous, subject, role)
        person = client.json("/api/v1/session")["user"]["id"]
        findings.expect(person == course[role.lower()], f"{what}: {subject} gets another account")
        collection = client.json("/api/v1/lti/session")["collection"]
        findings.expect(collection == course["collection"], f"{what}: {subject} gets another collection")
        video = client.json(f"/api/v1/videos/{course['video']}")
        findings.expect(video["can_manage"] == (role == "Instructor"), f"{what}: {subject} has other rights")


def grades_of(admin, person):
    """No other route shows a grade."""
    with zipfile.ZipFile(io.BytesIO(admin.get(f"/api/v1/users/{person}/export"))) as archive:
        names = [name for name in archive.namelist() if name.endswith("grades.json")]
        return without({"expires_at"}, [json.loads(archive.read(name)) for name in names])


def check_stream(findings, programs, anonymous, admin, stream, what):
    """The key begins another broadcast, and the guest link shows it."""
    before = admin.json(stream["path"])["video"]
    programs.tool("ffmpeg", *encoder_arguments(anonymous, stream["key"], "broadcast.flv"))
    wait_for("the next broadcast", lambda: admin.json(stream["path"])["video"] != before)
    shown = anonymous.json(stream["link"], "POST", {})["video"]["id"]
    findings.expect(shown == admin.json(stream["path"])["video"], f"{what}: the guest link shows another video")


def check_authority(findings, anonymous, school, where):
    """A device that has installed the authority still trusts the site."""
    with findings.step(what := f"{where}: authority"):
        findings.expect(anonymous.get("/ca.pem").decode() == school["authority"], f"{what} is another one")
        context = ssl.create_default_context(cadata=school["authority"])
        host, _, port = anonymous.listeners["https"].partition(":")
        with socket.create_connection((host, port), DEADLINE_SECONDS) as connection:
            context.wrap_socket(connection, server_hostname=HOST).close()
