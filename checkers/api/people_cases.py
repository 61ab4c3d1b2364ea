"""Completes the cases about groups, password links, second factors and many people with things that exist."""

import subprocess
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
        case "createPasswordLink" | "showBelongings" | "handOver" | "exportUser" | "removeUser" | "deleteSecondFactor":
            return {"id": new_person()}
        case "showPasswordLink" | "usePasswordLink":
            return {"token": api.post(f"/api/v1/users/{new_person()}/password-link")["url"].rsplit("/", 1)[1]}
        case _:
            return None


def complete(operation: str, case: Any, kwargs: dict[str, Any]) -> None:
    """Replaces invented ids, names and files."""
    if operation in ("createGroup", "renameGroup"):
        case.body["name"] = new_name()
    if operation in ("renameGroup", "deleteGroup", "endGroupShares", "setGroupLeaders"):
        case.query["name"] = api.post("/api/v1/groups", json={"name": new_name()})["name"]
    if operation == "setGroupLeaders":
        case.body["users"] = [api.post("/api/v1/users", json={"name": new_name(), "role": "creator"})["name"]]
    if operation in ("listGroupMembers", "removeGroupMember"):
        case.query["name"] = new_name()
        member = api.post("/api/v1/users", json={"name": new_name(), "groups": [case.query["name"]]})
        if operation == "removeGroupMember":
            case.path_parameters["id"] = member["id"]
    if operation in ("previewYearEnd", "endYear"):
        group = api.post("/api/v1/groups", json={"name": new_name()})["name"]
        number = api.get("/api/v1/year-end")["proposal"]["number"]
        case.body.update(
            number=number, moves=[{"from": group, "to": new_name()}], leaving=[], end_shares=[], archive=[]
        )
    if operation == "continueYearEnd":
        group = api.post("/api/v1/groups", json={"name": new_name()})["name"]
        number = api.get("/api/v1/year-end")["proposal"]["number"]
        api.post("/api/v1/year-end", json={"number": number, "leaving": [group]})
    if operation == "editUsers":
        case.body["ids"] = [new_person()]
        case.body["add_groups"] = [new_name() for _ in case.body.get("add_groups", [])]
    if operation == "handOver" and case.body.get("owner") is not None:
        case.body["owner"] = api.post("/api/v1/users", json={"name": new_name(), "role": "creator"})["name"]
    if operation in ("beginSecondFactor", "confirmSecondFactor"):
        set_up_second_factor(operation, case)
    if operation == "editSite" and case.body.get("second_factor_roles"):
        # Other cases sign in as the administrator.
        case.body["second_factor_roles"] = ["creator"]
    if operation == "importUsers":
        kwargs["data"] = f"User name,Group\n{new_name()},7b\n".encode()


def set_up_second_factor(operation: str, case: Any) -> None:
    """People can do this only for themselves, so the administrator of the API token does it."""
    password = FACTS["credentials"]["password"]
    case.path_parameters["id"] = api.get("/api/v1/session")["user"]["id"]
    case.body = {"password": password}
    if operation == "confirmSecondFactor":
        secret = api.post(f"/api/v1/users/{case.path_parameters['id']}/second-factor", json=case.body)["secret"]
        case.body = {"code": subprocess.check_output(["oathtool", "--totp", "-b", secret], text=True).strip()}


def turn_second_factor_off(path: str, recovery_codes: list[str]) -> None:
    """Lets later cases sign in with the password alone."""
    proof = {"password": FACTS["credentials"]["password"], "code": recovery_codes[0]}
    api.send("DELETE", path, json=proof).raise_for_status()
