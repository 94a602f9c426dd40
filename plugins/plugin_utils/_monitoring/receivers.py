# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The receivers of Alertmanager for a channel or a person, and the texts of their messages. Pure.

Private to this collection.
"""

from __future__ import annotations

import re
import typing as t
import urllib.parse

Values = t.Mapping[str, t.Any]
# The keys of a channel or a person that say where messages go.
KINDS = ("email", "chat", "ntfy", "pagerduty", "webhook")
TITLE = "[{{ .CommonLabels.platform }}] {{ .Status }}: {{ .GroupLabels.alertname }}{{ with .GroupLabels.tier }} ({{ . }}){{ end }}"
TEXT = "{{ range .Alerts }}{{ .Labels.severity }}: {{ .Annotations.summary }}\n{{ with .Annotations.runbook_url }}Runbook: {{ . }}\n{{ end }}{{ end }}"
ACKNOWLEDGE = '{{ if eq .Status "firing" }}Acknowledge: {{ .ExternalURL }}/\n{{ end }}'
# ntfy refuses a message of more than 4096 bytes.
NTFY_ALERTS = 8
NTFY_SUMMARY = (
    "{{ $bytes := 320 }}{{ if eq (len $.alerts) 1 }}{{ $bytes = 3500 }}{{ end }}"
    "{{ with .Annotations.summary }}"
    "{{ if gt (len .) $bytes }}{{ slice . 0 $bytes }}...{{ else }}{{ . }}{{ end }}"
    "{{ end }}"
)
NTFY_OMITTED = "{{ with .TruncatedAlerts }}and {{ . }} more\n{{ end }}"
NTFY_TEXT = TEXT.replace("{{ .Annotations.summary }}", NTFY_SUMMARY) + NTFY_OMITTED


def for_chat(template: str) -> str:
    """Slack reads <!channel> and <url|text> as markup."""
    return re.sub(r"(?<=[{] )([.][\w.]*)", r'\1 | reReplaceAll "&" "&amp;" | reReplaceAll "<" "&lt;" | reReplaceAll ">" "&gt;"', template)


def for_ntfy(template: str) -> str:
    """ntfy applies the template to the JSON of the webhook, whose keys begin in lower case."""
    return re.sub(r"(?<= )\.[A-Z]", lambda found: found[0].lower(), template)


def receiver(name: str, given: Values, urgent: bool, prefix: str = "", footer: str = "") -> dict[str, t.Any]:
    """`prefix` begins the title, and `footer` ends the text."""
    title, text = prefix + TITLE, TEXT + footer
    found: dict[str, list[dict[str, t.Any]]] = {"email_configs": [], "slack_configs": [], "webhook_configs": [], "pagerduty_configs": []}
    for address in given.get("email") or ():
        found["email_configs"].append({"to": address, "headers": {"Subject": title}, "html": "", "text": text})
    if given.get("chat"):
        found["slack_configs"].append({"api_url": given["chat"], "title": for_chat(title), "fallback": for_chat(title), "text": for_chat(text)})
    if given.get("ntfy"):
        query = urllib.parse.urlencode({"template": "yes", "title": for_ntfy(title), "message": for_ntfy(NTFY_TEXT + footer), "priority": 5 if urgent else 3})
        login = {"http_config": {"authorization": {"credentials": given["ntfy_token"]}}} if given.get("ntfy_token") else {}
        found["webhook_configs"].append({"url": f"{given['ntfy']}{'&' if '?' in given['ntfy'] else '?'}{query}", "max_alerts": NTFY_ALERTS, **login})
    if given.get("webhook"):
        found["webhook_configs"].append({"url": given["webhook"]})
    if given.get("pagerduty"):
        event = {"routing_key": given["pagerduty"], "description": title, "severity": "critical" if urgent else "warning", "details": {"text": text}}
        found["pagerduty_configs"].append({**event, **({"url": given["pagerduty_url"]} if given.get("pagerduty_url") else {})})
    return {"name": name, **{key: [{**config, "send_resolved": True} for config in configs] for key, configs in found.items() if configs}}
