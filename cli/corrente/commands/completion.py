# SPDX-License-Identifier: GPL-3.0-or-later
"""The verb completion."""

from __future__ import annotations

import click
from click import shell_completion

SHELLS = {
    "bash": shell_completion.BashComplete,
    "fish": shell_completion.FishComplete,
    "zsh": shell_completion.ZshComplete,
}


@click.command()
@click.argument("shell", type=click.Choice(list(SHELLS)))
def completion_command(shell: str) -> None:
    """Print the script that completes verbs and options. Load it in your shell's profile.

    \b
      eval "$(corrente completion bash)"
      corrente completion fish | source
    """
    root = click.get_current_context().find_root().command
    click.echo(SHELLS[shell](root, {}, "corrente", "_CORRENTE_COMPLETE").source())
