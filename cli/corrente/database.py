# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds an application's database, and calls the verbs on one of its members."""

from __future__ import annotations

import contextlib
import dataclasses
import json
import subprocess
import tempfile
import typing as t

from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps import databases
from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps.inventory import Applications
from corrente import processes
from corrente.cache import layout_of
from corrente.errors import Failure
from corrente.inventory import Inventory
from corrente.layout import Host
from corrente.project import Project
from corrente.remote import RUN, Remote, Unreachable, first_answer

BLOCK = 1 << 20


def line(value: t.Any) -> bytes:
    return json.dumps(value).encode() + b"\n"


@dataclasses.dataclass(frozen=True)
class Database:
    remote: Remote
    platform: str
    login: dict[str, t.Any] = dataclasses.field(repr=False)

    @contextlib.contextmanager
    def held(self, verb: str, given: t.Iterable[bytes], **request: t.Any) -> t.Iterator[tuple[str, t.IO[bytes]]]:
        """The name of what the host holds, and the stream whose end makes the host remove it."""
        words, pipe = self.remote.words(RUN, verb, request), subprocess.PIPE
        with (
            tempfile.TemporaryFile() as errors,
            processes.started(words, cwd=self.remote.project.root, stdin=pipe, stdout=pipe, stderr=errors) as process,
        ):
            stream = t.cast(t.IO[bytes], process.stdin)
            # The host's own error says more than the broken pipe.
            with contextlib.suppress(BrokenPipeError):
                stream.writelines(given)
                stream.flush()
            answer = t.cast(t.IO[bytes], process.stdout).readline()
            if not answer:
                status = process.wait()
                errors.seek(0)
                raise self.remote.failure(RUN, status, errors.read().decode(errors="replace"))
            try:
                yield json.loads(answer), stream
            finally:
                with contextlib.suppress(BrokenPipeError, subprocess.TimeoutExpired):
                    stream.close()
                    process.wait(processes.GRACE_SECONDS)

    def dump(self, output: t.IO[bytes], plain: bool) -> None:
        words, pipe = self.remote.words(RUN, "db_dump", {"plain": plain}), subprocess.PIPE
        with processes.started(words, cwd=self.remote.project.root, stdin=pipe, stdout=pipe, stderr=pipe) as process:
            given, data, errors = t.cast(list[t.IO[bytes]], [process.stdin, process.stdout, process.stderr])
            with contextlib.suppress(BrokenPipeError), given:
                given.write(line(self.login))
            # The end is held back: a mongodump that fails still closes its archive, and a pipe has no exit status.
            last = b""
            while block := data.read(BLOCK):
                output.write(last)
                last = block
            said = errors.read().decode(errors="replace")
            if status := process.wait():
                raise self.remote.failure(RUN, status, said)
            output.write(last)
            output.flush()


def answering(project: Project, hosts: t.Sequence[Host], tier: str = "") -> Remote:
    """The first host that answers, and runs ``tier`` if one is named. Raises Failure for all but admins."""

    def ask(remote: Remote) -> None:
        if not remote.ask(RUN, "db_member", tier=tier)["runs"] and tier:
            raise Unreachable(f"{tier} runs on none of the hosts that answered.", f"Run {project.command('status')}.")

    return first_answer(project, hosts, ask)[0]


def database_of(project: Project, app: str, service: str, clients: t.Sequence[str], host: str | None) -> Database:
    layout = layout_of(project)
    services = databases.able_to(databases.WITH_SHELL)
    members = [each for name in services if name in layout.tiers for each in layout.tiers[name].hosts]
    # Before the vault is opened: a viewer lacks the role, and the password would not help.
    answering(project, [layout.hosts[name] for name in dict.fromkeys(members or layout.hosts)])
    inventory = Inventory(project)
    applications = Applications(inventory.view().variables, inventory.view().templar)
    try:
        service = databases.target_of(applications, app, service, clients)["service"]
    except databases.NoDatabase as error:
        raise Failure(error.message) from None
    login = databases.login_of(applications, app, service)
    hosts = sorted(layout.members(login["tier"], host), key=lambda each: each.name)
    return Database(answering(project, hosts, login["tier"]), inventory.value("platform_name"), login)
