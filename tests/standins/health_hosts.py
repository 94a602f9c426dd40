# SPDX-License-Identifier: GPL-3.0-or-later
"""A host with Redis and its backups, as files. Scripts stand in for the command lines of Docker and systemd."""

import json
import os
import pathlib
import time
import typing as t

import pytest
from plays import write_files

from ansible_collections.novacorrente.platform.plugins.module_utils._base import certificate_series
from ansible_collections.novacorrente.platform.plugins.module_utils._host import backup_health, disks
from ansible_collections.novacorrente.platform.programs.ops import members, overview

HOUR, DAY = 3600, 86400
LABELS = {"novacorrente.tier": "redis", "novacorrente.release": "r1", "com.docker.compose.service": "queue"}
LABELS["com.docker.compose.project"] = "redis"


def unit(name: str, state: str, age: float, result: str = "success") -> str:
    """As `systemctl show` prints it. It has started or ended ``age`` seconds ago."""
    since = int((time.monotonic() - age) * 1e6)
    times = f"ActiveEnterTimestampMonotonic={since}\nInactiveEnterTimestampMonotonic={since}"
    return f"Result={result}\nId={name}\nActiveState={state}\n{times}\n"


def build(
    folder: pathlib.Path,
    monkeypatch: pytest.MonkeyPatch,
    *,
    backup: float | None = 300,
    ran: float | None = None,
    problem: str = "",
    schedule: str = "*:0/5",
    timers: float | None = 30 * DAY,
    failed: dict[str, float] | None = None,
    drill: list[str] | None = None,
    certificates: float = 60,
    container: str = "running",
    peer: float | None = None,
) -> pathlib.Path:
    """Makes this process see such a host. Numbers are ages in seconds, and None is never.

    ``backup`` is the last good one, ``ran`` the last run, and ``timers`` their start. ``failed`` has ages by service,
    ``drill`` what the last one has found wrong, and ``peer`` the age of another host's backup.
    """
    now, root, home = time.time(), folder / "platform", folder / "platform/backup"
    state = {} if backup is None else {"success": now - backup, "recovery_point": now - backup}
    names = ("platform-backup@redis.timer", "platform-backup-prune.timer", "platform-certificates.timer")
    units = [unit(name, "active", timers) for name in names if timers is not None]
    for name, age in (failed or {}).items():
        units.append(unit(f"platform-backup{name}.service", "failed", age, "exit-code"))
    inspected = {"Id": "0123", "Name": "/redis-queue-1", "RestartCount": 0}
    inspected.update(Config={"Labels": LABELS, "Image": "redis:8"})
    inspected.update(State={"Status": container, "StartedAt": "2026-12-17T06:00:00Z"})
    row = {"Names": "redis-queue-1", "State": container, "Labels": ",".join(map("=".join, LABELS.items()))}
    cases = f"ps*json*) echo '{json.dumps(row)}';;\nps*) echo 0123;;\n*inspect*) cat {folder}/inspect.json;;"
    files: dict[str, t.Any] = {
        "settings.json": {"directory": str(home), "redis": {}, "backup_hosts": ["a", "b"] if peer else []},
        "redis.conf": f"[Timer]\nOnCalendar={schedule}\n",
        "certificates/settings.json": {"root": str(root)},
        "certificates/report.json": {"time": now - certificates},
        "platform/redis/releases/r1/.env": "COMPOSE_PROJECT_NAME=redis\n",
        "platform/backup/peers/b.json": {"sets/redis.json": dict.fromkeys(state, now - (peer or 0))},
        "inspect.json": json.dumps([inspected]),
        "units.txt": "\n".join(units),
        "bin/docker": f'#!/bin/sh\ncase "$*" in\n{cases}\nesac\n',
        "bin/systemctl": f"#!/bin/sh\ncat {folder}/units.txt\n",
    }
    if drill is not None:
        files["platform/backup/sets/redis.drill.json"] = {"drill_result": int(not drill), "drill_time": now - DAY}
        files[f"platform/backup/reports/{int(now - DAY)}.json"] = {"wrong": drill}
    write_files(folder, files)
    if (ran := backup if ran is None else ran) is not None:
        write_files(home, {"sets/redis.json": {**state, "problem": problem}})
        os.utime(home / "sets/redis.json", (now - ran, now - ran))
    (root / "redis/current").symlink_to("releases/r1")
    monkeypatch.setenv("PATH", str(folder / "bin"), prepend=":")
    monkeypatch.setattr(backup_health, "SETTINGS", str(folder / "settings.json"))
    monkeypatch.setattr(backup_health, "SCHEDULE", f"{folder}/{{}}.conf")
    monkeypatch.setattr(certificate_series, "STATE", str(folder / "certificates"))
    monkeypatch.setattr(disks, "problems", lambda _paths: [])
    return root


def answer(_remote: object, _program: str, verb: str, **request: t.Any) -> t.Any:
    """Stands in for Remote.ask, and runs the verbs of platform-view."""
    verbs: dict[str, t.Any] = {"members": members.members, "problems": overview.problems, "former": dict}
    return json.loads(json.dumps(verbs[verb](**request)))
