"""An SMTP server that keeps its mails in memory."""

import contextlib
import email
import email.policy
import socketserver


class MailServer:
    def __init__(self):
        self.is_down = False
        self.accepted = []
        self.refused = []

    def receive(self, content):
        """Returns the reply to a whole mail."""
        message = email.message_from_bytes(content, policy=email.policy.default)
        mail = {
            "to": message["To"].addresses[0].addr_spec,
            "id": str(message["Message-ID"]),
            "text": message.get_body(["plain"]).get_content(),
        }
        if self.is_down:
            self.refused.append(mail)
            return "451 try again later"
        self.accepted.append(mail)
        return "250 accepted"


class SmtpHandler(socketserver.StreamRequestHandler):
    def handle(self):
        with contextlib.suppress(ConnectionError):
            self.reply("220 ready")
            for line in self.rfile:
                command = line.strip().upper()
                if command == b"QUIT":
                    self.reply("221 bye")
                    return
                if command == b"DATA":
                    self.reply("354 go on")
                    self.reply(self.server.peer.receive(self.read_mail()))
                else:
                    self.reply("250 ok")

    def read_mail(self):
        lines = []
        for line in self.rfile:
            if line == b".\r\n":
                return b"".join(lines)
            lines.append(line.removeprefix(b"."))
        raise ConnectionError("the mail is incomplete")

    def reply(self, text):
        self.wfile.write(f"{text}\r\n".encode())
