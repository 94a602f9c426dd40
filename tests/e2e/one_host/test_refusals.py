# SPDX-License-Identifier: GPL-3.0-or-later
"""A command that is refused fails no request, and restarts no container."""

import contextlib

import pytest

from harness import one_host, pages, visitors

pytestmark = pytest.mark.long

RECORD = "/srv/platform/backup/recovery.json"
TOO_EARLY = "2020-01-01T00:00:00Z"
BAD_DUMP = b"--\n-- PostgreSQL database dump\n--\nCREATE TABLE notes (name text);\nSELECT 1 / 0;\n"
BAD_DUMP += b"--\n-- PostgreSQL database dump complete\n--\n"
ROLLBACK = pages.command("docs/guides/roll-back-with-data.md", "--with-data").replace("shop", "web")


def starts(notes):
    containers = " ".join(sorted(notes.containers()))
    return notes.site.on_host("docker inspect --format '{{.Id}} {{.State.StartedAt}}' " + containers)


@contextlib.contextmanager
def undisturbed(notes, what):
    before = starts(notes)
    with notes.unnoticed(what):
        yield
    assert starts(notes) == before


@contextlib.contextmanager
def wrong_secret(notes, program, key):
    """The host has another secret than the inventory and the repository."""
    file = f"/etc/{program}/settings.json"
    notes.site.on_host(f"""sed --in-place=.right 's/"{key}": "/&wrong/' {file}""")
    try:
        yield
    finally:
        notes.site.on_host(f"mv {file}.right {file}")


def test_a_refused_restore(notes):
    notes.corrente("backups", "--now")
    with undisturbed(notes, "refused restores"):
        assert "OUT_OF_REACH" in notes.refused("restore", "volumes", "--to", TOO_EARLY, "--yes")
        assert "NOT_THERE" in notes.refused("restore", "postgresql", "--only", "web,typo", "--to", "newest", "--yes")
        with wrong_secret(notes, "platform-backup", "key"):
            assert "WRONG_KEY" in notes.refused("restore", "redis", "--to", "newest", "--yes")


def test_a_refused_rollback_with_data(notes):
    notes.commit()
    notes.corrente("deploy", "worker")
    # Volumes are the last store that it replaces.
    with undisturbed(notes, "a refused rollback"), wrong_secret(notes, "platform-volumes", "password_digest"):
        code, shown = notes.run(f"{ROLLBACK} --yes")
    assert code != 0 and "Nothing was stopped or changed. REFUSED" in shown, shown


def test_a_refused_import_and_a_refused_move(notes):
    spare = f"{notes.site.address.rpartition('.')[0]}.{one_host.PROVIDER}"
    with undisturbed(notes, "a refused import and move"):
        assert "division by zero" in notes.refused("db", "import", "web", "postgresql", "--yes", given=BAD_DUMP)
        notes.machine.commit(notes.directory)
        notes.edit(lambda apps: apps["other"]["env"].update(NOT_DEPLOYED="yes"))
        assert "differs from what runs" in notes.refused("move", f"root@{spare}")
        notes.machine.succeed("git", "restore", "inventories")


def test_a_refused_recovery(notes):
    confirmed = ("-e", f"restore_confirm={notes.platform_name()}")
    with undisturbed(notes, "refused recoveries"):
        # As an interrupted minio_grow leaves it.
        notes.site.on_host(f"""echo '{{"minio": null}}' >{RECORD}""")
        assert "minio_grow" in notes.refused("recover", "--yes")
        notes.site.on_host(f"rm {RECORD}")
        early = ("-e", f"restore_to={TOO_EARLY}")
        assert "OUT_OF_REACH" in notes.refused("playbook", "disaster_recovery", *confirmed, *early)
        with wrong_secret(notes, "platform-backup", "key"):
            assert "WRONG_KEY" in notes.refused("playbook", "rebuild", *confirmed, "-e", "restore_tier=redis")
    assert notes.site.on_host("systemctl is-active platform-backup@redis.timer").strip() == "active"


def test_a_restore_takes_the_backup_that_was_the_newest_before_its_check(notes):
    notes.site.on_host("systemctl stop 'platform-backup@*.timer'")
    notes.corrente("backups", "--now")
    before = notes.stored()
    assert notes.write(0)[0] == 200
    with visitors.traffic(notes.read, 1) as reads:
        notes.corrente("restore", "postgresql", "volumes", "--to", "newest", "--yes")
    assert reads.failures and all("Down for Maintenance" in each for each in reads.failures), reads.failures
    after = notes.stored()
    for store in ("rows", "files"):
        assert sorted(after[store]) == sorted(before[store])
