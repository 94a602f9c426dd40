# SPDX-License-Identifier: GPL-3.0-or-later
"""How operators pass an application's maintenance page. Pure."""

from __future__ import annotations

import hmac
import typing as t

from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.readers import OWN_PATH


def token(secret: str, name: str) -> str:
    """Empty without a secret, since anybody could work it out."""
    return hmac.new(secret.encode(), f"maintenance page of {name}".encode(), "sha256").hexdigest() if secret else ""


def links(name: str, routes: t.Iterable[t.Mapping[str, t.Any]], domain: str, secret: str) -> list[str]:
    """One for each host name, as a cookie is. The token is in the query, which the edge does not log."""
    hosts = [route["host"] or domain for route in routes if not (route["hidden"] or route["redirect"])]
    return [f"https://{host}{OWN_PATH}/maintenance/{name}?token={token(secret, name)}" for host in dict.fromkeys(hosts)]
