# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Notifies people of a rollout, from the controller. The addresses are secrets, so no message has them."""

from __future__ import annotations

import html
import json
import os
import typing as t

from ansible_collections.novacorrente.platform.plugins.module_utils._base.inert import inert
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.options import typed_scalar
from ansible_collections.novacorrente.platform.plugins.plugin_utils._monitoring import mail

Values = t.Mapping[str, t.Any]
TIMEOUT = 10
JSON = {"Content-Type": "application/json"}
# ntfy takes a message of more than 4096 bytes for a file.
NTFY_CHARACTERS = 1000


class Post(t.NamedTuple):
    url: str
    body: str
    headers: dict[str, str] = JSON


def channels(variables: Values) -> list[Values]:
    """Those of prometheus_channels that want rollouts, and those that the variables platform_alert_* stand for."""
    addresses = variables.get("platform_alert_smtp_host") and variables.get("platform_alert_email_to")
    found: list[Values] = [
        {"name": "webhook", "chat": variables.get("platform_alert_webhook_url")},
        {"name": "e-mail", "email": addresses.split(",") if addresses and isinstance(addresses, str) else addresses},
    ]
    for channel in variables.get("prometheus_channels") or ():
        if typed_scalar(channel.get("rollouts"), "bool"):
            found.append(channel)
    return [channel for channel in found if any(map(channel.get, ("chat", "webhook", "ntfy", "email")))]


def posts(channel: Values, title: str, event: Values) -> list[Post]:
    found = []
    if channel.get("chat"):
        # Slack reads <!channel> and <url|text> as markup.
        found.append(Post(channel["chat"], json.dumps({"text": html.escape(f"*{title}*\n{event['text']}", quote=False)})))
    if channel.get("webhook"):
        found.append(Post(channel["webhook"], json.dumps(event)))
    if channel.get("ntfy"):
        login = {"Authorization": f"Bearer {channel['ntfy_token']}"} if channel.get("ntfy_token") else {}
        found.append(Post(channel["ntfy"], event["text"][:NTFY_CHARACTERS], {"Title": title, **login}))
    return found


def send_post(post: Post) -> bool:
    # Few runs need them, and they take long to import.
    from ansible.module_utils.urls import open_url

    from .._base.proxies import use_only_environment

    use_only_environment()
    try:
        open_url(post.url, post.body.encode(), post.headers, "POST", timeout=TIMEOUT, follow_redirects="safe").close()
    except Exception:  # a rollout goes on, whatever it is
        return False
    return True


def send_mail(variables: Values, to: t.Sequence[str], title: str, text: str) -> str:
    """Returns what went wrong."""
    given = {name: variables[f"platform_alert_smtp_{name}"] for name in ("host", "security", "username", "password")}
    ca_file = os.path.expanduser(variables["rollout_smtp_ca_file"] or "")
    given.update(ca_file=ca_file, domain=variables["platform_domain"], timeout=TIMEOUT)
    given.update(sender=variables["platform_alert_email_from"], to=to, subject=title, body=text)
    try:
        refused = mail.send({**given, "port": int(variables["platform_alert_smtp_port"])})
    except (OSError, ValueError) as error:
        return f" No mail was sent through {given['host']}: {mail.reason_of(error)}."
    return f" The mail server has refused {', '.join(refused)}." if refused else ""


def send(variables: Values, run: str, event: str, text: str, subject: str = "") -> str:
    """Returns a sentence if a channel was not reached."""
    platform, happened = variables["platform_name"], event.replace("_", " ")
    title, text = inert(f"[{platform}] {subject or f'rollout {run} {happened}'}"), inert(text)
    silent, causes = [], ""
    for channel in channels(variables):
        wanted = posts(channel, title, {"platform": platform, "run": run, "event": event, "text": text})
        sent = [send_post(post) for post in wanted]
        cause = send_mail(variables, channel["email"], title, text) if channel.get("email") else ""
        if cause or not all(sent):
            silent.append(channel["name"])
            causes += cause
    news = f"of: {subject}" if subject else f"that the rollout has {happened}"
    return f"Nobody was told by {' and '.join(silent)} {news}.{causes}" if silent else ""
