# SPDX-License-Identifier: GPL-3.0-or-later
"""What the programs in a member's containers share: who the members are, and how to ask them."""

from __future__ import annotations

import http.client
import json
import pathlib
import ssl
import sys
import typing as t

CA, CERTIFICATE, KEY = "/live/tls/ca.crt", "/live/tls/tls.crt", "/live/tls/private/tls.key"
Json = dict[str, t.Any]


def cluster() -> Json:
    return t.cast(Json, json.loads(pathlib.Path(__file__).with_name("cluster.json").read_text(encoding="utf-8")))


def others(settings: Json) -> dict[str, str]:
    return {name: address for name, address in settings["members"].items() if name != settings["name"]}


def ask(address: str, port: int, path: str, body: Json | None = None) -> Json | None:
    """The answer of a member, whatever its status. None where there is none."""
    context = ssl.create_default_context(cafile=CA)
    context.load_cert_chain(CERTIFICATE, KEY)
    connection = http.client.HTTPSConnection(address, port, timeout=10, context=context)
    try:
        connection.request("GET" if body is None else "POST", path, None if body is None else json.dumps(body))
        return t.cast(Json, json.load(connection.getresponse()))
    except (OSError, ValueError, http.client.HTTPException):
        return None
    finally:
        connection.close()


def say(text: str) -> None:
    print(text, file=sys.stderr, flush=True)
