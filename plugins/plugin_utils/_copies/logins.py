# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The logins of stateful applications. Restored data accept no others, so a copy keeps them. Pure."""

from __future__ import annotations

import dataclasses
import functools
import re
import typing as t
import urllib.parse

from .._apps import calls
from .._apps.spec import App
from .vault import SHORTEST_SECRET, Vault

# The commands that a copy runs, apart from copies.mask.
COMMANDS = ("command", "entrypoint", "before_deploy")
# What precedes the password in settings such as `Pwd=`, `"password": "` and `define('DB_PASSWORD', '`.
SETTING = r"""(?i:pass|pwd)\w{0,8}["'\s]{0,8}(?:=>|[=:,>])["'\s]{0,8}"""


@dataclasses.dataclass(frozen=True)
class Login:
    """``hosts`` are the names by which callers reach the application ``server``."""

    server: str
    hosts: tuple[str, ...]
    password: str = dataclasses.field(repr=False)

    @functools.cached_property
    def pattern(self) -> str:
        """The password where one stands: in a URL, or as the value of a setting."""
        data = self.password.encode(errors="surrogateescape")
        forms = {self.password, urllib.parse.quote(data), urllib.parse.quote(data, safe="")}
        either = "|".join(map(re.escape, sorted({*forms, urllib.parse.quote_plus(data)})))
        return rf"""(?::(?:{either})@|{SETTING}(?:{either})(?![^\s"';&,<}}]))"""

    def is_in(self, text: str) -> bool:
        return text.strip() == self.password or bool(re.search(self.pattern, text))

    def is_all_of(self, text: str) -> bool:
        """Whether a text is the password, or one connection string that has it and names the server."""
        rest, found = re.subn(self.pattern, "@", text.strip())
        rest = re.sub(r"\$\{([\w-]+)\.\w+\}", r"\1", rest)
        names = "|".join(map(re.escape, self.hosts))
        names_server = re.search(rf"(?i:@|//|\(|(?:host|server|source)=)(?:{names})(?![\w.-])", rest)
        is_one = rest.count("://") <= 1 and not re.search(r"""[\n"'{<]""", rest)
        return text.strip() == self.password or bool(found and names_server and is_one)


def texts_of(app: App) -> list[str]:
    """All in its entry that can hold a secret and reaches its container."""
    found = [text for key in ("env", "secrets", "secret_files") for text in app[key].values()]
    found += [file["content"] or file.get("data", b"").decode(errors="replace") for file in app["files"].values()]
    for words in (*(app[key] for key in COMMANDS), app["copies"]["mask"]):
        found += words or ()
    return found


def secrets_of(server: App, vault: Vault) -> set[str]:
    """Its secrets, and the values of the vault elsewhere in its entry."""
    texts = texts_of(server)
    found, everything = {*server["secrets"].values(), *server["secret_files"].values()}, "\n".join(texts)
    for value in vault.values.values():
        if value in texts or (len(value) >= SHORTEST_SECRET and value in everything):
            found.add(value)
    return {text.strip() for text in found if text.strip()}


def logins_of(apps: t.Sequence[App], vault: Vault) -> list[Login]:
    """The secrets that a stateful application shares with one of its callers, or with its own copies.mask."""
    found = []
    for server in (app for app in apps if app["stateful"]):
        texts = [text for caller in apps if server["name"] in caller["uses"] for text in texts_of(caller)]
        texts += server["copies"]["mask"] or ()
        hosts = (*server["names"], calls.offer_of(server)["proxy"]["alias"])
        for secret in sorted(secrets_of(server, vault)):
            login, is_long = Login(server["name"], hosts, secret), len(secret) >= SHORTEST_SECRET
            if any(login.is_in(text) or (is_long and secret in text) for text in texts):
                found.append(login)
    return found


def vault_of_copy(vault: Vault, logins: t.Sequence[Login]) -> Vault:
    """The one that leaves the logins and their connection strings in a text."""
    values = {}
    for name, value in vault.values.items():
        if not any(login.is_all_of(value) and value.strip() != login.password for login in logins):
            values[name] = value
    return Vault(values, [login.password for login in logins])
