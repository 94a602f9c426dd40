# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs the collection's playbooks."""

from __future__ import annotations

import contextlib
import json
import sys
import tempfile
import typing as t

from corrente import processes
from corrente.errors import Failure
from corrente.project import Project
from corrente.text import inert

# It goes on with a run that the command has begun.
RUN = "internal.run"
# These hold the platform's lock, and do nothing that goes on without them, as a restore does.
ROLLOUTS = (RUN, "site", "grow", "update", "rolling_update", "tier", "rollback")


def literal(value: t.Any) -> t.Any:
    """Marks the texts that Ansible would take for templates."""
    if isinstance(value, dict):
        return {key: literal(item) for key, item in value.items()}
    if isinstance(value, list):
        return [literal(item) for item in value]
    return {"__ansible_unsafe": value} if isinstance(value, str) and "{" in value else value


def start(name: str, words: t.Sequence[str], variables: t.Mapping[str, t.Any], **options: t.Any) -> int:
    command = ["ansible-playbook", f"novacorrente.platform.{name}", *words]
    if variables:
        command += ["--extra-vars", json.dumps(literal(dict(variables)))]
    with processes.started(command, **options) as process:
        return processes.status_of(process)


def start_in(
    project: Project, name: str, words: t.Sequence[str], variables: t.Mapping[str, t.Any], **options: t.Any
) -> int:
    if project.user:
        variables = {**variables, "ansible_user": project.user}
    given = ["--inventory", f"inventories/{project.environment}", *words]
    return start(name, given, variables, cwd=project.root, **options)


def repair(project: Project) -> None:
    again = project.command("deploy")
    # The terminal may be gone.
    with contextlib.suppress(OSError):
        print(f"\nUndoing temporary changes and releasing the lock. {again} finishes the rollout.", file=sys.stderr)
    play(project, "repair", quiet=True, advice="The next rollout does the same repair.")


def play(project: Project, name: str, *words: str, quiet: bool = False, advice: str = "", **variables: t.Any) -> None:
    """``variables`` show in the process list. A ``quiet`` run shows its output only if it fails. Raises Failure."""
    with tempfile.TemporaryFile() as output:
        streams = {"stdout": output, "stderr": output} if quiet else {}
        try:
            status = start_in(project, name, words, variables, **streams)
        except (KeyboardInterrupt, SystemExit):
            if name in ROLLOUTS:
                repair(project)
            raise
        if status:
            output.seek(0)
            sys.stderr.write(inert(output.read().decode(errors="replace")))
            what = "The run" if name == RUN else f"The playbook {name}"
            raise Failure(f"{what} has failed. The cause is above.", advice, status)
