# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The controller's side of a build on a host. The other side is programs/builds."""

from __future__ import annotations

import contextlib
import dataclasses
import json
import pathlib
import shlex
import subprocess
import tempfile
import typing as t

from ...module_utils._base.files import Json
from ...module_utils._images.building import Job, Show
from ...module_utils._images.errors import ImageError
from ...module_utils._images.layouts import add_blob
from ...module_utils._images.wire import Wire
from .._base import programs
from . import build_context
from .images import BuildHost

PROGRAM = "builds/main.py"
# In the directory that the program locks.
RECORDS = "/var/cache/platform-build/images"
# The program comes with each build, so that a host needs no deployment before.
STARTER = """import json, pathlib, runpy, sys, tempfile
with tempfile.TemporaryDirectory() as folder:
    for name, text in json.loads(sys.stdin.buffer.readline()).items():
        file = pathlib.Path(folder, "platform_build", name)
        file.parent.mkdir(parents=True, exist_ok=True)
        file.write_text(text, encoding="utf-8")
    sys.path.insert(0, folder)
    runpy.run_module("platform_build.programs.builds.main", run_name="__main__")
"""
AS_ROOT = 'if [ "$(id -u)" = 0 ]; then exec "$@"; else exec sudo -n -H "$@"; fi'


def as_root(host: BuildHost, *words: str) -> list[str]:
    """The connection is not shared, so that the host sees its end."""
    options = ["-T", "-oBatchMode=yes", "-oControlPath=none", "-oServerAliveInterval=30"]
    return [host.ssh[0], *options, *host.ssh[1:], shlex.join(["/bin/sh", "-c", AS_ROOT, "sh", *words])]


def converse(wire: Wire, host: BuildHost, job: Job, layout: pathlib.Path, show: Show) -> Json:
    entries, files = build_context.listed(job.context, job.dockerfile)
    sources = {str(path): (programs.COLLECTION / path).read_text("utf-8") for path in programs.sources_of([PROGRAM])}
    wire.outgoing.write(json.dumps(sources).encode() + b"\n")
    wire.send(job=dataclasses.asdict(dataclasses.replace(job, records=RECORDS)), entries=entries, memory=host.memory)
    place = f"This build ran on {host.name}"
    while "manifest" not in (message := wire.receive()):
        if "error" in message:
            raise ImageError(f"{message['error']}\n{place}. registry_build_on chooses another place")
        if "memory_mib" in message:
            place += f", with at most {message['memory_mib']} MiB for each step (registry_build_memory)"
        elif "wanted" in message:
            wanted = [files[digest] for digest in message["wanted"]]
            show(f"Sending {len(wanted)} files, {sum(file.stat().st_size for file in wanted) / 1e6:.1f} MB")
            # A host that has stopped reading says why.
            with contextlib.suppress(BrokenPipeError):
                for file in wanted:
                    wire.send_file(file, compress=True)
        elif "blob" in message:
            show(f"Fetching a layer of {message['blob'] / 1e6:.1f} MB")
            add_blob(layout, wire.receive_file())
        else:
            show(message["line"])
    return dict(message["manifest"])


def build(host: BuildHost, job: Job, layout: pathlib.Path, show: Show) -> Json:
    """As `building.build`. The secrets go by the connection's input."""
    with tempfile.TemporaryFile() as errors:
        words = as_root(host, "python3", "-I", "-B", "-c", STARTER)
        process = subprocess.Popen(words, stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=errors)
        wire = Wire(t.cast(t.IO[bytes], process.stdout), t.cast(t.IO[bytes], process.stdin))
        try:
            return converse(wire, host, job, layout, show)
        except (EOFError, BrokenPipeError):
            with contextlib.suppress(subprocess.TimeoutExpired):
                process.wait(5)
            errors.seek(0)
            cause = errors.read().decode(errors="replace").strip()[-500:]
            raise ImageError(f"the build on {host.name} has ended early: {cause}") from None
        finally:
            process.kill()
            process.wait()
            for stream in wire:
                with contextlib.suppress(OSError):
                    stream.close()
