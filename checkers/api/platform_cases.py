"""Completes the cases about learning platforms. Their addresses are those of the web service itself."""

import time
from typing import Any

import people_cases
from cases import FACTS, Api

PLATFORMS = "/api/v1/lti/platforms"
ADDRESSES = ("issuer", "auth_url", "token_url", "jwks_url")

api = Api(FACTS["web"])


def existing(operation: str) -> dict[str, str] | None:
    """Path parameters for a new platform or person. None for other operations."""
    match operation:
        case "showPlatform" | "editPlatform" | "removePlatform":
            remove_platforms()
            return {"id": api.post(PLATFORMS, json=new_platform())["id"]}
        case "listKnowingPlatforms":
            return {"id": people_cases.new_person()}
        case _:
            return None


def complete(operation: str, case: Any) -> None:
    """Replaces invented addresses, ids and names."""
    if operation == "connectPlatform":
        remove_platforms()
    if operation in ("connectPlatform", "editPlatform"):
        case.body.update({field: value for field, value in new_platform().items() if case.body.get(field) is not None})


def new_platform() -> dict[str, Any]:
    ids = {"client_id": str(time.monotonic_ns()), "deployment_ids": ["1"]}
    return {"name": "Moodle", "frame_origins": [FACTS["web"]], **ids, **dict.fromkeys(ADDRESSES, FACTS["web"])}


def remove_platforms() -> None:
    """Stays below the limit of platforms."""
    for former in api.get(PLATFORMS)["items"]:
        api.send("DELETE", f"{PLATFORMS}/{former['id']}")
