"""Completes the cases about streams and broadcasts with things that exist."""

from typing import Any

from cases import FACTS, Api

STREAMS = "/api/v1/streams"
# Far below the limit of streams per owner.
KEPT_STREAMS = 20

api = Api(FACTS["web"])
# The broadcasts that the cases have begun. A web service receives only a few at once.
broadcasts: list[str] = []


def make_room() -> None:
    for stream in api.get(STREAMS)["items"][KEPT_STREAMS:]:
        api.send("DELETE", f"{STREAMS}/{stream['id']}")


def new_stream() -> str:
    make_room()
    stream: str = api.post(STREAMS, json={"title": "Hall"})["id"]
    return stream


def end_broadcasts() -> None:
    while broadcasts:
        api.send("POST", f"/api/v1/videos/{broadcasts.pop()}/end")


def existing(operation: str, path: str) -> dict[str, Any] | None:
    """Path parameters for a new broadcast, or for a new stream and a link of it. None for other operations."""
    if operation in ("putSlice", "showBroadcast", "editBroadcast", "endBroadcast"):
        broadcasts.append(api.post("/api/v1/broadcasts", json={})["id"])
        return {"id": broadcasts[-1], "number": 0}
    if not path.startswith((f"{STREAMS}/", "/api/v1/stream-links/")):
        return None
    known = {"id": new_stream()}
    if "{link_id}" in path or "{token}" in path:
        link = api.post(f"{STREAMS}/{known['id']}/links", json={})
        known |= {"link_id": link["id"], "token": link["url"].rsplit("/", 1)[1]}
    return known


def complete(operation: str, case: Any, kwargs: dict[str, Any]) -> None:
    """Replaces invented ids, and empty slices."""
    if operation == "putSlice":
        kwargs["data"] = b"slice"
    if operation == "createStream":
        make_room()
    if isinstance(case.body, dict) and case.body.get("stream"):
        case.body["stream"] = new_stream()
