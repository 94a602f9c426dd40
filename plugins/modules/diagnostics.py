#!/usr/bin/python
# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
---
module: diagnostics
short_description: Collect what tells why a member failed
version_added: 0.3.0
author:
  - Nova Corrente platform team (@novacorrente)
description:
  - Puts into one archive on the host what the engine knows of the tier's containers, the end of their logs, the last events of the host's journal, disks,
    memory, and what the kernel killed for lack of memory. What cannot be had is missing there, and its error is in its place.
  - Containers that were replaced are gone with their logs, so it is to be used before a member is rolled back.
  - Values of environment variables are left out. Whatever is in a file of the platform that only its owner may read is replaced by C(<secret>) everywhere,
    and so is what looks like a credential.
extends_documentation_fragment:
  - novacorrente.platform.attributes
  - novacorrente.platform.root
attributes:
  check_mode:
    support: full
    description: Nothing is written, and RV(path) is empty.
  idempotent:
    support: none
    description: Each execution writes an archive. The newest five are kept.
requirements:
  - Docker Engine on the host
options:
  tier:
    description: Tier whose member failed.
    type: str
    required: true
  told:
    description: What the controller knows, such as the answer of the gate that failed; in the archive as C(told.json).
    type: dict
    default: {}
  told_json:
    description: The same as O(told), as JSON. It is kept out of the host's log.
    type: str
  fetch:
    description: Also return the archive, as RV(content).
    type: bool
    default: false
"""

EXAMPLES = r"""
- name: Collect what tells why the member failed
  novacorrente.platform.diagnostics:
    tier: redis
  register: diagnostics

- name: Fetch it
  ansible.builtin.fetch:
    src: "{{ diagnostics.path }}"
    dest: "diagnostics/{{ inventory_hostname }}/"
    flat: true
"""

RETURN = r"""
path:
  description: The archive, C(.tar.gz), at most 5 MB.
  returned: always
  type: str
  sample: /srv/platform/journal/diagnostics-redis-20261217T060000.tar.gz
content:
  description: The archive in base64.
  returned: with O(fetch)
  type: str
log:
  description: The last lines that the containers of the staged release have logged, without secrets.
  returned: unless in check mode
  type: list
  elements: str
"""

import base64
import io
import json
import os
import re
import tarfile
import time
import typing as t

from ansible.module_utils.basic import AnsibleModule

from ansible_collections.novacorrente.platform.plugins.module_utils._base import docker
from ansible_collections.novacorrente.platform.plugins.module_utils._base.inert import inert
from ansible_collections.novacorrente.platform.plugins.module_utils._base.masking import MaskingModule
from ansible_collections.novacorrente.platform.plugins.module_utils._base.redaction import secrets_below
from ansible_collections.novacorrente.platform.plugins.module_utils._base.tree import TreeFile, read_file, write_file
from ansible_collections.novacorrente.platform.plugins.module_utils._release.model import LABEL_RELEASE, LABEL_SERVICE, PROXY
from ansible_collections.novacorrente.platform.plugins.module_utils._release.on_disk import Releases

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


def main() -> t.NoReturn:
    module = MaskingModule(
        argument_spec={
            "tier": {"type": "str", "required": True},
            "root": {"type": "path", "default": "/srv/platform"},
            "told": {"type": "dict", "default": {}},
            "told_json": {"type": "str", "no_log": True},
            "fetch": {"type": "bool", "default": False},
        },
        supports_check_mode=True,
    )
    tier, root = module.params["tier"], module.params["root"]
    if module.check_mode:
        module.exit_json(changed=False, path="")
    secrets = secrets_below(root)
    told = json.loads(module.params["told_json"]) if module.params["told_json"] else module.params["told"]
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
    # A report is no change of the platform.
    content = {"content": base64.b64encode(packed).decode()} if module.params["fetch"] else {}
    module.exit_json(changed=False, path=path, log=last_lines(files, Releases(root, tier).staged()), **content)


if __name__ == "__main__":
    main()
