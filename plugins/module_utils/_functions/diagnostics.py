# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Collects a failed member's containers, logs and host state in an archive, without secrets."""

from __future__ import annotations

import base64
import io
import json
import os
import re
import tarfile
import time
import typing as t

from ansible.module_utils.basic import AnsibleModule

from .._base import docker
from .._base.files import Json
from .._base.inert import inert
from .._base.redaction import secrets_below
from .._base.tree import TreeFile, read_file, write_file
from .._release.model import LABEL_RELEASE, LABEL_SERVICE, PROXY
from .._release.on_disk import Releases

LARGEST = 5_000_000
# What the archive's own headers take at most, all files together.
HEADERS = 100_000
KEPT = 5
LINES = 200
SHOWN_LINES = 20
LONGEST_LINE = 300
# Seconds that a command may take: on a host that is not well some never end.
WAIT_TIMEOUT = "20"


def without_values(container: dict[str, t.Any]) -> dict[str, t.Any]:
    """A container as the engine describes it, of its environment the names only."""
    config = dict(container.get("Config") or {})
    config["Env"] = [str(pair).partition("=")[0] for pair in config.get("Env") or ()]
    return {**container, "Config": config}


def archive(files: t.Mapping[str, str]) -> bytes:
    """All files in one archive. Each may take its share of what is allowed, and of a longer one the end is kept."""
    share = (LARGEST - HEADERS) // max(1, len(files))
    packed = io.BytesIO()
    with tarfile.open(fileobj=packed, mode="w:gz") as stream:
        for name, text in files.items():
            content = text.encode("utf-8", "replace")[-share:]
            entry = tarfile.TarInfo(name)
            entry.size, entry.mode, entry.mtime = len(content), 0o600, int(time.time())
            stream.addfile(entry, io.BytesIO(content))
    return packed.getvalue()


def last_lines(files: t.Mapping[str, str], release: str) -> list[str]:
    """Of the containers that run a release. A proxy beside them counts only if they have logged nothing."""
    logs: dict[bool, list[str]] = {False: [], True: []}
    for name, text in files.items():
        described = files.get(name[: -len(".log")] + ".json", "") if name.endswith(".log") else ""
        if f'"{LABEL_RELEASE}": "{release.partition("-")[0]}' in described:
            logs[f'"{LABEL_SERVICE}": "{PROXY}"' in described] += text.splitlines()
    lines = sorted(logs[False] or logs[True], key=lambda line: line.partition(" ")[0])
    return [line.partition(" ")[2][:LONGEST_LINE] for line in lines[-SHOWN_LINES:]]


class Collector:
    """Looks at the host."""

    def __init__(self, module: AnsibleModule) -> None:
        self.module = module

    def run(self, *words: str) -> tuple[str, str]:
        """Output and errors of a command."""
        code, out, err = self.module.run_command(["timeout", WAIT_TIMEOUT, *words], handle_exceptions=False)
        # Code 124 is that of timeout(1), which says nothing itself.
        ended = f"{words[0]} did not end within {WAIT_TIMEOUT} s\n" if code == 124 else f"{words[0]} ended with code {code}\n" if code else ""
        return out, err or ended

    def files(self, tier: str, root: str) -> dict[str, str]:
        found = {"host.txt": self.host()}
        journal = (read_file(os.path.join(root, "journal", "journal.jsonl")) or b"").decode("utf-8", "replace")
        found["journal.jsonl"] = "".join(journal.splitlines(keepends=True)[-LINES:])
        identities = self.run(*docker.command("ps", "--all", "--quiet", "--no-trunc", "--filter", f"label=novacorrente.tier={tier}"))[0].split()
        for container in json.loads(self.run(*docker.command("inspect", "--type", "container", *identities))[0] or "[]") if identities else ():
            name = os.path.basename(container["Name"])
            found[f"{name}.json"] = json.dumps(without_values(container), indent=1, ensure_ascii=False)
            out, err = self.run(*docker.command("logs", "--timestamps", "--tail", str(LINES), name))
            # Both streams in the order of their times.
            found[f"{name}.log"] = "\n".join(sorted([*out.splitlines(), *err.splitlines()], key=lambda line: line.partition(" ")[0]))
        return found

    def host(self) -> str:
        commands = (("uptime",), ("df", "--human-readable", "--local"), ("df", "--inodes", "--local"), ("free", "--mebi"), docker.command("ps", "--all"))
        parts = [f"$ {' '.join(words)}\n{''.join(self.run(*words))}" for words in commands]
        out, err = self.run("dmesg", "--ctime")
        killed = [line for line in out.splitlines() if re.search(r"out of memory|oom|killed process", line, re.IGNORECASE)]
        return "\n".join([*parts, "Killed by the kernel for lack of memory:", *killed[-LINES:], err])


def run(module: AnsibleModule, tier: str, root: str, told: Json) -> Json:
    """Writes the archive, with what the controller has ``told``. Returns its `path` and `content`, and the `log`.

    Call it before the member is rolled back, since replaced containers are gone with their logs.
    """
    if module.check_mode:
        return {"path": ""}
    secrets = secrets_below(root)
    found = {"told.json": json.dumps(told, indent=1, ensure_ascii=False), **Collector(module).files(tier, root)}
    files = {name: inert(text, secrets) for name, text in found.items()}
    folder = os.path.join(root, "journal")
    os.makedirs(folder, mode=0o755, exist_ok=True)
    path = os.path.join(folder, f"diagnostics-{tier}-{time.strftime('%Y%m%dT%H%M%S', time.gmtime())}.tar.gz")
    packed = archive(files)
    write_file(path, TreeFile(os.path.basename(path), packed, "0600"), None)
    earlier = [os.path.join(folder, name) for name in os.listdir(folder) if re.match(r"diagnostics-.*\.tar\.gz$", name)]
    for old in sorted(earlier, key=os.path.getmtime)[:-KEPT]:
        os.unlink(old)
    log = last_lines(files, Releases(root, tier).staged())
    return {"path": path, "log": log, "content": base64.b64encode(packed).decode()}
