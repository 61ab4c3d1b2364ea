"""A mail server on loopback that writes each mail as a line of JSON: server.py PORT FILE [CERTIFICATE KEY PASSWORD]"""

import email
import email.policy
import json
import signal
import ssl
import sys

from aiosmtpd.controller import Controller
from aiosmtpd.smtp import AuthResult

port, path, *secure = sys.argv[1:]
deferred = set()


class Handler:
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
        mail = email.message_from_bytes(envelope.content, policy=email.policy.default)
        parts = {kind: mail.get_body([kind]).get_content() for kind in ["plain", "html"]}
        headers = {name.lower(): str(value) for name, value in mail.items()}
        with open(path, "a", encoding="utf-8") as file:
            file.write(json.dumps({"to": ",".join(envelope.rcpt_tos), "headers": headers, **parts}) + "\n")
        return "250 OK"


def authenticate(server, session, envelope, mechanism, given):
    print("got a password", flush=True)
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
