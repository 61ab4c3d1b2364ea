"""Prints the slowest tests, the time of each stage, and the causes of failures, from the reports of test.sh."""

import html
import re
import sys
from dataclasses import dataclass
from pathlib import Path
from xml.etree import ElementTree

SLOWEST_TESTS = 20
CAUSE_LETTERS_MAX = 400


@dataclass
class Test:
    name: str
    time_s: float
    failure: str | None


@dataclass
class Stage:
    tier: str
    name: str
    budget_s: int
    began_s: int
    ended_s: int
    has_failed: bool
    is_skipped: bool
    is_beside: bool
    tests: list[Test]


def main(folder: Path) -> None:
    stages = [read_stage(folder, line) for line in read_lines(folder / "stages.txt")]
    tests = sorted(((test.time_s, stage.name, test.name) for stage in stages for test in stage.tests), reverse=True)
    if tests:
        print("\n== The slowest tests")
    for time, stage_name, name in tests[:SLOWEST_TESTS]:
        print(f"{time:6.1f} s  {stage_name:<12} {name}")

    print(f"\n{'== Stage':<20}{'Time':>7}{'Budget':>8}{'Tests':>7}")
    tiers = dict.fromkeys(stage.tier for stage in stages)
    for tier in tiers:
        of_tier = [stage for stage in stages if stage.tier == tier]
        for stage in of_tier:
            remark = "skipped" if stage.is_skipped else "in parallel" if stage.is_beside else ""
            print_row(f"  {stage.name}", [stage], stage.budget_s, remark)
        print_row(tier, of_tier, budget_of(of_tier))
    if len(tiers) > 1:
        print_row("total", stages, budget_of(stages))
    if skipped := [stage.name for stage in stages if stage.is_skipped]:
        print(f"Skipped, because their inputs have passed before: {', '.join(skipped)}")
    for line in read_lines(folder / "not-tested.txt"):
        print(line)
    for test in (test for stage in stages for test in stage.tests if test.failure is not None):
        print(f"FAILED: {test.name}: {test.failure}")


def read_lines(file: Path) -> list[str]:
    return file.read_text().splitlines() if file.exists() else []


def read_stage(folder: Path, line: str) -> Stage:
    tier, name, budget, began, ended, status, manner = line.split()
    files = [*folder.glob(f"{name}.xml"), *folder.glob(f"{name}-*.xml")]
    tests = [test for file in files for test in read_tests(file)]
    is_skipped = status == "skipped"
    has_failed = status != "0" and not is_skipped
    return Stage(tier, name, int(budget), int(began), int(ended), has_failed, is_skipped, manner == "beside", tests)


def read_tests(file: Path) -> list[Test]:
    try:
        cases = ElementTree.parse(file).iter("testcase")
    except ElementTree.ParseError:
        print(f"{file} is incomplete, so its tests are not counted")
        return []
    return [read_test(case) for case in cases if case.find("skipped") is None]


def read_test(case: ElementTree.Element) -> Test:
    # Playwright reports everything but a failed assertion as an error.
    failure = next((child for child in case if child.tag in ("failure", "error")), None)
    return Test(case.get("name", ""), float(case.get("time", 0)), None if failure is None else cause_of(failure))


def cause_of(failure: ElementTree.Element) -> str:
    # Node.js escapes the message twice.
    message = html.unescape(failure.get("message") or failure.text or "")
    cause = " ".join(message.split())[:CAUSE_LETTERS_MAX]
    # Playwright's message does not say which assertion has failed.
    place = re.search(r"^\s+at .*/([\w-]+\.spec\.mjs:\d+)", failure.text or "", re.MULTILINE)
    return f"{cause} ({place[1]})" if place else cause


def budget_of(stages: list[Stage]) -> int:
    """Returns 0 if a stage has no budget."""
    budgets = [stage.budget_s for stage in stages if not stage.is_beside]
    return sum(budgets) if all(budgets) else 0


def print_row(name: str, stages: list[Stage], budget_s: int, remark: str = "") -> None:
    time_s = max(stage.ended_s for stage in stages) - min(stage.began_s for stage in stages)
    count = sum(len(stage.tests) for stage in stages)
    failed = "FAILED" if any(stage.has_failed for stage in stages) else ""
    remarks = ", ".join(filter(None, [failed, "over budget" if 0 < budget_s < time_s else "", remark]))
    print(f"{name:<20}{clock(time_s):>7}{clock(budget_s) if budget_s else '-':>8}{count or '':>7}  {remarks}".rstrip())


def clock(seconds: int) -> str:
    return f"{seconds // 60}:{seconds % 60:02}"


if __name__ == "__main__":
    main(Path(sys.argv[1]))
