"""Feed readers, crawlers and a reader of JSON-LD find a video, and get its hostile texts unchanged."""

import os
import sys
import tempfile
import time
import unittest
from html.parser import HTMLParser
from importlib import import_module
from pathlib import Path
from urllib.robotparser import RobotFileParser
from xml.etree import ElementTree

import feedparser
import requests
from usp.tree import sitemap_tree_for_homepage
from yt_dlp import YoutubeDL
from yt_dlp.extractor.common import InfoExtractor

sys.path.append(str(Path(__file__).parent / "api"))
Service = import_module("installation").Service

TEXT = """</script><!-- <b>"Tom's"</b> ]]> & Übung"""
DESCRIPTION = f"0:00 {TEXT}\n0:02 Middle\n0:04 End"
# XML has no way to write these.
FORBIDDEN = "\x01\x0b\ufffe"
VIDEO = "{http://www.google.com/schemas/sitemap-video/1.1}"
READY_SECONDS_MAX = 120


class Page(HTMLParser):
    """The elements and the texts of an HTML page."""

    def __init__(self, html):
        super().__init__()
        self.elements = []
        self.texts = []
        self.feed(html)

    def handle_starttag(self, tag, attrs):
        self.elements.append((tag, dict(attrs)))

    def handle_data(self, data):
        self.texts.append(data)


class PublicSite(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        folder = Path(cls.enterClassContext(tempfile.TemporaryDirectory()))
        options = ["--listen=127.0.0.1:0", "--node-listen=127.0.0.1:0", f"--data-dir={folder}/data"]
        options += ["--x264-preset=ultrafast", "--speech-model=off", "--slides=off"]
        web = Service(folder, "web-svc", os.environ["TRITON_WEB_SVC"], *options)
        cls.addClassCleanup(web.process.stdout.close)
        cls.addClassCleanup(web.stop)
        cls.origin = web.url
        cls.admin = cls.enterClassContext(requests.Session())
        cls.call("POST", "setup", json={"name": "admin", "password": "correct horse battery"})
        user = cls.call("GET", "session")["user"]["id"]
        cls.call("PUT", f"users/{user}/channel", json={"handle": "tom", "name": TEXT, "about": TEXT + FORBIDDEN})
        cls.call("PATCH", "site", json={"name": TEXT, "description": TEXT, "about": TEXT + FORBIDDEN})
        cls.collection = cls.call("POST", "collections", json={"title": TEXT, "visibility": "public"})["id"]
        cls.video = cls.upload()

    @classmethod
    def call(cls, method, path, **body):
        answer = cls.admin.request(method, f"{cls.origin}/api/v1/{path}", **body)
        assert answer.ok, answer.text
        return answer.json()

    @classmethod
    def upload(cls):
        clip = Path(os.environ["TRITON_CLIP"]).read_bytes()
        video = cls.call("POST", "videos?visibility=public", files={"file": clip})["id"]
        deadline = time.monotonic() + READY_SECONDS_MAX
        while cls.call("GET", f"videos/{video}")["state"] != "ready":
            assert time.monotonic() < deadline, "the video is not ready"
            time.sleep(0.2)
        details = {"title": TEXT + FORBIDDEN, "description": DESCRIPTION + FORBIDDEN, "tags": ["<&>"]}
        cls.call("PATCH", f"videos/{video}", json={**details, "visibility": "public", "collection": cls.collection})
        return video

    def get(self, path):
        answer = requests.get(self.origin + path)
        answer.raise_for_status()
        return answer.content

    def test_feedparser_reads_each_feed(self):
        for path in ["/feed.xml", "/@tom/feed.xml", f"/api/v1/collections/{self.collection}/feed.xml"]:
            with self.subTest(path):
                feed = feedparser.parse(self.get(path))
                self.assertEqual((feed.version, feed.get("bozo_exception")), ("rss20", None))
                (entry,) = feed.entries
                self.assertEqual((entry.link, entry.author), (f"{self.origin}/v/{self.video}", TEXT))
                self.assertEqual(Page(entry.summary).texts[0], f"0:00 {TEXT}")
                self.assertEqual(ElementTree.fromstring(self.get(path)).findtext(".//item/title").strip(), TEXT)

    def test_crawler_gets_from_robots_txt_to_each_public_page(self):
        tree = sitemap_tree_for_homepage(self.origin, use_known_paths=False)
        paths = ["/", "/about", "/@tom", f"/c/{self.collection}", f"/v/{self.video}"]
        self.assertCountEqual([page.url for page in tree.all_pages()], [self.origin + path for path in paths])
        robots = RobotFileParser()
        robots.parse(self.get("/robots.txt").decode().splitlines())
        self.assertTrue(all(robots.can_fetch("Googlebot", path) for path in paths))
        self.assertFalse(robots.can_fetch("Googlebot", "/search?q=a"))

    def test_sitemap_describes_the_video(self):
        video = ElementTree.fromstring(self.get("/sitemap.xml")).find(f".//{VIDEO}video")
        texts = [video.findtext(VIDEO + name).strip() for name in ["title", "description", "uploader", "tag"]]
        self.assertEqual(texts, [TEXT, DESCRIPTION.replace("\n", " "), TEXT, "<&>"])
        self.assertEqual(requests.get(video.findtext(f"{VIDEO}thumbnail_loc")).headers["content-type"], "image/jpeg")

    def test_yt_dlp_reads_the_video_object(self):
        extractor = InfoExtractor(self.enterContext(YoutubeDL()))
        found = extractor._search_json_ld(self.get(f"/v/{self.video}").decode(), self.video, "VideoObject")
        self.assertTrue(found["title"].startswith(TEXT), found)
        chapters = [(chapter["title"], chapter["start_time"]) for chapter in found["chapters"]]
        self.assertEqual((found["uploader"], chapters), (TEXT, [(TEXT, 0), ("Middle", 2), ("End" + FORBIDDEN, 4)]))

    def test_texts_become_no_elements_of_a_page(self):
        for path in ["/", "/about", "/@tom", f"/c/{self.collection}", f"/v/{self.video}"]:
            with self.subTest(path):
                page = Page(self.get(path).decode())
                self.assertIn(TEXT, [text.strip() for text in page.texts])
                self.assertNotIn("b", [tag for tag, _ in page.elements])
                self.assertIn(("link", {"rel": "canonical", "href": self.origin + path}), page.elements)


if __name__ == "__main__":
    unittest.main()
