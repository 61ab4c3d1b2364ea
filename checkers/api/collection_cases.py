"""Completes the cases about collections, and about edits of videos, with things that exist."""

from collections.abc import Callable
from typing import Any

from cases import FACTS, Api

COLLECTIONS = "/api/v1/collections"

api = Api(FACTS["web"])


def new_collection() -> str:
    collection: str = api.post(COLLECTIONS, json={"title": "Course", "visibility": "public"})["id"]
    return collection


def new_borrower(video: str) -> str:
    end_loans(video)
    collection = new_collection()
    api.post(f"{COLLECTIONS}/{collection}/videos", json={"ids": [video], "lend": True})
    return collection


def end_loans(video: str) -> None:
    """The loans of all cases together would be too many."""
    for loan in api.get(f"/api/v1/videos/{video}").get("loans", []):
        api.send("DELETE", f"/api/v1/videos/{video}/loans/{loan['collection']}")


def existing(operation: str, path: str, video: str) -> dict[str, str] | None:
    """Path parameters for a new collection, and for a link of it. None for other operations."""
    if operation == "endLoan":
        return {"id": video, "collection_id": new_borrower(video)}
    if operation == "editLoan":
        return {"id": new_borrower(video), "video_id": video}
    if not path.startswith((f"{COLLECTIONS}/", "/api/v1/collection-links/", "/api/v1/hand-in-links/")):
        return None
    known = {"id": new_collection(), "video_id": video}
    if "{link_id}" in path or "{token}" in path:
        kind = "hand-in-links" if "hand-in" in path else "links"
        link = api.post(f"{COLLECTIONS}/{known['id']}/{kind}", json={"listed": True} if "hand-in" in path else {})
        known |= {"link_id": link["id"], "token": link["url"].rsplit("/", 1)[1]}
    if operation == "pinCollection":
        for pinned in api.get(f"{COLLECTIONS}?pinned=true")["items"]:
            api.send("DELETE", f"{COLLECTIONS}/{pinned['id']}/pin")
    return known


def complete(operation: str, case: Any, video: str, use_plain_names: Callable[[dict[str, Any]], None]) -> None:
    """Replaces invented ids and names."""
    body = case.body if isinstance(case.body, dict) else {}
    if operation in ("editVideos", "placeVideos"):
        body["ids"] = [video]
        body.pop("before", None)
    if body.get("lend"):
        end_loans(video)
    if operation == "downloadVideos":
        case.query["ids"] = video
    if operation == "openCollectionLink":
        body.pop("cursor", None)
    details = body.get("set", body)
    for place in (details, case.query):
        if place.get("collection"):
            place["collection"] = new_collection()
    # The end comes after every start, also after that of an earlier case.
    if details.get("available_until"):
        details["available_until"] = "2100-01-01T00:00:00Z"
    if details.get("delete_on"):
        details["delete_on"] = "2100-01-01"
    if details.get("owner"):
        details["owner"] = "admin"
    for people in filter(None, (details.get("shared_with"), details.get("editors"))):
        use_plain_names(people)
        people["users"] = ["admin"]
    # The tags of all cases together would be too many.
    if details.get("add_tags"):
        details["tags"] = []
