"""Derives the files that each stage of test.sh reads. CONTRIBUTING.md explains the rules.

stage_inputs.py keys      reads a description of the tools, and prints each stage with a hash of its inputs
stage_inputs.py affected  reads changed paths that end with NUL, and prints the stages and a filter of nextest
"""

import hashlib
import json
import os
import posixpath
import re
import subprocess
import sys
from collections import defaultdict
from collections.abc import Iterable, Iterator
from dataclasses import dataclass
from pathlib import Path

MANUAL = "docs"
PAGE = "web-svc/ui"
# Its tests read the whole repository, so their stage always runs.
REPOSITORY_TESTS = "crates/xtask"

COMMENT = re.compile(r"^\s*(//|/\*|\* |# ).*", re.MULTILINE)
# A string that is only a path, up to its first placeholder. A message that recommends a page has spaces.
QUOTED_PATH = re.compile(r"""["'`}]([\w./-]+)(?=["'`?*${])""")
RELATIVE_PATH = re.compile(r"\.\./[\w./-]+")


@dataclass
class Stage:
    tier: str
    name: str
    roots: list[str]


@dataclass
class Package:
    name: str
    programs: list[str]
    dependencies: list[str]
    test_dependencies: list[str]


class Repository:
    """The files of a checkout. Each belongs to the innermost folder that cargo or a stage claims, or to none."""

    def __init__(self, root: Path, stages: list[Stage], changed: Iterable[str] = ()) -> None:
        self.root = root
        self.packages = read_packages(root)
        self.programs = {name: folder for folder, package in self.packages.items() for name in package.programs}
        # In the copy that CI uses, git also tracks the files that are not committed yet.
        listed = output(root, "git", "ls-files", "-z").split("\0")
        self.files = {file for file in listed if (root / file).is_file()} | set(changed)
        self.projects = {folders_of(file)[0] for file in self.files if file.endswith(("Cargo.toml", "package.json"))}
        claimed = {folder for stage in stages if stage.tier != "test-release" for folder in stage.roots}
        claimed |= {folder + part for folder in self.packages for part in ("", "/tests")}
        self.owners = {file: owner_of(file, claimed) for file in self.files}
        self.below: dict[str, set[str]] = defaultdict(set)
        for file in self.files:
            for folder in folders_of(file):
                self.below[folder].add(file)
        self.used: dict[str, set[str]] = {}

    def inputs(self, roots: list[str]) -> set[str]:
        return self.with_used_files({file for root in roots for file in self.files_of(root)}) | self.owned_by(None)

    def test_inputs(self, folder: str) -> set[str]:
        """The files that the tests of one package read."""
        packages = [folder, *self.packages[folder].test_dependencies]
        files = self.owned_by(f"{folder}/tests") | {f"{package}/Cargo.toml" for package in packages}
        return self.with_used_files(files) | self.owned_by(None)

    def files_of(self, root: str) -> set[str]:
        if root == "code":
            return self.files - self.owned_by(MANUAL)
        if root == "rust":
            return {
                file for folder in self.packages for part in ("", "/tests") for file in self.owned_by(folder + part)
            }
        if root in self.files:
            return {root}
        if root not in self.below:
            sys.exit(f"error: a stage in scripts/test.sh reads {root}, which does not exist")
        return self.owned_by(root)

    def owned_by(self, folder: str | None) -> set[str]:
        return {file for file, owner in self.owners.items() if owner == folder}

    def with_used_files(self, files: set[str]) -> set[str]:
        found: set[str] = set()
        while files:
            found |= files
            for file in files - self.used.keys():
                self.used[file] = set(self.files_used_by(file)) & self.files
            files = set().union(*(self.used[file] for file in files)) - found
        return found

    def files_used_by(self, file: str) -> Iterator[str]:
        owner = self.owners[file]
        if owner in self.packages and file == f"{owner}/Cargo.toml":
            yield from self.owned_by(owner)
            yield from (f"{folder}/Cargo.toml" for folder in self.packages[owner].dependencies)
        if owner in (None, MANUAL, REPOSITORY_TESTS) or not (self.root / file).is_file():
            return
        text = COMMENT.sub("", (self.root / file).read_text(encoding="utf-8", errors="replace"))
        # The source does not tell where a path begins: in its own folder, in that of its package, or at the top.
        bases = {posixpath.dirname(file), *self.projects.intersection(folders_of(file))}
        for name in {*QUOTED_PATH.findall(text), *RELATIVE_PATH.findall(text)}:
            if program := self.programs.get(posixpath.basename(name)):
                yield f"{program}/Cargo.toml"
            # A path such as `a/..` would claim everything.
            if not posixpath.normpath(name).strip("./"):
                continue
            for base in bases - {"."} if name.startswith("./") else bases:
                named = self.files_at(posixpath.normpath(f"{base}/{name}"))
                # A stage that only reads index.html does not run the scripts of the page.
                yield from (other for other in named if not owner == self.owners[other] == PAGE)

    def files_at(self, path: str) -> Iterator[str]:
        if path in self.files:
            yield path
            if not path.endswith(".rs"):
                return
            # A module can have submodules beside it.
            path = posixpath.dirname(path)
        for file in self.below.get(path, ()):
            owner = self.owners[file] or ""
            # web-svc embeds the page, which embeds the manual. Only the stages that claim them look inside.
            is_embedded = owner in (PAGE, MANUAL)
            is_nested_test = owner.endswith("/tests") and owner.startswith(f"{path}/")
            if not is_embedded and not is_nested_test:
                yield file


