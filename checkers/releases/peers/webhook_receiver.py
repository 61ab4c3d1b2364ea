"""Receives events in the form of Standard Webhooks."""

import base64
import hmac
import json


class WebhookReceiver:
    def __init__(self):
        self.is_down = False
        self.accepted = []
        self.refused = []

    def answer(self, _path, headers, body):
        request = {
            "id": headers["webhook-id"],
            "event": json.loads(body),
            "signed": f"{headers['webhook-id']}.{headers['webhook-timestamp']}.".encode() + body,
            "signatures": headers["webhook-signature"].split(),
        }
        if self.is_down:
            self.refused.append(request)
            return 503, {}
        self.accepted.append(request)
        return 200, {}


def is_signed_with(secret, request):
    key = base64.b64decode(secret.removeprefix("whsec_"))
    signature = base64.b64encode(hmac.digest(key, request["signed"], "sha256")).decode()
    return f"v1,{signature}" in request["signatures"]
