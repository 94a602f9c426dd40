# SPDX-License-Identifier: GPL-3.0-or-later
"""A WebSocket to the API that stays open as the dashboard's does, while something happens to the platform."""

from __future__ import annotations

import asyncio
import contextlib
import ssl
import threading

import aiohttp

from harness import support


class Listener:
    """``moves`` counts how often the API has told it to reconnect. Any other end is one of the ``failures``."""

    def __init__(self, token: str) -> None:
        self.token, self.moves = token, 0
        self.failures: list[str] = []
        self.messages: list[str] = []
        self.greeted, self.stop = threading.Event(), threading.Event()
        self.thread = threading.Thread(target=lambda: asyncio.run(self.listen()))

    async def follow(self, stream: aiohttp.ClientWebSocketResponse) -> None:
        while not self.stop.is_set():
            with contextlib.suppress(TimeoutError):
                message = await stream.receive(timeout=0.5)
                if message.type != aiohttp.WSMsgType.TEXT:
                    self.failures.append(f"The WebSocket ended without notice: {message.type.name} {message.data}")
                    return
                self.greeted.set()
                self.messages.append(message.data)
                if message.json().get("type") == "reconnect":
                    self.moves += 1
                    return

    async def listen(self) -> None:
        url, trust = f"wss://{support.vip()}/ws/runs", ssl.create_default_context(cafile=support.ca_file())
        async with aiohttp.ClientSession() as session:
            while not self.stop.is_set():
                try:
                    async with session.ws_connect(url, protocols=("bearer", self.token), ssl=trust) as stream:
                        await self.follow(stream)
                except (aiohttp.ClientError, OSError) as error:
                    self.failures.append(f"The WebSocket was not opened: {error}")
                    await asyncio.sleep(1)

    def __enter__(self) -> Listener:
        self.thread.start()
        if not self.greeted.wait(30):
            self.__exit__()
            raise AssertionError(f"The WebSocket got no greeting: {self.failures[:3]}")
        return self

    def __exit__(self, *_exception: object) -> None:
        self.stop.set()
        self.thread.join(60)
