# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Makes and ends silences in an Alertmanager, from the controller."""

from __future__ import annotations

import json
import time
import typing as t

from ...module_utils._base import tunnel
from ...module_utils._base.times import iso

WAIT_TIMEOUT = 5  # seconds, for an Alertmanager that does not answer: a rollout waits for it


def silence(args: dict[str, t.Any], now: float) -> dict[str, t.Any]:
    """What Alertmanager's API takes for a silence."""
    return {
        "matchers": [{"name": name, "value": str(value), "isRegex": False, "isEqual": True} for name, value in args["labels"].items()],
        "startsAt": iso(now),
        "endsAt": iso(now + args["seconds"]),
        "createdBy": args["created_by"],
        "comment": args["comment"],
    }


def alertmanagers_on(variables: t.Mapping[str, t.Any], off: t.Collection[str]) -> list[str]:
    """platform_alertmanager_urls without those of the hosts that are ``off``."""
    urls = list(variables["platform_alertmanager_urls"])
    if not off:
        return urls
    origins = zip(variables["groups"].get("prometheus", ()), variables["__platform_prometheus"], strict=True)
    gone = tuple(f"{origin}:" for host, origin in origins if host in off)
    return [url for url in urls if not url.startswith(gone)]


def login_of(variables: t.Mapping[str, t.Any]) -> dict[str, t.Any]:
    """The options for the platform's own Alertmanagers."""
    return {
        "username": variables["platform_prometheus_username"],
        "password": variables["platform_prometheus_password"],
        "ca_file": f"{variables['platform_pki_dir']}/ca.crt" if variables["groups"].get("prometheus") else None,
    }


def ask(args: dict[str, t.Any]) -> dict[str, t.Any]:
    """Makes or ends a silence. An Alertmanager that does not answer gives a warning, and no failure."""
    # Few runs need them, and they take long to import.
    from ansible.module_utils.urls import open_url

    from .._base.proxies import use_only_environment

    use_only_environment()
    made = args["state"] == "made"
    result: dict[str, t.Any] = {"changed": True, "id": ""}
    path, method = ("silences", "POST") if made else (f"silence/{args['id']}", "DELETE")
    try:
        url = tunnel.reachable_url(args["url"], checks=True)
        answer = open_url(
            f"{url}/api/v2/{path}",
            use_proxy=url == args["url"],
            method=method,
            data=json.dumps(silence(args, time.time())) if made else None,
            headers={"Content-Type": "application/json"},
            timeout=WAIT_TIMEOUT,
            url_username=args["username"],
            url_password=args["password"],
            force_basic_auth=args["username"] is not None,
            ca_path=args["ca_file"],
        ).read()
        if made:
            result["id"] = json.loads(answer)["silenceID"]
    except Exception as exc:
        # Whatever it is, a rollout goes on. Errors name the address and no password.
        then = "alerts may come while it is worked on" if made else "it ends by itself"
        result.update(changed=False, warnings=[f"Alertmanager did not {'make' if made else 'end'} a silence ({exc}): {then}."])
    return result
