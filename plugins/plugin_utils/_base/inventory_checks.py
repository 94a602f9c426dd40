# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Checks the files in an inventory's directory before a run uses them: their limits, and which of them give hosts.

Private to this collection.
"""

from __future__ import annotations

import contextlib
import enum
import functools
import os
import re
import typing as t

import yaml
from ansible.errors import AnsibleError
from ansible.inventory.manager import IGNORED
from ansible.parsing.vault import is_encrypted
from ansible.utils.display import Display

from ...module_utils._base import stored_format
from . import ansible_internals
from .input_limits import MAX_BYTES, SAVE_AS_UTF8, Refused, check_bytes, check_yaml, encoding_fault
from .inventory import inventory_files, with_hostvars
from .places import home_of
from .written import LOADER

YAML_EXTENSIONS = ("", ".yml", ".yaml", ".json")
USUAL_NAMES = ("hosts", "hosts.ini", "inventory", "inventory.ini")
# As people and file managers name a copy. The group `backup` may have a file of its own.
COPY_OF_HOSTS = re.compile(r"(?i)hosts[-_. ]+(old|bak|orig|copy|c[oó]pia|antigo|\(\d+\))(?![a-z]).*\.ya?ml")
GROUP_OR_CONNECTION = re.compile(r"(?m)^\s*\[[^\s\]]+\]|\sansible_\w+=")
# A host of an INI file that is no inventory: a setting such as NAME=value, a URL or a comma-separated row.
NO_HOST = re.compile(r"[=/,@]")
# The sources that this run has checked. Each play asks again.
CHECKED: set[tuple[str, ...]] = set()


class Verdict(enum.Enum):
    """On a file from which Ansible has taken hosts."""

    INVENTORY = enum.auto()
    DOUBTFUL = enum.auto()
    STRAY = enum.auto()


def shown(path: str) -> str:
    relative = os.path.relpath(path)
    return ascii(path)[1:-1] if not path.isprintable() else path if relative.startswith("..") else relative


def start_of(path: str) -> bytes:
    """Enough to tell that a file is too large. Ansible reports a file that cannot be read."""
    with contextlib.suppress(OSError), open(path, "rb") as stream:
        return stream.read(MAX_BYTES + 1)
    return b""


def scanned(directory: str) -> t.Iterator[str]:
    """The files that Ansible reads as inventory when it is given a directory."""
    for name in sorted(os.listdir(directory)):
        path = os.path.join(directory, name)
        if not IGNORED.search(os.fsencode(name)):
            yield from scanned(path) if os.path.isdir(path) else [path]


@functools.cache
def check_yaml_file(path: str, _changed: int) -> None:
    """Raises Refused. An encrypted file has what the platform's commands and ansible-vault have written."""
    content = start_of(path)
    if is_encrypted(content):
        return
    check_bytes(len(content), shown(path))
    if fault := encoding_fault(content):
        raise Refused(f"{shown(path)} is not text in UTF-8: {fault}.", SAVE_AS_UTF8)
    check_yaml(content.decode(), shown(path))


def check_yaml_files(sources: t.Iterable[str]) -> None:
    """The files of variables, and the inventories in YAML. Raises Refused."""
    for source in filter(os.path.exists, sources):
        directory = source if os.path.isdir(source) else os.path.dirname(source)
        paths = [path for path in scanned(source) if path.endswith((".yml", ".yaml"))] if directory == source else []
        for path in inventory_files([directory]):
            # Ansible passes over hidden files and editors' backups.
            if not re.search(r"(^|/)\.|~$", os.path.relpath(path, directory)):
                paths.append(path)
        for path in filter(os.path.isfile, paths):
            check_yaml_file(path, os.stat(path).st_mtime_ns)


def is_mapping(text: str) -> bool:
    events: t.Iterable[t.Any] = yaml.parse(text, Loader=LOADER)
    with contextlib.suppress(yaml.YAMLError):
        for event in events:
            if isinstance(event, yaml.NodeEvent):
                return isinstance(event, yaml.MappingStartEvent)
    return False


