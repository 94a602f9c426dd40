# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The only Python code on a host that starts `docker` or calls the engine's API."""

from __future__ import annotations

import contextlib
import functools
import http.client
import json
import os
import re
import shutil
import subprocess
import typing as t

from . import docker_reads, web

SOCKET = "/var/run/docker.sock"
CONTAINERD_CONFIG = "/etc/containerd/config.toml"
# Only the hosts of a platform with a standby registry have the first file. The second one is its reader.
REGISTRIES, ROUTE = "/etc/docker/platform-registries.json", "/usr/local/lib/platform/registry-route"
IMAGE_WITH_PORT = re.compile(r"[\w.-]+:\d+/[\w./:@-]+")


# Exit codes as a shell and timeout(1) have them.
TIMED_OUT, NOT_STARTED = 124, 127


class EngineError(Exception):
    """The engine did not answer; the text is for the user."""


class Answer(t.NamedTuple):
    code: int
    out: str
    err: str


@functools.lru_cache(maxsize=None)
def is_packaged(search_path: str) -> bool:
    return shutil.which("docker", path=search_path) == "/usr/bin/docker"


def is_local_client() -> bool:
    """Whether `docker` is the system's own, and talks to the usual socket."""
    return not {"DOCKER_HOST", "DOCKER_CONTEXT"} & set(os.environ) and is_packaged(os.environ.get("PATH", ""))


def command(*words: str) -> list[str]:
    """For a program that starts `docker` itself, such as `timeout`."""
    return ["docker", *words]


def route_pulls(words: t.Iterable[str], unless_present: bool = True) -> None:
    """Makes the images among ``words`` come from a standby registry if need be. Docker reports a pull that fails."""
    for image in filter(IMAGE_WITH_PORT.fullmatch, words) if os.path.exists(REGISTRIES) else ():
        if not (unless_present and engine_answer(f"/images/{image}/json")):
            with contextlib.suppress(OSError):
                subprocess.run([ROUTE, image], stdin=subprocess.DEVNULL, capture_output=True, check=False)


def before_command(words: t.Sequence[str]) -> None:
    if words and words[0] in ("pull", "run", "create"):
        route_pulls(words, unless_present=words[0] != "pull")


def run(
    *words: str,
    timeout: float | None = None,
    environment: t.Mapping[str, str] | None = None,
    merged: bool = False,
    **options: t.Any,
) -> Answer:
    """Runs `docker` and never raises. With ``merged``, its errors are part of its output, in their order."""
    if is_local_client() and (printed := docker_reads.output_of(words, engine_answer)) is not None:
        return Answer(0, printed, "")
    before_command(words)
    try:
        done = subprocess.run(
            command(*words),
            stdin=subprocess.DEVNULL,
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT if merged else subprocess.PIPE,
            env={**os.environ, **(environment or {})},
            timeout=timeout,
            check=False,
            **options,
        )
    except subprocess.TimeoutExpired:
        return Answer(TIMED_OUT, "", f"the Docker engine gave no answer within {timeout:g} s.")
    except FileNotFoundError:
        return Answer(NOT_STARTED, "", "docker is not installed")
    except OSError as exc:
        return Answer(NOT_STARTED, "", f"docker cannot be run: {exc.strerror}")
    return Answer(done.returncode, done.stdout.decode("utf-8", "replace"), (done.stderr or b"").decode("utf-8", "replace"))


def start(*words: str, **options: t.Any) -> subprocess.Popen[bytes]:
    """For a command whose streams the caller reads or writes. ``options`` are those of Popen."""
    before_command(words)
    return subprocess.Popen(command(*words), **options)


def output(*words: str, timeout: float | None = None) -> str:
    """Raises EngineError if the command fails."""
    code, out, err = run(*words, timeout=timeout)
    if code:
        raise EngineError(f"docker {words[0]} failed: {err.strip()}")
    return out


def inspect_labelled(label: str, timeout: float | None = None) -> list[dict[str, t.Any]]:
    """The containers with this label, stopped ones too. Raises EngineError."""
    identities = output("ps", "--all", "--quiet", "--no-trunc", "--filter", f"label={label}", timeout=timeout).split()
    if not identities:
        return []
    # If one has gone meanwhile, the others are still printed.
    return list(json.loads(run("inspect", "--type", "container", *identities, timeout=timeout).out or "[]"))


def engine_directories(info: str, containerd_config: str) -> list[str]:
    """Where the engine stores its data, from its answer to GET /info. The image store of containerd, the default from Docker 29, is not below data-root."""
    try:
        told = json.loads(info)
        found = [str(told["DockerRootDir"])]
    except (ValueError, KeyError, TypeError):
        return []
    if ["driver-type", "io.containerd.snapshotter.v1"] in (told.get("DriverStatus") or ()):
        # Tables of plugins have keys of the same name.
        top = re.split(r"(?m)^\s*\[", containerd_config)[0]
        root = re.search(r"""(?m)^\s*root\s*=\s*["'](/[^"']*)""", top)
        found.append(root[1] if root else "/var/lib/containerd")
    return found


@contextlib.contextmanager
def request(
    method: str,
    resource: str,
    path: str,
    timeout: float | None,
    body: t.Mapping[str, t.Any] | None = None,
) -> t.Iterator[http.client.HTTPResponse]:
    """``path`` is that of the engine's socket. Raises FileNotFoundError for a container that is gone."""
    headers, text = {"Content-Type": "application/json"}, json.dumps(body) if body else None
    with web.request(path, 80, resource, None, headers, text, timeout, method) as answer:
        if answer.status >= 300:
            error = FileNotFoundError if answer.status == 404 else OSError
            raise error(f"the engine answers {answer.status}: {answer.read(300)!r}")
        yield answer


def execute(container: str, words: t.Sequence[str], timeout: float) -> str:
    """Returns what a command in a container prints, or nothing if it cannot be run. It starts no process here."""
    try:
        # With a terminal the engine sends the output as it is, without frames.
        wanted = {"Cmd": list(words), "AttachStdout": True, "Tty": True}
        with request("POST", f"/containers/{container}/exec", SOCKET, timeout, wanted) as answer:
            identity = json.load(answer)["Id"]
        with request("POST", f"/exec/{identity}/start", SOCKET, timeout, {"Tty": True}) as answer:
            return answer.read().decode("utf-8", "replace")
    except web.FAILURES:
        return ""


def engine_answer(resource: str, path: str = SOCKET, timeout: float = 3) -> str:
    """The body of the engine's answer, or an empty text where it gives none."""
    try:
        with request("GET", resource, path, timeout) as answer:
            return answer.read().decode("utf-8")
    except web.FAILURES:
        return ""
