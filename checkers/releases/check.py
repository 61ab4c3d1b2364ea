#!/usr/bin/env python3
"""Checks that today's programs keep the promises to all releases in frozen/. README.md explains them."""

import argparse
import fnmatch
import json
import signal
import sys
import tempfile
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from command_line import check_commands, check_variables
from findings import Findings
from programs import STOPPING, Programs, read_json
from stored.installations import checks_of

HERE = Path(__file__).resolve().parent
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

    archives = sorted(HERE.glob(f"frozen/{args.release}.tar.gz"), key=lambda archive: -archive.stat().st_size)
    if not archives:
        sys.exit("promises: FAILED, there is no frozen release")
    with tempfile.TemporaryDirectory(prefix="tritontube-frozen-") as work:
        shared, pool = Programs(bin_dir, work), ThreadPoolExecutor(INSTALLATIONS_AT_ONCE)
        try:
            running = [
                pool.submit(check_copy, shared, archive, name, check)
                for archive in archives
                for name, check in checks_of(read_member(shared, archive, "expected.json"))
                if fnmatch.fnmatch(name, args.only)
            ]
            results = [check_cli(shared, archive) for archive in archives if fnmatch.fnmatch("commands", args.only)]
            results += [task.result() for task in running]
        finally:
            STOPPING.set()
            pool.shutdown(cancel_futures=True)
    if not results:
        sys.exit(f"promises: FAILED, no check matches {args.only}")
    return report(results, len(archives), is_complete=args.release == args.only == "*")


def check_copy(shared, archive, name, check):
    findings = Findings(archive.name.removesuffix(".tar.gz"))
    with findings.step(name), tempfile.TemporaryDirectory(dir=shared.folder) as folder:
        programs = Programs(shared.bin_dir, folder)
        # The nodes of the cluster have thousands of folders, which take a second to extract.
        excluded = [] if name == "cluster" else ["--anchored", "--exclude=cluster"]
        programs.tool("tar", "--extract", "--no-same-owner", *excluded, "--file", archive)
        check(findings, programs, read_json(programs.folder / "expected.json"))
    return findings


def check_cli(shared, archive):
    findings, cli = Findings(archive.name.removesuffix(".tar.gz")), read_member(shared, archive, "cli.json")
    with findings.step("commands"):
        check_commands(findings, shared, cli["commands"])
    check_variables(findings, shared, cli["variables"])
    return findings


def read_member(programs, archive, name):
    return json.loads(programs.tool("tar", "--extract", "--to-stdout", "--file", archive, name))


def report(results, releases, is_complete):
    found = [line for result in results for line in result.lines]
    count = sum(result.count for result in results)
    lines = (HERE / "known-breaks.txt").read_text(encoding="utf-8").splitlines()
    patterns = [line for line in lines if line.strip() and not line.startswith("#")]
    matches = {pattern: fnmatch.filter(found, pattern) for pattern in patterns}
    known = set().union(*matches.values())
    problems = [f"BROKEN {line}" for line in found if line not in known]
    if is_complete:
        problems += [f"UNUSED in known-breaks.txt: {pattern}" for pattern in patterns if not matches[pattern]]
    for problem in problems:
        print(problem)
    print(
        f"promises: {'FAILED' if problems else 'ok'}, {releases} releases, {count} checks, "
        f"{len(problems)} problems, {len(known)} findings in known-breaks.txt"
    )
    return 1 if problems else 0


if __name__ == "__main__":
    sys.exit(main())
