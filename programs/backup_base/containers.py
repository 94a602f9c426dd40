# SPDX-License-Identifier: GPL-3.0-or-later
"""The vendors' own clients, and throw-away servers, from the images that the platform runs."""

from __future__ import annotations

import contextlib
import json
import os
import pathlib
import secrets
import select
import subprocess
import typing as t

from ...plugins.module_utils._base import docker as engine
from ...plugins.module_utils._base.times import wait_until
from .settings import Failure, write

NETWORK = "platform-backup"  # of the throw-away servers
LABEL = "novacorrente.backup"
CONFINED = ["--cap-drop=ALL", "--cap-add=DAC_OVERRIDE"]  # root that may read the files of others, and nothing more


def docker(*arguments: str, with_errors: bool = False) -> str:
    """What docker prints. Raises Failure with the last words of the command."""
    code, out, err = engine.run(*arguments)
    if code:
        raise Failure("FAILED", f"docker {arguments[0]}: {(err or out).strip()[-800:]}")
    return out + (err if with_errors else "")


def remove_client(name: str) -> None:
    docker("rm", "--force", f"{LABEL}.{name}")


def client_arguments(name: str, image: str, command: t.Sequence[str], folders: t.Mapping[str, str], network: str, memory: str, user: int = 0) -> list[str]:
    mounts = [f"--volume={host}:{inside}" for host, inside in folders.items()]
    options = ["--rm", f"--name={LABEL}.{name}", f"--label={LABEL}=client", f"--network={network}", f"--user={user}:{user}", f"--memory={memory}"]
    return ["run", *options, *CONFINED, *mounts, f"--entrypoint={command[0]}", image, *command[1:]]


def client(name: str, image: str, command: t.Sequence[str], folders: t.Mapping[str, str], network: str = "host", memory: str = "1g", user: int = 0) -> str:
    """Run a program of an image on folders of this host, and return all that it says. One of the same name that a dead run left behind ends first."""
    remove_client(name)
    return docker(*client_arguments(name, image, command, folders, network, memory, user), with_errors=True)


@contextlib.contextmanager
def detached_client(
    name: str,
    image: str,
    command: t.Sequence[str],
    folders: t.Mapping[str, str],
    memory: str,
) -> t.Iterator[t.Callable[[], bool]]:
    """Run a client during the block, without a `docker` process that waits for it and takes more memory than it does.

    Yields a function that says whether the client has ended. If it has, leaving the block raises Failure with its log.
    """
    arguments = client_arguments(name, image, command, folders, "host", memory)
    arguments[arguments.index("--rm")] = "--detach"
    if annotation := os.environ.get("PLATFORM_ANNOTATION"):
        arguments.insert(1, f"--annotation={annotation}")
    with contextlib.ExitStack() as stack:
        stack.callback(remove_client, name)
        container = docker(*arguments).strip()
        pid = json.loads(docker("inspect", "--type", "container", container))[0]["State"]["Pid"]
        running = []
        with contextlib.suppress(ProcessLookupError):
            if pid:
                running.append(os.pidfd_open(pid))
                stack.callback(os.close, running[0])

        def has_ended() -> bool:
            return not running or bool(select.select(running, [], [], 0)[0])

        yield has_ended
        if has_ended():
            raise Failure("GONE", " ".join(engine.run("logs", "--tail=20", container, merged=True).out.split())[-600:])


class Revived(t.NamedTuple):
    """A restored system: where it answers, what is not as it was written down, the ledger's entries in it, its password, and notes for the report.

    `wrong` stops every restore. `damaged` has a finding for each damaged part, which stops only a restore of that part. `repaired` stops none.
    Each of them fails a drill.
    """

    address: str
    wrong: list[str]
    ledger: list[str]
    password: str = ""
    notes: tuple[str, ...] = ()
    damaged: t.Mapping[str, str] = {}
    repaired: tuple[str, ...] = ()
    detail: t.Any = None  # for the driver's own later steps


