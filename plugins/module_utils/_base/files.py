# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Files that are whole or unchanged, whatever happens while they are written."""

from __future__ import annotations

import contextlib
import json
import os
import pathlib
import typing as t

Json = t.Dict[str, t.Any]


def sync_directory(path: str | pathlib.Path) -> None:
    """Make renames in a directory durable."""
    handle = os.open(path, os.O_RDONLY | os.O_DIRECTORY)
    try:
        os.fsync(handle)
    finally:
        os.close(handle)


@contextlib.contextmanager
def replaced(path: pathlib.Path, durable: bool = True, mode: int = 0o666, tag: str = "new") -> t.Iterator[t.BinaryIO]:
    """A stream whose content replaces the file. Without `durable`, a power cut may lose it.

    Processes that may write at the same time each need their own `tag`.
    """
    path.parent.mkdir(parents=True, exist_ok=True)
    temporary = path.with_name(f".{path.name}.{tag}")
    try:
        with open(os.open(temporary, os.O_WRONLY | os.O_CREAT | os.O_TRUNC, mode), "wb") as stream:
            yield stream
            stream.flush()
            if durable:
                os.fsync(stream.fileno())
        temporary.replace(path)
    finally:
        temporary.unlink(missing_ok=True)
    if durable:
        sync_directory(path.parent)


def write(path: pathlib.Path, text: str, durable: bool = True) -> None:
    with replaced(path, durable) as stream:
        stream.write(text.encode("utf-8", "replace"))


def write_json(path: pathlib.Path, value: Json) -> None:
    write(path, json.dumps(value, sort_keys=True))


def read_json(path: str | pathlib.Path, missing: Json | None = None) -> Json:
    try:
        return dict(json.loads(pathlib.Path(path).read_bytes()))
    except FileNotFoundError:
        if missing is None:
            raise
        return missing
    except (ValueError, TypeError) as error:
        raise ValueError(f"{path} is no JSON object: {error}") from None


def text_of(path: str) -> str:
    """Empty if the file cannot be read."""
    try:
        with open(path, encoding="utf-8", errors="replace") as stream:
            return stream.read()
    except OSError:
        return ""


def set_link(path: str, target: str, temporary: str) -> None:
    if os.path.lexists(temporary):
        os.unlink(temporary)
    os.symlink(target, temporary)
    os.rename(temporary, path)
    sync_directory(os.path.dirname(path))
