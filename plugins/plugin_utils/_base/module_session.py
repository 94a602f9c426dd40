# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The program that `corrente` sends to a host's Python after module_launcher.py, followed by a call of serve().

It reads one request a line, and writes one answer a line, in the order in which they end. Each request gets a process
of its own, since a module holds the journal's claim until its process ends. It ends with its input. A module that is at
work then goes on to its end, as it does when Ansible is killed.
"""

import contextlib
import importlib
import json
import os
import select
import subprocess
import sys
import typing as t

READY = "novacorrente session"

Request = dict[str, t.Any]
Launch = t.Callable[[str, str, str, str], None]


def run_command(request: Request) -> None:
    words = ["/bin/sh", "-c", request["command"]]
    done = subprocess.run(words, input=request["given"].encode(), capture_output=True, check=False)
    stdout, stderr = (text.decode(errors="replace") for text in (done.stdout, done.stderr))
    print(json.dumps({"failed": done.returncode != 0, "rc": done.returncode, "stdout": stdout, "msg": stderr}))


def start(request: Request, launch: Launch, inherited: t.Iterable[int]) -> int:
    """Returns the pipe with all that the new process writes."""
    reading, writing = os.pipe()
    if os.fork():
        os.close(writing)
        return reading
    try:
        os.dup2(os.open(os.devnull, os.O_RDONLY), 0)
        os.dup2(writing, 1)
        os.dup2(writing, 2)
        for descriptor in (reading, writing, *inherited):
            os.close(descriptor)
        with contextlib.suppress(SystemExit):
            if "command" in request:
                run_command(request)
            else:
                launch(request["module"], request["arguments"], request["version"], request["archive"])
        sys.stdout.flush()
    finally:
        os._exit(0)


def preload(request: Request, folder_of: t.Callable[[], str]) -> None:
    """What this process imports, the later ones have already. If that fails, the launcher says why."""
    with contextlib.suppress(Exception):
        copy = os.path.join(folder_of(), request["version"])
        if os.path.isdir(copy):
            if copy not in sys.path:
                sys.path.insert(0, copy)
                sys.modules.pop("ansible_collections", None)
            importlib.import_module(request["module"])


def serve(launch: Launch, folder_of: t.Callable[[], str]) -> None:
    print(f"\n{READY}", flush=True)
    running: t.Dict[int, t.Tuple[int, bytearray]] = {}  # noqa: UP006 -- Python 3.8
    received = bytearray()
    while True:
        for descriptor in select.select([0, *running], [], [])[0]:
            data = os.read(descriptor, 1 << 20)
            if descriptor == 0 and not data:
                return
            if descriptor == 0:
                received += data
            elif data:
                running[descriptor][1].extend(data)
            else:
                number, output = running.pop(descriptor)
                os.close(descriptor)
                print(json.dumps({"number": number, "output": output.decode(errors="replace")}), flush=True)
        *lines, received = received.split(b"\n")
        for request in map(json.loads, lines):
            if "module" in request:
                preload(request, folder_of)
            if "number" in request:
                running[start(request, launch, running)] = request["number"], bytearray()
        with contextlib.suppress(ChildProcessError):
            while os.waitpid(-1, os.WNOHANG)[0]:
                pass
