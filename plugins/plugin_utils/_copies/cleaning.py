# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Takes the secrets of production out of an application. docs/guides/test-a-release.md says which stay. Pure."""

from __future__ import annotations

import dataclasses
import typing as t

from .._apps import compose, references
from .._apps.spec import App
from .logins import COMMANDS, Login
from .vault import Vault, placeholder


@dataclasses.dataclass(frozen=True)
class Cleaner:
    """``known`` has the references that the application may write.

    ``literal`` has the keys of its commands that have no template. A value of the vault is in those only by chance.
    """

    app: App
    vault: Vault
    logins: t.Sequence[Login]
    known: t.Container[str]
    literal: t.Container[str] = ()

    def is_kept(self, name: str) -> bool:
        return name in self.app["copies"]["keep"]

    def text(self, name: str, text: str) -> str:
        return text if self.is_kept(name) else self.vault.removed_from(text)

    def words(self, key: str, words: list[str] | None) -> list[str] | None:
        return words if not words or key in self.literal else [self.text(key, word) for word in words]

    def file(self, path: str, file: dict[str, t.Any]) -> dict[str, t.Any]:
        if "data" not in file:
            return {**file, "content": self.text(path, file["content"])}
        if self.is_kept(path):
            return file
        # No template fills in a file of the controller.
        text = self.vault.without_words().removed_from(file["data"].decode(errors="surrogateescape"))
        return {**file, "data": text.encode(errors="surrogateescape")}

    def is_composed(self, text: str) -> bool:
        """Whether the entry puts a secret together from a reference or a login, which the copy needs."""
        if any(name in self.known for name in references.names_in(text, references.NAMED)):
            return True
        return any(login.is_in(text) and self.vault.has(login.password) for login in self.logins)

    def secret(self, name: str, text: str) -> str:
        if name in self.app["copies"]["secrets"]:
            return str(self.app["copies"]["secrets"][name])
        if self.is_kept(name) or not text:
            return text
        if self.is_composed(text) or any(login.is_all_of(text) for login in self.logins):
            return self.vault.removed_from(text)
        return placeholder(f"secret.{name}")

    def requests(self) -> dict[str, t.Any]:
        """The keys by which a copy is checked. They keep a token that the copy has kept."""
        kept = [text for name, text in named_texts(self.app).items() if self.is_kept(name)]
        vault = self.vault.without_words().keeping(kept)
        smoke = [{**request, "path": vault.removed_from(request["path"])} for request in self.app["smoke"]]
        return {"health": vault.removed_from(self.app["health"]), "smoke": smoke}

    def cleaned(self) -> App:
        """The application with the secrets of a copy, and without capabilities that could change its network."""
        app, external = self.app, {}
        for name, service in app["external"].items():
            secret = {key: placeholder(f"{name}.{key}") for key in service.secret}
            external[name] = dataclasses.replace(service, secret=secret)
        env = app["copies"]["env"]
        return {
            **app,
            **self.requests(),
            **{key: self.words(key, app[key]) for key in COMMANDS},
            "copies": {**app["copies"], "mask": self.words("mask", app["copies"]["mask"])},
            "env": {**{name: self.text(name, text) for name, text in app["env"].items()}, **env},
            "secrets": {name: self.secret(name, text) for name, text in app["secrets"].items() if name not in env},
            "secret_files": {name: self.secret(name, text) for name, text in app["secret_files"].items()},
            "files": {path: self.file(path, file) for path, file in app["files"].items()},
            "external": external,
            "capabilities": [name for name in app["capabilities"] if name in compose.ROOT_CAPABILITIES],
        }


def named_texts(app: App) -> dict[str, str]:
    files = {path: file["content"] for path, file in app["files"].items()}
    return {**app["env"], **app["secrets"], **app["secret_files"], **files}


def lost_logins(original: App, copy: App, logins: t.Sequence[Login]) -> list[str]:
    """A note for each text that had a login among other secrets, and was replaced as a whole."""
    notes, before, after = [], named_texts(original), named_texts(copy)
    for name in sorted(after.keys() - {*original["copies"]["secrets"], *original["copies"]["env"]}):
        for login in logins:
            if login.server in original["uses"] and login.is_in(before[name]) and not login.is_in(after[name]):
                cause = f"because it has more than the login of {login.server}"
                notes.append(f"The copy has a random {name}, {cause}. See copies.keep and copies.secrets.")
    return notes
