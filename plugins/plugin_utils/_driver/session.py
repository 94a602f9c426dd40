# SPDX-License-Identifier: GPL-3.0-or-later
"""One SSH session on a host, in which the collection's modules run (_base/module_session.py)."""

from __future__ import annotations

import concurrent.futures
import contextlib
import functools
import itertools
import json
import pathlib
import shlex
import subprocess
import sys
import tempfile
import threading
import typing as t

from .._base import module_cache, module_session
from .._base.dispatch import addressed
from .._base.module_cache import LOST

Answer = dict[str, t.Any]

# Reads the program from the first line of its input.
STARTER = "import sys; exec(eval(sys.stdin.readline()))"
# The exit status of SSH after an error of its own.
SSH_ERROR = 255


class Channel(t.Protocol):
    """Several threads may ask at once. A lost connection is an answer."""

    def command(self, command: str, given: str = "") -> Answer: ...

    def module(
        self,
        name: str,
        arguments: t.Mapping[str, t.Any],
        dry: bool = False,
        secret: bool = False,
    ) -> Answer: ...

    def preload(self, *names: str) -> None: ...

    def close(self) -> None: ...


def program() -> bytes:
    files = module_cache.LAUNCHER, pathlib.Path(module_session.__file__)
    parts = [file.read_text(encoding="utf-8") for file in files]
    text = "\n".join([*parts, "serve(launch, cache_directory)"])
    return f"{text!a}\n".encode()


def answer_in(output: str) -> Answer:
    """A module prints its answer last. Warnings of Python may precede it."""
    for line in reversed(output.splitlines()):
        with contextlib.suppress(ValueError):
            if line.startswith("{"):
                return dict(json.loads(line))
    return {"failed": True, "msg": f"It has ended without an answer. {output.strip()[-500:]}".strip()}


class Connection:
    """It connects in the background. Several threads may ask at once."""

    def __init__(self, words: list[str], **options: t.Any) -> None:
        self.errors = tempfile.TemporaryFile()  # noqa: SIM115 -- closed when the connection ends
        pipes: dict[str, t.Any] = {"stdin": subprocess.PIPE, "stdout": subprocess.PIPE, "stderr": self.errors}
        # Ctrl-C must not end it, since the repair needs it.
        self.process = subprocess.Popen(words, start_new_session=True, **pipes, **options)
        self.input, self.output = t.cast(tuple[t.IO[bytes], t.IO[bytes]], (self.process.stdin, self.process.stdout))
        self.waiting: dict[int, concurrent.futures.Future[Answer]] = {}
        self.numbers, self.writing, self.guard = itertools.count(), threading.Lock(), threading.Lock()
        self.ready, self.has_begun = threading.Event(), False
        # The answer to all requests, once the connection has ended.
        self.ended: Answer = {}
        threading.Thread(target=self.read, daemon=True).start()

    def read(self) -> None:
        try:
            self.input.write(program())
            self.input.flush()
            # A login may print other lines.
            for line in self.output:
                if line.strip() == module_session.READY.encode():
                    self.has_begun = True
                    self.ready.set()
                    break
            for said in map(json.loads, self.output):
                with self.guard:
                    self.waiting.pop(said["number"]).set_result(answer_in(said["output"]))
        except (OSError, ValueError):
            self.process.kill()
        self.process.wait()
        with self.guard, self.errors:
            self.errors.seek(0)
            self.ended = {**LOST, "stderr": self.errors.read().decode(errors="replace").strip()}
            for future in self.waiting.values():
                future.set_result(self.ended)
        self.ready.set()

    def send(self, request: t.Mapping[str, t.Any]) -> None:
        self.ready.wait()
        with self.writing, contextlib.suppress(OSError, ValueError):
            self.input.write(json.dumps(request).encode() + b"\n")
            self.input.flush()

    def ask(self, request: t.Mapping[str, t.Any]) -> Answer:
        future: concurrent.futures.Future[Answer] = concurrent.futures.Future()
        with self.guard:
            if self.ended:
                return dict(self.ended)
            number = next(self.numbers)
            self.waiting[number] = future
        self.send({**request, "number": number})
        return dict(future.result())

    def close(self) -> None:
        self.process.terminate()


class Session:
    """A connection that has ended is opened again for the next call. ``options`` are those of Popen."""

    def __init__(self, words: list[str], **options: t.Any) -> None:
        self.connect = functools.partial(Connection, words, **options)
        self.connection, self.guard, self.is_closed = self.connect(), threading.Lock(), False

    @classmethod
    def by_ssh(cls, ssh: t.Sequence[str], python: str, **options: t.Any) -> Session:
        """``ssh`` is the command that logs in to the host."""
        start = f"{python} -c {shlex.quote(STARTER)}"
        as_root = f'if [ "$(id -u)" = 0 ]; then exec {start}; else exec sudo -n -H {start}; fi'
        # The first value of an option counts.
        return cls([ssh[0], "-T", "-oBatchMode=yes", *ssh[1:], f"/bin/sh -c {shlex.quote(as_root)}"], **options)

    @classmethod
    def here(cls, environment: t.Mapping[str, str]) -> Session:
        return cls([sys.executable, "-P", "-c", STARTER], env=environment)

    def was_refused(self) -> bool:
        """Whether the host has answered and the program has not started, as when sudo wants a password."""
        connection = self.connection
        return bool(connection.ended) and not connection.has_begun and connection.process.returncode != SSH_ERROR

    def ask(self, request: t.Mapping[str, t.Any]) -> Answer:
        with self.guard:
            if self.connection.ended and not self.is_closed:
                self.connection = self.connect()
        return self.connection.ask(request)

    def command(self, command: str, given: str = "") -> Answer:
        """Process lists show the command, and not what it is ``given``."""
        return self.ask({"command": command, "given": given})

    def module(self, name: str, arguments: t.Mapping[str, t.Any], dry: bool = False, secret: bool = False) -> Answer:
        """The host's log does not get the arguments of a ``secret`` call."""
        name, arguments = addressed(name, arguments)
        own = {"_ansible_check_mode": dry, "_ansible_module_name": f"novacorrente.platform.{name}"}
        own["_ansible_no_log"] = secret
        request = {**request_for(name), "arguments": json.dumps({"ANSIBLE_MODULE_ARGS": {**arguments, **own}})}
        answer = self.ask({**request, "archive": ""})
        if answer.get("module_cache") == "missing":
            answer = self.ask({**request, "archive": module_cache.archive()})
        if "module_cache" in answer:
            return {**answer, "failed": True, "msg": f"The host cannot keep the modules: {answer['module_cache']}"}
        # Both have the module's secrets: the second one from ansible-core 2.22.
        answer.pop("invocation", None)
        answer.pop("_ansible_new_secrets", None)
        return answer

    def preload(self, *names: str) -> None:
        """The host imports these modules while the controller does other things."""
        requests = [request_for(name) for name in names]
        threading.Thread(target=lambda: list(map(self.connection.send, requests)), daemon=True).start()

    def close(self) -> None:
        self.is_closed = True
        self.connection.close()


def request_for(module: str) -> dict[str, str]:
    return {"module": f"{module_cache.PACKAGE.replace('/', '.')}.modules.{module}", "version": module_cache.version()}
