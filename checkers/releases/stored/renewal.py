"""Adapts a copy of frozen data to today and to this machine, before any program opens it."""

import contextlib
import datetime
import json
import re
import sqlite3
import time
import zlib
from pathlib import Path

DAY_SECONDS = 24 * 60 * 60
EXPERIENCE_PERIOD_SECONDS = 15 * 60
# Notices are shown for 30 days. These records have their times, or times that are compared with them.
OF_NOTICES = ("notice/", "saved/", "outbox/mail/", "cluster/notice-mails-")


def renew(catalog, school, peers):
    """Points the stored addresses to the running peers, and renews the notices."""
    ports = {
        school["addresses"]["webhook"]: peers.webhook.address,
        school["addresses"]["platform"]: peers.platform.address,
    }

    def redirected(value):
        return re.sub(r"127\.0\.0\.1:\d+", lambda match: ports.get(match[0], match[0]), value)

    with contextlib.closing(sqlite3.connect(catalog)) as database, database:
        database.create_function("redirected", 1, redirected)
        database.execute("UPDATE records SET value = redirected(value)")
    renew_notices(catalog, school["frozen_at"])


def renew_notices(catalog: Path, frozen_at: int) -> None:
    """Makes the notices less than a day old."""
    # Whole days, because the notices of one day are joined.
    days = (int(time.time()) - frozen_at) // DAY_SECONDS

    def later(match):
        return (datetime.date.fromisoformat(match[0]) + datetime.timedelta(days)).isoformat()

    def renewed(key, value):
        return re.sub(r"\d{4}-\d\d-\d\d(?=T\d\d:)", later, value) if key.startswith(OF_NOTICES) else value

    with contextlib.closing(sqlite3.connect(catalog)) as database, database:
        database.create_function("renewed", 2, renewed)
        database.execute("UPDATE records SET value = renewed(key, value)")
        database.execute("UPDATE notices SET at_ms = at_ms + ?", [days * DAY_SECONDS * 1000])


def renew_experience(catalog: Path) -> None:
    """Moves the figures of the players into the current period, because the service keeps them for only a day."""
    start = int(time.time()) // EXPERIENCE_PERIOD_SECONDS * EXPERIENCE_PERIOD_SECONDS
    times = [time.strftime("%FT%TZ", time.gmtime(seconds)) for seconds in (start, start + DAY_SECONDS)]
    with contextlib.closing(sqlite3.connect(catalog)) as database, database:
        for (key,) in database.execute("SELECT key FROM records WHERE key LIKE 'worker/experience/%'").fetchall():
            database.execute(
                "UPDATE records SET key = ?, value = json_set(value, '$.sums.at', ?, '$.expires_at', ?) WHERE key = ?",
                [re.sub(r"/\d+/", f"/{start}/", key), *times, key],
            )


def renew_index(node: Path) -> None:
    """Gives the entries the inodes of the copied files. The node would otherwise ignore them, unlike in an upgrade."""
    for index in node.glob("index/*"):
        folder = node / index.name.replace("-", "/")
        lines = []
        for line in index.read_bytes().split(b"\n")[1:]:
            key, entry = json.loads(line.partition(b" ")[2])
            with contextlib.suppress(FileNotFoundError):
                entry["inode"] = (folder / key.replace("/", ",")).stat().st_ino
            text = json.dumps([key, entry], separators=(",", ":")).encode()
            lines.append(b"\n%08x %s" % (zlib.crc32(text), text))
        index.write_bytes(b"".join(lines))


def renew_checkpoints(home: Path) -> None:
    """tritonctl deletes the checkpoints of uploads after 30 days."""
    for checkpoint in home.glob(".local/state/tritonctl/uploads/*"):
        checkpoint.touch()
