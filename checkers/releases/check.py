#!/usr/bin/env python3
"""Checks that today's programs open the data of all releases in frozen/, and keep the interface of the newest."""

import argparse
import fnmatch
import signal
import sys
import tempfile
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from archives import NEWEST_RELEASE, extract, find_archives, release_of
from command_line import check_commands, check_variables
from findings import Findings
from known_breaks import KnownBreak, parse_breaks, without_step
from programs import STOPPING, Programs, read_json
from stored.installations import checks_of, members_for

HERE = Path(__file__).resolve().parent
CHANGELOG = HERE.parents[1] / "CHANGELOG.md"
# Installations often wait for their background tasks, so this many keep two cores busy.
INSTALLATIONS_AT_ONCE = 4


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("bin_dir", type=Path, help="the folder with the programs, built from this checkout")
    parser.add_argument("--release", default="*", metavar="COMMIT", help="check only this archive")
    parser.add_argument("--only", default="*", metavar="PATTERN", help="run only these checks, such as 'school*'")
    args = parser.parse_args()
    bin_dir = args.bin_dir.resolve()
    # Also stop the services if the check is told to end.
    signal.signal(signal.SIGTERM, lambda *_: sys.exit("promises: FAILED, stopped before the end"))

    breaks = parse_breaks((HERE / "known-breaks.txt").read_text(encoding="utf-8"))
    archives = find_archives(args.release)
    if not archives:
        sys.exit("promises: FAILED, there is no frozen release")
    with tempfile.TemporaryDirectory(prefix="tritontube-frozen-") as work:
        shared, pool = Programs(bin_dir, work), ThreadPoolExecutor(INSTALLATIONS_AT_ONCE)
        try:
            folders = [shared.folder / release_of(archive) for archive in archives]
            list(pool.map(extract, archives, folders))
            # Later releases have more to check, and so begin first.
            folders.sort(key=lambda folder: -(folder / "expected.json").stat().st_size)
            running = [
                pool.submit(check_copy, shared, folder, name, check)
                for folder in folders
                for name, check in checks_of(read_json(folder / "expected.json"))
                if fnmatch.fnmatch(name, args.only)
            ]
            newest = shared.folder / NEWEST_RELEASE
            results = []
            if newest in folders and fnmatch.fnmatch("commands", args.only):
                results.append(check_cli(shared, newest))
            results += [task.result() for task in running]
        finally:
            STOPPING.set()
            pool.shutdown(cancel_futures=True)
    if not results:
        sys.exit(f"promises: FAILED, no check matches {args.only}")
    return report(results, breaks, len(archives), is_complete=args.release == args.only == "*")


def check_copy(shared, frozen, name, check):
    findings = Findings(frozen.name)
    with findings.step(name), tempfile.TemporaryDirectory(dir=shared.folder) as folder:
        programs = Programs(shared.bin_dir, folder)
        programs.tool("cp", "--archive", "--target-directory", folder, *members_for(name, frozen))
        check(findings, programs, read_json(frozen / "expected.json"))
    return findings


def check_cli(shared, frozen):
    findings, cli = Findings(frozen.name), read_json(frozen / "cli.json")
    with findings.step("commands"):
        check_commands(findings, shared, cli["commands"])
    check_variables(findings, shared, cli["variables"])
    return findings


def report(results: list[Findings], breaks: list[KnownBreak], releases: int, is_complete: bool) -> int:
    found = [line for result in results for line in result.lines]
    count = sum(result.count for result in results)
    patterns = [pattern for known in breaks for pattern in known.patterns]
    matches = {pattern: fnmatch.filter(found, pattern) for pattern in patterns}
    tolerated = set().union(*matches.values())
    problems = [f"BROKEN {line}" for line in found if line not in tolerated]
    for known in without_step(breaks, CHANGELOG.read_text(encoding="utf-8")):
        problems.append(f"NO STEP in the changelog of {known.release}: {known.step}")
    if is_complete:
        problems += [f"UNUSED in known-breaks.txt: {pattern}" for pattern in patterns if not matches[pattern]]
    for problem in problems:
        print(problem)
    print(
        f"promises: {'FAILED' if problems else 'ok'}, {releases} releases, {count} checks, "
        f"{len(problems)} problems, {len(tolerated)} findings in known-breaks.txt"
    )
    return 1 if problems else 0


if __name__ == "__main__":
    sys.exit(main())
