# SPDX-License-Identifier: GPL-3.0-or-later
"""Deployments that stop before they can do harm: a wrong password, failing backups, and a missing entry."""

import contextlib

import pexpect
import pytest

from harness.refusals import undisturbed

pytestmark = [pytest.mark.long, pytest.mark.usefixtures("backed_up")]

COLUMNS = b"COPY (SELECT column_name FROM information_schema.columns WHERE table_name = 'notes' ORDER BY 1) TO STDOUT;"
# Another backup, which ends a while after the point has begun to wait for it.
SLOW = """systemd-run --unit=slow-backup --collect flock /srv/platform/backup/together.lock \
  timeout 600 sh -c 'until ls /srv/platform/backup/making/*.json; do sleep 1; done; sleep 18'"""


def restore_inventory(notes):
    notes.machine.succeed("git", "restore", "inventories")


@contextlib.contextmanager
def repositories_that_do_not_open(notes):
    keys = notes.site.on_host("find /srv/platform/backup -type d -name keys").split()
    assert keys
    notes.site.on_host("; ".join(f"cp --archive {each} {each}.right && rm {each}/*" for each in keys))
    try:
        yield
    finally:
        notes.site.on_host("; ".join(f"rmdir {each} && mv {each}.right {each}" for each in keys))


def answered(notes, answer):
    """The exit status and the output of a deployment on a terminal."""
    with notes.terminal("deploy") as terminal:
        terminal.expect_exact("Stop and remove other with all routes? The data stay. [y/N]")
        terminal.sendline(answer)
        terminal.expect(pexpect.EOF, timeout=600)
    return terminal.exitstatus, terminal.before


def test_a_wrong_password_is_named_and_no_rollback_of_the_data_is_advised(notes):
    def change(apps):
        apps["web"]["env"].update(DATABASE_URL="${postgresql.url}?password=wrong", LEVEL="debug")
        apps["web"]["cpus"] = 512

    notes.machine.commit(notes.directory)
    notes.edit(change)
    shown = notes.refused("deploy")
    restore_inventory(notes)
    print(shown)
    assert "could not log in to postgresql" in shown and "--with-data" not in shown
    assert shown.count("DATABASE_URL: changed") == shown.count("LEVEL") == shown.count("cpus is limited to") == 1


def test_no_migration_runs_without_its_recovery_point(notes):
    columns, version = notes.sql(COLUMNS), notes.version()
    newer = notes.commit()
    with repositories_that_do_not_open(notes):
        shown = notes.refused("deploy")
    print(shown)
    assert "No recovery point could be made" in shown and "redis: " in shown and "--skip-recovery-point" in shown
    assert (notes.sql(COLUMNS), notes.version(), notes.version("worker")) == (columns, version, version)

    notes.site.on_host(SLOW)
    shown = notes.said("deploy")
    print(shown)
    assert "web: making the recovery point" in shown and "waiting for another backup" in shown
    assert notes.version() == newer and notes.sql(COLUMNS) != columns
    # The stopped attempt has left no failed point in its way.
    assert "This returns web, worker to the recovery point" in notes.refused("rollback", "web", "--with-data")


def test_an_application_is_removed_only_when_that_is_confirmed(notes):
    notes.machine.commit(notes.directory)
    with undisturbed(notes, "refused removals"):
        notes.edit(lambda apps: apps.clear())
        shown = notes.refused("deploy")
        print(shown)
        assert "deploy --remove other,web,worker`" in shown
        restore_inventory(notes)
        notes.edit(lambda apps: apps.pop("other"))
        assert "remove_apps: other" in notes.refused("playbook", "site")
        assert answered(notes, "n")[0] == 2
    status, shown = answered(notes, "y")
    print(shown)
    assert status == 0 and not notes.site.container_of("other")
    restore_inventory(notes)
    notes.corrente("deploy")
    assert notes.count(0)[0] == 200
