# SPDX-License-Identifier: GPL-3.0-or-later
"""Reports an exception that the direct driver did not expect."""

from __future__ import annotations

import contextlib
import os
import tempfile
import traceback
import typing as t

import click

from corrente import installation
from corrente.errors import Failure


def name_of(error: BaseException) -> str:
    """Without its message, which may quote a secret. The system's text for an error number quotes nothing."""
    name = type(error).__name__
    return f"{name} ({os.strerror(error.errno)})" if isinstance(error, OSError) and error.errno else name


def traceback_of(error: BaseException) -> str:
    """The lines of code that have led to the error and to its causes, with no values."""
    chain = [error]
    while (cause := chain[0].__cause__ or chain[0].__context__) and cause not in chain:
        chain.insert(0, cause)
    parts = []
    for each in chain:
        frames = "".join(traceback.format_tb(each.__traceback__))
        parts.append(f"Traceback (most recent call last):\n{frames}{name_of(each)}\n")
    return "\n".join(parts)


def save(error: BaseException) -> str:
    """Returns a sentence that names the file."""
    try:
        folder = installation.cache_directory()
        folder.mkdir(mode=0o700, parents=True, exist_ok=True)
        descriptor, path = tempfile.mkstemp(".txt", "traceback-", folder)
        with open(descriptor, "w", encoding="utf-8") as stream:
            stream.write(traceback_of(error))
    except OSError as failure:
        return f"Its traceback could not be saved: {failure.strerror}."
    return f"Please report it with {path}, which has the traceback and no secrets."


@contextlib.contextmanager
def reported(way_out: str) -> t.Iterator[None]:
    """Raises Failure in its place. ``way_out`` is the command that does the same with a playbook."""
    try:
        yield
    except (click.ClickException, click.Abort):
        raise
    except Exception as error:
        if os.environ.get("CORRENTE_TRACEBACK"):
            raise
        cause = f"corrente has met an unexpected {name_of(error)}. {save(error)}"
        advice = f"Run {way_out}, which uses the playbook. With CORRENTE_TRACEBACK=1 the error shows its message."
        raise Failure(cause, advice) from None
