# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Writes a role's files and runs their reactions, for the module files."""

from __future__ import annotations

import json
import os
import re
import typing as t

from ansible.module_utils.basic import AnsibleModule

from ansible_collections.novacorrente.platform.plugins.module_utils._base.manifests import Manifests
from ansible_collections.novacorrente.platform.plugins.module_utils._base.tree import (
    TreeError,
    TreeFile,
    check_relative,
    commit_temporary,
    decode_payload,
    differences,
    ensure_directory,
    file_diff,
    read_file,
    resolve_owner,
    write_file,
    write_temporary,
)
from ansible_collections.novacorrente.platform.plugins.module_utils._host.certificate_users import register_service

PENDING = "/var/lib/novacorrente/pending"


class Files:
    """One tree. ``params`` are its options, by default those of the module."""

    def __init__(self, module: AnsibleModule, params: t.Mapping[str, t.Any] | None = None) -> None:
        self.module = module
        self.params = params or module.params
        self.files = decode_payload(self.params["payload"])
        self.owner = resolve_owner(self.params["owner"], self.params["group"])
        self.reactions: list[dict[str, t.Any]] = self.params["reactions"]
        check_relative(self.params["name"])
        self.marker = os.path.join(PENDING, self.params["name"] + ".json")

    def run(self) -> dict[str, t.Any]:
        changed_paths: list[str] = []
        diff: list[dict[str, str]] = []
        for item in self.params["directories"]:
            owner = resolve_owner(item["owner"])
            if ensure_directory(item["path"], int(item["mode"], 8), owner, self.module.check_mode):
                changed_paths.append(item["path"])
        wanted: list[tuple[str, TreeFile]] = []
        for item in self.files:
            path = "/" + item.path
            found = differences(path, item, self.owner)
            if found:
                wanted.append((path, item))
                changed_paths.append(path)
                diff.append(file_diff(path, read_file(path), item))
        unwanted = [path for path in self.params["absent"] if os.path.lexists(path)]
        changed_paths.extend(unwanted)

        pending = self.pending(changed_paths)
        if not self.module.check_mode:
            manifests = Manifests(os.path.dirname(PENDING))
            if changed_paths or pending:
                manifests.forget(self.params["name"])
            if pending:
                self.remember(pending)
            register_service(os.path.dirname(PENDING), self.params["name"], self.files, self.reactions)
            self.write(wanted, unwanted)
            self.react(pending)
            if self.params["request"]:
                paths = [*(item["path"] for item in self.params["directories"]), *("/" + item.path for item in self.files), *self.params["absent"]]
                manifests.record(self.params["name"], self.params["request"], paths, [each["holds"] for each in self.reactions if each["holds"]])
        return {
            "changed": bool(changed_paths or pending),
            "changed_paths": changed_paths,
            "reactions": [" ".join(command) for command in pending],
            "diff": diff,
        }

    def pending(self, changed_paths: list[str]) -> list[list[str]]:
        """Commands owed: by what changes now, and by what an earlier run left undone."""
        left = json.loads((read_file(self.marker) or b"[]").decode("utf-8"))
        known = [reaction["command"] for reaction in self.reactions]
        owed = [command for command in left if command in known]
        for reaction in self.reactions:
            touched = any(re.search(pattern, path) for pattern in reaction["paths"] for path in changed_paths)
            if reaction["command"] not in owed and (touched or not self.holds(reaction["holds"])):
                owed.append(reaction["command"])
        return sorted(owed, key=known.index)

    def holds(self, command: list[str] | None) -> bool:
        if not command:
            return True
        try:
            return bool(self.module.run_command(command, handle_exceptions=False)[0] == 0)
        except OSError:
            # A program that is not there yet holds nothing.
            return False

    def remember(self, commands: list[list[str]]) -> None:
        write_file(self.marker, TreeFile("marker", json.dumps(commands).encode("utf-8"), "0600"), None)

    def write(self, wanted: list[tuple[str, TreeFile]], unwanted: list[str]) -> None:
        """All files are written and checked beside their places first, so that one refused file leaves every old one."""
        written: list[tuple[str, str]] = []
        try:
            for path, item in wanted:
                written.append((write_temporary(path, item, self.owner), path))
                self.validate(item.path, written[-1][0])
            while written:
                commit_temporary(*written.pop(0))
        finally:
            for temporary, _path in written:
                os.unlink(temporary)
        for path in unwanted:
            os.unlink(path)

    def validate(self, path: str, temporary: str) -> None:
        command = self.params["validate"].get(path)
        if not command:
            return
        argv = [temporary if word == "%s" else str(word) for word in command]
        code, out, err = self.module.run_command(argv)
        if code != 0:
            raise TreeError(f"/{path} was not changed: {' '.join(argv)} refused the new content with exit code {code}: {(err or out).strip()}")

    def react(self, commands: list[list[str]]) -> None:
        left = list(commands)
        for command in commands:
            code, out, err = self.module.run_command(command)
            if code != 0:
                reason = (err or out).strip()
                raise TreeError(f"{' '.join(command)} failed with exit code {code} after its files changed: {reason} It is repeated by the next run.")
            left.remove(command)
            if left:
                self.remember(left)
        if commands:
            os.unlink(self.marker)


def write_trees(module: AnsibleModule) -> dict[str, t.Any]:
    """Those of the option `before`, and then the module's own."""
    results = [Files(module, params).run() for params in [*module.params["before"], module.params]]
    found: dict[str, t.Any] = {"changed": any(result["changed"] for result in results)}
    for key in ("changed_paths", "reactions", "diff"):
        found[key] = [item for result in results for item in result[key]]
    return found