def wait(what: str, question: t.Callable[[], t.Any], patience: float = 90.0) -> None:
    """Ask until the answer is yes. Raises Failure with what was awaited."""
    if not wait_until(question, patience, 0.3):
        raise Failure("NO_START", f"Waited {patience:.0f} s in vain until {what}.")


def self_signed(home: pathlib.Path, host: str) -> None:
    """Write public.crt and private.key for a throw-away server. They outlast any preview."""
    name = [f"-subj=/CN={host}", f"-addext=subjectAltName=DNS:{host}"]
    files = ["-newkey=rsa:2048", "-noenc", f"-keyout={home}/private.key", f"-out={home}/public.crt"]
    done = subprocess.run(["openssl", "req", "-x509", "-days=40", *name, *files], capture_output=True, text=True, check=False)
    if done.returncode:
        raise Failure("FAILED", f"openssl req: {done.stderr.strip()[-800:]}")


class Scratch:
    """Servers that live as long as the `with` block, in a network from which nothing else can be reached.

    Any account of this host can reach them: they hold all data, and what is to go into the platform. So they ask for a password, of which `key` becomes the
    file. Each has it as /key, as commands can be read by all. Servers that are to stay for longer than minutes have a network of their own.
    """

    def __init__(self, key: pathlib.Path, network: str = NETWORK) -> None:
        self.key, self.network, self.password = key, network, secrets.token_hex(24)
        self.stays = network != NETWORK
        self.prefix = f"{LABEL}.{network}" if self.stays else LABEL

    def __enter__(self) -> Scratch:
        self.remove()
        write(self.key, self.password)
        docker("network", "create", "--internal", f"--label={LABEL}=scratch", self.network)
        return self

    def __exit__(self, *_exception: object) -> None:
        self.remove()

    def remove(self) -> None:
        # Clients too: a run that was killed has left its own there, and a network goes only when it is empty.
        left = docker("ps", "--all", "--quiet", f"--filter=network={self.network}").split()
        if left:
            docker("rm", "--force", "--volumes", *left)
        if docker("network", "ls", "--quiet", f"--filter=name=^{self.network}$").split():
            docker("network", "rm", self.network)
        self.key.unlink(missing_ok=True)

    def start(self, name: str, image: str, *command: str, options: t.Sequence[str] = (), entrypoint: str = "") -> str:
        """Start a server; the answer is its address, which this host can reach."""
        fixed = [f"--name={self.prefix}.{name}", f"--label={LABEL}=scratch", f"--network={self.network}", f"--network-alias={name}", *CONFINED]
        fixed += ["--user=0:0", f"--volume={self.key}:/key:ro"]
        # Those that stay would lie there for ever after a restart of the host, which forgets when they were to end.
        fixed += ["--rm"] if self.stays else []
        docker("run", "--detach", *fixed, *options, *([f"--entrypoint={entrypoint}"] if entrypoint else []), image, *command)
        return str(json.loads(docker("inspect", f"{self.prefix}.{name}"))[0]["NetworkSettings"]["Networks"][self.network]["IPAddress"])

    def demand_running(self, name: str) -> None:
        """Raises Failure where the server has ended."""
        if not docker("ps", "--quiet", f"--filter=name=^{self.prefix}.{name}$").split():
            raise Failure("NO_START", f"The throw-away server {name} has ended. It said: {self.said(name)}")

    def stop(self, name: str, patience: float) -> None:
        """Let a server shut down in order, and wait until its name is free."""
        docker("stop", "-t", f"{patience:.0f}", f"{self.prefix}.{name}")
        if not self.stays:
            docker("rm", "--volumes", f"{self.prefix}.{name}")
        wait(f"the throw-away server {name} is removed", lambda: not docker("ps", "--all", "--quiet", f"--filter=name=^{self.prefix}.{name}$").split())

    def said(self, name: str) -> str:
        """The last words of a server, for a person who wants to know why it did not answer."""
        return engine.run("logs", "--tail=5", f"{self.prefix}.{name}", merged=True).out.strip()[-800:]
