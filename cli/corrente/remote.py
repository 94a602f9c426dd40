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

from corrente import processes
from corrente.errors import Failure
from corrente.layout import Host
from corrente.project import Project

# Every person may run the first, and only admins the second. They are in programs/ops.
VIEW, RUN = "/usr/local/lib/platform/platform-view", "/usr/local/lib/platform/platform-run"
SSH_FAILED = 255
TIMEOUT = 120


class Unreachable(Failure):
    """SSH has not reached the host, or the service is not there. Another host may answer."""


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

    def call(self, words: list[str], given: bytes = b"") -> subprocess.CompletedProcess[bytes]:
        try:
            return subprocess.run(
                words, input=given, capture_output=True, cwd=self.project.root, timeout=TIMEOUT, check=False
            )
        except subprocess.TimeoutExpired:
            raise self.failure("", SSH_FAILED, f"no answer within {TIMEOUT} s") from None

    def ask(self, program: str, verb: str, given: bytes = b"", /, **request: t.Any) -> t.Any:
        """The verb's answer. ``given`` is its standard input, which is the way for secrets."""
        done = self.call(self.words(program, verb, request), given)
        if done.returncode:
            raise self.failure(program, done.returncode, done.stderr.decode(errors="replace"))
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
            return Unreachable(f"SSH cannot reach {name}: {errors}", f"Run {self.project.command('doctor')}.")
        if self.call([*self.ssh("-T"), "test", "-e", program]).returncode == 1:
            return Failure(f"{name} is not set up for this command yet.", f"Run {self.project.command('deploy')}.")
        if self.call([*self.ssh("-T"), "sudo", "-n", "-l", program]).returncode == 1:
            needed = "the role admin" if program == RUN else "an entry"
            advice = f"It needs {needed} in platform_people, or sudo without a password."
            return Failure(f"Your login on {name} is not allowed to do this.", advice)
        return Failure(f"{name}: {errors}")


def first_answer(project: Project, hosts: t.Sequence[Host], ask: t.Callable[[Remote], t.Any]) -> tuple[Remote, t.Any]:
    """From the first of the hosts that SSH reaches."""
    *others, last = (Remote(project, host) for host in hosts)
    for remote in others:
        with contextlib.suppress(Unreachable):
            return remote, ask(remote)
    return last, ask(last)
