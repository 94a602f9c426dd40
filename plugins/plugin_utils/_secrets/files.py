# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""An inventory's file of secrets, encrypted with Ansible Vault or SOPS. Plain text never reaches the disk.

Private to this collection.
"""

from __future__ import annotations

import fcntl
import json
import os
import secrets
import string
import subprocess
import tempfile
import typing as t

import yaml
from ansible.errors import AnsibleError
from ansible.parsing.vault import VaultLib, VaultSecret, is_encrypted

from ...module_utils._base.tree import TreeFile, read_file, write_file
from .._base import ansible_internals
from .._base.values import plain, yaml_quoted

VAULT_FILE, SOPS_FILE = "group_vars/all/vault.yml", "group_vars/all/secrets.sops.yml"
VAULT_ID = "platform"
HEADER = '# How each secret is changed: inventories/README.md, "Change a secret".\n'


def random_secret() -> str:
    """Within every system's limits of length and characters."""
    return "".join(secrets.choice(string.ascii_letters + string.digits) for _place in range(40))


def sops(*arguments: str, text: str = "") -> str:
    try:
        done = subprocess.run(["sops", *arguments], input=text, capture_output=True, text=True, timeout=120, check=False)
    except FileNotFoundError:
        raise AnsibleError("The controller has no program sops. Install it from https://github.com/getsops/sops/releases.") from None
    if done.returncode:
        raise AnsibleError(f"sops failed: {done.stderr.strip()}")
    return done.stdout


def new_vault(values: t.Mapping[str, str], password: bytes) -> bytes:
    return bytes(VaultLib().encrypt(yaml.safe_dump(dict(values)), VaultSecret(password), vault_id=VAULT_ID))


def yaml_of(value: t.Any, encrypt: t.Callable[[str], bytes] | None) -> str:
    """On one line. Each text is encrypted by itself, or else marked if Ansible would take it for a template."""
    if isinstance(value, dict):
        return "{" + ", ".join(f"{json.dumps(key)}: {yaml_of(item, encrypt)}" for key, item in value.items()) + "}"
    if isinstance(value, list):
        return "[" + ", ".join(yaml_of(item, encrypt) for item in value) + "]"
    if not isinstance(value, str):
        return json.dumps(value)
    if encrypt:
        return f"!vault {json.dumps(encrypt(value).decode())}"
    return f"!unsafe {yaml_quoted(value)}" if "{" in value or value.startswith("#jinja2:") else yaml_quoted(value)


def vault_of(values: t.Mapping[str, t.Any], password: bytes, singly: bool = False) -> bytes:
    def encrypt(text: str) -> bytes:
        return bytes(VaultLib().encrypt(text, VaultSecret(password), vault_id=VAULT_ID))

    text = HEADER
    for name, value in values.items():
        text += f"{name}: {yaml_of(value, encrypt if singly else None)}\n"
    return text.encode() if singly else encrypt(text)


def new_sops(values: t.Mapping[str, str], recipient: str) -> bytes:
    return sops(
        "--config=/dev/null", "encrypt", f"--age={recipient}", "--input-type=json", "--output-type=yaml", "/dev/stdin", text=json.dumps(values)
    ).encode()


def replace(path: str, content: bytes) -> None:
    write_file(os.path.realpath(path), TreeFile(os.path.basename(path), content, "0600"), None)


def spliced(text: str, written: t.Mapping[str, str | None]) -> str:
    """A YAML mapping with other values for some keys, and without those that are None. Comments and all other values stay as they are."""
    root = yaml.compose(text, Loader=yaml.SafeLoader)
    if not isinstance(root, yaml.MappingNode) or root.flow_style or root.start_mark.column:
        raise AnsibleError("The file of secrets is not a YAML mapping with one name at the beginning of each line.")
    for key, value in reversed(root.value):
        if key.value in written:
            # The end of a block is the beginning of the next key, behind that key's comments.
            while isinstance(value, yaml.CollectionNode) and not value.flow_style:
                value = value.value[-1][1] if isinstance(value, yaml.MappingNode) else value.value[-1]
            end = key.start_mark.index + len(text[key.start_mark.index : value.end_mark.index].rstrip())
            if written[key.value] is None:
                text = text[: key.start_mark.index] + text[end:].removeprefix("\n")
            else:
                text = f"{text[: key.start_mark.index]}{key.value}: {written[key.value]}{text[end:]}"
    there = {key.value for key, _value in root.value}
    return text.rstrip("\n") + "\n" + "".join(f"{name}: {value}\n" for name, value in written.items() if value is not None and name not in there)


