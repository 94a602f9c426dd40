# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The applications that run beside one in its copy, and the logins that they need there. Pure."""

from __future__ import annotations

import re
import typing as t
import urllib.parse

from .._apps import calls
from .._apps.spec import App
from .._catalog.catalog import Catalog


def names_of(name: str, catalog: Catalog) -> list[str]:
    """The backing applications that it reaches, and those on the way to them. Each comes before its callers."""
    called = {each: entry for each, entry in catalog.items() if calls.offered_by(entry) or each == name}
    reached = {each: calls.reached_from(each, called) | {each} for each in calls.reached_from(name, called) - {name}}
    found = [each for each in reached if any(calls.is_backing(called[other]) for other in reached[each])]
    return sorted(found, key=lambda each: (len(reached[each]), each))


def has_login(text: str, logins: t.Iterable[str]) -> bool:
    for login in logins:
        for form in (login, urllib.parse.quote(login, safe="")):
            if re.search(rf"(?<![A-Za-z0-9]){re.escape(form)}(?![A-Za-z0-9])", text):
                return True
    return False


def logins_of(apps: t.Sequence[App], vault: t.Mapping[str, str]) -> set[str]:
    """The secrets that a stateful application and one of its callers both have. Its restored data accept no others."""
    found = set()
    for server in apps:
        texts = []
        for caller in apps:
            if server["stateful"] and server["name"] in caller["uses"]:
                texts += [text for key in ("env", "secrets", "secret_files") for text in caller[key].values()]
                texts += [file["content"] for file in caller["files"].values()]
        in_env = [text for text in server["env"].values() if text in vault.values()]
        for secret in (*server["secrets"].values(), *server["secret_files"].values(), *in_env):
            if secret.strip() and has_login("\n".join(texts), [secret.strip()]):
                found.add(secret.strip())
    return found
