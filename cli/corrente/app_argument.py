# SPDX-License-Identifier: GPL-3.0-or-later
"""Lets each verb take its application in the same two ways: as the first argument, or with --app."""

from __future__ import annotations

import copy
import functools

import click

OPTION = "named_app"
# For verbs that change several entries, and take APP off their arguments themselves.
several_option = click.option(
    "-a", "--app", "apps", metavar="APP", multiple=True, help="Repeat it for several. Default: the only one."
)


def is_application(parameter: click.Parameter) -> bool:
    return isinstance(parameter, click.Argument) and (parameter.name == "app" or parameter.metavar in ("APP", "[APP]"))


def parse_args(command: click.Command, argument: click.Parameter, ctx: click.Context, words: list[str]) -> list[str]:
    """Parses a command line whose ``argument`` may come from --app, or be left out before others."""
    arguments = [each for each in command.params if isinstance(each, click.Argument)]
    changed = copy.copy(command)
    changed.params = [each for each in command.params if each not in arguments]
    given, positional, _order = changed.make_parser(ctx).parse_args(list(words))
    app = given.get(OPTION) if isinstance(given.get(OPTION), str) else None
    # Click fills arguments from the left, so it would take NAME for the APP of `[APP] NAME`.
    is_left_out = not argument.required and len(positional) <= sum(each.required for each in arguments)
    if app is None and not is_left_out:
        return type(command).parse_args(command, ctx, words)
    changed.params = [each for each in command.params if each is not argument]
    rest = type(command).parse_args(changed, ctx, words)
    ctx.params[str(argument.name)] = ctx.meta[OPTION] = app
    return rest


def cover(command: click.Command) -> None:
    """Changes the command and those below it."""
    arguments = [each for each in command.params if is_application(each)]
    if arguments and all(each.name != OPTION for each in command.params):
        text = "In place of the argument APP."
        command.params.append(click.Option(["-a", "--app", OPTION], metavar="APP", expose_value=False, help=text))
        command.parse_args = functools.partial(parse_args, command, arguments[0])  # type: ignore[method-assign]
    for below in getattr(command, "commands", {}).values():
        cover(below)
