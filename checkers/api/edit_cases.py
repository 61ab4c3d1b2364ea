"""Completes the cases for cuts and replaced files."""

import time
from functools import cache
from pathlib import Path

from cases import FACTS, Api

CLIP = Path(FACTS["clip"]).read_bytes()
READY_SECONDS_MAX = 120

api = Api(FACTS["web"])


def existing(operation: str) -> dict[str, str | int] | None:
    """Path parameters for the operation, or None if it is about something else."""
    match operation:
        case "showUncut" | "showWaveform" | "uncutFile":
            return {"id": FACTS["video"], "file": "manifest.mpd"}
        case "uncutMediaFile":
            return {"id": FACTS["video"], "generation": 1, "rendition": "audio-0", "file": "init.mp4"}
        case "putCuts" | "deleteCuts":
            return {"id": video("cuts")}
        case "putSound":
            return {"id": video("sound")}
        case "replaceFile" | "cancelReplacement":
            return {"id": video("replacements")}
        case "restoreFormerFile" | "deleteFormerFile":
            path = f"/api/v1/videos/{video('former files')}"
            if not api.get(path)["files"]["former"]:
                api.send("PUT", f"{path}/file", files={"file": CLIP})
            return {"id": video("former files"), "file": when_ready(path)["files"]["former"][0]["id"]}
        case _:
            return None


def complete(operation: str, case, kwargs: dict) -> None:
    """Replaces values that depend on the video."""
    if "generation" in case.query:
        case.query["generation"] = 1
    match operation:
        case "putCuts":
            case.body["keep"] = [{"start_ms": 200, "end_ms": 800}]
        case "replaceFile":
            path = f"/api/v1/videos/{video('replacements')}"
            for former in api.get(path)["files"]["former"]:
                api.send("DELETE", f"{path}/former-files/{former['id']}")
            kwargs["data"], kwargs["files"] = {}, {"file": CLIP}


@cache
def video(_purpose: str) -> str:
    """A ready video for one purpose."""
    uploaded = api.post("/api/v1/videos", files={"file": CLIP})
    return when_ready(f"/api/v1/videos/{uploaded['id']}")["id"]


def when_ready(path: str) -> dict:
    deadline = time.monotonic() + READY_SECONDS_MAX
    while (found := api.get(path))["state"] != "ready" and time.monotonic() < deadline:
        time.sleep(0.1)
    return found
