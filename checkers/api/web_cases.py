"""Completes the cases for openapi/web.json with values that no schema can describe.

Schemathesis invents ids, so most requests would end with a 404. Here they get ids of things that exist.
"""

import time
from base64 import b64encode
from datetime import UTC, datetime, timedelta
from hashlib import sha256
from pathlib import Path

import channel_cases
import collection_cases
import comment_cases
import edit_cases
import people_cases
import platform_cases
import requests
import schemathesis
import statistics_cases
import stream_cases
import taking_part_cases
from cases import FACTS, Api, is_valid, with_whole_numbers
from hypothesis import strategies
from schemathesis.core.failures import AcceptedNegativeData
from schemathesis.core.parameters import ParameterLocation

CLIP = Path(FACTS["clip"]).read_bytes()
CAPTIONS = b"WEBVTT\n\n00:00.000 --> 00:01.000\nHello\n"
TUS = {"Tus-Resumable": "1.0.0"}
# The length of uploads, in bytes. Their bodies are shorter.
LENGTH = "1000000"
STABLE_SECONDS_MAX = 120
UNKNOWN_HEADER = "x-schemathesis-unknown-property"

api = Api(FACTS["web"])


def upload() -> str:
    return api.post("/api/v1/videos", files={"file": CLIP})["id"]


# A video that the cases may change.
VIDEO = upload()
VIDEO_PATH = f"/api/v1/videos/{VIDEO}"

# Every time in a request is the end of something, at most 90 days ahead.
times = strategies.integers(1, 80).map(lambda days: (datetime.now(UTC) + timedelta(days=days)).isoformat())
schemathesis.openapi.format("date-time", times)
schemathesis.openapi.media_type("application/offset+octet-stream", strategies.binary())
schemathesis.openapi.media_type("application/x-ndjson", strategies.binary())
schemathesis.openapi.media_type("text/csv", strategies.binary())
for picture in ("image/jpeg", "image/png", "image/webp"):
    schemathesis.openapi.media_type(picture, strategies.binary())


@schemathesis.hook
def before_call(context, case, kwargs):
    operation = case.operation.definition.raw["operationId"]
    if is_valid(case, ParameterLocation.PATH):
        known = statistics_cases.existing(operation) or collection_cases.existing(operation, case.operation.path, VIDEO)
        known = known or stream_cases.existing(operation, case.operation.path) or comment_cases.existing(operation)
        known = known or platform_cases.existing(operation) or channel_cases.existing(operation, case.operation.path)
        known = known or taking_part_cases.existing(operation)
        known = known or people_cases.existing(operation) or edit_cases.existing(operation) or existing(operation)
        case.path_parameters.update({name: known.get(name, value) for name, value in case.path_parameters.items()})
    if is_valid(case):
        complete(operation, case, kwargs)


@schemathesis.hook
def after_call(context, case, response):
    if case.operation.definition.raw["operationId"] == "beginBroadcast" and response.status_code == 201:
        stream_cases.broadcasts.append(response.json()["id"])
    stream_cases.end_broadcasts()
    if case.operation.definition.raw["operationId"] == "confirmSecondFactor" and response.status_code == 200:
        people_cases.turn_second_factor_off(case.formatted_path, response.json()["recovery_codes"])


@schemathesis.hook
def filter_failure(context, failure, case, response) -> bool:
    """Drops complaints that a request with an unknown header succeeded. HTTP services have to ignore such headers."""
    return not (isinstance(failure, AcceptedNegativeData) and UNKNOWN_HEADER in case.headers)


