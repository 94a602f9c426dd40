# SPDX-License-Identifier: GPL-3.0-or-later
"""Nothing serves before its data are there."""

import glob
import shutil

import pytest

from harness import lab_hosts, noting_site, support, visitors

pytestmark = pytest.mark.long
HOST = f"{support.LAB}-{next(iter(noting_site.HOSTS))}"
REPOSITORIES = "/srv/platform/backup/repositories"


def test_visitors_get_the_maintenance_page_during_a_restore(notes):
    notes.corrente("backups", "--now")
    with visitors.traffic(notes.read, 1) as reads:
        shown = notes.corrente("restore", "postgresql", "volumes", "--to", "newest", "--yes").stdout.decode()
    assert reads.failures and all("Down for Maintenance" in each for each in reads.failures), reads.failures
    assert "Restored postgresql to" in shown and "To undo it: corrente restore volumes --to" in shown, shown
    with notes.unnoticed("after a restore"):
        notes.corrente("status")


def test_tls_works_without_a_person_after_a_renewal_a_year_ahead(notes):
    lab_hosts.docker("cp", "--follow-link", *glob.glob("/usr/lib/*/faketime/libfaketime.so.1"), f"{HOST}:/faketime.so")
    unit = "platform-certificates.service"
    settings = f"/run/systemd/system/{unit}.d/clock.conf"
    ahead = "[Service]\\nEnvironment=LD_PRELOAD=/faketime.so FAKETIME=+365d\\n"
    notes.site.on_host(f"systemctl stop platform-certificates.timer; mkdir -p $(dirname {settings})")
    notes.site.on_host(f"printf '{ahead}' >{settings}; systemctl daemon-reload; systemctl start {unit}")
    support.wait_for("the certificate is not valid yet", lambda: "not yet valid" in notes.read(0)[1], 60)
    # The hosts share one clock, so the timer's first run stands in for the one at a change of the clock.
    notes.site.on_host(f"rm {settings}; systemctl daemon-reload; systemctl start platform-certificates.timer")
    support.wait_for("TLS works again", lambda: notes.write(0)[0] == 200, 600, 5)
    support.wait_for("the renewal ends", lambda: not notes.site.on_host(f"systemctl list-jobs --no-legend {unit}"), 600)
    with notes.unnoticed("after the clock was ahead"):
        notes.corrente("backups", "--now")
    notes.corrente("status", "--full")
    notes.corrente("playbook", "restore_drill")


def test_a_disaster_recovery_at_the_old_address_loses_no_write_that_it_acknowledged(notes, tmp_path):
    with notes.unnoticed("before the loss"):
        pass
    notes.corrente("backups", "--now")
    before = len(notes.acknowledged)
    lab_hosts.docker("cp", f"{HOST}:{REPOSITORIES}", str(tmp_path))
    lab_hosts.remove(noting_site.HOSTS)
    lab_hosts.add(noting_site.HOSTS, notes.machine.home / "lab")
    shutil.copy(notes.machine.home / "lab/.known_hosts", notes.project.inventory() / ".known_hosts")
    notes.site.on_host("mkdir -p /srv/platform/backup")
    lab_hosts.docker("cp", str(tmp_path / "repositories"), f"{HOST}:{REPOSITORIES}")
    with visitors.traffic(notes.write, 1) as writes:
        notes.corrente("playbook", "disaster_recovery", "-e", f"restore_confirm={notes.platform_name()}")
    assert any("Down for Maintenance" in each for each in writes.failures) and len(notes.acknowledged) > before
    notes.assert_none_lost("a disaster recovery")


def test_a_lost_service_does_not_start_empty_and_is_recovered_as_the_plan_advises(notes):
    notes.corrente("backups", "--now")
    containers = "$(docker ps --all --quiet --filter label=novacorrente.tier=redis)"
    notes.site.on_host(f"docker rm --force {containers}; rm -r /srv/platform/redis")
    shown = notes.refused("deploy")
    assert "redis would start empty" in shown and "--leave-data other,web,worker" in shown, shown
    options = ("-e", "restore_tier=redis", "-e", f"restore_confirm={notes.platform_name()}")
    notes.corrente("playbook", "disaster_recovery", *options)
    with notes.unnoticed("after the recovery of Redis"):
        pass
