"""Completes the cases about groups, password links and many people with things that exist."""

import time
from typing import Any

from cases import FACTS, Api

api = Api(FACTS["web"])


def new_name() -> str:
    return f"name {time.monotonic_ns()}"


def new_person() -> str:
    person: str = api.post("/api/v1/users", json={"name": new_name()})["id"]
    return person


def existing(operation: str) -> dict[str, str] | None:
    """Path parameters for a new person, or for their password link. None for other operations."""
    match operation:
        case "createPasswordLink" | "showBelongings" | "handOver":
            return {"id": new_person()}
        case "showPasswordLink" | "usePasswordLink":
            return {"token": api.post(f"/api/v1/users/{new_person()}/password-link")["url"].rsplit("/", 1)[1]}
        case _:
            return None


def complete(operation: str, case: Any, kwargs: dict[str, Any]) -> None:
    """Replaces invented ids, names and files."""
    if operation in ("createGroup", "renameGroup"):
        case.body["name"] = new_name()
    if operation in ("renameGroup", "deleteGroup", "endGroupShares"):
        case.query["name"] = api.post("/api/v1/groups", json={"name": new_name()})["name"]
    if operation == "editUsers":
        case.body["ids"] = [new_person()]
        case.body["add_groups"] = [new_name() for _ in case.body.get("add_groups", [])]
    if operation == "handOver" and case.body.get("owner") is not None:
        case.body["owner"] = api.post("/api/v1/users", json={"name": new_name(), "role": "creator"})["name"]
    if operation == "importUsers":
        kwargs["data"] = f"User name,Group\n{new_name()},7b\n".encode()
