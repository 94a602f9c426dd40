# SPDX-License-Identifier: GPL-3.0-or-later
"""Compiles each Jinja text once in a process.

Ansible compiles a text at each use, which is half of the time of rendering. Only the code is kept, never a value.
"""

from __future__ import annotations

import typing as t

import jinja2
from ansible._internal._templating._jinja_bits import AnsibleEnvironment, _TemplateCompileContext

# The settings that a template may override.
SETTINGS = (
    *(f"{tag}_{side}_string" for tag in ("block", "variable", "comment") for side in ("start", "end")),
    "line_statement_prefix",
    "line_comment_prefix",
    "trim_blocks",
    "lstrip_blocks",
    "newline_sequence",
    "keep_trailing_newline",
)
COMPILED: dict[tuple[t.Any, ...], t.Any] = {}


def compile_once(environment: t.Any, source: t.Any, *more: t.Any, **options: t.Any) -> t.Any:
    context = _TemplateCompileContext.current(optional=True)
    if more or options or context is None or not isinstance(source, str):
        return jinja2.Environment.compile(environment, source, *more, **options)
    key = (source, context.escape_backslashes, *(getattr(environment, name) for name in SETTINGS))
    if key not in COMPILED:
        COMPILED[key] = jinja2.Environment.compile(environment, source)
    return COMPILED[key]


def install() -> None:
    AnsibleEnvironment.compile = compile_once  # type: ignore[method-assign, assignment]
