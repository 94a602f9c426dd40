# SPDX-License-Identifier: GPL-3.0-or-later
"""Lets tests that render the roles thousands of times compile each template once. The product does not do this."""

from __future__ import annotations

import typing as t

from ansible._internal._templating._jinja_bits import AnsibleEnvironment, _TemplateCompileContext

# Those of the settings that the roles' templates override.
SETTINGS = ("block_start_string", "variable_start_string", "comment_start_string", "trim_blocks", "lstrip_blocks")


def keep() -> None:
    compiled: dict[tuple[t.Any, ...], t.Any] = {}
    original = AnsibleEnvironment.compile

    def compile_once(environment: t.Any, source: t.Any, *more: t.Any, **options: t.Any) -> t.Any:
        context = _TemplateCompileContext.current(optional=True)
        if more or options or context is None or not isinstance(source, str):
            return original(environment, source, *more, **options)
        key = (source, context.escape_backslashes, *(getattr(environment, name) for name in SETTINGS))
        if key not in compiled:
            compiled[key] = original(environment, source)
        return compiled[key]

    AnsibleEnvironment.compile = compile_once  # type: ignore[method-assign, assignment]