def main(command: str) -> None:
    root = Path(__file__).resolve().parent.parent
    stages = read_stages(root)
    if command == "keys":
        for name, key in keys(Repository(root, stages), stages, sys.stdin.buffer.read()).items():
            print(name, key)
    elif command == "affected":
        changed = set(sys.stdin.read().split("\0")) - {""}
        repository = Repository(root, stages, changed)
        print(*affected_stages(repository, stages, changed))
        print("|".join(f"package({name})" for name in affected_packages(repository, changed)))
    else:
        sys.exit(__doc__)


def keys(repository: Repository, stages: list[Stage], tools: bytes) -> dict[str, str]:
    """Stages that CI never skips have no key."""
    lines = {file: describe(repository.root, file) for file in repository.files}
    return {
        stage.name: digest(tools + b"".join(lines[file] for file in sorted(repository.inputs(stage.roots))))
        for stage in stages
        if stage.roots and stage.tier != "test-release"
    }


def affected_stages(repository: Repository, stages: list[Stage], changed: set[str]) -> list[str]:
    def is_affected(stage: Stage) -> bool:
        # These stages are slow or need Docker, so only a change in their own folders counts.
        if stage.tier == "test-release":
            return any(root in (file, *folders_of(file)) for root in stage.roots for file in changed)
        return bool(stage.roots and changed & repository.inputs(stage.roots))

    affected = [stage for stage in stages if is_affected(stage)]
    tiers = {"test", *(stage.tier.replace("release", "system") for stage in affected)}
    return [stage.name for stage in stages if stage in affected or (not stage.roots and stage.tier in tiers)]


def affected_packages(repository: Repository, changed: set[str]) -> list[str]:
    folders = {REPOSITORY_TESTS, *(folder for file in changed for folder in folders_of(file))}
    return [
        package.name
        for folder, package in repository.packages.items()
        if folder in folders or changed & repository.test_inputs(folder)
    ]


def read_stages(root: Path) -> list[Stage]:
    rows = (line.partition(":") for line in output(root, "scripts/test.sh", "--stages").splitlines())
    return [Stage(row.split()[0], row.split()[1], roots.split()) for row, _, roots in rows]


def read_packages(root: Path) -> dict[str, Package]:
    """The members of the workspace, by their folders."""
    metadata = json.loads(output(root, "cargo", "metadata", "--no-deps", "--offline", "--format-version=1"))
    packages = {}
    for package in metadata["packages"]:
        ours = [dependency for dependency in package["dependencies"] if "path" in dependency]
        packages[os.path.relpath(Path(package["manifest_path"]).parent, root)] = Package(
            package["name"],
            [target["name"] for target in package["targets"] if "bin" in target["kind"]],
            [os.path.relpath(dependency["path"], root) for dependency in ours if dependency["kind"] != "dev"],
            [os.path.relpath(dependency["path"], root) for dependency in ours if dependency["kind"] == "dev"],
        )
    return packages


def owner_of(file: str, claimed: set[str]) -> str | None:
    if file.endswith(".md"):
        return MANUAL
    return next((folder for folder in folders_of(file) if folder in claimed), None)


def folders_of(file: str) -> list[str]:
    """Begins with the innermost folder, and ends with `.`."""
    parts = file.split("/")
    return ["/".join(parts[:length]) or "." for length in reversed(range(len(parts)))]


def describe(root: Path, file: str) -> bytes:
    path = root / file
    return f"{file}\0{os.access(path, os.X_OK)} {digest(path.read_bytes())}\n".encode()


def digest(data: bytes) -> str:
    return hashlib.sha256(data).hexdigest()


def output(root: Path, *command: str) -> str:
    return subprocess.run(command, cwd=root, stdout=subprocess.PIPE, text=True, check=True).stdout


if __name__ == "__main__":
    main(" ".join(sys.argv[1:]))
