# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs the commands of the runbooks for rare faults as written. Most are run without their fault."""

import pytest
import runbook_text

from harness import pages, support
from harness.runbook import Runbook

pytestmark = pytest.mark.long

READS = ("journalctl", "du ", "df ", "namei", "systemctl list-timers")
PSQL = "docker exec postgresql-server-1 psql -h /tmp -U postgres -At"


def test_the_commands_that_only_read(notes):
    values, lines = {"tier": "postgresql", "mountpoint": "/srv"}, set()
    for page in (support.REPO / "docs/runbooks").rglob("*.md"):
        lines |= {line for line in runbook_text.commands(page.read_text()) if line.startswith(READS)}
    shown = [notes.type(runbook_text.filled(line, values)) for line in sorted(lines)]
    assert len(shown) > 10 and all(shown)
    assert "postgres" in Runbook(notes, "alerts#PostgresqlConnectionsFull").follow("Action", "psql")


def test_an_old_transaction_is_ended(notes):
    notes.site.on_host(f"systemd-run --collect {PSQL} -c 'SELECT pg_sleep(600)'")
    sleeping = f"{PSQL} -c \"SELECT pid FROM pg_stat_activity WHERE wait_event = 'PgSleep'\""
    support.wait_for("the transaction", lambda: notes.type(sleeping).strip(), 30)
    pid = notes.type(sleeping).strip()
    page = Runbook(notes, "alerts#PostgresqlWraparound", pid=pid, database="web", gid="none")
    assert pid in page.follow("Action", "xact_start")
    page.follow("Action", "pg_terminate_backend")
    assert notes.type(sleeping).strip() == ""
    assert '"none" does not exist' in notes.run(*page.commands("Action", "ROLLBACK"))[1]
    page.follow("Action", "vacuumdb")


def test_etcd_is_recreated(notes):
    page, before = Runbook(notes, "postgresql-recovery"), notes.stored()["rows"]
    text = pages.section(page.page, "Action").partition("### Recreate etcd")[2]
    for line in pages.commands(text, "postgresql"):
        notes.type(line)
    support.wait_for("a write", lambda: notes.write(0)[0] == 200, 180)
    assert "Leader" in page.follow("Verification", "patronictl")
    assert len(notes.stored()["rows"]) > len(before)


def test_a_damaged_pack_is_repaired(notes, backed_up):
    folder = "/srv/platform/backup/repositories/backup/volumes/data"
    pack = notes.site.on_host(f"ls -S {folder}/*/* | head -1").strip()
    notes.site.on_host(f"printf damage | dd of={pack} bs=1 seek=40 conv=notrunc")
    page = Runbook(notes, "alerts#BackupDamaged", tier="volumes", packs=pack.rpartition("/")[2])
    *opening, check, packs, index = page.commands("Action")[:6]
    assert notes.run("; ".join([*opening, check]))[0] != 0
    notes.type(" && ".join([*opening, packs, index]))
    (backup,) = page.commands("Action", "--now")
    assert notes.run(backup)[0] == 0 or notes.type(backup)
    prune, repair = page.commands("Action", "prune")
    assert notes.run(prune)[0] == 0 or notes.type(repair)
    notes.type(" && ".join([*opening, check]))
