# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What the controller and a building host send each other over SSH: lines of JSON, and files in blocks."""

from __future__ import annotations

import json
import pathlib
import typing as t
import zlib

from .._base.files import Json
from .layouts import blocks_of

# A login may print other text.
MARK = b"platform-build "


class Wire(t.NamedTuple):
    """Reading raises EOFError if the other side has ended."""

    incoming: t.IO[bytes]
    outgoing: t.IO[bytes]

    def send(self, **message: t.Any) -> None:
        self.outgoing.write(MARK + json.dumps(message).encode() + b"\n")
        self.outgoing.flush()

    def receive(self) -> Json:
        while (line := self.incoming.readline()).endswith(b"\n"):
            if MARK in line:
                return dict(json.loads(line.partition(MARK)[2]))
        raise EOFError

    def send_file(self, file: pathlib.Path, compress: bool) -> None:
        with file.open("rb") as stream:
            for block in blocks_of(stream):
                packed = zlib.compress(block, 1 if compress else 0)
                self.outgoing.write(len(packed).to_bytes(4, "big") + packed)
        self.outgoing.write(bytes(4))
        self.outgoing.flush()

    def receive_file(self) -> t.Iterator[bytes]:
        while size := int.from_bytes(self.read(4), "big"):
            yield zlib.decompress(self.read(size))

    def read(self, size: int) -> bytes:
        if len(content := self.incoming.read(size)) < size:
            raise EOFError
        return content
