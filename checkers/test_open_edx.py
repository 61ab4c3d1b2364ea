"""Launches, deep linking and service tokens work with the LTI 1.3 code of Open edX.

The package has no server, so a small one on loopback passes requests to its code.
"""

import json
import os
import sys
import tempfile
import threading
import unittest
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from importlib import import_module
from pathlib import Path
from typing import Any
from urllib.parse import parse_qsl, urlsplit

import requests
from cryptography.hazmat.primitives import serialization
from cryptography.hazmat.primitives.asymmetric import rsa
from django.conf import settings

# The package reads Django's settings while it is imported.
settings.configure(PLATFORM_NAME="Open edX", OPENEDX_TELEMETRY=[])
Consumer = import_module("lti_consumer.lti_1p3.consumer").LtiAdvantageConsumer
LaunchData = import_module("lti_consumer.data").Lti1p3LaunchData
sys.path.append(str(Path(__file__).parent / "api"))
Service = import_module("installation").Service

CLIENT_ID = "5e2b1f0c-7d1a-4c53-9a8e-2f6f3c1d9b47"
COURSE = "course-v1:edX+Biology+2027"
MEMBERS_SCOPE = "https://purl.imsglobal.org/spec/lti-nrps/scope/contextmembership.readonly"
KEY = rsa.generate_private_key(public_exponent=65537, key_size=2048).private_bytes(
    serialization.Encoding.PEM, serialization.PrivateFormat.PKCS8, serialization.NoEncryption()
)


class Platform(ThreadingHTTPServer):
    def __init__(self, tool: dict[str, str]):
        super().__init__(("127.0.0.1", 0), Handler)
        self.url, self.tool = f"http://127.0.0.1:{self.server_port}", tool

    def consumer(self, **tool_key: str) -> Any:
        """Open edX makes a new one for each request."""
        login, launch = self.tool["login_url"], self.tool["launch_url"]
        tool_key = tool_key or {"tool_keyset_url": self.tool["jwks_url"]}
        consumer = Consumer(self.url, login, launch, CLIENT_ID, "1", KEY.decode(), "edx-key", [launch], **tool_key)
        consumer.enable_deep_linking(launch, f"{self.url}/deep_linking")
        consumer.enable_nrps(f"{self.url}/memberships")
        return consumer


class Handler(BaseHTTPRequestHandler):
    server: Platform

    def do_GET(self) -> None:
        consumer = self.server.consumer()
        if self.path == "/keys":
            self.answer(consumer.get_public_keyset())
        elif consumer.check_token(self.headers["Authorization"].removeprefix("Bearer "), [MEMBERS_SCOPE]):
            roles = ["http://purl.imsglobal.org/vocab/lis/v2/membership#Instructor"]
            self.answer(
                {"context": {"id": COURSE}, "members": [{"status": "Active", "user_id": "tom", "roles": roles}]}
            )

    def do_POST(self) -> None:
        form = self.rfile.read(int(self.headers["Content-Length"])).decode()
        self.answer(self.server.consumer().access_token(dict(parse_qsl(form))))

    def answer(self, body: object) -> None:
        self.send_response(200)
        self.send_header("Content-Type", "application/json")
        self.end_headers()
        self.wfile.write(json.dumps(body).encode())


class OpenEdx(unittest.TestCase):
    def setUp(self) -> None:
        # Platforms need accounts, which the server of the other checkers must not have.
        folder = Path(self.enterContext(tempfile.TemporaryDirectory()))
        addresses = ["--listen=127.0.0.1:0", "--node-listen=127.0.0.1:0"]
        options = [*addresses, f"--data-dir={folder}/data", "--transcode-slots=0"]
        web = Service(folder, "web-svc", os.environ["TRITON_WEB_SVC"], *options)
        self.addCleanup(web.process.stdout.close)
        self.addCleanup(web.stop)
        self.api = f"{web.url}/api/v1"
        admin = self.enterContext(requests.Session())
        self.call(admin, "POST", "setup", json={"name": "admin", "password": "correct horse battery"})
        self.platform = self.enterContext(Platform(self.call(admin, "GET", "lti/tool")))
        threading.Thread(target=self.platform.serve_forever, daemon=True).start()
        self.addCleanup(self.platform.shutdown)
        url = self.platform.url
        urls = {"issuer": url, "auth_url": f"{url}/launch", "token_url": f"{url}/token", "jwks_url": f"{url}/keys"}
        new = {"name": "Open edX", "client_id": CLIENT_ID, "deployment_ids": ["1"], **urls}
        self.call(admin, "POST", "lti/platforms", json=new)

    def call(self, caller: requests.Session, method: str, path: str, **options: Any) -> Any:
        answer = caller.request(method, f"{self.api}/{path}", **options)
        self.assertTrue(answer.ok, f"{method} {path}: {answer.text}")
        return answer.json()

    def launch(self, subject: str, role: str, message: str, item: dict[str, Any] | None = None) -> requests.Session:
        consumer = self.platform.consumer()
        login = consumer.prepare_preflight_url(LaunchData(subject, role, "config", "block", message_type=message))
        redirect = requests.get(login, allow_redirects=False)
        self.assertEqual(redirect.status_code, 302, redirect.text)
        consumer.set_user_data(subject, role)
        consumer.set_resource_link_claim("block")
        consumer.set_context_claim(COURSE, context_title="Biology")
        if item:
            consumer.set_dl_content_launch_parameters(item.get("url"), item["custom"])
        request = dict(parse_qsl(urlsplit(redirect.headers["Location"]).query))
        # Unlike browsers, `requests` sends no secure cookies to loopback.
        cookies = {cookie.name: cookie.value or "" for cookie in redirect.cookies}
        step = requests.post(request["redirect_uri"], consumer.generate_launch_request(request), cookies=cookies).json()
        self.assertEqual(step.get("step"), "launched", step)
        person = self.enterContext(requests.Session())
        person.headers["Authorization"] = f"Bearer {step['token']}"
        return person

    def test_picked_video_opens_for_a_learner_until_she_leaves(self) -> None:
        teacher = self.launch("tom", "instructor", "LtiDeepLinkingRequest")
        self.assertEqual(self.call(teacher, "GET", "session")["user"]["role"], "creator")
        clip = {"file": Path(os.environ["TRITON_CLIP"]).read_bytes()}
        video = self.call(teacher, "POST", "videos", data={"visibility": "private"}, files=clip)["id"]
        token = self.call(teacher, "POST", "lti/session/picks", json={"videos": [video]})["jwt"]
        [item] = self.platform.consumer().check_and_decode_deep_linking_token(token)
        with_pem = self.platform.consumer(tool_key=self.platform.tool["public_key"])
        self.assertEqual(with_pem.check_and_decode_deep_linking_token(token), [item])

        learner = self.launch("anna", "student", "LtiResourceLinkRequest", item)
        self.assertEqual(self.call(learner, "GET", "session")["user"]["role"], "viewer")
        launch = self.call(learner, "GET", "lti/session")
        self.assertEqual(launch["video"], video)
        self.call(learner, "GET", f"videos/{video}")

        check = self.call(teacher, "POST", f"collections/{launch['collection']}/member-check")
        self.assertEqual(check, {"listed": 1, "removed": 1})
        self.assertFalse(learner.get(f"{self.api}/videos/{video}").ok)


if __name__ == "__main__":
    unittest.main()
