"""Plays a video through the Service of the site."""

import re
import time
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager
from http.client import HTTPException
from threading import Event
from urllib.parse import urljoin
from urllib.request import urlopen

from control_plane import run

FRAMES = 200
TIMEOUT_SECONDS = 10


def play(url: str, *options: str) -> None:
    source = [*options, "-rw_timeout", str(TIMEOUT_SECONDS * 1_000_000), "-i", url]
    checksums = run("ffmpeg", "-v", "error", *source, "-map", "0:v:0", "-f", "framecrc", "-")
    frames = checksums.count("\n0,")
    assert frames == FRAMES, f"only {frames} frames have played"


@contextmanager
def watching(url: str) -> Iterator[None]:
    """ffmpeg plays in real time. It hides some failures, so a second client loads all files without any retry."""
    done = Event()
    with ThreadPoolExecutor() as pool:
        clients = [pool.submit(client, url, done) for client in (keep_playing, keep_loading)]
        try:
            yield
        finally:
            done.set()
        for client in clients:
            client.result()


def keep_playing(url: str, done: Event) -> None:
    while not done.is_set():
        play(url, "-re")


def keep_loading(url: str, done: Event) -> None:
    files = dict(files_of(url))
    seconds = []
    failures = []
    while not done.is_set():
        for address, content in files.items():
            began = time.monotonic()
            try:
                assert load(address) == content, "the content differs"
            except (OSError, HTTPException, AssertionError) as error:
                failures.append(f"{time.strftime('%T')} {address}: {error}")
            seconds.append(time.monotonic() - began)
            done.wait(0.1)
    print(f"  {len(failures)} of {len(seconds)} requests failed, and the slowest took {max(seconds):.1f} s")
    assert not failures, "\n".join(failures)


def files_of(url: str) -> Iterator[tuple[str, bytes]]:
    content = load(url)
    yield url, content
    if content.startswith(b"#EXTM3U"):
        for attribute, line in re.findall(r'URI="([^"]+)"|^([^#\s]+)$', content.decode(), re.MULTILINE):
            yield from files_of(urljoin(url, attribute or line))


def load(url: str) -> bytes:
    with urlopen(url, timeout=TIMEOUT_SECONDS) as response:
        return bytes(response.read())