class VaultFile:
    """Encrypted as a whole, or value by value. It keeps its form and its password."""

    def __init__(self, path: str, loader: t.Any) -> None:
        self.path, self.loader = path, loader

    def read(self) -> dict[str, t.Any]:
        return dict(plain(self.loader.load_from_file(self.path, cache="none")) or {})

    def opened(self, content: bytes) -> tuple[bytes, str, t.Any]:
        """The plain text of the file or of its first encrypted value, its label, and the secret that opens it."""
        whole = is_encrypted(content)
        events = () if whole else yaml.parse(content, Loader=yaml.SafeLoader)
        values = (event.value for event in events if isinstance(event, yaml.ScalarEvent) and event.tag == "!vault")
        sample = content if whole else next(values, None)
        if sample is None:
            raise AnsibleError(f"{self.path} is not encrypted. Encrypt it with ansible-vault first.")
        return t.cast(tuple[bytes, str, t.Any], ansible_internals.vault_of(self.loader).decrypt_and_get_vault_id(sample))

    def password(self) -> bytes:
        return bytes(self.opened(read_file(self.path) or b"")[2].bytes)

    def update(self, changes: t.Mapping[str, t.Any]) -> None:
        content = read_file(self.path) or b""
        whole = is_encrypted(content)
        opened, label, secret = self.opened(content)

        def encrypt(text: str) -> bytes:
            return bytes(ansible_internals.vault_of(self.loader).encrypt(text, secret, label))

        written = {}
        for name, value in changes.items():
            written[name] = None if value is None else yaml_of(value, None if whole else encrypt)
        text = spliced((opened if whole else content).decode(), written)
        replace(self.path, encrypt(text) if whole else text.encode())


def add_random(path: str, names: t.Iterable[str], loader: t.Any, new_password: t.Callable[[], bytes]) -> list[str]:
    """Creates or extends a vault, and returns the names that it lacked. Of two runs at once, the first one decides."""
    os.makedirs(os.path.dirname(path), exist_ok=True)
    folder = os.open(os.path.dirname(path), os.O_RDONLY)
    try:
        fcntl.flock(folder, fcntl.LOCK_EX)
        values = {name: random_secret() for name in names}
        if not os.path.lexists(path):
            replace(path, vault_of(values, new_password()))
            return list(values)
        for name in loader.load_from_file(path, cache="none", unsafe=True) or ():
            values.pop(name, None)
        if values:
            VaultFile(path, loader).update(values)
        return list(values)
    finally:
        os.close(folder)


class SopsFile:
    """It keeps its recipients."""

    def __init__(self, path: str) -> None:
        self.path = path

    def read(self) -> dict[str, t.Any]:
        return dict(json.loads(sops("decrypt", "--output-type=json", self.path)))

    def update(self, changes: t.Mapping[str, t.Any]) -> None:
        """sops changes one value at a time, so it works on a copy."""
        before = self.read()
        with tempfile.NamedTemporaryFile(suffix=".yml") as copy:
            copy.write(read_file(self.path) or b"")
            copy.flush()
            for name, value in changes.items():
                if value == before.get(name):
                    continue
                if name in before and not isinstance(value, str):
                    sops("unset", copy.name, json.dumps([name]))
                # It takes no list as a value.
                parts = {f"[{number}]": item for number, item in enumerate(value)} if isinstance(value, list) else {} if value is None else {"": value}
                for index, part in parts.items():
                    sops("set", "--value-stdin", copy.name, json.dumps([name]) + index, text=json.dumps(part))
            content = read_file(copy.name) or b""
        stored = yaml.safe_load(content)
        if clear := [name for name, value in changes.items() if value and "ENC[" not in json.dumps(stored[name])]:
            raise AnsibleError(f"The rules of {self.path} would leave {', '.join(clear)} unencrypted. Encrypt all of its values.")
        replace(self.path, content)
