# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The CA and the record of verified backups as one encrypted text, and which copy of it counts. Pure.

A copy is a line with its generation, then a text in Ansible Vault's format, which is authenticated: a host can withhold a copy, but not forge one.

Private to this collection.
"""

from __future__ import annotations

import base64
import dataclasses
import hashlib
import hmac
import json
import os
import re
import shlex
import typing as t
import zlib

from ansible.errors import AnsibleError
from ansible.parsing.vault import VaultLib, VaultSecret

from ...module_utils._base import stored_format

# Mode and content in base64 by path. A directory has no content.
Files = dict[str, tuple[int, str | None]]


class StateError(Exception):
    """The message is meant for the operator."""


@dataclasses.dataclass(frozen=True)
class State:
    """Each change raises ``generation``. ``time`` decides between two of one generation, which a failed save can leave."""

    platform: str
    generation: int
    time: float
    files: Files


def digest(files: Files, passphrase: str) -> str:
    """Another passphrase counts as a change, so that the copies are encrypted again."""
    return hmac.new(passphrase.encode(), json.dumps(files, sort_keys=True).encode(), "sha256").hexdigest()


def checksum(text: str) -> str:
    return hashlib.sha256(text.encode()).hexdigest() if text else ""


def seal(state: State, passphrase: str) -> str:
    packed = zlib.compress(json.dumps(dataclasses.asdict(state)).encode())
    return f"generation {state.generation}\n{VaultLib().encrypt(packed, VaultSecret(passphrase.encode())).decode()}"


def unseal(text: str, passphrase: str) -> State | None:
    """None for a copy that is damaged, or has another passphrase."""
    try:
        packed = VaultLib([("default", VaultSecret(passphrase.encode()))]).decrypt(text.partition("\n")[2].encode())
        found = json.loads(zlib.decompress(packed))
        return State(**{**found, "files": {path: tuple(entry) for path, entry in found["files"].items()}})
    except (AnsibleError, ValueError, TypeError, zlib.error):
        return None


def encoded(content: bytes) -> str:
    return base64.b64encode(content).decode()


def read_command(root: str) -> str:
    """Prints a host's format and its copy. Every run reads them, so no module is started."""
    file = shlex.quote(os.path.join(root, ".state", "copy"))
    copy = f'text=; test ! -e {file} || text=$(base64 --wrap=0 {file}) && echo "copy:$text:"'
    return f"{stored_format.read_command(root)}; {copy}"


def read_in(output: str) -> str | None:
    """The copy that read_command has printed. A login may print other lines."""
    found = re.search(r"copy:([\w+/=]*):", output)
    return base64.b64decode(found[1]).decode("ascii", "replace") if found else None


def majority(count: int) -> int:
    return count // 2 + 1


def check_answers(answers: t.Mapping[str, str | None], hosts: t.Sequence[str]) -> None:
    """A change reaches a majority, so any majority has the last one. None stands for no answer."""
    silent = [host for host in hosts if answers.get(host) is None]
    if len(hosts) - len(silent) < majority(len(hosts)):
        raise StateError(
            f"{', '.join(silent)} did not answer, and {majority(len(hosts))} of the {len(hosts)} hosts in platform_state_hosts must. "
            "Check SSH, sudo and Python there. If they are lost, take them out of platform_state_hosts."
        )


def newer(answers: t.Mapping[str, str | None], known: t.Mapping[str, t.Any], passphrase: str, platform: str) -> tuple[State, str] | None:
    """The newest copy and its text, unless the controller has that one or a later one. ``known`` is the controller's record of its last copy."""
    texts = {text for text in answers.values() if text}
    others = {text: unseal(text, passphrase) for text in texts if checksum(text) != known.get("checksum")}
    opened = [(state, text) for text, state in others.items() if state]
    if foreign := sorted({state.platform for state, _text in opened} - {platform}):
        raise StateError(f"The hosts keep the CA of the platform {', '.join(foreign)}, and platform_name is {platform}. Check the hosts' addresses.")
    if others and not opened and len(others) == len(texts):
        holders = ", ".join(host for host, text in answers.items() if text)
        raise StateError(f"platform_ca_passphrase does not open the copy of the CA on {holders}. Use the passphrase that it was saved with.")
    best = max(opened, key=lambda pair: (pair[0].generation, pair[0].time), default=None)
    return best if best and (best[0].generation, best[0].time) > (known.get("generation", 0), known.get("time", 0)) else None


def are_unrelated(one: Files, other: Files) -> bool:
    """Whether both have a CA, and trust no common one. A recovery without the old controller makes a new CA."""
    texts = [base64.b64decode(files.get("pki/ca.crt", (0, ""))[1] or "") for files in (one, other)]
    own, theirs = (set(re.findall(rb"BEGIN CERTIFICATE-----([^-]+)", text)) for text in texts)
    return bool(own and theirs) and own.isdisjoint(theirs)
