# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Mail settings with which Alertmanager or Python's smtplib cannot send. The other may, so these are warnings.

Private to this collection.
"""

from __future__ import annotations

import typing as t

from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.values import Hosts, Values
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.findings import Findings
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.wording import show

PREFIX = "platform_alert_smtp_"


def obstacles(values: Values, has_alertmanager: bool) -> t.Iterator[tuple[str, str, str]]:
    """The setting, what happens, and what is accepted. See Alertmanager 0.28.1, notify/email/email.go."""
    host, port, security = (str(values.get(PREFIX + name)) for name in ("host", "port", "security"))
    login = {name: str(values.get(PREFIX + name) or "") for name in ("username", "password")}
    if port == "465" and security != "tls":
        yield "security", "Port 465 expects TLS from the first byte, so only Alertmanager can send mail.", "tls"
    if has_alertmanager and port != "465":
        if security == "tls":
            yield "security", f"Alertmanager uses STARTTLS on port {port}.", "starttls, or tls with port 465"
        # Go's net/smtp, PlainAuth.
        if security == "none" and login["username"] and host not in ("localhost", "127.0.0.1"):
            yield "security", "Alertmanager refuses AUTH PLAIN without TLS.", "starttls, or none without a login"
    for name, text in login.items():
        if not text.isascii():
            yield name, "The login is not ASCII, so only Alertmanager can send mail.", "ASCII characters"


def check_mail(findings: Findings, hosts: Hosts, has_alertmanager: bool = False) -> None:
    """The tier that runs Alertmanager checks its own hosts again. Equal findings become one."""
    for host, values in hosts.items():
        if not values.get(PREFIX + "host"):
            continue
        for name, message, accepted in obstacles(values, has_alertmanager):
            variable = PREFIX + name
            value, fix = show(values.get(variable), name == "password"), f"Change {variable}."
            findings.add("MAIL_SETTINGS", message, host, variable=variable, value=value, accepted=accepted, fix=fix)
