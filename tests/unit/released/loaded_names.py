# SPDX-License-Identifier: GPL-3.0-or-later
"""Prints the public names that only a checkout's code knows. It imports that code, so it needs a process of its own."""

from __future__ import annotations

import importlib
import inspect
import pathlib
import sys
import typing as t

import click

PRIVATE = "ansible_collections.novacorrente.platform.plugins.plugin_utils"


def command_names(command: click.Command, words: str) -> t.Iterator[str]:
    yield f"verb {words}"
    for parameter in command.params:
        if isinstance(parameter, click.Option):
            for flag in (*parameter.opts, *parameter.secondary_opts):
                yield f"flag {words} {flag}"
                yield from (f"flag {words} {flag}={choice!r}" for choice in getattr(parameter.type, "choices", ()))
    if isinstance(command, click.Group):
        context = click.Context(command)
        for name in command.list_commands(context):
            yield from command_names(t.cast(click.Command, command.get_command(context, name)), f"{words} {name}")


def nested_keys(reader: t.Any, prefix: str, callers: tuple[t.Any, ...] = ()) -> t.Iterator[str]:
    """The keys of each `record` that a reader is made of, or calls."""
    if not inspect.isfunction(reader) or not reader.__module__.startswith(PRIVATE) or reader in callers:
        return
    used, callers = inspect.getclosurevars(reader), (*callers, reader)
    if reader.__qualname__.startswith("record."):
        for key, (inner, _default) in used.nonlocals["keys"].items():
            yield f"{prefix}.{key}"
            yield from nested_keys(inner, f"{prefix}.{key}", callers)
        return
    for value in (*used.nonlocals.values(), *used.globals.values()):
        attributes = [getattr(value, name, None) for name in reader.__code__.co_names]
        for part in attributes if inspect.ismodule(value) else [value]:
            yield from nested_keys(part, prefix, callers)


def names(root: pathlib.Path) -> t.Iterator[str]:
    sys.path[:0] = [str(root / ".ansible/collections"), str(root / "cli")]
    if (root / "cli").is_dir():
        importlib.import_module("corrente.installation").prepare(None)
        yield from command_names(importlib.import_module("corrente.main").corrente, "corrente")
    yield from (f"finding {code}" for code in importlib.import_module(f"{PRIVATE}._validation.codes").CODES)
    if (root / "roles/app").is_dir():
        for name, key in importlib.import_module(f"{PRIVATE}._apps.spec").KEYS.items():
            yield f"key {name}"
            yield from nested_keys(key.read, f"key {name}")


if __name__ == "__main__":
    print(*names(pathlib.Path(sys.argv[1]).resolve()), sep="\n")
