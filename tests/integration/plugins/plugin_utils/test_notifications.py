# SPDX-License-Identifier: GPL-3.0-or-later
"""The messages about a rollout, to servers on the loopback."""

import http.server
import json

import pytest
from people import Mail, served

from ansible_collections.novacorrente.platform.plugins.plugin_utils._catalog.sources import shared_defaults
from ansible_collections.novacorrente.platform.plugins.plugin_utils._monitoring import notifications

TEXT, TITLE = "app1 & <!channel> were slower.", "[test] rollout r1 rolled back"
SETTINGS = {"platform_name": "test", "platform_alert_email_from": "test@example.org", "rollout_smtp_ca_file": ""}
SERVER = {"platform_alert_smtp_host": "127.0.0.1", "platform_alert_smtp_security": "none"}


def send(**variables):
    return notifications.send({**shared_defaults(), **SETTINGS, **SERVER, **variables}, "r1", "rolled_back", TEXT)


def aliases(url):
    given = {"platform_alert_webhook_url": f"{url}/secret-word", "platform_alert_email_to": ["data@example.org"]}
    return {**given, "prometheus_channels": [{"name": "any", "rollouts": True, "webhook": f"{url}/any"}]}


def channels(url):
    team = {"name": "team", "rollouts": True, "chat": f"{url}/secret-word", "webhook": f"{url}/any", "email": ["data@example.org"]}
    return {"prometheus_channels": [team, {"name": "alerts", "chat": f"{url}/alerts"}]}


@pytest.mark.parametrize("form", [aliases, channels])
def test_each_destination_gets_the_message(form):
    posted = {}

    class Hook(http.server.BaseHTTPRequestHandler):
        def do_POST(self):
            posted[self.path] = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
            self.send_response(204)
            self.end_headers()

    Mail.received.clear()
    with served(Hook) as hook, served(Mail) as mail:
        assert send(**form(f"http://127.0.0.1:{hook}"), platform_alert_smtp_port=mail) == ""
    assert posted == {
        "/secret-word": {"text": f"*{TITLE}*\napp1 &amp; &lt;!channel&gt; were slower."},
        "/any": {"platform": "test", "run": "r1", "event": "rolled_back", "text": TEXT},
    }
    (message,) = Mail.received
    assert (message["subject"], message["to"]) == (TITLE, "data@example.org")
    assert message.get_payload(decode=True).strip() == TEXT.encode()


def test_a_channel_that_fails_is_named_without_its_address():
    said = send(**aliases("http://127.0.0.1:9"), platform_alert_smtp_port=9)
    assert "Nobody was told by webhook and e-mail and any that the rollout has rolled back. No mail was sent through 127.0.0.1" in said
    assert "secret-word" not in said


def test_ntfy_gets_plain_text_and_the_token():
    (post,) = notifications.posts({"ntfy": "https://ntfy.example.org/a", "ntfy_token": "t"}, TITLE, {"text": TEXT})
    assert (post.body, post.headers) == (TEXT, {"Title": TITLE, "Authorization": "Bearer t"})


def test_the_defaults_have_no_channel():
    assert notifications.channels(shared_defaults()) == []
