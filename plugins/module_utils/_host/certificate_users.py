# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Who uses certificates on this host, and how each is made to read a new one: members by their release's reload steps, services by their reactions.

Private to this collection.
"""

from __future__ import annotations

import dataclasses
import glob
import json
import os
import re
import signal
import subprocess
import typing as t

from .._base import certificate_series, docker, manifests
from .._base.tree import TreeFile, json_bytes, list_files, read_file, write_file

# The label of a container whose server reads its certificate only when it starts.
LABEL_RESTART = "novacorrente.certificate"


class RenewalError(Exception):
    """The message is meant for the operator."""


def run(command: t.Sequence[str], cwd: str | None = None, environment: t.Mapping[str, str] | None = None, seconds: float = 300) -> str:
    """The output of a command. Raises RenewalError if it fails."""
    try:
        done = subprocess.run(command, cwd=cwd, env=environment, stdin=subprocess.DEVNULL, capture_output=True, text=True, timeout=seconds, check=False)
    except subprocess.TimeoutExpired as exc:
        raise RenewalError(f"{command[0]} did not end within {seconds:g} seconds") from exc
    except OSError as exc:
        raise RenewalError(f"{command[0]}: {exc.strerror}") from exc
    if done.returncode != 0:
        raise RenewalError(f"{command[0]} failed: {' '.join((done.stdout + done.stderr).split())[-1500:]}")
    return done.stdout


def read_json(path: str) -> dict[str, t.Any]:
    return dict(json.loads(read_file(path) or b"{}"))


def write_json(path: str, document: t.Any) -> bool:
    """For root alone. Returns whether the file had other content."""
    content = json_bytes(document)
    if read_file(path) == content:
        return False
    write_file(path, TreeFile(os.path.basename(path), content, "0600"), None)
    return True


@dataclasses.dataclass(frozen=True)
class Member:
    """The member of a tier, in the directory ``base``."""

    base: str

    @property
    def name(self) -> str:
        return os.path.basename(self.base)

    def paths(self) -> list[str]:
        """Also what is staged and what a rollback would bring back."""
        folders = [os.path.join(self.base, folder) for folder in ("former-live", "staged-live", "live")]
        return [os.path.join(folder, path) for folder in folders for path in list_files(folder)]

    def containers(self, label: str) -> list[str]:
        return run(docker.command("ps", "--quiet", "--filter", f"label=novacorrente.tier={self.name}", "--filter", f"label={label}")).split()

    def reload(self) -> None:
        """A step that fails holds up no other: after a long outage, one server may wait for another whose certificate has expired."""
        current = os.path.realpath(os.path.join(self.base, "current"))
        failures = []
        for step in read_json(os.path.join(current, ".record")).get("reload", []):
            try:
                self.take(step, current)
            except RenewalError as error:
                failures.append(f"{step['service']}: {error}")
        for container in self.containers(LABEL_RESTART):
            run(docker.command("restart", container))
        if failures:
            raise RenewalError("; ".join(failures))

    def take(self, step: t.Mapping[str, t.Any], release: str) -> None:
        """What does not run reads the files when it starts. Both slots are reloaded, since an interrupted rollout may have left either serving."""
        containers = self.containers(f"com.docker.compose.service={step['service']}")
        if containers and step.get("host_command"):
            run(step["host_command"], cwd=release)
            return
        for container in containers:
            if step.get("command"):
                run(docker.command("exec", container, *step["command"]))
                continue
            # After `docker kill`, the container would not be started when the host boots. 0 stands for one that has just ended.
            pid = int(run(docker.command("inspect", "--format", "{{.State.Pid}}", container)))
            if pid:
                os.kill(pid, signal.Signals[f"SIG{step['signal']}"])


@dataclasses.dataclass(frozen=True)
class Service:
    """A tree that the module files has written: its ``files`` with PEM text, and its reactions."""

    name: str
    files: list[str]
    reactions: list[dict[str, t.Any]]

    def paths(self) -> list[str]:
        return self.files

    def reload(self) -> None:
        renewed = [path for path in self.files if is_leaf(read_file(path) or b"")]
        for reaction in self.reactions:
            touched = any(re.search(pattern, path) for pattern in reaction["paths"] for path in renewed)
            if touched and is_running(reaction):
                run(reaction["command"])


def is_leaf(content: bytes) -> bool:
    """Whether it has a certificate or a key of a series. After a clock was ahead, that may be the first one again."""
    leaves = [leaf for series in certificate_series.stored_series() for leaf in series.leaves]
    return any(leaf.certificate.encode() in content or leaf.key.encode() in content for leaf in leaves)


def is_running(reaction: t.Mapping[str, t.Any]) -> bool:
    """A service that was turned off is not started by a renewal."""
    try:
        run(reaction["holds"] or ["true"])
    except RenewalError:
        return False
    return True


def service_path(state: str, name: str) -> str:
    """Beside the manifests: while one of those is intact, the module files does not run and could not register its tree again."""
    return os.path.join(state, "certificate-users", f"{name}.json")


def register_service(state: str, name: str, files: t.Iterable[TreeFile], reactions: list[dict[str, t.Any]]) -> None:
    """Tell the timer of a tree that has certificates or keys."""
    # The source of a program may quote the first line of one.
    files = [item for item in files if not item.path.endswith(".py")]
    paths = ["/" + item.path for item in files if certificate_series.holds_pem(item.content)]
    if paths:
        write_json(service_path(state, name), dataclasses.asdict(Service(name, paths, reactions)))


def users(root: str) -> dict[str, Member | Service]:
    found: dict[str, Member | Service] = {}
    for live in sorted(glob.glob(os.path.join(glob.escape(root), "*", "live"))):
        member = Member(os.path.dirname(live))
        found[f"tier {member.name}"] = member
    for path in sorted(glob.glob(service_path(manifests.STATE, "*"))):
        service = Service(**read_json(path))
        found[f"service {service.name}"] = service
    return found
