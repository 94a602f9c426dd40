# SPDX-License-Identifier: GPL-3.0-or-later
"""The list of verbs, and how the command ends."""

from __future__ import annotations

import atexit
import configparser
import gc
import importlib
import itertools
import os
import signal
import sys
import typing as t

import click

from corrente import app_argument, installation, json_failure, python_version
from corrente.errors import SIGNALLED, Failure, cause_of
from corrente.project import common_options, find_root
from corrente.text import inert


class Verb(t.NamedTuple):
    """``module`` is below corrente.commands. A ``quick`` one starts without Ansible, which takes half a second."""

    module: str
    summary: str
    quick: bool = False


VERBS = {
    "init": Verb("init", "Write a new project into this directory."),
    "add": Verb("add", "Add a data service, workflows or playbooks for AWX."),
    "deploy": Verb("deploy", "Build what has changed, and roll it out."),
    "plan": Verb("deploy", "Show what a rollout would do."),
    "test-release": Verb("copies", "Test a release on a copy of the data."),
    "update": Verb("update", "Test and roll out newer images."),
    "preview": Verb("copies", "Start, remove and list previews with masked data."),
    "status": Verb("status", "Show what runs where.", quick=True),
    "logs": Verb("logs", "Show the logs of all members, merged by time.", quick=True),
    "run": Verb("run", "Run a command in a new container, or a job now.", quick=True),
    "exec": Verb("run", "Run a command in a running container.", quick=True),
    "releases": Verb("releases", "List what was deployed, when and by whom.", quick=True),
    "rollback": Verb("rollback", "Return an application to its last known good release."),
    "restart": Verb("deploy", "Restart an application or a tier, one member at a time."),
    "scale": Verb("deploy", "Set the number of an application's containers."),
    "rename": Verb("rename", "Give an application another name. It keeps its data."),
    "maintenance": Verb("maintenance", "Show visitors a maintenance page."),
    "db": Verb("db", "Open, dump or import an application's database."),
    "secrets": Verb("secrets", "Set, remove and list secrets."),
    "env": Verb("env", "Set, remove and import an application's variables."),
    "blocked": Verb("blocked", "Show what the firewall at the edge has refused."),
    "backups": Verb("backups", "List the recovery points."),
    "restore": Verb("backups", "Replace live data with a backup."),
    "move": Verb("move", "Move a one-host platform to another server while it serves."),
    "grow": Verb("grow", "Take a one-host platform to three hosts while it serves."),
    "recover": Verb("recover", "Build a lost site again from its backups."),
    "remove": Verb("remove", "Take the platform off its hosts, and keep its data."),
    "open": Verb("pages", "Open a monitoring page through an SSH tunnel."),
    "import": Verb("compose", "Import the services of a Compose file."),
    "doctor": Verb("doctor", "Check this machine, SSH, DNS and the hosts."),
    "playbook": Verb("deploy", "Run any playbook of the collection."),
    "completion": Verb("completion", "Print the script for a shell's completion.", quick=True),
}


class Verbs(click.Group):
    def list_commands(self, ctx: click.Context) -> list[str]:
        return list(VERBS)

    def get_command(self, ctx: click.Context, cmd_name: str) -> click.Command | None:
        if cmd_name not in VERBS:
            return None
        verb = VERBS[cmd_name]
        if verb.module in ("deploy", "rollback", "maintenance"):
            # Loading Ansible and an inventory makes many objects and few cycles.
            gc.disable()
            atexit.register(gc.freeze)
        if not verb.quick:
            installation.load_ansible()
        module = importlib.import_module(f"corrente.commands.{verb.module}")
        command: click.Command = getattr(module, f"{cmd_name.replace('-', '_')}_command")
        json_failure.cover(command)
        app_argument.cover(command)
        return command

    def format_commands(self, ctx: click.Context, formatter: click.HelpFormatter) -> None:
        with formatter.section("Commands"):
            formatter.write_dl([(name, verb.summary) for name, verb in VERBS.items()])


@click.group(cls=Verbs, context_settings={"help_option_names": ["-h", "--help"], "max_content_width": 110})
@click.version_option(installation.version())
@common_options
def corrente() -> None:
    """Run your applications, and the data behind them, on your own hosts.

    \b
      corrente init
      corrente deploy
      corrente logs shop -f
      corrente -e staging run shop -- python manage.py createsuperuser
    """


def end_by_signal(number: int, _frame: object) -> t.NoReturn:
    """Unlike the signal's default, this closes tunnels and removes temporary files."""
    raise SystemExit(SIGNALLED + number)


def prepare() -> None:
    """It runs before the options are read."""
    try:
        if refusal := python_version.refusal(sys.version_info[:2]):
            raise Failure(refusal)
        try:
            installation.prepare(find_root())
        except configparser.ParsingError as error:
            line = getattr(error, "lineno", None) or error.errors[0][0]
            cause = f"Line {line} of {error.source} is neither [section] nor `name = value` below one."
            raise Failure(cause, "Correct it.") from None
    except Failure as failure:
        if "--json" in itertools.takewhile("--".__ne__, sys.argv):
            json_failure.show(failure)
        raise


def main() -> t.NoReturn:
    for number in (signal.SIGTERM, signal.SIGHUP):
        if signal.getsignal(number) != signal.SIG_IGN:
            signal.signal(number, end_by_signal)
    try:
        prepare()
        sys.exit(corrente.main(prog_name="corrente", standalone_mode=False))
    except (click.Abort, KeyboardInterrupt):
        sys.exit(SIGNALLED + signal.SIGINT)
    except Exception as raised:
        error = cause_of(raised)
        if isinstance(error, click.ClickException):
            error.show()
            sys.exit(error.status if isinstance(error, Failure) else error.exit_code)
        if os.environ.get("CORRENTE_TRACEBACK"):
            raise
        advice = "Run `corrente doctor`. With CORRENTE_TRACEBACK=1 this error shows its traceback."
        sys.exit(inert(f"Error: {error}\n{advice}"))
