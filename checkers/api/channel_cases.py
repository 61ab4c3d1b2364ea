"""Completes the cases about channels with the one of the administrator."""

from typing import Any

from cases import FACTS, Api

HANDLE = "studio"

api = Api(FACTS["web"])


def picture() -> bytes:
    content: bytes = api.send("GET", f"/media/{FACTS['video']}/poster.jpg").content
    return content


def existing(operation: str, path: str) -> dict[str, Any] | None:
    """Path parameters for a channel that exists and is shown. None for other operations."""
    if not path.startswith(("/api/v1/channels/", "/api/v1/users/{id}/channel")):
        return None
    user = api.get("/api/v1/session")["user"]["id"]
    api.send("PATCH", "/api/v1/site", json={"allow_channels": True})
    api.send("PUT", f"/api/v1/users/{user}/channel", json={"handle": HANDLE, "name": "Studio"})
    if operation == "showChannelPicture":
        api.send("PUT", f"/api/v1/users/{user}/channel/picture", data=picture())
    return {"id": user, "handle": HANDLE}


def complete(operation: str, case: Any, kwargs: dict[str, Any]) -> None:
    """Replaces invented pictures, and handles, of which a person can have only a few."""
    if operation == "saveChannel":
        case.body |= {"handle": HANDLE, "name": "Studio"}
    if operation == "putChannelPicture":
        kwargs["data"] = picture()
