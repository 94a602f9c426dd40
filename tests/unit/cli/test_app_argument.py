# SPDX-License-Identifier: GPL-3.0-or-later
"""Each verb takes its application as an argument, or with --app."""

import shlex

import click
import pytest

from corrente.main import corrente


def parsed(line):
    command, words = corrente, shlex.split(line)
    while isinstance(command, click.Group):
        _name, command, words = command.resolve_command(click.Context(command), words)
    return command.make_context(command.name, words).params


@pytest.mark.parametrize(
    ("verb", "rest"),
    [
        *((verb, "") for verb in ("deploy", "plan", "status", "logs", "releases", "rollback", "restart")),
        *((verb, "") for verb in ("test-release", "db shell", "secrets list")),
        ("deploy", "--tag 2"),
        ("scale", "3"),
        ("rename", "store"),
        ("maintenance", "on"),
        ("run", "-- ls -a --app other"),
        ("exec", "-T -- ls"),
        ("db shell", "postgresql -- -a"),
        ("preview up", "cart --hours 2"),
    ],
)
def test_both_forms_mean_the_same(verb, rest):
    expected = parsed(f"{verb} shop {rest}")
    assert "shop" in expected.values()
    assert parsed(f"{verb} --app shop {rest}") == parsed(f"{verb} -a shop {rest}") == expected


def test_an_application_that_is_left_out_takes_no_other_word():
    assert parsed("preview up cart").items() >= {"app": None, "name": "cart"}.items()


@pytest.mark.parametrize("line", ["logs", "deploy shop --app blog", "scale --app shop", "preview up"])
def test_a_missing_or_second_word_is_refused(line):
    with pytest.raises(click.UsageError):
        parsed(line)
