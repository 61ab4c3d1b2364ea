"""A learning platform with one course. It launches people by LTI 1.3, and keeps their scores in memory."""

import base64
import json
import time
from urllib.parse import parse_qsl, urlencode, urlsplit

from programs import Client, cookies_of

# Only a name, so it needs no port. An issuer on this machine may use plain HTTP for its services.
ISSUER = "http://127.0.0.1/platform"
CLIENT_ID = "frozen-tool"
DEPLOYMENT = "1"
CLAIM = "https://purl.imsglobal.org/spec/lti/claim"
GRADES_CLAIM = "https://purl.imsglobal.org/spec/lti-ags/claim/endpoint"
SCORE_SCOPE = "https://purl.imsglobal.org/spec/lti-ags/scope/score"
FORM = {"Content-Type": "application/x-www-form-urlencoded"}
COLUMN = "/columns/7"


class LearningPlatform:
    """Each one has a new key, as a platform has after some years."""

    def __init__(self, programs, key_folder):
        self.programs = programs
        self.is_down = False
        self.accepted = []
        self.refused = []
        self.key_file = key_folder / "platform.key"
        programs.tool("openssl", "genrsa", "-out", self.key_file, "2048")
        modulus = programs.tool("openssl", "rsa", "-in", self.key_file, "-noout", "-modulus")
        self.modulus = bytes.fromhex(modulus.strip().removeprefix("Modulus="))

    def addresses(self):
        return {f"{name}_url": f"http://{self.address}/{name}" for name in ("auth", "token", "jwks")}

    def registration(self):
        return {"name": "Moodle", "issuer": ISSUER, "client_id": CLIENT_ID, "deployment_ids": [DEPLOYMENT]}

    def answer(self, path, _headers, body):
        if path == "/jwks":
            key = {"kty": "RSA", "alg": "RS256", "use": "sig", "kid": "1", "e": "AQAB", "n": encoded(self.modulus)}
            return 200, {"keys": [key]}
        if path == "/token":
            return 200, {"access_token": "for scores", "token_type": "Bearer", "expires_in": 3600}
        if path != f"{COLUMN}/scores":
            return 404, {}
        if self.is_down:
            self.refused.append(json.loads(body))
            return 503, {}
        self.accepted.append(json.loads(body))
        return 200, {}

    def launch(self, anonymous, subject, role, graded_video=None):
        """Opens the course, or a video that counts for the gradebook. Returns a client with the launch's session."""
        login = urlencode({"iss": ISSUER, "client_id": CLIENT_ID, "login_hint": subject})
        headers = anonymous.request("GET", f"/lti/login?{login}")[1]
        request = dict(parse_qsl(urlsplit(headers["Location"]).query))
        claims = launch_claims(subject, role, request)
        if graded_video:
            claims[f"{CLAIM}/custom"] = {"video": graded_video, "counts": "true"}
            claims[GRADES_CLAIM] = {"scope": [SCORE_SCOPE], "lineitem": f"http://{self.address}{COLUMN}"}
        form = urlencode({"state": request["state"], "id_token": self.sign(claims)})
        answer = anonymous.succeed("POST", "/lti/launch", form, {**FORM, "Cookie": cookies_of(headers)})[1]
        return Client(anonymous.address, {"Authorization": f"Bearer {json.loads(answer)['token']}"})

    def sign(self, claims):
        header = {"alg": "RS256", "typ": "JWT", "kid": "1"}
        text = ".".join(encoded(json.dumps(part).encode()) for part in (header, claims))
        file = self.key_file.with_name("launch.txt")
        file.write_text(text)
        digest = self.programs.tool("openssl", "dgst", "-sha256", "-hex", "-sign", self.key_file, file)
        return f"{text}.{encoded(bytes.fromhex(digest.split()[-1]))}"


def launch_claims(subject, role, request):
    now = int(time.time())
    return {
        "iss": ISSUER,
        "aud": CLIENT_ID,
        "sub": subject,
        "name": subject.title(),
        "nonce": request["nonce"],
        "iat": now,
        "exp": now + 600,
        f"{CLAIM}/version": "1.3.0",
        f"{CLAIM}/message_type": "LtiResourceLinkRequest",
        f"{CLAIM}/deployment_id": DEPLOYMENT,
        f"{CLAIM}/target_link_uri": request["redirect_uri"],
        f"{CLAIM}/resource_link": {"id": "1"},
        f"{CLAIM}/context": {"id": "chemistry", "title": "Chemistry"},
        f"{CLAIM}/roles": [f"http://purl.imsglobal.org/vocab/lis/v2/membership#{role}"],
    }


def encoded(content):
    return base64.urlsafe_b64encode(content).decode().rstrip("=")
