# SPDX-License-Identifier: GPL-3.0-or-later
"""Uses an application as a user who is logged in, by its key probe_session."""

from __future__ import annotations

import asyncio
import contextlib
import json
import random
import time
import typing as t

import aiohttp

from .terms import AGENT, APPLICATION, FAILURES, MAINTENANCE, OBJECTS, PAUSE, Config, NotAsked, Refused, failure

RECONNECT = 2.0  # seconds that a WebSocket may be without a connection
ACCEPTED = 0.5  # seconds after which an open WebSocket counts without a message: a server may close it for a bad token
RENEWAL = 60.0  # seconds between two logins at most, as users log in all the time
# Refusals that only say that not all members have a new password yet, or that too many log in from here.
UNTOLD = ("HTTP 400", "HTTP 401", "HTTP 403", "HTTP 429")


def filled(value: t.Any, name: str, number: int) -> t.Any:
    """A JSON value with {name} and {number} replaced in its texts."""
    if isinstance(value, dict):
        return {key: filled(item, name, number) for key, item in value.items()}
    if isinstance(value, list):
        return [filled(item, name, number) for item in value]
    return value.replace("{name}", name).replace("{number}", str(number)) if isinstance(value, str) else value


class Session:
    """``failed_login`` gets the time at which a login was due, and the class of its failure."""

    def __init__(
        self,
        app: str,
        config: Config,
        http: aiohttp.ClientSession,
        failed_login: t.Callable[[float, str], None],
    ) -> None:
        self.app, self.http, self.failed_login = app, http, failed_login
        self.url, self.given = config["url"], config["sessions"][app]
        # Names of its own: the probe of a run that was killed lives a minute longer, and then removes what it wrote.
        self.prefix = f"rollout-probe-{config['directory'].rpartition('/')[2]}"
        self.maintenance_token = config.get("maintenance_tokens", {}).get(app, "")
        self.token = ""
        self.refusal = "no token"  # why there is no token yet
        self.readable: list[str] = []  # paths that were answered once
        self.written: set[str] = set()
        self.connected = asyncio.Event()

    @property
    def is_ready(self) -> bool:
        return bool(self.token or not self.given["login"])

    def headers_for(self, path: str) -> dict[str, str]:
        headers = {"User-Agent": AGENT, "Host": self.given["hosts"][path], MAINTENANCE: self.maintenance_token}
        return {name: value for name, value in headers.items() if value}

    async def send(self, method: str, path: str, body: t.Any = None, name: str = "", token: str = "") -> bytes:
        """The answer's body. ``name`` replaces {name} in the path. Raises Refused or NotAsked."""
        headers = {**self.headers_for(path), **({"Authorization": f"Bearer {token}"} if token else {})}
        url = self.url + path.replace("{name}", name)
        # A redirect may lead away from the platform, or to a login page.
        async with self.http.request(method, url, json=body, headers=headers, allow_redirects=False) as answer:
            content = await answer.read()
        if answer.status == 503 and MAINTENANCE in answer.headers:
            raise NotAsked
        if answer.headers.get(APPLICATION, self.app) != self.app:
            raise Refused("answered by another application")
        if answer.status >= 300:
            raise Refused(f"HTTP {answer.status}")
        return content

    def require_login(self) -> None:
        if not self.is_ready:
            raise Refused(self.refusal)

    async def get(self, path: str) -> None:
        await self.send("GET", path, name=f"{self.prefix}-0", token=self.token)

    async def put(self, suffix: str, number: int, fields: Config | None = None) -> str:
        """Writes an object, and returns its name. ``fields`` replace those of the session's body."""
        self.require_login()
        name, write = f"{self.prefix}-{suffix}", self.given["write"]
        self.written.add(name)
        body = filled({**write["json"], **(fields or {})}, name, number)
        await self.send("PUT", write["path"], body, name, self.token)
        return name

    async def read(self, _number: int) -> None:
        self.require_login()
        if not self.readable:
            raise Refused("nothing to read")
        # Not in turn, as the edge gives its members turns: each would get the same question again and again.
        await self.get(random.choice(self.readable))  # noqa: S311 - no secret

    async def write(self, number: int) -> None:
        await self.put(str(number % OBJECTS), number)

    async def websocket(self, _number: int) -> None:
        self.require_login()
        await asyncio.wait_for(self.connected.wait(), RECONNECT)

    async def log_in(self) -> float:
        """Returns the time of the next login. One that fails is a failure of all that needs one."""
        due, login = time.monotonic(), self.given["login"]
        try:
            answer = json.loads(await self.send("POST", login["path"], login["json"]))
            token = answer.get(login["token"]) if isinstance(answer, dict) else None
            if not token or not isinstance(token, str):
                raise Refused("no token in the answer")
            self.token = token
            return due + min(float(str(answer.get("expires_in") or 600)) / 2, RENEWAL)
        except NotAsked:
            self.refusal = "maintenance page"
        except FAILURES as exc:
            self.refusal = f"login: {failure(exc)}"
            if failure(exc) not in UNTOLD:
                self.failed_login(due, self.refusal)
        return due + PAUSE

    async def stay_logged_in(self) -> None:
        while self.given["login"]:
            renewal = await self.log_in()
            await asyncio.sleep(max(renewal - time.monotonic(), PAUSE / 5))

    async def explore(self) -> None:
        """Finds what can be read. Each path counts from its first answer on, so a release may add it."""
        own = [self.given["write"]["path"]] if self.given["write"] else []
        while not self.is_ready:  # noqa: ASYNC110
            await asyncio.sleep(0.02)
        while missing := [path for path in (*own, *self.given["reads"]) if path not in self.readable]:
            for path in missing:
                with contextlib.suppress(NotAsked, *FAILURES):
                    if path in own:
                        await self.write(0)
                    await self.get(path)
                    self.readable.append(path)
            await asyncio.sleep(PAUSE)

    async def listen(self) -> None:
        """Keeps a WebSocket open. Told to reconnect, or cut off, it does so at once."""
        while True:
            if self.is_ready:
                with contextlib.suppress(*FAILURES):
                    await self.receive()
            await asyncio.sleep(0.1)

    async def receive(self) -> None:
        path, protocols = self.given["websocket"], ("bearer", self.token) if self.token else ()
        headers = self.headers_for(path)
        async with self.http.ws_connect(self.url + path, protocols=protocols, headers=headers, heartbeat=2.0) as stream:
            accepted = asyncio.get_running_loop().call_later(ACCEPTED, self.connected.set)
            try:
                async for _message in stream:
                    self.connected.set()
            finally:
                accepted.cancel()
                self.connected.clear()

    def background(self, parts: t.Container[str]) -> list[t.Coroutine[t.Any, t.Any, None]]:
        """What has to run beside the requests of these parts."""
        work = [self.stay_logged_in()]
        if "read" in parts:
            work.append(self.explore())
        if "websocket" in parts:
            work.append(self.listen())
        return work

    async def tidy(self) -> None:
        """Removes what was written. One after the other: all at once would open a TLS connection each."""
        for name in sorted(self.written):
            with contextlib.suppress(NotAsked, *FAILURES):
                await self.send("DELETE", self.given["write"]["path"], name=name, token=self.token)
