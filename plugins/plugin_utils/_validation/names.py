# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The platform's public name, and the name of its time zone.

Private to this collection.
"""

from __future__ import annotations

import re
import typing as t

from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.characters import as_meant
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.values import Hosts
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.findings import Findings
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.wording import show

DOMAIN = re.compile(r"^(?=.{4,253}$)(?:[a-z0-9](?:[a-z0-9-]{0,61}[a-z0-9])?\.)+[a-z](?:[a-z0-9-]{0,61}[a-z0-9])?$")

# No public DNS has these. The names for tests and examples are left out, since a lab may stand in for Let's Encrypt.
LOCAL_ENDINGS = r"invalid|localhost|localdomain|local|internal|intranet|private|lan|home|corp|home\.arpa"


def check_public_names(findings: Findings, hosts: Hosts, routed: t.Collection[str]) -> None:
    """Reports a platform that asks Let's Encrypt only for names that it cannot get. ``routed`` are those of routes."""
    for host, values in hosts.items():
        names = values.get("tls_acme_names") or [values.get("platform_domain"), *routed]
        is_local = all(re.search(rf"\.({LOCAL_ENDINGS})$", str(name)) for name in names)
        if is_local and ".letsencrypt.org/" in str(values.get("tls_acme_directory")):
            findings.add(
                "DOMAIN_INVALID",
                f"Let's Encrypt gives no certificate for {', '.join(names)}, which no public DNS has.",
                host,
                variable="platform_domain",
                value=show(values.get("platform_domain")),
                accepted="a public name, or a platform without tls_acme_directory",
                fix='Set platform_domain to a public name. For a private one, set tls_acme_directory: "" in main.yml.',
            )


def domain_advice(domain: t.Any) -> str:
    meant = re.sub(r"^https?://|\.?/?$", "", as_meant(str(domain)).strip(" \"'").lower())
    if DOMAIN.fullmatch(meant):
        return f"Write `platform_domain: {meant}`."
    return "Set platform_domain to the name under which clients reach the platform."


def check_names(
    findings: Findings,
    hosts: Hosts,
    is_time_zone: t.Callable[[str], bool] = lambda name: True,
    edges: t.Container[str] = (),
) -> None:
    """Checks both names. The domain may be null on a platform without ``edges``."""
    is_needed = any(host in edges for host in hosts)
    for host, values in hosts.items():
        domain = values.get("platform_domain")
        is_null = is_needed and domain is None and "platform_domain" in values
        if is_null or (isinstance(domain, str) and not DOMAIN.match(domain)):
            findings.add(
                "DOMAIN_INVALID",
                f"platform_domain is {'empty' if is_null else show(domain)}.",
                host,
                variable="platform_domain",
                value=show(domain),
                accepted="a host name in lower case with at least one dot, for example platform.example.org",
                fix=domain_advice(domain),
            )
        zone = values.get("platform_time_zone")
        if isinstance(zone, str) and not is_time_zone(zone):
            findings.add(
                "TIME_ZONE_UNKNOWN",
                f"platform_time_zone is {show(zone)}.",
                host,
                variable="platform_time_zone",
                value=show(zone),
                accepted="a name of the IANA data base, for example Etc/UTC or America/Sao_Paulo",
                fix="Correct platform_time_zone; timedatectl list-timezones shows the names.",
            )
