# SPDX-License-Identifier: GPL-3.0-or-later
"""Calls the programs platform-view and platform-run on a host, with the operator's own SSH login."""

from __future__ import annotations

import base64
import contextlib
import dataclasses
import json
import os
import subprocess
import typing as t

import click

from corrente import processes
from corrente.errors import Failure
from corrente.layout import Host
from corrente.project import Project

# Every person may run the first, and only admins the second. They are in programs/ops.
VIEW, RUN = "/usr/local/lib/platform/platform-view", "/usr/local/lib/platform/platform-run"
# The verbs of RUN by which a command chooses its host.
READING = ("release", "db_member")
# What the programs of an earlier version answer to a newer verb.
UNKNOWN_VERB = "The host does not know this command."
SSH_FAILED = 255
TIMEOUT = 120
# After this time without an answer, the connection is checked.
SLOW_SECONDS = 2
CHECK_SECONDS = 8


class Unreachable(Failure):
    """SSH has not reached the host, or the service is not there. Another host may answer."""


class NotSetUp(Failure):
    """The host or the cluster has not been deployed yet, or not since an upgrade."""


def has_terminal() -> bool:
    return os.isatty(0) and os.isatty(1)


@dataclasses.dataclass(frozen=True)
class Remote:
    project: Project
    host: Host

    def ssh(self, *options: str) -> list[str]:
        """The first value of an option counts, so these come before the project's."""
        return [self.host.ssh[0], *options, *self.host.ssh[1:]]

    def words(self, program: str, verb: str, request: t.Mapping[str, t.Any], terminal: bool = False) -> list[str]:
        """Process lists show the request, so it must have no secret. It is encoded for the login shell."""
        encoded = base64.b64encode(json.dumps(request).encode()).decode()
        return [*self.ssh("-tt" if terminal else "-T"), "sudo", "-n", program, verb, encoded]

    def check_shared_connection(self) -> None:
        """Raises Unreachable if the host has gone off under it. SSH itself would take a minute to notice that."""
        options: dict[str, t.Any] = dict.fromkeys(("stdin", "stdout", "stderr"), subprocess.DEVNULL)
        options.update(cwd=self.project.root, timeout=CHECK_SECONDS)
        try:
            if subprocess.call(self.ssh("-O", "check"), **options) == 0:
                subprocess.call([*self.ssh("-T"), "true"], **options)
        except subprocess.TimeoutExpired:
            raise self.unreachable(f"no answer within {CHECK_SECONDS} s") from None

    def timed_out(self) -> Unreachable:
        """Returns the failure for a call without an answer. It blames SSH only if a simple login fails too."""
        options: dict[str, t.Any] = dict.fromkeys(("stdin", "stdout", "stderr"), subprocess.DEVNULL)
        with contextlib.suppress(subprocess.TimeoutExpired):
            if subprocess.call([*self.ssh("-T"), "true"], cwd=self.project.root, timeout=CHECK_SECONDS, **options) == 0:
                cause = f"SSH reaches {self.host.name}, but the command there has not ended within {TIMEOUT} s."
                return Unreachable(cause, f"{self.project.command('status')} shows what is wrong on the host.")
        return self.unreachable(f"no answer within {TIMEOUT} s")

    def unreachable(self, cause: str) -> Unreachable:
        return Unreachable(f"SSH cannot reach {self.host.name}: {cause}", f"Run {self.project.command('doctor')}.")

    def call(self, words: list[str], given: bytes = b"") -> subprocess.CompletedProcess[bytes]:
        try:
            return subprocess.run(
                words, input=given, capture_output=True, cwd=self.project.root, timeout=TIMEOUT, check=False
            )
        except subprocess.TimeoutExpired:
            raise self.timed_out() from None

    def read(self, words: list[str]) -> subprocess.CompletedProcess[bytes]:
        """A call that changes nothing, and so may be given up early."""
        streams = {"stdin": subprocess.DEVNULL, "stdout": subprocess.PIPE, "stderr": subprocess.PIPE}
        with processes.started(words, cwd=self.project.root, **streams) as process:
            for seconds in (SLOW_SECONDS, TIMEOUT):
                try:
                    out, err = process.communicate(timeout=seconds)
                    return subprocess.CompletedProcess(words, process.returncode, out, err)
                except subprocess.TimeoutExpired:
                    self.check_shared_connection()
        raise self.timed_out()

    def ask(self, program: str, verb: str, given: bytes = b"", /, **request: t.Any) -> t.Any:
        """The verb's answer. ``given`` is its standard input, which is the way for secrets."""
        words = self.words(program, verb, request)
        done = self.read(words) if program == VIEW or verb in READING else self.call(words, given)
        if done.returncode:
            errors = done.stderr.decode(errors="replace")
            if not errors.strip() and done.returncode != SSH_FAILED:
                # The answer of the other program may have secrets.
                printed = done.stdout.decode(errors="replace").splitlines()[-10:] if program == VIEW else []
                failed = f"`{program.rpartition('/')[2]} {verb}` has failed with exit status {done.returncode}."
                errors = "\n".join([failed, *printed])
            raise self.failure(program, done.returncode, errors)
        return json.loads(done.stdout)

    def attach(self, verb: str, terminal: bool, output: t.IO[bytes] | None = None, **request: t.Any) -> int:
        """Runs a verb of platform-run on this process's streams, and returns its exit status.

        That status cannot tell a refusal from the command's own failure, so call `ask` first.
        """
        words = self.words(RUN, verb, {**request, "terminal": terminal}, terminal)
        with processes.started(words, cwd=self.project.root, stdout=output) as process:
            return processes.status_of(process)

    def failure(self, program: str, status: int, errors: str) -> Failure:
        name, errors = self.host.name, errors.strip()
        if status == SSH_FAILED:
            return self.unreachable(errors)
        if self.call([*self.ssh("-T"), "test", "-e", program]).returncode == 1:
            return NotSetUp(f"{name} is not set up for this command yet.", f"Run {self.project.command('deploy')}.")
        if self.call([*self.ssh("-T"), "sudo", "-n", "-l", program]).returncode == 1:
            needed = "the role admin" if program == RUN else "an entry"
            advice = f"It needs {needed} in platform_people, or sudo without a password."
            return Failure(f"Your login on {name} is not allowed to do this.", advice)
        return (NotSetUp if errors.startswith(UNKNOWN_VERB) else Failure)(f"{name}: {errors}")


def first_answer(
    project: Project, hosts: t.Sequence[Host], ask: t.Callable[[Remote], t.Any], quiet: bool = False
) -> tuple[Remote, t.Any]:
    """From the first of the hosts that SSH reaches. Unless it is ``quiet``, it names those that it leaves out."""
    *others, last = (Remote(project, host) for host in hosts)
    for remote in others:
        try:
            return remote, ask(remote)
        except Unreachable as failure:
            if not quiet:
                click.echo(f"Trying the next host. {failure.message.splitlines()[0]}", err=True)
    return last, ask(last)


def current_release(project: Project, hosts: t.Sequence[Host], app: str) -> tuple[Remote, t.Any]:
    """From the first member of an application that answers, and has missed no rollout."""

    def ask(remote: Remote) -> t.Any:
        release = remote.ask(RUN, "release", root=remote.host.root, app=app)
        if release.get("behind"):
            advice = f"{project.command('deploy')} brings it up to date."
            raise Unreachable(f"{app} on {remote.host.name} waits for a deployment or a restore.", advice)
        return release

    return first_answer(project, hosts, ask)
