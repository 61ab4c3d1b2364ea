"""Completes the cases about comments with a video that allows them."""

from functools import cache
from typing import Any

import edit_cases
from cases import FACTS, Api

OF_COMMENT = ("editComment", "deleteComment")
OF_DISCUSSION = ("listComments", "createComment", "editDiscussion")

api = Api(FACTS["web"])


def existing(operation: str) -> dict[str, str] | None:
    """Path parameters for the operation, or None if it is about something else."""
    if operation in OF_COMMENT:
        return {"id": discussed_video(), "comment_id": comment()}
    return {"id": discussed_video()} if operation in OF_DISCUSSION else None


def complete(operation: str, case: Any) -> None:
    """Drops invented ids, cursors and moments."""
    if operation in OF_DISCUSSION:
        for name in ("collection", "cursor", "reply_to", "at_ms"):
            (case.body if isinstance(case.body, dict) else case.query or {}).pop(name, None)


def comment() -> str:
    """A new comment, or an invented one after the limit of a minute."""
    answer = api.send("POST", f"/api/v1/videos/{discussed_video()}/comments", json={"text": "Why?"})
    return str(answer.json().get("id", discussed_video()))


@cache
def discussed_video() -> str:
    video = edit_cases.video("comments")
    api.send("PATCH", f"/api/v1/videos/{video}", json={"allow_comments": True}).raise_for_status()
    return video
