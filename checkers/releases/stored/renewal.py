"""Adapts a copy of the school's catalog to today, before any program opens it."""

import contextlib
import datetime
import re
import sqlite3
import time

DAY_SECONDS = 24 * 60 * 60
# Notices are shown for 30 days. These records have their times, or times that are compared with them.
OF_NOTICES = ("notice/", "saved/", "outbox/mail/", "cluster/notice-mails-")


def renew(catalog, school, peers):
    """Points the stored addresses to the running peers, and makes the notices less than a day old."""
    ports = {
        school["addresses"]["webhook"]: peers.webhook.address,
        school["addresses"]["platform"]: peers.platform.address,
    }
    # Whole days, because the notices of one day are joined.
    days = (int(time.time()) - school["frozen_at"]) // DAY_SECONDS

    def later(match):
        return (datetime.date.fromisoformat(match[0]) + datetime.timedelta(days)).isoformat()

    def renewed(key, value):
        if key.startswith(OF_NOTICES):
            value = re.sub(r"\d{4}-\d\d-\d\d(?=T\d\d:)", later, value)
        return re.sub(r"127\.0\.0\.1:\d+", lambda match: ports.get(match[0], match[0]), value)

    with contextlib.closing(sqlite3.connect(catalog)) as database, database:
        database.create_function("renewed", 2, renewed)
        database.execute("UPDATE records SET value = renewed(key, value)")
        database.execute("UPDATE notices SET at_ms = at_ms + ?", [days * DAY_SECONDS * 1000])