def existing(operation: str) -> dict[str, str]:
    """Path parameters for something that exists. It is new if the operation removes it."""
    match operation:
        case "dashManifest" | "hlsMaster" | "poster" | "storyboard" | "storyboardSprite" | "putPoster":
            return {"id": FACTS["video"]}
        case "slidePicture":
            return {"id": FACTS["lecture"], "file": "1-0.jpg"}
        case "listSlides":
            return {"id": FACTS["lecture"]}
        case "readSlides" | "showTimeline":
            return {"id": FACTS["video"]}
        case "downloadEpisode":
            return {"id": FACTS["video"], "file": "episode.mp4"}
        case "checkMediaAccess":
            return {"id": FACTS["video"], "generation": 1}
        case "mediaFile":
            return {"id": FACTS["video"], "generation": 1, "rendition": "audio-0", "file": "init.mp4"}
        case "captionFile" | "deleteCaption":
            api.send("PUT", f"{VIDEO_PATH}/captions/en", data=CAPTIONS)
            return {"id": VIDEO, "language": "en", "file": "en.vtt"}
        case "deleteDescriptions":
            api.send("PUT", f"{VIDEO_PATH}/descriptions/en", data=CAPTIONS)
            return {"id": VIDEO, "language": "en"}
        case "deleteVideo":
            return {"id": upload()}
        case "retryVideo":
            api.send("POST", f"/api/v1/videos/{FACTS['failed_video']}/restore")
            return {"id": FACTS["failed_video"]}
        case "deleteLink" | "restoreLink" | "openLink":
            link = share_link()
            return {"id": VIDEO, "link_id": link["id"], "token": link["url"].rsplit("/", 1)[1]}
        case "showInvitation" | "acceptInvitation":
            return {"token": api.post("/api/v1/invitations", json={})["url"].rsplit("/", 1)[1]}
        case "deleteInvitation":
            return {"token": api.post("/api/v1/invitations", json={})["id"]}
        case "showWebhook" | "editWebhook" | "deleteWebhook" | "testWebhook":
            return {"id": webhook()}
        case "deleteToken":
            return {"id": api.post("/api/v1/tokens", json={"name": "old", "scopes": ["read"]})["id"]}
        case "deleteSession":
            # Not with `api`, which would send the cookie from then on.
            requests.post(f"{FACTS['web']}/api/v1/session", json=FACTS["credentials"]).raise_for_status()
            return {"id": api.get("/api/v1/sessions")["items"][0]["id"]}
        case "showUser" | "editUser" | "deleteUser":
            return {"id": api.post("/api/v1/users", json={"name": f"person {time.monotonic_ns()}"})["id"]}
        case "showUpload" | "showUploadedVideo" | "appendUpload" | "deleteUpload" | "describeUpload":
            headers = {**TUS, "Upload-Defer-Length": "1"}
            return {"id": api.send("POST", "/api/v1/uploads", headers=headers).headers["Location"].rsplit("/", 1)[1]}
        case "changeNode" | "drainNode" | "removeNode" | "nameMachine" | "drainMachine" | "removeMachine":
            # Otherwise, the staged changes would add up to an impossible layout.
            api.send("POST", "/api/v1/admin/rebalance/abort")
            return {"node_id": api.get("/api/v1/admin/nodes")["items"][-1]["id"]}
        case _:
            return {"id": VIDEO}


def webhook() -> str:
    """A new webhook, whose receiver is the web service itself."""
    for former in api.get("/api/v1/webhooks")["items"]:
        api.send("DELETE", f"/api/v1/webhooks/{former['id']}")
    return api.post("/api/v1/webhooks", json={"url": f"{FACTS['web']}/healthz", "events": ["live.ended"]})["id"]


def share_link() -> dict:
    api.send("PATCH", VIDEO_PATH, json={"available_from": None})
    for link in api.get(f"{VIDEO_PATH}/links")["items"][50:]:
        api.send("DELETE", f"{VIDEO_PATH}/links/{link['id']}")
    return api.post(f"{VIDEO_PATH}/links", json={})


