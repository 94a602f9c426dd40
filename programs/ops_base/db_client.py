# SPDX-License-Identifier: GPL-3.0-or-later
"""A container with a database's client programs, from the image that its server runs.

Its first process is a shell that reads from this process, so it ends with it, even after kill -9. The password
comes through a pipe, and is stored only in the container's memory.
"""

from __future__ import annotations

import contextlib
import dataclasses
import json
import pathlib
import secrets
import shlex
import subprocess
import tempfile
import typing as t

from ...plugins.module_utils._base import docker as engine
from .session import Refusal, docker, signals_held

LABEL = "novacorrente.db-client"
CA_FILE = "/tmp/ca.crt"
# A log of the container would be a copy of the data. Java loads libraries from /tmp.
OPTIONS = (
    "--rm --interactive --read-only --cap-drop=ALL --security-opt=no-new-privileges --log-driver=none "
    "--no-healthcheck --memory=1g --pids-limit=512 --tmpfs=/tmp:size=256m,mode=1777,exec --workdir=/tmp "
    "--env=HOME=/tmp --entrypoint=sh"
)
LAST_LINES = 8


@dataclasses.dataclass(frozen=True)
class Login:
    """An application's account. ``addresses`` are those of all members."""

    app: str
    service: str
    tier: str
    addresses: list[str]
    port: int
    database: str
    username: str
    password: str = dataclasses.field(repr=False)
    options: dict[str, str] = dataclasses.field(default_factory=dict)


@dataclasses.dataclass(frozen=True)
class Member:
    """The tier on this host."""

    image: str
    user: str
    root: pathlib.Path
    container: str = ""

    @property
    def ca_file(self) -> pathlib.Path:
        return next((self.root / "live/tls").rglob("ca.crt"))


def member_of(tier: str) -> Member | None:
    for container in docker("ps", "--quiet", f"--filter=label=novacorrente.tier={tier}").split():
        (found,) = json.loads(docker("inspect", container))
        for mount in found["Mounts"]:
            if mount["Destination"] == "/live":
                return Member(found["Image"], found["Config"]["User"], pathlib.Path(mount["Source"]).parent, container)
    return None


def printable(said: bytes) -> str:
    """The end of what a program said. It may quote a dump."""
    text = "\n".join(line[:400] for line in said.decode(errors="replace").strip().splitlines()[-LAST_LINES:])
    return "".join(each if each.isprintable() or each == "\n" else " " for each in text)


@dataclasses.dataclass(frozen=True)
class Client:
    name: str
    login: Login
    member: Member

    @contextlib.contextmanager
    def running(self, words: list[str], **streams: t.Any) -> t.Iterator[subprocess.Popen[bytes]]:
        """Waits for the program at the end of the block. Raises Refusal if it fails."""
        with tempfile.TemporaryFile() as errors:
            command = ["exec", "--interactive", self.name, *words]
            process = engine.start(*command, stderr=errors, start_new_session=True, **streams)
            try:
                yield process
                status = process.wait()
            finally:
                process.kill()
                process.wait()
            if status:
                errors.seek(0)
                program = pathlib.Path(words[0]).name
                raise Refusal(f"{program} failed with status {status}: {printable(errors.read())}")

    def run(self, words: list[str], output: t.IO[bytes]) -> None:
        with self.running(words, stdin=subprocess.DEVNULL, stdout=output) as process:
            process.wait()

    def feed(self, words: list[str], pieces: t.Iterable[bytes]) -> None:
        with self.running(words, stdin=subprocess.PIPE, stdout=subprocess.DEVNULL, bufsize=1 << 16) as process:
            stream = t.cast(t.IO[bytes], process.stdin)
            # The program's own error says more than the broken pipe.
            with contextlib.suppress(BrokenPipeError):
                stream.writelines(pieces)
                stream.close()

    def write(self, path: str, text: str) -> None:
        self.feed(["sh", "-c", f"umask 077; cat > {shlex.quote(path)}"], [text.encode()])

    def end(self) -> None:
        docker("rm", "--force", "--volumes", self.name, check=False)

    def demand(self, program: str) -> None:
        if not docker("exec", self.name, "sh", "-c", f"command -v {shlex.quote(program)} || true"):
            tier = self.login.tier
            raise Refusal(f"The image of {tier} has no {program}. Name one that has it in registry_sources.{tier}.")


@contextlib.contextmanager
def client_for(login: Login, options: t.Sequence[str] = ("--network=host",)) -> t.Iterator[Client]:
    """``options`` are further ones of `docker run`."""
    member = member_of(login.tier)
    if member is None:
        raise Refusal(f"{login.tier} does not run on this host. Run `corrente status`.")
    name = f"platform-db-{secrets.token_hex(6)}"
    words = ["run", *OPTIONS.split(), *options, f"--name={name}", f"--label={LABEL}={login.tier}"]
    words += [f"--user={member.user}", member.image, "-c", "echo ready; read -r end"]
    pipe = subprocess.PIPE
    process = engine.start(*words, stdin=pipe, stdout=pipe, stderr=pipe, start_new_session=True)
    try:
        if not t.cast(t.IO[bytes], process.stdout).readline():
            said = t.cast(t.IO[bytes], process.stderr).read()
            raise Refusal(f"The client's container did not start: {printable(said)}")
        client = Client(name, login, member)
        client.write(CA_FILE, member.ca_file.read_text())
        yield client
    finally:
        with signals_held():
            process.communicate()
