"""Rewrites the few fields with which stored records would expire, or name this machine."""

import contextlib
import re
import sqlite3

FAR_FUTURE = "2126-01-01T00:00:00Z"


def make_lasting(catalog):
    with contextlib.closing(sqlite3.connect(catalog)) as database:
        database.create_function("lasting", 2, lasting)
        database.executescript("UPDATE records SET value = lasting(key, value); VACUUM")


def lasting(key, value):
    """A record that neither expires nor names this machine. The programs make all other changes themselves."""
    if key.startswith("worker/timeline/"):
        return re.sub(r'"expires_at":"[^"]*"', f'"expires_at":"{FAR_FUTURE}"', value)
    field, text = {
        "upload": ("expires_at", FAR_FUTURE),
        "invitation": ("expires_at", FAR_FUTURE),
        "outbox": ("expires_at", FAR_FUTURE),
        "grade": ("expires_at", FAR_FUTURE),
        "like": ("expires_at", FAR_FUTURE),
        "report": ("expires_at", FAR_FUTURE),
        "account-request": ("expires_at", FAR_FUTURE),
        "video": ("replaced_at|deleted_at|early_superseded_at", FAR_FUTURE),
        "collection": ("reminded_at", FAR_FUTURE),
        "cluster": ("destination", "/mnt/backup"),
    }.get(key.partition("/")[0], (None, None))
    return re.sub(rf'"({field})":"[^"]*"', rf'"\1":"{text}"', value) if field else value
