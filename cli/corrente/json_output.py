# SPDX-License-Identifier: GPL-3.0-or-later
"""The option --json of the verbs that may run a playbook."""

from __future__ import annotations

import contextlib
import functools
import os
import sys
import typing as t

import click

from ansible_collections.novacorrente.platform.plugins.plugin_utils._base import run_result
from corrente import text
from corrente.json_failure import ending_of

Verb = t.Callable[..., None]
STDOUT, STDERR = 1, 2


@contextlib.contextmanager
def output_to_stderr() -> t.Iterator[None]:
    """That of child processes too."""
    sys.stdout.flush()
    kept = os.dup(STDOUT)
    os.dup2(STDERR, STDOUT)
    try:
        yield
    finally:
        sys.stdout.flush()
        os.dup2(kept, STDOUT)
        os.close(kept)


@contextlib.contextmanager
def document(keys: t.Sequence[str]) -> t.Iterator[None]:
    """Prints it however the context ends. A key that the run has not come to is null."""
    status, message = 0, ""
    with run_result.collecting() as path:
        try:
            with output_to_stderr():
                yield
        except BaseException as error:
            status, message = ending_of(error)
            raise
        finally:
            noted = run_result.read(path)
            cause = "\n".join([*noted.get("failed_tasks", ()), message]) if status else None
            found = {"ok": not status, "status": status, "error": cause}
            for key in keys:
                found[key] = noted.get(key)
            click.echo(text.as_json(found, indent=2))


def json_option(*keys: str) -> t.Callable[[Verb], Verb]:
    """``keys`` are those of the document, beside `ok`, `status` and `error`."""

    def decorate(verb: Verb) -> Verb:
        @functools.wraps(verb)
        def call(as_json: bool, **options: t.Any) -> None:
            with document(keys) if as_json else contextlib.nullcontext():
                verb(**options)

        return click.option("--json", "as_json", is_flag=True, help="For scripts. Other lines go to stderr.")(call)

    return decorate
