"""Checks that the school finishes the work that a crash has interrupted."""

from findings import plain
from peers.webhook_receiver import is_signed_with
from programs import wait_for
from stored.contents import check_becomes_ready, check_original, check_plays
from stored.video_files import hls_files, played_ms, sha256

# Encoders round the length to their frames.
LENGTH_TOLERANCE_MS = 600


def check_still_plays(findings, admin, interrupted, where):
    """Before anything is encoded, players get the segments that they got before the crash."""
    for frozen in [*interrupted["broadcasts"], interrupted["upload"]]:
        with findings.step(what := f"{where}: {frozen['name']}"):
            video = admin.json(f"/api/v1/videos/{frozen['id']}")
            findings.expect(video["playable"], f"{what} is no longer playable")
            findings.expect(admin.get(video["playback"]["dash"]), f"{what} has an empty DASH manifest")
            current = {plain(address): address for address in hls_files(admin, video["playback"]["hls"])}
            for name, digest in frozen["sha256"].items():
                findings.expect(name in current, f"{what}: hls does not name {name}")
                if name in current:
                    findings.expect(sha256(admin.get(current[name])) == digest, f"{what}: {name} has another content")


def check_become_videos(findings, admin, interrupted, where):
    for frozen in interrupted["broadcasts"]:
        # The service would wait a minute for the sender.
        with findings.step(f"{where}: {frozen['name']}"):
            path = f"/api/v1/videos/{frozen['id']}"
            if admin.json(path)["live"]:
                admin.succeed("POST", f"{path}/end")
    for frozen in [*interrupted["broadcasts"], interrupted["upload"]]:
        with findings.step(what := f"{where}: {frozen['name']}"):
            check_becomes_ready(findings, admin, frozen["id"], what)
            video = admin.json(f"/api/v1/videos/{frozen['id']}")
            findings.expect_kept(frozen["record"], video, what)
            if "original_sha256" in frozen:
                check_original(findings, admin, frozen["id"], frozen["original_sha256"], what)
            length_ms = played_ms(admin, video["playback"]["hls"])
            lacking_ms = frozen.get("duration_ms", frozen["played_ms"]) - length_ms
            findings.expect(lacking_ms < LENGTH_TOLERANCE_MS, f"{what} lacks {lacking_ms} ms")
            check_plays(findings, admin, frozen)


def check_notices(findings, anonymous, installation, where):
    for person in installation["people"]:
        if person["name"] in installation["notices"]:
            with findings.step(what := f"{where}: notices of {person['name']}"):
                notices = anonymous.signed_in(person).json("/api/v1/notifications")["items"]
                # The service may have added warnings, or notices for the resumed work.
                for frozen in installation["notices"][person["name"]]:
                    is_there = any(frozen.items() <= notice.items() for notice in notices)
                    findings.expect(is_there, f"{what} lack {frozen}")


def check_deliveries(findings, peers, school, where):
    """The messages arrive with their former ids, by which receivers drop doubles."""
    for frozen in school["mails"]:
        with findings.step(what := f"{where}: mail to {frozen['to']}"):
            mail = wait_for_message(peers.mail, "id", frozen["id"])
            findings.expect(mail["to"] == frozen["to"], f"{what} goes to {mail['to']}")
            findings.expect(frozen["contains"] in mail["text"], f"{what} lacks {frozen['contains']}")
    with findings.step(what := f"{where}: event"):
        frozen = school["webhook"]["waiting"]
        request = wait_for_message(peers.webhook, "id", frozen["id"])
        findings.expect_kept(frozen["event"], request["event"], what)
        findings.expect(is_signed_with(school["webhook"]["secret"], request), f"{what} has a wrong signature")
    with findings.step(what := f"{where}: grade"):
        frozen = school["course"]["waiting_score"]
        findings.expect_kept(frozen, wait_for_message(peers.platform, "userId", frozen["userId"]), what)


def wait_for_message(receiver, field, value):
    def find():
        return next((message for message in receiver.accepted if message[field] == value), None)

    return wait_for("the delivery", find)
