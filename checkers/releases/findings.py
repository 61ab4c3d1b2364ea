"""Collects the broken promises."""

import contextlib
import re


class Failure(Exception):
    """A step cannot go on."""


class Findings:
    def __init__(self, release=""):
        self.release, self.count, self.lines = release, 0, []

    def expect(self, holds, text):
        self.count += 1
        if not holds:
            self.lines.append(f"{self.release} {text}")

    def expect_kept(self, old, new, what):
        """Everything in `old` must be in `new`. Objects may have gained fields."""
        if isinstance(old, dict) and isinstance(new, dict):
            for name, value in old.items():
                if name in new:
                    self.expect_kept(value, new[name], f"{what}.{name}")
                else:
                    self.expect(False, f"{what}.{name} is gone")
        elif isinstance(old, list) and isinstance(new, list) and len(old) == len(new):
            for index, pair in enumerate(zip(old, new, strict=True)):
                self.expect_kept(*pair, f"{what}[{index}]")
        else:
            self.expect(plain(old) == plain(new), f"{what} was {old!r:.200}, is {new!r:.200}")

    @contextlib.contextmanager
    def step(self, what):
        try:
            yield
        except Exception as error:  # An answer of an unexpected form is a finding, too.
            self.expect(False, f"{what}: {error if isinstance(error, Failure) else repr(error)}")


def plain(value):
    """An address without the parts that may change: the port, the grant, and the query for caches."""
    is_address = isinstance(value, str) and value.startswith(("/", "http://127.0.0."))
    return re.sub(r"^http://[^/]+|^/g/[^/]+|\?.*", "", value) if is_address else value


def without(names, value):
    if isinstance(value, dict):
        return {name: without(names, item) for name, item in value.items() if name not in names}
    return [without(names, item) for item in value] if isinstance(value, list) else value
