# SPDX-License-Identifier: GPL-3.0-or-later
"""The lab's buckets and queue as their administrator sees them, and the program that backs them up."""

from __future__ import annotations

import datetime
import json
import time

from harness import support


def keeper() -> str:
    return support.group("backup")[0]


def platform_name() -> str:
    return str(support.hostvars(keeper())["platform_name"])


def backed_up() -> set[str]:
    """The graph is rebuilt from MongoDB and has no backup of its own."""
    return {"minio", "mongodb", "redis", "volumes"}


def program(*arguments: str, before: str = "", timeout: int = 300) -> tuple[int, str]:
    """Run platform-backup on its host; its exit code, and all that it said."""
    out = support.ssh(keeper(), f"{before} platform-backup {' '.join(arguments)} 2>&1; echo $?", timeout=timeout)
    said, _, code = out.rstrip().rpartition("\n")
    return int(code), said


def recovery_point(tier: str) -> float:
    state = json.loads(support.ssh(keeper(), f"cat /srv/platform/backup/sets/{tier}.json"))
    return float(state.get("recovery_point", 0))


def back_up() -> str:
    """Back up all stores; a second, as restore.yml takes it, that has all that was written before the call."""
    time.sleep(4)  # a backup takes what was there two seconds before it
    code, said = program("run")
    assert code == 0 and "deferred" not in said, said
    # MongoDB is restored to a second that a backup covers, the others to their last backup before it.
    moment = int(time.time()) + 1
    time.sleep(4)

    def reached() -> bool:
        """A backup ends at an entry of the oplog, and an idle server writes one only every ten seconds."""
        code, said = program("run", "mongodb")
        assert code == 0, said
        return recovery_point("mongodb") >= moment

    support.wait_for("a backup of MongoDB that reaches the moment", reached, 120, 4)
    return datetime.datetime.fromtimestamp(moment, datetime.UTC).strftime("%Y-%m-%dT%H:%M:%SZ")


def restore(log: str, moment: str, *tiers: str) -> support.Run:
    asked = {"restore_tier": ",".join(tiers), "restore_to": moment, "restore_confirm": platform_name()}
    return support.succeed(log, "-e", json.dumps(asked), playbook="playbooks/restore.yml", timeout=1800)
