"""Checks the portal's finished data: channels, the front page, comments, likes, reports and links."""

from findings import Findings
from programs import Client, Programs, wait_for
from stored.contents import as_administrator, check_addresses, check_people, check_share_links, check_videos
from stored.portal.clock import tell_clock
from stored.video_files import sha256


def check_portal(findings: Findings, programs: Programs, anonymous: Client, portal: dict, where: str) -> None:
    """The answers to the people cover follows, likes, reports, streams and links. This changes the installation."""
    admin = as_administrator(anonymous, portal)
    mira = anonymous.signed_in(portal["people"][1])
    check_videos(findings, admin, portal, where)
    check_people(findings, anonymous, portal, where)
    check_addresses(findings, anonymous, portal, where)
    check_share_links(findings, anonymous, portal, where)
    for path, answer in portal["for_visitors"].items():
        with findings.step(what := f"{where}: visitor: {path}"):
            findings.expect_kept(answer, anonymous.json(path), what)
    with findings.step(what := f"{where}: channel"):
        check_channel(findings, admin, portal["channel"], what)
    with findings.step(what := f"{where}: draft"):
        mira.json(portal["draft"], "PATCH", {"released": True})
        findings.expect(anonymous.status(portal["draft"]) == 200, f"{what} is not public after its release")
    with findings.step(what := f"{where}: late report"):
        check_late_report(findings, programs, mira, portal["late_report"], what)


def check_channel(findings: Findings, admin: Client, channel: dict, what: str) -> None:
    picture = admin.get(admin.json(channel["path"])["picture"])
    findings.expect(sha256(picture) == channel["picture_sha256"], f"{what} has another picture")
    path = f"/api/v1/users/{admin.json('/api/v1/session')['user']['id']}/channel"
    for handle in channel["reserved_handles"]:
        status = admin.request("PUT", path, {"handle": handle, "name": "Anna"})[0]
        findings.expect(status == 409, f"{what}: taking the handle {handle} returns {status}")


def check_late_report(findings: Findings, programs: Programs, owner: Client, report: dict, what: str) -> None:
    """It counts against the length of the deleted file, and not against that of its short replacement."""
    played = [{"start_ms": 0, "end_ms": report["played_ms"]}]
    Client(owner.address).succeed("POST", report["address"], {"begins_view": True, "played": played})
    tell_clock(programs, "round commit statistics")
    watched_ms = wait_for("the statistics", lambda: owner.json(f"{report['video']}/statistics")["watched_ms"])
    findings.expect_kept(report["played_ms"], watched_ms, what)


def check_requests_and_tokens(findings: Findings, anonymous: Client, portal: dict, where: str) -> None:
    """An export has neither."""
    admin = as_administrator(anonymous, portal)
    with findings.step(what := f"{where}: request for an account"):
        findings.expect_kept(portal["account_requests"], admin.json("/api/v1/account-requests"), what)
        request = portal["account_requests"]["items"][0]
        admin.succeed("POST", f"/api/v1/account-requests/{request['id']}/approval")
    with findings.step(what := f"{where}: token without an end"):
        findings.expect_kept(portal["tokens"], admin.json("/api/v1/tokens"), what)
        anonymous.with_token(portal["token"]).get("/api/v1/users")
