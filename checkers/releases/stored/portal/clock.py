"""Moves the clock of a service, and checks the running time, which the service saves only every ten minutes."""

import contextlib
import json
import socket
import sqlite3

from findings import Failure, Findings
from programs import DEADLINE_SECONDS, Programs

# Only programs with the feature `system-tests` read this variable.
CLOCK = {"TRITON_TEST_CLOCK": "clock"}
SAVE_INTERVAL_SECONDS = 10 * 60
JANITOR_ROUND = "round empty the trash"


def check_running_time(findings: Findings, programs: Programs, frozen: dict, what: str) -> None:
    """The count goes on. A new one would trust the clock at once."""
    counted = count_running_time(programs)
    added_ms = counted["running_ms"] - frozen["running_ms"]
    findings.expect(added_ms >= SAVE_INTERVAL_SECONDS * 1000, f"{what} has grown by {added_ms} ms")


def count_running_time(programs: Programs) -> dict:
    """Returns the saved record, which no route shows. The service must run with CLOCK."""
    for line in (JANITOR_ROUND, f"pass {SAVE_INTERVAL_SECONDS}", JANITOR_ROUND):
        tell_clock(programs, line)
    with contextlib.closing(sqlite3.connect(programs.folder / "data/catalog.db", timeout=30)) as database:
        (value,) = database.execute("SELECT value FROM records WHERE key = 'cluster/running-time'").fetchone()
    return json.loads(value)


def tell_clock(programs: Programs, line: str) -> None:
    with socket.socket(socket.AF_UNIX) as connection:
        connection.settimeout(DEADLINE_SECONDS)
        connection.connect(str(programs.folder / CLOCK["TRITON_TEST_CLOCK"]))
        connection.sendall(f"{line}\n".encode())
        answer = connection.recv(1024).decode()
    if answer != "done":
        raise Failure(f"the clock refuses `{line}`: {answer}")
