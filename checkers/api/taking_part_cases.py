"""Completes the cases about likes and reports."""

from typing import Any

import edit_cases
from cases import FACTS, Api

OF_VIDEO = ("showLikes", "likeVideo", "unlikeVideo", "createReport")

api = Api(FACTS["web"])


def existing(operation: str) -> dict[str, Any] | None:
    """Turns the features on, and returns path parameters for something that exists. None for other operations."""
    if operation not in (*OF_VIDEO, "settleReport", "removeReported"):
        return None
    api.send("PATCH", "/api/v1/site", json={"allow_likes": True, "allow_reports": True})
    if operation in OF_VIDEO:
        return {"id": FACTS["video"]}
    video = edit_cases.video("takedowns")
    api.send("POST", f"/api/v1/videos/{video}/restore")
    api.send("POST", f"/api/v1/videos/{video}/reports", json={})
    return {"id": next(report["id"] for report in api.get("/api/v1/reports")["items"] if report["video_id"] == video)}


def complete(operation: str, case: Any) -> None:
    """Drops invented comments."""
    if operation == "createReport":
        case.body.pop("comment", None)