@functools.cache
def is_declared(path: str, _changed: int) -> bool:
    """Whether its name or its form says that a file is an inventory. Ansible reads any other one as INI."""
    content, extension = start_of(path), os.path.splitext(path)[1]
    if os.path.basename(path) in USUAL_NAMES or extension == ".toml" or is_encrypted(content):
        return True
    return extension in YAML_EXTENSIONS and is_mapping(content.decode(errors="replace"))


def verdict_on(name: str, text: str, hosts: t.Iterable[str], is_parsed: bool, are_placed: bool) -> Verdict:
    """For a file that was read as INI. ``are_placed`` says whether each of its ``hosts`` is in a group."""
    if not is_parsed or any(map(NO_HOST.search, hosts)):
        return Verdict.STRAY
    signs = [name.endswith(".ini"), bool(GROUP_OR_CONNECTION.search(text)) or are_placed]
    if all(signs):
        return Verdict.INVENTORY
    return Verdict.DOUBTFUL if any(signs) else Verdict.STRAY


def undeclared_files(sources: t.Iterable[str]) -> list[str]:
    """A file that is itself a source was chosen by the user."""
    found = []
    for source in filter(os.path.isdir, map(os.path.abspath, sources)):
        for path in filter(os.path.isfile, scanned(source)):
            if COPY_OF_HOSTS.fullmatch(os.path.basename(path)) or not is_declared(path, os.stat(path).st_mtime_ns):
                found.append(path)
    return found


def check_stray_hosts(paths: t.Iterable[str], manager: t.Any) -> None:
    """Raises Refused, or warns. No host is named, because it may be a password from a note."""
    for path in paths:
        if COPY_OF_HOSTS.fullmatch(os.path.basename(path)):
            cause = f"{shown(path)} seems to be a copy of hosts.yml, and Ansible would use its hosts and addresses too."
            raise Refused(cause, "Move it out of the inventory's directory. If you mean to use it, rename it.")
        hosts = [host for host in manager.hosts.values() if host.vars.get("inventory_file") == path]
        text, is_parsed = start_of(path).decode(errors="replace"), path in ansible_internals.parsed_sources(manager)
        is_program = is_parsed and os.access(path, os.X_OK) and text.startswith(("#!", "\x7fELF"))
        if not hosts or is_program:
            continue
        are_placed = all({group.name for group in host.groups} - {"all", "ungrouped"} for host in hosts)
        verdict = verdict_on(os.path.basename(path), text, [host.name for host in hosts], is_parsed, are_placed)
        count = "a host" if len(hosts) == 1 else f"{len(hosts)} hosts"
        cause = f"Ansible reads {shown(path)} as an inventory, and takes {count} from its text."
        advice = (
            "Move the file out of the inventory's directory, or let its name end in .md. "
            "If it is an inventory, let its name end in .ini, and put its hosts into groups."
        )
        if verdict is Verdict.STRAY:
            raise Refused(cause, advice)
        if verdict is Verdict.DOUBTFUL:
            Display().warning(f"{cause} {advice}")


def check_format(sources: t.Iterable[str]) -> None:
    """Raises Refused if a newer version has marked the project."""
    for source in sources:
        home = home_of(source if os.path.isdir(source) else os.path.dirname(source))
        if newer := stored_format.refusal(shown(home), stored_format.read(home)):
            raise Refused(newer, "")


def check_run(variables: t.Mapping[str, t.Any], loader: t.Any) -> None:
    """For a playbook, before Ansible reads the variables of a host. Raises AnsibleError."""
    sources = tuple(variables.get("ansible_inventory_sources") or ())
    if sources in CHECKED:
        return
    if refusal := ansible_internals.refusal():
        raise AnsibleError(refusal)
    try:
        check_format(sources)
        check_yaml_files(sources)
        if paths := undeclared_files(sources):
            check_stray_hosts(paths, ansible_internals.manager_of(with_hostvars(variables, loader)))
    except Refused as refused:
        raise AnsibleError(str(refused)) from None
    CHECKED.add(sources)
