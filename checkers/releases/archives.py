"""Writes and opens the archives in frozen/."""

import gzip
import lzma
import shutil
import subprocess
import tarfile
from pathlib import Path

from findings import Failure

FROZEN = Path(__file__).resolve().parent / "frozen"
# Commands, API documents and metrics are compared only with this release, 0.6.0.
NEWEST_RELEASE = "6cb184cc"
# Git keeps every archive for good.
ARCHIVE_BYTES_MAX = 3_000_000
OPENERS = {".gz": gzip.open, ".xz": lzma.open}


def find_archives(release: str) -> list[Path]:
    return sorted(archive for suffix in OPENERS for archive in FROZEN.glob(f"{release}.tar{suffix}"))


def release_of(archive: Path) -> str:
    return archive.name.partition(".")[0]


def extract(archive: Path, folder: Path) -> None:
    """The module `tarfile` would need seconds for the thousands of folders of the storage nodes."""
    folder.mkdir()
    command = ["tar", "--extract", "--no-same-owner", "--file", "-", "--directory", folder]
    with OPENERS[archive.suffix](archive) as content, subprocess.Popen(command, stdin=subprocess.PIPE) as tar:
        shutil.copyfileobj(content, tar.stdin)
    if tar.returncode != 0:
        raise Failure(f"cannot extract {archive.name}")


def write_archive(folder: Path, release: str) -> Path:
    if find_archives(release):
        raise Failure(f"{release} is already frozen")
    # Sorting by size keeps the large files of zeros apart, so that xz finds the copies of each segment.
    members = sorted(folder.rglob("*"), key=lambda path: (0 if path.is_dir() else 1 + path.stat().st_size, path))
    archive = FROZEN / f"{release}.tar.xz"
    with tarfile.open(archive, "x:xz", preset=9) as tar:
        for member in members:
            tar.add(member, str(member.relative_to(folder)), recursive=False, filter=anonymised)
    size_bytes = archive.stat().st_size
    if size_bytes >= ARCHIVE_BYTES_MAX:
        archive.unlink()
        raise Failure(f"the archive would have {size_bytes} bytes: use smaller clips")
    return archive


def anonymised(member: tarfile.TarInfo) -> tarfile.TarInfo:
    member.uid, member.gid, member.uname, member.gname, member.mtime = 0, 0, "", "", int(member.mtime)
    return member
