# SPDX-License-Identifier: GPL-3.0-or-later
"""Encrypts the controller's secrets and the hosts' records, and stores them beside the backups.

The key is on none of the hosts. Whoever has it, a repository and the checkout can build the platform again.
"""

from __future__ import annotations

import base64
import hashlib
import json
import pathlib
import shlex
import subprocess
import typing as t

from ansible.errors import AnsibleError

from .._base import hosts_off
from .session import Answer
from .site import Asked, Site, answers_to

NO_AGE = "The controller has no program age, which encrypts it. Install age, or rebuild the execution environment."
# What no checkout has: the releases that a host runs and ran, with the digests of their images, and its journal.
RECORDS = "journal/journal.jsonl */current */proven.json */releases/*/.record */releases/*/compose.yml"
# Prints something if it has stored the file. One from before a change that was reverted becomes the newest again.
STORE_SECRETS = """umask 077 && mkdir -p {folder} && cd {folder} &&
if [ "$(sha256sum "$(ls -t escrow-*.age | head -n 1)")" != "{checksum}  {name}" ] 2>/dev/null; then
  base64 -d >new && sync new && mv new {name} && echo stored
fi"""
STORE_RECORDS = "umask 077 && cd {folder} && cat >{name}.new && mv {name}.new {name}"


class NotEncrypted(Exception):
    pass


def encrypted(text: str, recipient: str, *options: str) -> bytes:
    try:
        words = ["age", f"--recipient={recipient}", *options]
        done = subprocess.run(words, input=text.encode(), capture_output=True, check=False)
    except FileNotFoundError:
        raise NotEncrypted(NO_AGE) from None
    if done.returncode:
        raise NotEncrypted(done.stderr.decode(errors="replace").strip())
    return done.stdout


def local_file(folder: str, text: str, recipient: str) -> pathlib.Path:
    """Returns the encrypted copy on the controller. Its name follows from the text, so it is written only once."""
    file = pathlib.Path(folder, f"escrow-{hashlib.sha256(text.encode()).hexdigest()[:16]}.age")
    if not file.exists():
        # A full disk leaves a part of the file. No archive takes in what has such a name.
        new = file.with_name("escrow-new.age")
        new.write_bytes(encrypted(text, recipient))
        new.replace(file)
    return file


class Escrow:
    """Has the backup hosts, of ``among`` them, that name a recipient."""

    def __init__(self, site: Site, among: t.Container[str]) -> None:
        self.site, self.folders = site, {}
        for host in hosts_off.present(site.inventory.groups.get("backup", ())):
            if host in among and (recipient := site.value("backup_escrow_recipient", host=host)):
                self.variables, self.recipient = site.inputs(host, "backup").variables, str(recipient)
                self.folders[host] = shlex.quote(f"{self.variables['backup_directory']}/escrow")

    def update(self, with_records: bool) -> Answer:
        """Returns a task's result. Records that cannot be stored are only a warning."""
        if not self.folders:
            return {}
        reading = self.read_records() if with_records else {}
        try:
            answers = self.store_secrets()
            is_complete = not reading or self.store_records(answers_to(reading))
        except (AnsibleError, NotEncrypted, OSError) as error:
            return {"failed": True, "msg": f"The escrow is not up to date. {error}"}
        if causes := [f"{host}: {said['msg']}" for host, said in answers.items() if said.get("failed")]:
            return {"failed": True, "msg": " ".join(["The escrow is not up to date.", *causes])}
        missing = "The records of this rollout are not in escrow. The next one brings them there."
        changed = any("stored" in said.get("stdout", "") for said in answers.values())
        return {"changed": changed, "warnings": [] if is_complete else [missing]}

    def store_secrets(self) -> dict[str, Answer]:
        text = str(self.variables["__backup_escrow"])
        if self.site.checks:
            # It shows whether the controller has the program, and the recipient is one.
            encrypted("", self.recipient)
            return {}
        file = local_file(self.variables["platform_pki_dir"], text, self.recipient)
        content = file.read_bytes()
        named = {"name": file.name, "checksum": hashlib.sha256(content).hexdigest()}
        commands = {host: STORE_SECRETS.format(folder=folder, **named) for host, folder in self.folders.items()}
        given = base64.b64encode(content).decode()
        return self.site.on_hosts(commands, lambda host, session: session.command(commands[host], given))

    def read_records(self) -> Asked:
        inputs, commands = self.site.context(), {}
        for host in [host for host in inputs.concerned if host in inputs.managed]:
            root = shlex.quote(self.site.value("platform_root", host=host))
            commands[host] = f"cd {root} && tar -cz {RECORDS} 2>/dev/null | base64 --wrap=0"
        return self.site.ask_hosts(commands, lambda host, session: session.command(commands[host]))

    def store_records(self, answers: t.Mapping[str, Answer]) -> bool:
        """A run that has not asked all hosts writes a file of its own, which the next complete one replaces."""
        archives = {host: answers.get(host, {}).get("stdout", "") for host in self.site.hosts}
        given = encrypted(json.dumps(archives), self.recipient, "--armor").decode()
        is_whole = len(answers) == len(self.site.value("__platform_hosts"))
        part = self.site.value("rollout_only") or "some-hosts"
        name = shlex.quote("records.age" if is_whole else f"records-{part}.age")
        replacing = " && rm -f records-*.age" if is_whole else ""
        commands = {host: STORE_RECORDS.format(folder=self.folders[host], name=name) for host in self.folders}
        stored = self.site.on_hosts(commands, lambda host, session: session.command(commands[host] + replacing, given))
        return not any(answer.get("failed") for answer in stored.values())
