# SPDX-License-Identifier: GPL-3.0-or-later
"""Checks a command for a host against what the roles install. The options of Debian's own programs are not checked."""

import contextlib
import fnmatch
import functools
import itertools
import re
from unittest import mock

from plays import REPOSITORY

from ansible_collections.novacorrente.platform.programs.backup.jobs import SYSTEMS
from ansible_collections.novacorrente.platform.programs.backup_base.settings import Settings
from ansible_collections.novacorrente.platform.programs.commands import backup as platform_backup
from ansible_collections.novacorrente.platform.programs.commands import watch as platform_watch

# Of the shell, or of every Debian system.
BASIC = r"apt-get|awk|cat|cd|chmod|chown|cp|date|df|dmesg|du|export|find|grep|logger|mv|namei|rm|sort|tail|uniq"
# The programs that write into the directory of a role.
PROGRAMS = {"backup": ["programs/**/*"]}
PACKAGES = {"pgrep": "procps", "ss": "iproute2", "smartctl": "smartmontools", "curl": "curl"}
PACKAGES |= {name: name for name in ("docker-registry", "rclone", "restic", "rsync")}
IN_CONTAINERS = {"postgresql-server-1": ("patronictl", "psql", "vacuumdb"), "neo4j": ("cypher-shell",)}


@functools.cache
def source(*patterns: str) -> str:
    paths = itertools.chain.from_iterable(map(REPOSITORY.glob, patterns))
    code = [path for path in paths if path.suffix in (".py", ".yml", ".j2", ".service")]
    return "\n".join(path.read_text() for path in code)


@functools.cache
def words_in(*patterns: str) -> set[str]:
    text = source(*patterns)
    return {*re.findall(r"[\w.-]+", text), *re.findall(r"\w+", text)}


@functools.cache
def units() -> set[str]:
    """The roles' own, and those of packages that they configure. The project's job is called nightly."""
    files = REPOSITORY.glob("roles/*/templates/*/etc/systemd/system/*")
    found = {re.sub(r"\.(j2|d)$", "", path.name) for path in files}
    for prefix, suffix in re.findall(r"system/([\w-]+)' ~ tier ~ '(\.\w+)", source("roles/app/vars/*")):
        found.add(f"{prefix}nightly{suffix}")
    return found


def check_unit(name: str) -> None:
    pattern = re.sub(r"@\w+", "@", name if "." in name or name.endswith("*") else f"{name}.service")
    assert fnmatch.filter(units(), pattern), f"no unit {name}"


def check_path(path: str) -> None:
    """The code joins most paths from parts, so each part has to be a name in the code that owns the directory."""
    if path.startswith("/srv/platform/"):
        owner, *parts = path.split("/")[3:]
        role = {"web": "app", "journal": "rollout"}.get(owner, owner)
        assert (REPOSITORY / "roles" / role).is_dir(), f"no path {path}"
        known = words_in(f"roles/{role}/**/*", *PROGRAMS.get(role, ()), "plugins/module_utils/_release/*", "plugins/module_utils/_base/*")
    else:
        names, depth = path.split("/"), 4 if path.startswith("/var/") else 3
        directory = "/".join(names[:depth])
        assert re.search(rf"{re.escape(directory)}(?![\w-])", source("roles/**/*", "programs/**/*")), f"no path {path}"
        parts, known = names[depth:], words_in("roles/**/*", "programs/**/*")
    assert all(fnmatch.filter(known, part) for part in parts if part), f"no path {path}"


def check_service(tier: str, service: str) -> None:
    if tier == "web":
        known = f'"{service}"' in source("plugins/plugin_utils/_apps/compose.py")
    else:
        known = f"\n  {service}:\n" in source(f"roles/{tier}/templates/release/compose.yml.j2")
    assert known, f"no container {service} in {tier}"


def operands(words: list[str]) -> list[str]:
    """Without the options and their values."""
    pairs = itertools.pairwise(["", *words])
    return [word for before, word in pairs if not word.startswith("-") and before not in ("--tail", "-w", "-p")]


def check_docker(words: list[str], line: str) -> None:
    compose = words[0] == "compose"
    verb, *names = operands(words[1:] if compose else words)
    assert verb in ("exec", "logs", "ps", "restart", "start", "stop"), f"unknown command docker {verb}"
    project = re.search(r"(?:cd /srv/platform/(?=\w+/current &&)|compose -p )(\w+)", line)
    assert project or not compose, "no Compose project"
    for name in names[:1] if verb == "exec" else names:
        tier, _dash, service = name.removesuffix("-1").partition("-")
        check_service(*((project[1], name) if project else (tier, service)))
    assert verb != "exec" or names[1] in IN_CONTAINERS.get(names[0], ()), f"no program {names[1]}"


def check_backup(words: list[str]) -> None:
    """Its main() parses the words, and is stopped when it reads the host's settings."""
    with mock.patch.object(Settings, "load", side_effect=EOFError), contextlib.suppress(EOFError):
        platform_backup.main(words)
    for tier in itertools.takewhile(lambda word: not word.startswith("-"), words[1:]):
        assert tier in SYSTEMS, f"no backup of {tier}"


def check_command(words: list[str], line: str, page: str) -> None:
    program, *rest = words
    if program == "runuser":
        assert rest[1] in re.findall(r"_user: .* else '([\w-]+)", source("roles/*/vars/*")), f"no user {rest[1]}"
        check_command(rest[3:], line, page)
    elif program == "timeout":
        check_command(rest[1:], line, page)
    elif program == "systemctl":
        assert rest[0] in ("--failed", "list-timers", "restart", "start", "status", "stop"), "unknown command"
        for name in operands(rest[1:]):
            check_unit(name)
    elif program == "journalctl":
        for name in re.findall(r"(?:-u|--unit)[ =](\S+)", " ".join(rest)):
            check_unit(name)
    elif program == "docker":
        check_docker(rest, line)
    elif program == "platform-backup":
        check_backup(rest)
    elif program == "platform-watch":
        platform_watch.parser().parse_args(rest)
    elif program in PACKAGES:
        installed = words_in("roles/host/vars/*", "roles/backup/vars/*", "roles/registry/tasks/*")
        assert PACKAGES[program] in installed or f"apt-get install {PACKAGES[program]}" in page, "not installed"
    else:
        # A page may repeat a command without its `docker exec`.
        assert re.fullmatch(BASIC, program) or f"-1 {line}" in page, f"unknown command {program}"
