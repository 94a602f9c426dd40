# SPDX-License-Identifier: GPL-3.0-or-later
"""Shows that long work goes on, such as a build or a transfer."""

from __future__ import annotations

import os
import shutil
import threading
import time
import typing as t

import click

from corrente.text import printable

# Seconds between two lines on a terminal, where each replaces the one before, and in a log.
ON_TERMINAL, IN_LOG = 0.2, 10


class Progress:
    """A context in which `show` can be called. Work that ends quickly is not shown."""

    def __init__(self) -> None:
        self.is_terminal = os.isatty(1)
        self.work, self.line, self.began = "", "", time.monotonic()
        self.ended = threading.Event()
        self.thread = threading.Thread(target=self.repeat, daemon=True)

    def __enter__(self) -> t.Self:
        self.thread.start()
        return self

    def __exit__(self, *_error: object) -> None:
        self.ended.set()
        self.thread.join()
        if self.is_terminal:
            click.echo("\r\x1b[K", nl=False)

    def show(self, work: str, line: str = "") -> None:
        self.work, self.line = work, line

    def repeat(self) -> None:
        while not self.ended.wait(ON_TERMINAL if self.is_terminal else IN_LOG):
            if not self.work:
                continue
            text = printable(f"{self.work}, {time.monotonic() - self.began:.0f} s: {self.line}".rstrip(": "))
            text = text[: shutil.get_terminal_size((120, 24)).columns - 1]
            click.echo(f"\r\x1b[K{text}" if self.is_terminal else text, nl=not self.is_terminal)
