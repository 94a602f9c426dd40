# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds the logins that `docker login`, Docker Desktop, Podman or skopeo has stored on the controller."""

from __future__ import annotations

import base64
import contextlib
import json
import os
import subprocess

from ...module_utils._base.files import Json, read_json
from ...module_utils._images.client import TOKEN_USER, Login

# The name under which Docker stores the login at Docker Hub.
DOCKER_HUB = "https://index.docker.io/v1/"
# A keychain may ask the user.
HELPER_SECONDS = 60


def files() -> list[str]:
    """In the order of containers-auth.json(5)."""
    value = os.environ.get
    runtime = f"{value('XDG_RUNTIME_DIR')}/containers" if value("XDG_RUNTIME_DIR") else f"/run/containers/{os.getuid()}"
    return [
        value("REGISTRY_AUTH_FILE") or f"{runtime}/auth.json",
        os.path.expanduser(f"{value('XDG_CONFIG_HOME') or '~/.config'}/containers/auth.json"),
        os.path.expanduser(f"{value('DOCKER_CONFIG') or '~/.docker'}/config.json"),
    ]


def by_registry(entries: Json | None) -> Json:
    found = {}
    for key, entry in (entries or {}).items():
        name = key.split("/")[2] if "://" in key else key
        found["docker.io" if name in ("index.docker.io", "registry-1.docker.io") else name] = entry
    return found


def from_helper(helper: str, registry: str) -> Login:
    words, server = [f"docker-credential-{helper}", "get"], DOCKER_HUB if registry == "docker.io" else registry
    with contextlib.suppress(OSError, ValueError, KeyError, TypeError, subprocess.SubprocessError):
        done = subprocess.run(words, input=server.encode(), capture_output=True, timeout=HELPER_SECONDS, check=True)
        answer = json.loads(done.stdout)
        return (answer["Username"], answer["Secret"]) if answer["Secret"] else None
    return None


def login_in(config: Json, registry: str, name: str) -> Login:
    helper = by_registry(config.get("credHelpers")).get(registry, config.get("credsStore"))
    if helper and (login := from_helper(helper, registry)):
        return login
    entries, key = by_registry(config.get("auths")), f"{registry}/{name}"
    while key and key not in entries:
        key = key.rpartition("/")[0]
    if token := entries.get(key, {}).get("identitytoken"):
        return TOKEN_USER, token
    user, _colon, password = base64.b64decode(entries.get(key, {}).get("auth", "")).decode().partition(":")
    return (user, password) if password else None


def of_user(registry: str, name: str) -> Login:
    for file in files():
        with contextlib.suppress(OSError, ValueError, AttributeError):
            if login := login_in(read_json(file), registry, name):
                return login
    return None
