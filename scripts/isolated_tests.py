"""Runs Rust tests. The unit tests of a library share a process, and those of a service or a program get one each.

nextest isolates tests, too, but a new machine would have to compile it first. Other arguments are those of libtest.
"""

import argparse
import json
import os
import re
import subprocess
import sys
import tempfile
import time
from concurrent.futures import ThreadPoolExecutor, as_completed
from dataclasses import dataclass
from pathlib import Path
from xml.etree import ElementTree

TIMEOUT_S = 480
# The log, the metrics and some limits of a service belong to a whole process. And a child process inherits the open
# files of other tests for a moment, which then can neither run their scripts nor lock their folders.
SHARED_PROGRAMS = re.compile(r"(xtask|triton_(?!(media|testkit|faults)-)\w+)-[0-9a-f]{16}")
SHOWING_OUTPUT = {"--nocapture", "--no-capture", "--show-output"}
RUNNING_IGNORED = {"--ignored", "--include-ignored"}


@dataclass(frozen=True)
class Program:
    file: str
    package: Path


@dataclass
class Result:
    name: str
    # "ok", "ignored" or "FAILED", as libtest prints it.
    verdict: str
    time_s: float
    output: str


def main() -> int:
    options, arguments = parse_arguments()
    if options.program:
        programs = [Program(options.program, Path(os.environ.get("CARGO_MANIFEST_DIR", ".")))]
    else:
        programs = read_programs(options.artifacts, options.kind)
    tests = [(program, name) for program in programs for name in list_tests(program, arguments)]
    if options.without:
        tests = [(program, name) for program, name in tests if not re.search(options.without, name)]
    if options.artifacts and not tests:
        sys.exit(f"the programs in {options.artifacts} have no tests")

    print(f"\nrunning {len(tests)} tests", flush=True)
    began = time.monotonic()
    results = run_all(tests, arguments, options.test_threads)
    if options.junit:
        write_junit(options.junit, results)
    return summarise(results, time.monotonic() - began)


def parse_arguments() -> tuple[argparse.Namespace, list[str]]:
    parser = argparse.ArgumentParser(description=__doc__, allow_abbrev=False)
    source = parser.add_mutually_exclusive_group(required=True)
    source.add_argument("--program", help="one test program")
    source.add_argument("--artifacts", type=Path, help="the output of cargo test --no-run --message-format json")
    parser.add_argument("--kind", help="takes only the artifacts of this kind, such as lib")
    parser.add_argument("--without", help="a regular expression for the names of tests that do not run")
    parser.add_argument("--junit", type=Path, help="the file for a report")
    parser.add_argument("--test-threads", type=int, default=os.environ.get("RUST_TEST_THREADS", os.cpu_count()))
    return parser.parse_known_args()


def read_programs(artifacts: Path, kind: str | None) -> list[Program]:
    messages = [json.loads(line) for line in artifacts.read_text().splitlines()]
    tests = [message for message in messages if message.get("executable") and message["profile"]["test"]]
    tests = [test for test in tests if kind in (None, *test["target"]["kind"])]
    programs = [Program(test["executable"], Path(test["manifest_path"]).parent) for test in tests]
    return sorted(programs, key=lambda program: program.file)


def list_tests(program: Program, arguments: list[str]) -> list[str]:
    listing = subprocess.run([program.file, "--list", *arguments], stdout=subprocess.PIPE, text=True, check=False)
    if listing.returncode != 0:
        sys.exit(f"{program.file} cannot list its tests")
    return re.findall(r"^(.+): test$", listing.stdout, re.MULTILINE)


def run_all(tests: list[tuple[Program, str]], arguments: list[str], threads: int) -> list[Result]:
    flags = sorted(RUNNING_IGNORED.intersection(arguments))
    results = []
    pool = ThreadPoolExecutor(threads)
    try:
        for future in as_completed([pool.submit(run, program, names, flags) for program, names in in_processes(tests)]):
            for result in future.result():
                results.append(result)
                print(f"test {result.name} ... {result.verdict}", flush=True)
                if SHOWING_OUTPUT.intersection(arguments) and result.output:
                    print(result.output)
    finally:
        # Ctrl-C reaches the running tests, too. No further one may begin.
        pool.shutdown(cancel_futures=True)
    return results


def in_processes(tests: list[tuple[Program, str]]) -> list[tuple[Program, list[str]]]:
    shared: dict[Program, list[str]] = {}
    isolated = []
    for program, name in tests:
        if SHARED_PROGRAMS.fullmatch(Path(program.file).name):
            shared.setdefault(program, []).append(name)
        else:
            isolated.append((program, [name]))
    return [*shared.items(), *isolated]


def run(program: Program, names: list[str], flags: list[str]) -> list[Result]:
    """The first result has the time and the output of the process."""
    began = time.monotonic()
    # A pipe would stay open as long as any child of the test.
    with tempfile.TemporaryFile("w+", errors="replace") as log:
        try:
            status = subprocess.call(
                [program.file, "--exact", *names, "--nocapture", "--test-threads=2", *flags],
                cwd=program.package,
                env=os.environ | {"CARGO_MANIFEST_DIR": str(program.package)},
                stdin=subprocess.DEVNULL,
                stdout=log,
                stderr=log,
                timeout=TIMEOUT_S,
            )
            trouble = f"the test ended with status {status}" if status else ""
        except subprocess.TimeoutExpired:
            trouble = f"the test did not end within {TIMEOUT_S} s"
        log.seek(0)
        output = log.read() + trouble
    time_s = time.monotonic() - began
    name = names[0] if len(names) == 1 else f"{len(names)} tests of {program.package.name}"
    ignored = set(re.findall(r"^test (\S+) \.\.\. ignored", output, re.MULTILINE))
    # The status alone would also accept a process that exits in the middle of its tests.
    if trouble or f"test result: ok. {len(names) - len(ignored)} passed" not in output:
        return [Result(name, "FAILED", time_s, output)]
    first, *others = [Result(one, "ignored" if one in ignored else "ok", 0, "") for one in names]
    return [Result(name, first.verdict, time_s, output), *others]


def summarise(results: list[Result], time_s: float) -> int:
    failed = [result for result in results if result.verdict == "FAILED"]
    for result in failed:
        print(f"\n---- {result.name} ----\n{result.output}")
    verdicts = [result.verdict for result in results]
    counts = f"{verdicts.count('ok')} passed; {len(failed)} failed; {verdicts.count('ignored')} ignored"
    print(f"\ntest result: {'FAILED' if failed else 'ok'}. {counts}; finished in {time_s:.2f}s\n")
    return 101 if failed else 0


def write_junit(file: Path, results: list[Result]) -> None:
    suite = ElementTree.Element("testsuite")
    for result in results:
        case = ElementTree.SubElement(suite, "testcase", name=result.name, time=f"{result.time_s:.3f}")
        if result.verdict == "ignored":
            ElementTree.SubElement(case, "skipped")
        elif result.verdict == "FAILED":
            cause = result.output.split("panicked at", 1)[-1]
            # XML allows no control characters.
            ElementTree.SubElement(case, "failure", message=re.sub(r"[\x00-\x1f]", " ", cause))
    ElementTree.ElementTree(suite).write(file)


if __name__ == "__main__":
    try:
        sys.exit(main())
    except KeyboardInterrupt:
        sys.exit(130)
