"""Completes the cases for the reports of players."""

from functools import cache

import collection_cases
import edit_cases
from cases import FACTS, Api

REPORTS = ("reportPlayed", "reportAttendance")

api = Api(FACTS["web"])


def existing(operation: str) -> dict[str, str] | None:
    """Path parameters for the operation, or None if it is about something else."""
    if operation == "showOwnProgress":
        return {"id": api.send("GET", f"/api/v1/videos/{attended_video()}").json()["collection"]}
    return {"id": attended_video()} if operation in (*REPORTS, "showOwnShare") else None


def complete(operation: str, case) -> None:
    """Replaces ranges that end before they start, and keeps the reports within the limits of one person."""
    if operation in REPORTS:
        case.body.update(begins_view=False, played=[{"start_ms": 0, "end_ms": 1}])
    if operation in (*REPORTS, "showOwnShare") and case.query:
        case.query.pop("collection", None)


@cache
def attended_video() -> str:
    """A public video that plays, in a collection that takes attendance."""
    video, home = edit_cases.video("reports"), collection_cases.new_collection()
    api.send("PATCH", f"/api/v1/collections/{home}", json={"takes_attendance": True}).raise_for_status()
    api.send("PATCH", f"/api/v1/videos/{video}", json={"collection": home}).raise_for_status()
    return video
