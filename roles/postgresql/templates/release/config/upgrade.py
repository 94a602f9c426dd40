# SPDX-License-Identifier: GPL-3.0-or-later
"""Switches to the data directory of a new major version, on all members or on none.

A member that takes part writes PLAN. As in a restore, the decision is one key in etcd that only its first writer can
set. A member that starts and finds no decision aborts the upgrade. Until a commit, the old directory stays usable.
"""

from __future__ import annotations

import os
import shutil
import signal
import subprocess

import exchange
import member
from exchange import ABORT, COMMIT, LIVE, PATRONI, encoded, flush
from member import Json

WORK = exchange.DATA / "upgrade"
NEW, OLD, PLAN, ARCHIVE = WORK / "new", WORK / "old", WORK / "plan", WORK / "catalogs.tar.zst"
LEADER = f"{PATRONI}/leader"


def key_of(attempt: str) -> str:
    return f"/upgrades/{attempt}/decision"


def take_part(attempt: str) -> None:
    exchange.write(PLAN, attempt)
    flush(exchange.DATA)


def commit(attempt: str, system: str, leader: Json) -> None:
    """Has no effect after an abort, or if the primary has lost its `leader` key: another one may have taken writes."""
    conditions = [
        {"key": encoded(key_of(attempt)), "target": "CREATE", "create_revision": 0},
        {"key": encoded(LEADER), "target": "CREATE", "create_revision": leader["create_revision"]},
    ]
    # A Patroni with the old data ends when it sees the new identifier, so every member restarts even if nobody asks.
    changes = [exchange.put(key_of(attempt), COMMIT), exchange.put(f"{PATRONI}/initialize", system)]
    # The new cluster begins on timeline 1, without replication slots.
    changes += [{"request_delete_range": {"key": encoded(f"{PATRONI}/{name}")}} for name in ("history", "status")]
    exchange.etcd("txn", {"compare": conditions, "success": changes})


def is_committed() -> bool:
    """Aborts an upgrade that is still undecided."""
    return PLAN.exists() and exchange.set_once(key_of(PLAN.read_text(encoding="utf-8")), ABORT) == COMMIT


def signal_patroni(number: signal.Signals) -> None:
    os.kill(int(exchange.PATRONI_PID.read_text(encoding="utf-8")), number)


def restart() -> None:
    """All processes of the container end with Patroni, and the engine starts it again."""
    signal_patroni(signal.SIGKILL)


def discard() -> None:
    # pg_upgrade renames it before it makes the links.
    disabled = LIVE / "global/pg_control.old"
    if disabled.exists():
        disabled.rename(disabled.with_suffix(""))
        flush(disabled.parent)
    if WORK.exists():
        shutil.rmtree(WORK)


def swap() -> None:
    if NEW.exists():
        if LIVE.exists():
            LIVE.rename(OLD)
        NEW.rename(LIVE)
    flush(exchange.DATA)
    flush(WORK)
    PLAN.unlink()
    flush(WORK)


def finish() -> None:
    """Runs while the server is stopped."""
    if not PLAN.exists():
        return
    if is_committed():
        swap()
    else:
        member.say("The major upgrade was aborted. This member keeps its version.")
        discard()
    # Patroni would start the primary as a replica and then promote it, while queries wait.
    if exchange.get(LEADER) == member.cluster()["name"]:
        (LIVE / "postmaster.pid").unlink(missing_ok=True)
        subprocess.call(["pg_ctl", "start", "--silent", "--timeout=5", f"--pgdata={LIVE}"])
