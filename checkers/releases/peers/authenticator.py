"""The codes of an authenticator app (RFC 6238)."""

import base64
import hmac
import time

STEP_SECONDS = 30


def current_code(secret):
    step = int(time.time()) // STEP_SECONDS
    digest = hmac.digest(base64.b32decode(secret), step.to_bytes(8, "big"), "sha1")
    offset = digest[-1] & 0x0F
    number = int.from_bytes(digest[offset : offset + 4], "big") & 0x7FFFFFFF
    return f"{number % 1_000_000:06}"
