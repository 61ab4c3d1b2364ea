"""Starts the school's web service together with everything that it talks to."""

import contextlib
import tempfile
from dataclasses import dataclass
from pathlib import Path

from peers.learning_platform import LearningPlatform
from peers.loopback import listening
from peers.mail_server import MailServer, SmtpHandler
from peers.webhook_receiver import WebhookReceiver
from programs import ANY_PORT, Programs

# The local authority belongs to this name. Nothing resolves it.
HOST = "videos.school.example"


@dataclass
class Surroundings:
    programs: Programs
    mail: MailServer
    webhook: WebhookReceiver
    platform: LearningPlatform

    def web(self, data_dir, *args, **options):
        flags = {
            "--public-url": f"https://{HOST}",
            "--tls": "local",
            "--tls-listen": ANY_PORT,
            "--rtmp-listen": ANY_PORT,
            "--rtmps-listen": ANY_PORT,
            "--smtp-url": f"smtp://{self.mail.address}",
            "--mail-from": "videos@school.example",
            "--webhook-allow": "127.0.0.1/32",
        }
        return self.programs.web(data_dir, *(f"{name}={value}" for name, value in flags.items()), *args, **options)


@contextlib.contextmanager
def surroundings(programs):
    with (
        tempfile.TemporaryDirectory(dir=programs.folder) as key_folder,
        listening(MailServer(), SmtpHandler) as mail,
        listening(WebhookReceiver()) as webhook,
        listening(LearningPlatform(programs, Path(key_folder))) as platform,
    ):
        yield Surroundings(programs, mail, webhook, platform)


def encoder_arguments(anonymous, key, clip):
    """The arguments of ffmpeg, apart from those for its input, that send a file to a stream."""
    return ["-v", "error", "-i", clip, "-c", "copy", "-f", "flv", f"rtmp://{anonymous.listeners['rtmp']}/live/{key}"]
