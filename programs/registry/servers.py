# SPDX-License-Identifier: GPL-3.0-or-later
"""One registry of the platform, as the hosts ask it."""

from __future__ import annotations

import dataclasses
import json
import ssl
import typing as t

from ...plugins.module_utils._base.addresses import listens
from ...plugins.module_utils._base.web import FAILURES, basic
from ...plugins.module_utils._images.client import Refusal, Repository, Result
from ...plugins.module_utils._images.layouts import BLOCK

CONNECT_SECONDS = 2


def trust_for(registry: str) -> ssl.SSLContext:
    """The CA that Docker trusts at platform_registry."""
    return ssl.create_default_context(cafile=f"/etc/docker/certs.d/{registry}/ca.crt")


@dataclasses.dataclass(frozen=True)
class Server:
    """``login`` has the user and the password. The methods raise ImageError."""

    address: str
    port: int
    trust: ssl.SSLContext
    login: tuple[str, str] = dataclasses.field(repr=False)
    timeout: float = 60

    def __str__(self) -> str:
        return f"{self.address}:{self.port}"

    def is_on(self) -> bool:
        return listens(self.address, self.port, CONNECT_SECONDS)

    def repository(self, name: str) -> Repository:
        found = Repository(str(self), f"https://{self}", name, self.trust, lambda: self.login, True, self.timeout)
        found.authorization = basic(*self.login)
        return found

    def names(self) -> list[str]:
        """Those of all repositories."""
        found: list[str] = []
        while True:
            answer = self.repository("").ask("GET", f"/v2/_catalog?n=100&last={found[-1] if found else ''}")
            page = json.loads(answer.body)["repositories"] or []
            found += page
            if not page or "Link" not in answer.headers:
                return found

    def tags(self, name: str) -> list[str]:
        return unless_absent(self.repository(name).tags) or []

    def digest_of(self, name: str, version: str) -> str:
        """``version`` is a tag or a digest. Empty if the registry lacks the image."""
        return unless_absent(lambda: self.repository(name).digest_of(version)) or ""

    def has_blob(self, name: str, digest: str) -> bool:
        return unless_absent(lambda: self.repository(name).ask("HEAD", f"blobs/{digest}")) is not None

    def blocks(self, name: str, digest: str) -> t.Iterator[bytes]:
        """A blob may be larger than the memory."""
        try:
            with self.repository(name).opened("GET", f"blobs/{digest}") as answer:
                if answer.status != 200:
                    raise Refusal(f"the registry {self} answers HTTP {answer.status} for {digest}", answer.status)
                while block := answer.read(BLOCK):
                    yield block
                if answer.length:
                    raise Refusal(f"the registry {self} has sent only a part of {digest}")
        except FAILURES as error:
            raise Refusal(f"the registry {self} does not answer ({error})") from None


def unless_absent(question: t.Callable[[], Result]) -> Result | None:
    try:
        return question()
    except Refusal as refusal:
        if refusal.status != 404:
            raise
        return None
