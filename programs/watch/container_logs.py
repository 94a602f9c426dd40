# SPDX-License-Identifier: GPL-3.0-or-later
"""Follows the logs of the containers, and hands each line to the shipper as JSON.

The engine's log files are the buffer until the shipper has taken a line. The position is saved after the line, so a crash repeats lines and loses none.
"""

from __future__ import annotations

import argparse
import datetime
import json
import logging
import pathlib
import re
import socket
import struct
import threading
import time
import typing as t

from ...plugins.module_utils._base import files, web
from ...plugins.module_utils._base.files import Json
from ...plugins.module_utils._base.times import nanoseconds
from .engine import SERVICE, TIER, Engine

log = logging.getLogger(__name__)
# The engine splits lines at 16 KiB. Escaped, that fits into the shipper's largest message.
LONGEST = 16 * 1024
MARK_SECONDS = 60


def frames(stream: t.Any) -> t.Iterator[tuple[str, str, str]]:
    """Stream, time and text of each line of a container without a terminal."""
    while len(head := stream.read(8)) == 8:
        kind, size = struct.unpack(">B3xI", head)
        moment, _space, text = stream.read(size).decode("utf-8", "replace").partition(" ")
        if kind not in (1, 2):
            raise OSError(f"the engine reports: {moment} {text}")
        yield "stdout" if kind == 1 else "stderr", moment, text.rstrip("\r\n")[:LONGEST]


def no_constant(name: str) -> t.NoReturn:
    raise ValueError(f"{name} is no JSON")


def entry_of(container: Json, stream: str, moment: str, text: str) -> Json:
    """A line that is a JSON object goes below `fields`, so that it cannot replace what the platform says about it."""
    labels = container["Labels"]
    entry: Json = {"time": moment, "source": "container", "tier": labels.get(TIER, ""), "service": labels.get(SERVICE, ""), "stream": stream}
    entry["container"] = container["Names"][0].lstrip("/")
    try:
        fields = json.loads(text, parse_constant=no_constant) if text.startswith("{") else None
    except (ValueError, RecursionError):
        fields = None
    if not isinstance(fields, dict):
        return {**entry, "message": text}
    return {**entry, **{key: fields[key] for key in ("request_id", "trace_id") if isinstance(fields.get(key), str)}, "fields": fields}


class Follower:
    def __init__(self, settings: Json, engine: Engine) -> None:
        self.engine, self.address = engine, settings["socket"]
        self.file = pathlib.Path(settings["directory"], "positions.json")
        self.saved = files.read_json(self.file, {})
        # Logs from before the first start are not sent.
        self.begin: int = self.saved.get("", time.time_ns())
        self.positions: dict[str, int] = dict(self.saved)
        self.threads: dict[str, threading.Thread] = {}
        self.finished: set[str] = set()
        self.socket = socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM)

    def send(self, entry: Json) -> None:
        """Waits while the shipper is down."""
        # rsyslog would end a text at a NUL.
        text = re.sub(r"\\(u0000|.)", lambda found: "\\ufffd" if found[1] == "u0000" else found[0], json.dumps(entry, separators=(",", ":")))
        message = f"<14>container: {text}".encode()
        while True:
            try:
                self.socket.sendto(message, self.address)
                return
            except (FileNotFoundError, ConnectionError):
                time.sleep(1)

    def follow(self, container: Json) -> None:
        key = container["Id"]
        since = "{}.{:09}".format(*divmod(self.positions.get(key, self.begin) + 1, 10**9))
        try:
            with self.engine.opened("GET", f"/containers/{key}/logs", timeout=None, follow=1, stdout=1, stderr=1, timestamps=1, since=since) as answer:
                for stream, moment, text in frames(answer):
                    self.send(entry_of(container, stream, moment, text))
                    self.positions[key] = max(self.positions.get(key, 0), nanoseconds(moment))
        except web.FAILURES as error:
            log.warning("Cannot follow %s: %s", container["Names"][0], error)
            time.sleep(30)
        else:
            if container["State"] != "running":
                self.finished.add(key)

    def step(self) -> None:
        listed = {each["Id"]: each for each in self.engine.listed()}
        self.finished &= {key for key, each in listed.items() if each["State"] == "exited"}
        self.threads = {key: thread for key, thread in self.threads.items() if thread.is_alive()}
        for key in listed.keys() - self.threads.keys() - self.finished:
            self.threads[key] = threading.Thread(target=self.follow, args=(listed[key],), daemon=True)
            self.threads[key].start()
        for key in self.positions.copy().keys() - listed.keys():
            del self.positions[key]
        state = {**self.positions, "": self.begin}
        if state != self.saved:
            files.write_json(self.file, state)
            self.saved = state


def main(arguments: argparse.Namespace) -> None:
    settings = files.read_json(arguments.settings)
    follower, marked = Follower(settings, Engine(**settings.get("engine", {}))), float("-inf")
    while True:
        try:
            follower.step()
            # A quiet host must not look like one whose logs get lost.
            if time.monotonic() - marked > MARK_SECONDS:
                follower.send({"time": datetime.datetime.now(datetime.UTC).isoformat(), "source": "mark"})
                marked = time.monotonic()
        except web.FAILURES as error:
            log.error("Cannot follow the containers: %s", error)
            time.sleep(10)
        time.sleep(2)
