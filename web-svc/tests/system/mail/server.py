"""A mail server on loopback that writes each mail as a line of JSON: server.py PORT FILE [CERTIFICATE KEY PASSWORD]

While FILE.trouble exists, its text is the answer to each mail. With a certificate, the server also takes the token
"token of PASSWORD" by XOAUTH2, as Microsoft 365 documents it.
"""

import base64
import email
import email.policy
import json
import signal
import ssl
import sys
from pathlib import Path

from aiosmtpd.controller import Controller
from aiosmtpd.smtp import AuthResult

port, path, *secure = sys.argv[1:]
deferred = set()
trouble = Path(path + ".trouble")
MAILS_PER_CONNECTION = 10


class Handler:
    async def auth_XOAUTH2(self, server, arguments):
        expected = f"user=tube@school.example\1auth=Bearer token of {secure[2]}\1\1"
        is_right = base64.b64decode(arguments[1]).decode() == expected
        refusal = None if is_right else "535 5.7.3 Authentication unsuccessful"
        return AuthResult(success=is_right, handled=False, message=refusal, auth_data=True)

    async def handle_MAIL(self, server, session, envelope, address, options):
        session.mails = getattr(session, "mails", 0) + 1
        if session.mails == 1:
            print("first mail of a connection", flush=True)
        if session.mails > MAILS_PER_CONNECTION:
            return "421 Too many mails in this connection"
        envelope.mail_from = address
        return "250 OK"

    async def handle_RCPT(self, server, session, envelope, address, options):
        if address.startswith("unknown@"):
            print("refused", flush=True)
            return "550 No such user"
        if address.startswith("busy@") and address not in deferred:
            deferred.add(address)
            return "451 Try again later"
        envelope.rcpt_tos.append(address)
        return "250 OK"

    async def handle_DATA(self, server, session, envelope):
        if trouble.exists():
            print("told of the trouble", flush=True)
            return trouble.read_text()
        mail = email.message_from_bytes(envelope.content, policy=email.policy.default)
        parts = {kind: mail.get_body([kind]).get_content() for kind in ["plain", "html"]}
        headers = {name.lower(): str(value) for name, value in mail.items()}
        with open(path, "a", encoding="utf-8") as file:
            file.write(json.dumps({"to": ",".join(envelope.rcpt_tos), "headers": headers, **parts}) + "\n")
        return "250 OK"


def authenticate(server, session, envelope, mechanism, given):
    print("got a password", flush=True)
    if given.password == b"turned off":
        refusal = "550 5.7.30 Basic authentication is not supported for Client Submission"
        return AuthResult(success=False, handled=False, message=refusal)
    return AuthResult(success=[given.login, given.password.decode()] == [b"tube@school", *secure[2:]], handled=False)


# Without TLS, the server still asks for passwords, so that a test notices if one arrives.
settings = {"auth_require_tls": False}
if secure:
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.load_cert_chain(*secure[:2])
    settings = {"tls_context": context, "require_starttls": True, "auth_required": True}
Controller(
    Handler(), hostname="127.0.0.1", port=int(port), server_hostname="test", authenticator=authenticate, **settings
).start()
print("listening", flush=True)
signal.pause()
