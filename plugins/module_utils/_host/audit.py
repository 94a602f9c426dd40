# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What an audit sees on a host: reads the reports of Lynis and ssh-audit, and tries TLS handshakes and connections.

Private to this collection.
"""

from __future__ import annotations

import os
import re
import socket
import subprocess
import typing as t

Finding = t.Dict[str, t.Any]

# Mozilla's intermediate profile, version 5.7.
CIPHERS = [
    f"{exchange}-{cipher}" for exchange in ("ECDHE-ECDSA", "ECDHE-RSA", "DHE-RSA") for cipher in ("AES128-GCM-SHA256", "AES256-GCM-SHA384", "CHACHA20-POLY1305")
]
# What a client may offer beyond it, as arguments of s_client.
OUTSIDE = {
    "TLS 1.0": ["-tls1", "-cipher", "ALL:@SECLEVEL=0"],
    "TLS 1.1": ["-tls1_1", "-cipher", "ALL:@SECLEVEL=0"],
    "other ciphers": ["-tls1_2", "-cipher", ":".join(["ALL:COMPLEMENTOFALL", *(f"!{name}" for name in CIPHERS), "@SECLEVEL=0"])],
    **{group: ["-tls1_3", "-groups", group] for group in ("X448", "secp521r1")},
}


def finding(check: str, text: str, grave: bool) -> Finding:
    return {"check": check, "text": text, "grave": grave}


def container_profile(default_profile: str) -> str:
    """A profile of Lynis without the kernel settings that belong to a container's machine: all but the network's."""
    keys = re.findall(r"(?m)^config-data=sysctl;(?!net\.)([^;]+);", default_profile)
    return "".join(f"skip-test=KRNL-6000:{key}\n" for key in keys)


def lynis_report(text: str) -> tuple[int, list[Finding]]:
    """The index and the findings in Lynis's data file. Warnings are grave, and suggestions are not. Raises KeyError where it is incomplete."""
    rows = [(key, value.split("|")) for key, _equals, value in (line.partition("=") for line in text.splitlines())]
    found, detailed = [], set()
    for test, _service, *rest in (fields for key, fields in rows if key == "details[]"):
        parts = dict(part.partition(":")[::2] for part in "|".join(rest).split(";"))
        if parts.get("field") and "prefval" in parts:
            detailed.add(test)
            found.append(finding(f"lynis {test} {parts['field']}", f"It is {parts.get('value')}, and Lynis prefers {parts['prefval']}.", False))
    for key, fields in rows:
        if key == "warning[]" or (key == "suggestion[]" and fields[0] not in detailed):
            found.append(finding(f"lynis {fields[0]}", " ".join(part for part in fields[1:3] if part not in ("", "-")), key == "warning[]"))
    return int(dict(rows)["hardening_index"][0]), found


def ssh_findings(report: t.Mapping[str, t.Any]) -> list[Finding]:
    return [
        finding(f"ssh-audit {entry['algorithm']}", "; ".join(entry["notes"][level]), level == "fail")
        for kind in ("kex", "key", "enc", "mac")
        for entry in report[kind]
        for level in ("fail", "warn")
        if entry.get("notes", {}).get(level)
    ]


def shakes_hands(address: str, port: int, options: t.Sequence[str]) -> bool:
    # The host's own settings would keep the client from offering what is old.
    environment = {**os.environ, "OPENSSL_CONF": os.devnull}
    words = ["openssl", "s_client", "-connect", f"{address}:{port}", *options]
    try:
        return subprocess.run(words, env=environment, stdin=subprocess.DEVNULL, capture_output=True, timeout=60, check=False).returncode == 0
    except subprocess.TimeoutExpired:
        return False


def tls_findings(address: str, port: int) -> list[Finding]:
    """Protocols, ciphers and curves. A port that does not answer would refuse all of them, so that is a finding too."""
    if not any(shakes_hands(address, port, [version]) for version in ("-tls1_3", "-tls1_2")):
        return [finding(f"tls {port} handshake", "No handshake with TLS 1.2 or 1.3 succeeds.", True)]
    accepted = [name for name, options in OUTSIDE.items() if shakes_hands(address, port, options)]
    return [finding(f"tls {port} {name}", "It is accepted, and not part of Mozilla's intermediate profile.", True) for name in accepted]


def listening_ports(sockets: str) -> list[int]:
    """From the lines of ss."""
    places = [line.split()[3].rpartition(":") for line in sockets.splitlines()]
    return sorted({int(port) for address, _colon, port in places if not address.startswith(("127.", "[::1]"))})


def reach(target: str) -> str:
    """`refused` has passed the firewall, and found nothing that listens."""
    address, _colon, port = target.rpartition(":")
    try:
        socket.create_connection((address, int(port)), timeout=3).close()
    except ConnectionRefusedError:
        return "refused"
    except OSError:
        return "dropped"
    return "open"
