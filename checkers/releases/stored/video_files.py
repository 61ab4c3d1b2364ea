"""Finds the files of a video in its record and its manifests."""

import functools
import hashlib
import re
import struct
from urllib.parse import urljoin, urlsplit
from xml.etree import ElementTree


def files_of(client, video):
    """The addresses of a video's files, by the place that names them."""
    playback = video["playback"]
    pictures = {playback["poster"], playback["storyboard"], urljoin(playback["storyboard"], "storyboard.jpg")}
    texts = video["captions"] + video.get("descriptions", [])
    return {
        "hls": hls_files(client, playback["hls"]),
        "dash": dash_files(client, playback["dash"]),
        "record": pictures | {text["url"] for text in texts},
    }


def hls_files(client, path):
    """The addresses of everything that a playlist refers to, except for other playlists."""
    text = client.get(path).decode()
    found = set()
    for uri in re.findall(r'URI="([^"]+)"', text) + re.findall(r"^[^#\s].*", text, re.MULTILINE):
        target = urljoin(path, uri)
        found |= hls_files(client, target) if urlsplit(target).path.endswith(".m3u8") else {target}
    return found


def played_ms(client, path):
    """The length of the first video rendition in a master playlist."""
    rendition = re.search(r"^[^#\s].*", client.get(path).decode(), re.MULTILINE)[0]
    seconds = re.findall(r"^#EXTINF:([\d.]+)", client.get(urljoin(path, rendition)).decode(), re.MULTILINE)
    return round(1000 * sum(map(float, seconds)))


def recorded_ms(client, path):
    """Like `played_ms`, but without the fillers of a broadcast."""
    audio = urljoin(path, re.search(r'TYPE=AUDIO.*URI="([^"]+)"', client.get(path).decode())[1])
    segments = re.findall(r"^[^#\s].*", client.get(audio).decode(), re.MULTILINE)
    # After a gap, each audio segment states how many segments are not fillers.
    place = re.search(rb"freelive(.{4}).\Z", client.get(urljoin(audio, segments[-1])), re.DOTALL)
    recorded = int.from_bytes(place[1], "big") if place else len(segments)
    return played_ms(client, path) * recorded // len(segments)


def dash_files(client, path):
    def with_base(address, element):
        return urljoin(address, element.findtext("{*}BaseURL", ""))

    manifest, found = ElementTree.fromstring(client.get(path)), set()
    period = manifest.find("{*}Period")
    for adaptation in period.iterfind("{*}AdaptationSet"):
        for representation in adaptation.iterfind("{*}Representation"):
            base = functools.reduce(with_base, [manifest, period, adaptation, representation], path)
            templates = representation.findall("{*}SegmentTemplate") or adaptation.findall("{*}SegmentTemplate")
            if not templates:
                found.add(base)
            for template in templates:
                first = int(template.get("startNumber", 1))
                count = sum(1 + int(run.get("r", 0)) for run in template.iterfind(".//{*}S"))
                media = re.sub(r"\$Number(%0\d+d)?\$", lambda match: match[1] or "%d", template.get("media"))
                names = [template.get("initialization")] + [media % (first + index) for index in range(count)]
                found |= {urljoin(base, name.replace("$RepresentationID$", representation.get("id"))) for name in names}
    return found


def padded(clip: bytes, padding_bytes: int) -> bytes:
    """A larger MP4 file with the same video. Its zeros need no space in the archive."""
    return clip + struct.pack(">I4s", padding_bytes + 8, b"free") + bytes(padding_bytes)


def sha256(content):
    return hashlib.sha256(content).hexdigest()
