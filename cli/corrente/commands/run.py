# SPDX-License-Identifier: GPL-3.0-or-later
"""The verbs run and exec."""

from __future__ import annotations

import contextlib
import sys
import typing as t

import click

from corrente import jobs
from corrente.cache import layout_of
from corrente.pods import Pods
from corrente.project import Function, Project, pass_project
from corrente.remote import RUN, current_release, first_answer, has_terminal


def parameters(function: Function) -> Function:
    function = click.option("-T", "--no-terminal", is_flag=True, help="Give the command no terminal.")(function)
    function = click.option("--host", metavar="HOST", help="The host or pod. Default: the first that answers.")(
        function
    )
    function = click.argument("command", nargs=-1, metavar="-- COMMAND...")(function)
    return click.argument("app")(function)


def start(project: Project, new: bool, app: str, command: t.Sequence[str], host: str | None, no_terminal: bool) -> int:
    layout = layout_of(project)
    tier, terminal = layout.application(app), has_terminal() and not no_terminal
    if not command and not (new and tier.is_job):
        raise click.UsageError("Missing argument '-- COMMAND...'. Only `run` of a scheduled job needs none.")
    if not command and not tier.cluster:
        return jobs.on_host(project, layout, app, host)
    if not tier.cluster:
        remote, _release = current_release(project, layout.members(app, host), app)
        return remote.attach("run" if new else "execute", terminal, root=remote.host.root, app=app, command=command)
    # The audit trail is on the hosts.
    entry = {"event": "run" if new else "exec", "app": app, "command": command}
    first_answer(project, list(layout.hosts.values()), lambda one: one.ask(RUN, "record", **entry))
    pods = Pods(project, tier)
    if not command:
        return jobs.in_cluster(pods)
    with pods.one_off() if new else contextlib.nullcontext(pods.running(host)) as pod:
        return pods.execute(pod, command, terminal)


@click.command()
@parameters
@pass_project
def run_command(project: Project, **given: t.Any) -> None:
    """Run a command in a new container of the current release, with its variables, secrets, volumes and services.

    No shell reads the command, and the image's entrypoint is left out. The command is in the audit trail.
    Without a command, a scheduled job runs now, as it does when it is due.

    \b
      corrente run nightly
      corrente run shop -- python manage.py createsuperuser
      corrente run shop -- sh -c 'tar c -C "$MEDIA_ROOT" .' > media.tar
    """
    sys.exit(start(project, True, **given))


@click.command()
@parameters
@pass_project
def exec_command(project: Project, **given: t.Any) -> None:
    """Run a command in a running container, with its secrets. It shares that container's memory, and ends with it.

    \b
      corrente exec shop -- sh
      corrente exec shop --host node2 -- ls /tmp
    """
    sys.exit(start(project, False, **given))