def complete(operation: str, case, kwargs: dict):
    """Replaces values that depend on each other or on the installation."""
    if case.media_type == "application/json" and isinstance(case.body, dict):
        case.body = with_whole_numbers(case.body)
        if operation in ("createUser", "editUser", "createInvitation", "acceptInvitation"):
            use_plain_names(case.body)
    collection_cases.complete(operation, case, VIDEO, use_plain_names)
    channel_cases.complete(operation, case, kwargs)
    taking_part_cases.complete(operation, case)
    people_cases.complete(operation, case, kwargs)
    platform_cases.complete(operation, case)
    comment_cases.complete(operation, case)
    statistics_cases.complete(operation, case)
    stream_cases.complete(operation, case, kwargs)
    edit_cases.complete(operation, case, kwargs)
    # Only the answer with the previous page has a valid cursor.
    case.query.pop("cursor", None)
    # Invented tags match no video. A list of another type stays, because the service must refuse it.
    tags = case.body.get("if_match") if isinstance(case.body, dict) else None
    if isinstance(tags, list) and len(tags) <= 1000 and all(isinstance(tag, str) for tag in tags):
        case.body["if_match"] = None
    if "if-match" in case.headers:
        case.headers["if-match"] = "*"
        if operation in ("putCaption", "postCaption"):
            api.send("PUT", f"{VIDEO_PATH}/captions/{case.path_parameters['language']}", data=CAPTIONS)
        if operation == "putDescriptions":
            api.send("PUT", f"{VIDEO_PATH}/descriptions/{case.path_parameters['language']}", data=CAPTIONS)
    match operation:
        case "createVideo":
            send_form(case, kwargs, CLIP)
        case "putCaption" | "postCaption" if case.media_type == "multipart/form-data":
            send_form(case, kwargs, CAPTIONS)
        case "putCaption" | "putDescriptions":
            kwargs["data"] = CAPTIONS
        case "putPoster" if case.media_type == "application/json":
            case.body["time_ms"] = 0
        case "putPoster" | "putLogo":
            # Any picture is fine: the service looks at the content and not at the type.
            kwargs["data"] = api.send("GET", f"/media/{FACTS['video']}/poster.jpg").content
        case "editSite":
            use_plain_names(case.body)
            if case.body.get("legal_url"):
                case.body["legal_url"] = "https://example.org/imprint"
        case "showLogo":
            api.send("PUT", "/api/v1/site/logo", data=api.send("GET", f"/media/{FACTS['video']}/poster.jpg").content)
        case "createUpload":
            # The length has to fit the body and the server, and the others depend on it.
            case.headers["Upload-Length"] = LENGTH
            case.headers.pop("Upload-Defer-Length", None)
            case.headers.pop("Upload-Concat", None)
            set_checksum(case)
        case "appendUpload":
            case.headers["Upload-Offset"] = "0"
            case.headers["Upload-Length"] = LENGTH
            set_checksum(case)
        case "acceptInvitation":
            case.body["name"] = f"guest {time.monotonic_ns()}"
        case "showInvitation" if "name" in case.query:
            use_plain_names(case.query)
        case "retryFailedVideos":
            # Otherwise, no failed video would be left for `retryVideo`.
            api.send("DELETE", f"/api/v1/videos/{FACTS['failed_video']}")
        case "oembed":
            case.query["url"] = f"{FACTS['web']}/v/{FACTS['video']}"
        case "backUpBlob":
            case.query["key"] = f"v/{FACTS['video']}/0/original-000000"
        case "exportMetadata":
            settle()
        case "importMetadata":
            settle()
            case.query["nodes"] = ""
            kwargs["data"] = api.send("GET", "/api/v1/admin/metadata").content
        case "addNode":
            case.body["url"] = FACTS["nodes"][-1]
            # The nodes of this installation have no TLS.
            case.body.pop("tls", None)
        case "listMissingHandIns":
            # Only a group of the collection's audience can be named.
            (case.query or {}).pop("group", None)
        case "applyRebalance":
            settle()
            stage_change()
            if isinstance(case.body, dict):
                case.body.pop("epoch", None)
        case "pauseRebalance" | "resumeRebalance":
            settle()
            stage_change()
            api.post("/api/v1/admin/rebalance/apply")


def use_plain_names(body: dict):
    """The service refuses invisible characters in user names, and other names that have only those."""

    def plain(name: str) -> str:
        return sha256(name.encode()).hexdigest()

    body.update({field: plain(body[field]) for field in ("name", "display_name") if body.get(field)})
    if body.get("groups"):
        body["groups"] = [plain(group) for group in body["groups"]]


def send_form(case, kwargs: dict, file: bytes):
    """Sends a real file with the other fields of the form."""
    kwargs["data"] = {name: value for name, value in case.body.items() if name != "file"}
    kwargs["files"] = {"file": file}
    # Schemathesis takes a changed body for invalid if it contains bytes.
    case.body["file"] = "sent separately"


def set_checksum(case):
    if "Upload-Checksum" in case.headers:
        case.headers["Upload-Checksum"] = f"sha256 {b64encode(sha256(case.body or b'').digest()).decode()}"


def settle():
    """Waits until no migration is running, and drops the staged changes."""
    deadline = time.monotonic() + STABLE_SECONDS_MAX
    while api.get("/api/v1/admin/rebalance")["phase"] != "stable" and time.monotonic() < deadline:
        api.send("POST", "/api/v1/admin/rebalance/resume")
        time.sleep(0.1)
    api.send("POST", "/api/v1/admin/rebalance/abort")


def stage_change():
    node = api.get("/api/v1/admin/nodes")["items"][0]
    api.send("PATCH", f"/api/v1/admin/nodes/{node['id']}", json={"weight": 300 - node["weight"]})
