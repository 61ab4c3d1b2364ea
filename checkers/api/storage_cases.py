"""Completes the cases for openapi/storage.json with values that no schema can describe, such as the current epoch."""

import time

import schemathesis
from cases import FACTS, Api, is_valid, with_whole_numbers
from schemathesis.core.parameters import ParameterLocation

KEY = "schemathesis"

node = Api(FACTS["nodes"][0])


@schemathesis.hook
def before_call(context, case, kwargs):
    operation = case.operation.definition.raw["operationId"]
    layout = node.get("/v1/layout")["current"]
    own_id = node.get("/v1/node")["id"]
    own_position = next(position for position, other in enumerate(layout["nodes"]) if other["id"] == own_id)
    if is_valid(case, ParameterLocation.PATH):
        if "key" in case.path_parameters:
            # A key has one content for ever, so each case needs a new one.
            key = case.path_parameters["key"] = f"{KEY}-{time.monotonic_ns()}"
            if operation in ("getBlob", "headBlob"):
                # The node may not be a replica of this blob, so an older copy could be gone.
                node.send("PUT", f"/v1/blobs/{key}", data=b"content").raise_for_status()
        if operation == "releasePartition":
            # A replica keeps its copies.
            not_own = (partition for partition, nodes in enumerate(layout["table"]) if own_position not in nodes)
            case.path_parameters["partition"] = next(not_own)
    if not is_valid(case):
        return
    if case.media_type == "application/json" and isinstance(case.body, dict):
        case.body = with_whole_numbers(case.body)
    # Only the answer with the previous page has a valid cursor.
    case.query.pop("cursor", None)
    if "range" in case.headers:
        # The schema cannot say how long the blob is, and a range beyond its end gets 416.
        case.headers["range"] = "bytes=0-2"
    if "triton-epoch" in case.headers:
        case.headers["triton-epoch"] = str(layout["epoch"])
    case.headers.pop("triton-blake3", None)
    if operation in ("pullPartition", "releasePartition", "collectOrphans", "restoreOrphans"):
        case.body["epoch"] = layout["epoch"]
    if operation == "pullPartition":
        case.body["from"] = layout["nodes"][own_position - 1]["id"]
        case.body["cursor"] = None
    if operation == "putLayout":
        kwargs["json"] = node.get("/v1/layout")
