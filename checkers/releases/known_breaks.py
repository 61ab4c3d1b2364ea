"""Reads known-breaks.txt, and checks that the changelog has the upgrade step of each break."""

import re
from dataclasses import dataclass

from findings import Failure


@dataclass
class KnownBreak:
    release: str
    step: str
    patterns: list[str]


def parse_breaks(text: str) -> list[KnownBreak]:
    breaks = []
    for paragraph in re.split(r"\n\s*\n", text):
        lines = [line for line in paragraph.splitlines() if line.strip() and not line.startswith("#")]
        if not lines:
            continue
        heading = re.fullmatch(r"step (\S+): +(\S.*)", lines[0])
        if not heading:
            raise Failure(f"known-breaks.txt names no step for: {lines[0]}")
        breaks.append(KnownBreak(release=heading[1], step=heading[2], patterns=lines[1:]))
    return breaks


def without_step(breaks: list[KnownBreak], changelog: str) -> list[KnownBreak]:
    """Returns the breaks whose step is missing from the section of their release."""
    sections = {}
    for section in re.split(r"^## ", changelog, flags=re.MULTILINE)[1:]:
        release = section.split()[0]
        sections[release] = on_one_line(section)
    return [known for known in breaks if on_one_line(known.step) not in sections.get(known.release, "")]


def on_one_line(text: str) -> str:
    return " ".join(text.split())
